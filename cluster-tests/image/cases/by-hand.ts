/** A machine without cluster settings in its seed joins from the menu, and ssh accepts only the seed's key. */
import { join } from 'node:path'
import { readFileSync } from 'node:fs'
import { keyOf } from '../../../appliance-image/menu/menu.ts'
import { runCommand } from '../../lab/network.ts'
import { waitFor } from '../../lab/wait.ts'
import type { Case } from '../case.ts'
import { ImageCluster, startBackend } from '../cluster.ts'
import { addressOf, prefixLength } from '../plan.ts'
import { Screen } from '../screen.ts'

export const byHand: Case = {
  name: 'by-hand',
  about: 'a machine joins from its menu; ssh accepts only the key of the seed',
  async run({ lab, log }) {
    await startBackend()
    const key = async (name: string): Promise<string> => {
      const file = join(lab.directory, name)
      const made = await runCommand(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', 'operator', '-f', file])
      if (made.code !== 0) throw new Error(`ssh-keygen: ${made.stderr.trim()}`)
      return file
    }
    const [own, other] = [await key('own'), await key('other')]
    const machine = await lab.machine({
      name: 'node2',
      diskGiB: 8,
      settings: {
        appliance: 1,
        hostname: 'node2',
        network: { cards: [{ card: 1, addresses: [`${addressOf('node2')}/${prefixLength}`] }] },
        ssh: { enabled: true, keys: [readFileSync(`${own}.pub`, 'utf8').trim()] },
      },
    })
    const cluster = new ImageCluster(lab)
    await cluster.start(['node1'])
    await machine.start()

    const ssh = (identity: string): ReturnType<typeof runCommand> =>
      runCommand(
        [
          'ssh',
          '-F',
          'none',
          '-i',
          identity,
          '-o',
          'IdentitiesOnly=yes',
          '-o',
          'BatchMode=yes',
          '-o',
          'StrictHostKeyChecking=no',
          '-o',
          'UserKnownHostsFile=/dev/null',
          '-o',
          'ConnectTimeout=60',
          '-o',
          'LogLevel=ERROR',
          `root@${addressOf('node2')}`,
          'hostname; id -un',
        ],
        { timeoutMs: 120_000 },
      )
    await waitFor(
      'ssh with the key of the seed',
      async () => {
        const { code, stdout, stderr } = await ssh(own)
        return code === 0 && stdout === 'node2\nroot\n' ? true : (stderr || stdout).trim()
      },
      { timeoutMs: 900_000, everyMs: 5000 },
    )
    const refused = await ssh(other)
    if (!/Permission denied \(publickey\)/.test(refused.stderr))
      throw new Error(`ssh with another key: ${refused.code} ${refused.stdout}${refused.stderr}`)
    log('ssh accepts the key of the seed, refuses another key, and offers no other login method')

    // Wait until the first node is healthy before another one joins.
    await cluster.whole('node1', 900_000)
    const screen = new Screen(machine.serial)
    await screen.shows(/j Join a cluster/, 600_000)
    log(`\n${await screen.press(keyOf('join'), /Secret or token/)}\n`)
    machine.serial.type(`${cluster.secret}\r`)
    await screen.press(`${addressOf('node1')}\r`, /10\.79\.0\.11/)
    await screen.press('\r', /also the host name/)
    await screen.press('\r', /Join/)
    await screen.type('\r')
    await waitFor(
      'node2 in the cluster of node1',
      async () => {
        const { nodes } = await cluster.overview('node1')
        const joined = nodes.find(({ id }) => id === 'node2')
        return joined?.voter === true && joined.reachable
          ? true
          : `${nodes.map(({ id, voter, reachable }) => `${id}${voter ? '' : ', no voter'}${reachable ? '' : ', not reached'}`).join('; ')}\n${screen.text()}`
      },
      { timeoutMs: 900_000, everyMs: 2000 },
    )
    log(`\n${await screen.shows(/in service|stands by/, 300_000)}\n`)
    return 'joined from the menu; ssh takes the key of the seed alone'
  },
}
