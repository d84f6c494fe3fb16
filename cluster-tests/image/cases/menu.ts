/**
 * The menu on the serial port: what it shows, a new administrator's password, network settings that revert, a restart,
 * a factory reset.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { keyOf } from '../../../appliance-image/menu/menu.ts'
import { ask } from '../api.ts'
import type { Case } from '../case.ts'
import { ImageCluster, startBackend } from '../cluster.ts'
import { addressOf } from '../plan.ts'
import { Screen } from '../screen.ts'
import { waitFor } from '../../lab/wait.ts'

const escape = '\u001b'
const oneTimePassword = /\b[a-z2-9]{5}(?:-[a-z2-9]{5}){3}\b/

async function canSignIn(password: string): Promise<boolean> {
  const answer = await ask('node1', '/session', { method: 'POST', body: { name: 'admin', password } })
  if (answer.status !== 200 && answer.status !== 401)
    throw new Error(`sign-in: ${answer.status} ${JSON.stringify(answer.body)}`)
  return answer.status === 200
}

export const menu: Case = {
  name: 'menu',
  about: 'the menu on the serial port: status, new password, network on trial, restart, factory reset',
  isRealTime: true,
  async run({ lab, log }) {
    const show = (screen: string): void => log(`\n${screen}\n`)
    await startBackend()
    const cluster = new ImageCluster(lab)
    await cluster.start(['node1'])
    const machine = cluster.machine('node1')
    const screen = new Screen(machine.serial)
    show(await screen.shows(/in service, holds 1 VIP/, 900_000))
    // The rest is offered once the machine's agent answers.
    await screen.shows(/\d Admin password/, 300_000)
    show(await screen.press(keyOf('details'), /Details/))
    await screen.press(escape, /Press a number/)

    await screen.press(keyOf('password'), /Create a new password\?/)
    const shown = await screen.press('y', oneTimePassword, 120_000)
    const [password] = oneTimePassword.exec(shown)!
    show(shown.replace(password, password.replaceAll(/[a-z2-9]/g, 'x')))
    if (!(await canSignIn(password))) throw new Error('the password that the menu shows is refused')
    await screen.press('\r', /Press a number/)

    // Set an unreachable address and do not confirm it. The old address must return.
    show(await screen.press(keyOf('network'), /Try these settings/))
    await screen.press('\t\u0015', /Addresses/)
    machine.serial.type('10.99.0.11/24')
    await screen.press('\r', /10\.99\.0\.11/)
    for (let field = 0; field < 4 && !/Keep them\?/.test(screen.text()); field++) {
      await screen.type('\r')
      await delay(3000)
    }
    show(await screen.shows(/Keep them\?/, 60_000))
    await waitFor(
      'the old address back',
      async () => (await ask('node1', '/health', { timeoutMs: 5000 })).status === 200,
      { timeoutMs: 240_000, everyMs: 2000 },
    )
    log(`${addressOf('node1')} is back by itself`)

    // The seed is still attached, and is already fully applied.
    await screen.press(escape, /Press a number/)
    show(await screen.press(keyOf('seed'), /is already applied/, 300_000))

    await screen.press(escape, /Press a number/)
    await screen.press(keyOf('restart'), /Restart this machine\?/)
    const position = machine.serial.position
    await screen.press('y', /Restarting/)
    await machine.serial.waitFor(/Press a number/, { from: position, timeoutMs: 900_000 })
    log('restarted')

    await screen.shows(/\d Factory reset/, 600_000)
    await screen.press(keyOf('factoryReset'), /type the name of this machine/)
    const beforeReset = machine.serial.position
    machine.serial.type('node1\r')
    await machine.serial.waitFor(/Press a number/, { from: beforeReset, timeoutMs: 900_000 })
    await screen.shows(/in service/, 600_000)
    if (await canSignIn(password)) throw new Error('the password from before the factory reset is still accepted')
    return 'all pages came, the password works, the network reverted, restart and factory reset went through'
  },
}
