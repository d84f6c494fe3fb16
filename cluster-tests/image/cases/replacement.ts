/** A lost appliance returns from a backup, on a machine with other MAC addresses and only its cluster address. */
import { deepStrictEqual, match, ok, strictEqual } from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { TOTP } from 'otpauth'
import type { NetworkView } from '../../../node/api/contract/network-types.ts'
import type { SettingsRestoreView, SystemView } from '../../../node/operations/system/schemas.ts'
import { waitFor } from '../../lab/wait.ts'
import { ask, type Answer, type Headers } from '../api.ts'
import type { Case } from '../case.ts'
import { chosenPassword, ImageCluster, startBackend } from '../cluster.ts'
import { addressOf, servedDocument } from '../plan.ts'
import { Shell } from '../shell.ts'

const patience = { timeoutMs: 900_000, everyMs: 3000 } as const
const passphrase: string = 'the passphrase of this backup'
const hardware = { diskGiB: 8, moreCards: ['bridge'] } as const
const keyBytes: Buffer = Buffer.concat([Buffer.from('\0\0\0\x0bssh-ed25519\0\0\0\x20'), randomBytes(32)])
const sshKey: string = `ssh-ed25519 ${keyBytes.toString('base64')}`
const seed = {
  network: {
    bonds: [{ bond: 1, cards: [1, 2], mode: 'active-backup', addresses: [`${addressOf('node1')}/24`] }],
    vlans: [
      { parent: 'bond1', id: 20, addresses: ['10.79.20.11/24'], routes: [{ to: '10.81.0.0/16', via: '10.79.20.1' }] },
    ],
    dns: [addressOf('backend')],
    allowedSources: { console: ['10.79.0.0/24', '10.82.0.0/16'] },
  },
  time: { servers: [addressOf('client')] },
  ssh: { keys: [sshKey] },
}

/** What the machine's kernel and services must show for the seed. */
const evidence: Readonly<Record<string, string>> = {
  'cat /sys/class/net/bond1/bonding/slaves': 'card2',
  'ip -brief address show bond1': addressOf('vip'),
  'ip route show dev bond1.20': '10.81.0.0/16 via 10.79.20.1',
  'nft list ruleset | grep 10.82': '10.82.0.0/16',
  'cat /etc/resolv.conf /run/systemd/resolve/resolv.conf': addressOf('backend'),
  'cat /run/systemd/timesyncd.conf.d/*': addressOf('client'),
  'cat /data/appliance/ssh/authorized_keys': sshKey,
}

type Call = <Body>(method: string, path: string, body?: object, more?: Headers) => Promise<Answer & { body: Body }>

async function administratorOf(cluster: ImageCluster): Promise<Call> {
  const headers = await cluster.administrator()
  return async <Body>(method: string, path: string, body?: object, more?: Headers) => {
    const response = await ask('node1', path, { method, body, headers: { ...headers, ...more }, timeoutMs: 240_000 })
    if (response.status !== 200) throw new Error(`${method} ${path}: ${response.status} ${String(response.bytes)}`)
    return response as Answer & { body: Body }
  }
}

/** Returns a recovery code. */
async function addSecondFactor(call: Call): Promise<string> {
  const path = '/session/second-factor'
  const { secret, offer } = (await call<{ secret: string; offer: string }>('POST', path, { password: chosenPassword }))
    .body
  const timestamp = (await call<SystemView>('GET', '/system/node1')).body.nowEpochMs
  const code = new TOTP({ secret }).generate({ timestamp })
  return (await call<{ recoveryCodes: string[] }>('PUT', path, { offer, code })).body.recoveryCodes[0]!
}

const networkOf = async (call: Call): Promise<object> => (await call<NetworkView>('GET', '/network')).body.network

const served = (): Promise<true> =>
  waitFor(
    'a response from the VIP',
    async () => {
      const response = await fetch(`http://${addressOf('vip')}/`, { signal: AbortSignal.timeout(10_000) })
      return (await response.text()) === 'backend\n' || `status ${response.status}`
    },
    patience,
  )

/** Applies the saved settings on trial, and ends the trial with `decision` once the VIP serves. */
async function trySettings(call: Call, saved: object, decision: 'confirm' | 'revert'): Promise<void> {
  const { changes } = (await call<SettingsRestoreView>('POST', '/system/node1/restore', {})).body
  ok(changes.length > 0)
  await served()
  deepStrictEqual(await networkOf(call), saved)
  await call('POST', `/system/node1/${decision}`)
}

export const replacement: Case = {
  name: 'replacement',
  about: 'a backup restores the system settings and the second factor of a lost appliance on other hardware',
  async run({ lab, log }) {
    await startBackend()
    const lost = new ImageCluster(lab, seed)
    await lost.start(['node1'], hardware)
    let call = await administratorOf(lost)
    const code = await addSecondFactor(call)
    const saved = await networkOf(call)
    const backup = (await call('POST', '/backup', { passphrase })).bytes.toString('base64')
    log('the backup is made')

    const cluster = new ImageCluster(lab, {}, { haechi: 1, failover: servedDocument.failover })
    await cluster.start(['node1'], { ...hardware, number: 41 })
    call = await administratorOf(cluster)
    const { revision } = (await call<{ revision: number }>('GET', '/config')).body
    const restored = await call('POST', '/restore', { backup, passphrase }, { 'If-Match': `"${revision}"` })
    match(String(restored.bytes), /restore\.settingsOffered/)
    const bare = await networkOf(call)
    await trySettings(call, saved, 'revert')
    deepStrictEqual(await networkOf(call), bare)
    await served()
    await trySettings(call, saved, 'confirm')
    deepStrictEqual(await networkOf(call), saved)
    log('the settings were tried, reverted, tried again and confirmed')

    const machine = cluster.machine('node1')
    await machine.cutPower()
    await machine.start()
    await served()
    // On one emulated processor, the serving node leaves the agent little time to start.
    deepStrictEqual(await waitFor('the settings after a power cut', () => networkOf(call), patience), saved)
    const shell = await Shell.open(machine.serial)
    for (const [command, wanted] of Object.entries(evidence)) {
      const output = await shell.run(`${command} 2>&1 | cat`)
      ok(output.includes(wanted), `${command}: ${output}`)
    }
    await cluster.whole('node1', patience.timeoutMs)
    const credentials = { name: 'admin', password: chosenPassword }
    strictEqual((await ask('node1', '/session', { method: 'POST', body: credentials, timeoutMs: 240_000 })).status, 401)
    await call('POST', '/session', { ...credentials, code })
    return 'the bond, VLAN, route, allowed sources, DNS, time server, ssh key and second factor returned, and survived a power cut'
  },
}
