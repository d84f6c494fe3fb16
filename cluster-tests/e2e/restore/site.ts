/** Fills a cluster, through its API, with every kind of replicated data. */
import { once } from 'node:events'
import { createServer, get, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import type { ExecutionContext } from 'ava'
import { TOTP } from 'otpauth'
import { releaseOf } from '../../../appliance-image/agent/testing/agent.ts'
import type { ConfigView } from '../../../node/api/contract/types.ts'
import { startTestProvider } from '../../../node/api/testing/provider.ts'
import { request } from '../../../node/cli/core/client.ts'
import { CookieJar } from '../../../node/features/login/testing/cookie-jar.ts'
import { ScriptedProvider } from '../../../node/features/login/testing/scripted-provider.ts'
import { freePort } from '../../../testing/ports.ts'
import { managementToken, startConsul } from '../../interop/consul.ts'
import { currentCheckout } from '../../release/checkout.ts'
import { Level5Data } from '../../release/level-5.ts'
import { Level7Data } from '../../release/level-7.ts'
import { loopbackAddress, until, type Machine } from '../../release/machine.ts'
import { password } from '../browser.ts'
import type { Appliances } from './appliance.ts'

export const passphrase: string = 'the passphrase of the backup'
export const bannedClient: string = '127.0.0.77'
/** Only a downloaded list names it. */
export const listedClient: string = '127.0.0.79'
const sshKey: string = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ7mDo8iQqg9aB0cYxg0c1pM0m3zjTq0mW4q1h6n0x2y operator'

export class Site {
  readonly edge = new Level5Data()
  readonly host: string = loopbackAddress()
  port: number = 0
  /** The files that the bucket has received. */
  readonly uploads: Buffer[] = []
  totp!: TOTP
  scheduleId: string = ''
  readonly #provider = new ScriptedProvider()
  #loginPort: number = 0

  async fill(t: ExecutionContext, machines: Appliances, earlierBackup: string): Promise<void> {
    const [node] = machines
    await failUpdate(machines)
    await writeSettings(machines)
    // Only a restore writes the cookie secrets of an earlier cluster, and the record of an activation.
    await node.call('POST', '/restore', { backup: earlierBackup, passphrase, passive: true }, true)
    await node.call('POST', '/activate')
    const document = await this.#document(t, node)
    // A renamed pool keeps its first name in cookies.
    await node.call('PUT', '/config', JSON.parse(JSON.stringify(document).replaceAll('"sticky"', '"cookies"')), true)
    await node.call('PUT', '/config', document, true)
    await this.edge.settle(node)
    await this.#logOut()
    await this.#writeAccess(node)
    await writeProvider(t, node)
    await this.#writeOperations(node)
  }

  async #document(t: ExecutionContext, node: Machine): Promise<object> {
    const operations = new Level7Data()
    for (const data of [operations, this.edge]) await data.start(t, this.host)
    const consul = await startConsul(t, loopbackAddress(), ['connect { enabled = true }'])
    const origin = createServer((incoming, response) => {
      if (incoming.url === '/blocklist') return void response.end(listedClient)
      const store = (body: Buffer): unknown => incoming.method === 'PUT' && this.uploads.push(body)
      buffer(incoming)
        .then(store)
        .then(
          () => response.end('origin'),
          () => response.destroy(),
        )
    }).listen(0, '127.0.0.1')
    t.teardown(() => origin.close().closeAllConnections())
    await once(origin, 'listening')
    const { port } = origin.address() as AddressInfo
    this.port = await freePort()
    const members = [{ name: 'origin', address: '127.0.0.1', port }]
    const routes = [{ name: 'shop', hosts: ['shop.test'], pool: 'sticky', cache: {} }]
    const access = { denyLists: ['blocklist'] }
    const base = {
      failover: { timing: 'wan' },
      vips: [{ name: 'main', address: this.host, prefixLength: 32, interface: 'lo' }],
      maps: [{ name: 'paths', key: '$path', entries: [{ exact: '/a', value: '/b' }] }],
      sites: [{ name: 'shop', hosts: ['shop.test'], paths: [{ path: '/.git', deny: true }] }],
      monitors: [{ name: 'shop', url: `http://shop.test:${this.port}/`, listener: 'web', interval: '20s' }],
      pools: [{ name: 'app', members }],
      accessLists: [{ name: 'blocklist', prefixes: ['198.51.100.0/24'] }],
      listSources: [{ accessList: 'blocklist', urls: [`http://127.0.0.1:${port}/blocklist`] }],
      listeners: [{ name: 'web', vip: 'main', port: this.port, pool: 'app', routes, access, ban: { errors: 1000 } }],
    }
    const first = await operations.write(node, currentCheckout, ['db'], base)
    await this.edge.write(node, currentCheckout, ['first'], first)
    const both = await this.edge.write(node, currentCheckout, ['first', 'second'], first)
    const discovery = { ...Reflect.get(first, 'discovery'), ...Reflect.get(both, 'discovery') }
    discovery.consul.push({ name: 'mesh', url: consul.url, token: managementToken })
    const s3 = { endpoint: `http://127.0.0.1:${port}`, bucket: 'all', accessKeyId: 'id', secretAccessKey: 'key' }
    const pools = [
      ...both.pools,
      { name: 'sticky', members, persistence: { type: 'cookie' } },
      {
        name: 'vms',
        healthCheck: { type: 'none' },
        members: [],
        discover: [{ name: 'vms', type: 'registration', networks: ['127.19.10.0/24'], maxTtl: '1h' }],
      },
      {
        name: 'mesh',
        members: [],
        discover: [{ name: 'mesh', type: 'consul', connection: 'mesh', service: 'web', connect: true }],
      },
    ]
    await this.#provider.start()
    t.teardown(() => this.#provider.close())
    this.#loginPort = await freePort()
    const oidc = [{ name: 'sso', issuer: this.#provider.issuer, clientId: 'app' }]
    const authProviders = { ...Reflect.get(both, 'authProviders'), oidc }
    const login = { name: 'login', vip: 'main', port: this.#loginPort, pool: 'app', auth: { provider: 'sso' } }
    const listeners = [...Reflect.get(both, 'listeners'), login]
    return { ...both, discovery, pools, authProviders, listeners, backups: [{ name: 'nightly', passphrase, s3 }] }
  }

  /** Leaves the record of a logout. */
  async #logOut(): Promise<void> {
    const jar = new CookieJar()
    const visit = async (path: string): Promise<IncomingMessage> => {
      const headers = { accept: 'text/html', cookie: jar.header }
      const sent = get({ host: this.host, port: this.#loginPort, path, headers, agent: false })
      const [response] = (await once(sent, 'response')) as [IncomingMessage]
      jar.store(response.resume().headers['set-cookie'] ?? [])
      return response
    }
    await visit(this.#provider.authorize(await until('a login', async () => (await visit('/')).headers.location)))
    await visit('/.haechi/logout')
  }

  async #writeAccess(node: Machine): Promise<void> {
    for (const [name, role] of Object.entries({
      admin: 'administrator',
      deputy: 'administrator',
      team: 'viewer',
      former: 'viewer',
    }))
      await node.call('PUT', `/users/${name}`, { role, password, mustChangePassword: false })
    await node.call('DELETE', '/users/former')
    await node.call('PUT', '/grants/db', { rights: ['members'], pools: ['db'], users: ['team'] })
    await node.call('POST', '/tokens', { name: 'vms', user: 'admin', pool: 'vms' })
    await node.call('POST', '/nodes/tokens', { role: 'node' })
    const { token } = await asUser(node, 'POST', '/session', { name: 'admin', password })
    const { offer, secret } = await asUser(node, 'POST', '/session/second-factor', { password }, token)
    this.totp = new TOTP({ secret: secret! })
    await asUser(node, 'PUT', '/session/second-factor', { offer, code: this.totp.generate() }, token)
  }

  async #writeOperations(node: Machine): Promise<void> {
    await node.call('POST', '/authority/renew', {})
    await node.call('POST', '/config/managers', { manager: 'terraform', objects: ['pools/db'] })
    await node.call('PUT', '/pools/db/active-member', { member: 'db2' })
    await registerServer(node)
    await node.call('POST', '/cache/purge', { all: true })
    await node.call('POST', '/alarms/silences', { condition: 'member-down', minutes: 600 })
    for (const client of [bannedClient, '192.0.2.9']) await node.call('POST', '/bans', { client, duration: '24h' })
    await node.call('DELETE', '/bans?client=192.0.2.9')
    const headers = { 'x-session': 'one', connection: 'close' }
    await until('a session', async () => (await fetch(`http://${this.host}:${this.port}/`, { headers })).ok)
    await node.call(
      'PUT',
      '/access-lists/office?confirmWithin=1h',
      { name: 'office', prefixes: ['192.0.2.0/24'] },
      true,
    )
    const { document } = await node.call<ConfigView>('GET', '/config')
    const path = `/config/schedules?comment=CHG-1&dueEpochMs=${Date.now() + 86_400_000}`
    this.scheduleId = (await node.call<{ id: string }>('POST', path, { ...document, maps: [] }, true)).id
  }
}

export function registerServer(node: Machine): Promise<unknown> {
  return node.call('PUT', '/pools/vms/registrations/vm1', { address: '127.19.10.11', port: 9001, ttl: '1h' })
}

/** A request over the network. Rejects unless it succeeds. */
export async function asUser(
  node: Machine,
  method: string,
  path: string,
  body: object,
  token?: string,
): Promise<Record<string, string>> {
  const target = { url: `http://${node.apiAddress}`, ...(token !== undefined && { token }) }
  const response = await request(target, { method, path: `/api/v1${path}`, body })
  if (response.status >= 300) throw new Error(`${path}: ${JSON.stringify(response.body)}`)
  return response.body as Record<string, string>
}

async function writeProvider(t: ExecutionContext, node: Machine): Promise<void> {
  const provider = await startTestProvider([`http://${node.apiAddress}/api/v1/session/provider/callback`])
  t.teardown(() => provider.close())
  const { headers } = await request(
    { socketPath: join(node.directory, 'api.sock') },
    { method: 'GET', path: '/api/v1/provider' },
  )
  const settings = {
    issuer: provider.issuer,
    clientId: 'haechi',
    secret: 'the client secret',
    label: 'SSO',
    others: 'viewer',
  }
  await node.call('PUT', '/provider', settings, false, { 'if-match': headers.etag! })
}

async function writeSettings(machines: Appliances): Promise<void> {
  for (const [at, machine] of machines.entries()) {
    const routes = [{ to: '10.20.0.0/16', via: '10.0.0.254' }]
    const card = machine.role === 'witness' ? { mac: '52:54:00:00:02:01' } : { card: 1 }
    const network = {
      cards: [{ ...card, addresses: [`10.0.0.1${at}/24`], gateway: '10.0.0.1', routes }],
      bonds: [{ bond: 1, cards: [2, 3], mode: 'lacp' }],
      vlans: [{ parent: 'bond1', id: 20, addresses: [`10.0.20.1${at}/24`] }],
      allowedSources: { ssh: ['10.9.0.0/24'] },
      dns: ['10.0.0.53'],
    }
    await machine.atMenu('PUT', '/settings', {
      hostname: `lb-${machine.id}`,
      network,
      time: { servers: ['10.0.0.2'] },
      ssh: { keys: [sshKey] },
    })
    // The first machine is changed only at its menu, so the cluster has to ask for its settings.
    if (at === 0) await machine.atMenu('POST', '/settings/confirm')
    else await until(`${machine.id} to confirm`, () => machines[0].call('POST', `/system/${machine.id}/confirm`))
  }
}

/** Leaves the record of a rolling update, without restarting a machine. */
async function failUpdate(machines: Appliances): Promise<void> {
  for (const { agent } of machines) agent.installFails = 'the disk is full'
  const { sha256 } = await machines[0].call<{ sha256: string }>('PUT', '/updates/bundle', releaseOf('9.0.0'))
  await until('the update to start', () => machines[0].call('POST', '/updates', { sha256, allowInterruption: true }))
}
