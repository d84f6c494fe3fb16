/**
 * Data of command level 7: grants, managers, active members, signing requests, backup runs, syslog positions, a renewed
 * cluster CA, a changed address and the new settings. All of it lies in a long history (`long-history.ts`).
 */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { createServer, type AddressInfo } from 'node:net'
import type { ExecutionContext } from 'ava'
import type { WatchView } from '../../node/api/contract/schemas/watches.ts'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { request } from '../../node/cli/core/client.ts'
import type { BackupScheduleView } from '../../node/features/backups/api-schemas.ts'
import { group, respond, secret, startServer } from '../../node/features/directory/testing/radius-server.ts'
import type { ActiveMemberView } from '../../node/features/writer/api-schemas.ts'
import { freePort } from '../../testing/ports.ts'
import { scratchDirectory, type Owner } from '../interop/programs.ts'
import type { Checkout } from './checkout.ts'
import type { Document, FeatureData, Machines } from './compatibility.ts'
import { KubernetesServer } from './kubernetes-server.ts'
import { writeHistory } from './long-history.ts'
import { loopbackAddress, until, type Machine } from './machine.ts'
import { takeSnapshots } from './snapshots.ts'

const accessAccept: number = 2
const hourMs: number = 3600_000

interface Authority {
  readonly fingerprint: string
  readonly originalFingerprint: string
  readonly nodes: readonly { readonly state: string }[]
}

export class Level7Data implements FeatureData {
  #batches: readonly string[] = []
  readonly #kubernetes = new KubernetesServer()
  #directory: string = ''
  #vipAddress: string = ''
  #ports = { site: 0, tcp: 0, radius: 0, syslog: 0, origin: 0 }
  /** Two addresses of one server, which responds with the address that was called. It is also the S3 bucket. */
  readonly #origins = [loopbackAddress(), loopbackAddress()] as const
  /** An hour ago, so that no scheduled backup falls into the test. */
  readonly #backupTime: string = new Date(Date.now() - hourMs).toISOString().slice(11, 16)
  /** What the bucket and the syslog collector have received in the running test. */
  #uploads: string[] = []
  #syslogText: string = ''
  /** By batch: a viewer's token that follows its owner's grants, and the CA's reply to the signing request. */
  readonly #tokens = new Map<string, string>()
  readonly #replies = new Map<string, string>()
  readonly #guardedRevisions: number[] = []
  #written!: { serviceVersion: number; views: Record<string, unknown>; clusterViews: Record<string, unknown> }

  async start(owner: Owner, vipAddress: string): Promise<void> {
    this.#directory = scratchDirectory(owner)
    this.#vipAddress = vipAddress
    await this.#kubernetes.start(owner)
    const radius = await startServer(owner, (packet) => [respond(packet, accessAccept, [group('team')])])
    const collector = createServer((socket) => {
      socket.on('data', (data) => (this.#syslogText += String(data))).on('error', () => socket.destroy())
    }).listen(0, '127.0.0.1')
    owner.teardown(() => collector.close())
    await once(collector, 'listening')
    const syslog = (collector.address() as AddressInfo).port
    const [site, tcp, origin] = [await freePort(), await freePort(), await freePort()]
    this.#ports = { site, tcp, origin, syslog, radius: radius.port }
    for (const address of this.#origins) {
      const server = createHttpServer((incoming, response) => {
        if (incoming.method === 'PUT') this.#uploads.push(incoming.url!)
        incoming.resume().on('end', () => response.end(address))
      }).listen(origin, address)
      owner.teardown(() => server.close().closeAllConnections())
      await once(server, 'listening')
    }
  }

  async write(node: Machine, _release: Checkout, batches: readonly string[], document: Document): Promise<Document> {
    this.#batches = batches
    const batch = batches.at(-1)!
    const body = { hosts: [`${batch}.example.test`], keyType: 'ecdsa-p256' }
    const { pem } = await node.call<{ pem: string }>('POST', `/certificate-requests/pending-${batch}`, body)
    this.#replies.set(batch, this.#sign(pem))
    // The session entries of a persistence group name a server instead of a member.
    const app = { ...document.pools[0], persistence: { type: 'header', header: 'X-Session', group: 'portal' } }
    // Earlier batches keep their guarded change.
    const pools = batches.map((name) => this.#pool(name, name === batch ? 1 : 2))
    return {
      ...document,
      ...this.#settings(),
      pools: [app, ...pools],
      listeners: [...document.listeners, ...this.#listeners()],
    }
  }

  /** Issues a certificate for a signing request. */
  #sign(signingRequest: string): string {
    const openssl = (line: string, input?: string): string =>
      execFileSync('openssl', line.split(' '), { cwd: this.#directory, input, encoding: 'utf8', stdio: 'pipe' })
    const ca = openssl('req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -subj /CN=CA')
    openssl('x509 -out ca.pem', ca)
    return openssl('x509 -req -CA ca.pem -CAkey ca.key -copy_extensions copy', signingRequest) + ca
  }

  #settings(): object {
    const { radius, syslog, origin } = this.#ports
    const s3 = { endpoint: `http://${this.#origins[0]}:${origin}`, accessKeyId: 'id', secretAccessKey: 'the-s3-key' }
    return {
      backups: [
        { name: 'daily', atUtc: this.#backupTime, passphrase: 'the backup passphrase', s3: { ...s3, bucket: 'all' } },
      ],
      directory: {
        radius: {
          servers: [{ host: '127.0.0.1', port: radius }],
          secret,
          groupAttribute: 'Class',
          serverTimeout: '1m',
          newUsers: this.#batches.map((name) => `radius-${name}`),
        },
        roles: { viewer: ['team'] },
      },
      discovery: { kubernetes: [this.#kubernetes.connection] },
      // All destinations of the test are on loopback, which never uses the proxy.
      outboundProxy: { url: 'http://127.0.0.1:1', user: 'haechi', password: 'the proxy password' },
      requestBuffers: { memoryBytesPerBody: 2048 },
      servers: [{ address: '127.0.0.2', state: 'drain' }],
      syslog: { collectors: [{ name: 'siem', host: '127.0.0.1', port: syslog, access: false, system: false }] },
    }
  }

  #pool(name: string, weight: number): object {
    const members = this.#origins.map((address, at) => ({
      name: `db${at + 1}`,
      address,
      port: this.#ports.origin,
      weight,
    }))
    return {
      name,
      description: `The database of ${name}`,
      balance: 'single-active',
      members,
      healthCheck: { type: 'none' },
    }
  }

  #listeners(): object[] {
    const routes = this.#batches.flatMap((name) => [
      { name: `disabled-${name}`, enabled: false, paths: [`/${name}`], respond: { status: 410 } },
      { name: `closed-${name}`, paths: [`/closed/${name}`], pool: name, maintenance: { body: `${name} is closed` } },
      { name, paths: [`/${name}`], pool: name },
    ])
    const tcpRoutes = [{ name: 'local', match: { sources: ['127.0.0.0/8'] }, pool: this.#batches.at(-1) }]
    return [
      { name: 'site', vip: 'main', port: this.#ports.site, requestBuffering: {}, routes },
      { name: 'tcp', vip: 'main', port: this.#ports.tcp, protocol: 'tcp', routes: tcpRoutes },
    ]
  }

  /** Also changes the cluster itself, which needs all its machines. */
  async fillLog([first, second, witness]: Machines, release: Checkout): Promise<void> {
    await first.call('POST', '/authority/renew', {})
    await until('the renewed certificates', async () =>
      (await first.call<Authority>('GET', '/authority/status')).nodes.every(({ state }) => state === 'current'),
    )
    const address = `${loopbackAddress()}:${await freePort()}`
    await witness.stop()
    await witness.cli(release, 'node', 'set-address', '--offline', '--address', address)
    await witness.start(release)
    await takeSnapshots([first, second])
    await writeHistory(second, 'between-snapshots', this.#kubernetes)
    await until('the new address of the witness', async () => (await addressesOf(first)).includes(address))
    await takeSnapshots([first, second])
  }

  async settle(node: Machine): Promise<void> {
    const batch = this.#batches.at(-1)!
    await this.#writeGrant(node, batch)
    await writeHistory(node, `history-${batch}`, this.#kubernetes)
    await node.call('POST', '/config/managers', { manager: 'terraform', objects: [`pools/${batch}`] })
    const path = `/pools/${batch}?guard=1h&confirmWithin=1h`
    this.#guardedRevisions.push((await node.call<WatchView>('PUT', path, this.#pool(batch, 2), true)).revision)
    await node.call('PUT', `/pools/${batch}/active-member`, { member: 'db2' })
    await until('the second member to be active', async () => {
      const views = await node.call<ActiveMemberView[]>('GET', '/active-members')
      return views.every(({ state, member }) => state === 'active' && member === 'db2')
    })
    await finishedBackup(node)
    // The position after one delivery is stored before the next delivery starts.
    await until('the audit log at the collector', async () => this.#syslogText.includes(`team-${batch}`))
    const [views, clusterViews] = [await readViews(node), await readClusterViews(node)]
    this.#written = { serviceVersion: this.#kubernetes.version, views, clusterViews }
  }

  async #writeGrant(node: Machine, batch: string): Promise<void> {
    const user = `team-${batch}`
    await node.call('PUT', `/users/${user}`, {
      role: 'viewer',
      password: 'a password that no test uses',
      mustChangePassword: false,
    })
    await node.call('PUT', `/grants/${batch}`, { rights: ['members'], pools: [batch], users: [user], groups: ['team'] })
    const { token } = await node.call<{ token: string }>('POST', '/tokens', { name: user, user, role: 'viewer' })
    this.#tokens.set(batch, token)
    const status = await node.signIn(`radius-${batch}`, 'any password')
    if (status !== 200) throw new Error(`The directory user of ${batch} got status ${status}`)
  }

  rewind(): void {
    this.#kubernetes.version = this.#written?.serviceVersion ?? 1
    this.#uploads = []
    this.#syslogText = ''
  }

  async assertUsable(t: ExecutionContext, node: Machine): Promise<void> {
    const views = await readViews(node)
    for (const [name, written] of Object.entries(this.#written.views))
      t.like(views[name], written as object, `${name} on ${node.id}`)
    for (const batch of this.#batches) {
      t.is(await this.#get('site', `/${batch}`, 200), this.#origins[1], `the active member of ${batch}`)
      t.is(await this.#get('site', `/closed/${batch}`, 503), `${batch} is closed`)
      // The preview compares the certificate with the sealed key.
      const path = `/certificate-requests/pending-${batch}/complete?dryRun=true`
      const preview = await node.call('POST', path, { certificate: this.#replies.get(batch) })
      t.like(preview, { certificate: { name: `pending-${batch}` } })
    }
    t.is(await this.#get('tcp', '/', 200), this.#origins[1])
  }

  async assertContinues(t: ExecutionContext, node: Machine): Promise<void> {
    t.deepEqual(await readClusterViews(node), this.#written.clusterViews, `the cluster's records on ${node.id}`)
    const watches = await node.call<WatchView[]>('GET', '/config/watches')
    t.like(
      watches.toReversed(),
      this.#guardedRevisions.map((revision) => ({ revision, state: 'watching', guardMs: hourMs })),
    )
    for (const [batch, token] of this.#tokens) {
      const target = { url: `http://${node.apiAddress}`, token }
      const { body } = await request(target, { method: 'GET', path: '/api/v1/session/rights' })
      t.like(body, [{ right: 'members', pools: [batch] }], `the rights of the token of ${batch}`)
    }

    await this.#kubernetes.changeService(node)
    const { revision } = await node.call<{ revision: number }>('GET', '/config')
    await until('the new audit entry at the collector', async () =>
      this.#syslogText.includes(`"revision":${revision},`),
    )
    t.false(this.#syslogText.includes('"revision":1,'), 'the collector gets the audit log from its beginning')
    t.deepEqual(this.#uploads, [], 'backups that were repeated')
  }

  async assertReplicates(t: ExecutionContext, writer: Machine, reader: Machine): Promise<void> {
    const grant = { rights: ['maintenance'], pools: ['app'], groups: ['team'] }
    await writer.call('PUT', '/grants/extra', grant)
    await reader.call('GET', '/config?consistency=linearizable')
    const grants = await reader.call<{ name: string }[]>('GET', '/grants')
    t.like(
      grants.find(({ name }) => name === 'extra'),
      grant,
    )
    await reader.call('DELETE', '/grants/extra')
    await this.#kubernetes.changeService(reader)
  }

  /** The body of a response with this status. Waits while the VIP or the pool is not ready. */
  #get(listener: 'site' | 'tcp', path: string, status: number): Promise<string> {
    return until(`status ${status} for ${path}`, async () => {
      const options = { headers: { connection: 'close' }, signal: AbortSignal.timeout(10_000) }
      const response = await fetch(`http://${this.#vipAddress}:${this.#ports[listener]}${path}`, options)
      const body = await response.text()
      return response.status === status && body
    })
  }
}

/** What a backup also holds. */
async function readViews(node: Machine): Promise<Record<string, unknown>> {
  await node.call('GET', '/config?consistency=linearizable')
  return {
    grants: await node.call('GET', '/grants'),
    managers: await node.call('GET', '/config/managers'),
    signingRequests: await node.call('GET', '/certificate-requests'),
  }
}

/** What only the data directories hold. */
async function readClusterViews(node: Machine): Promise<Record<string, unknown>> {
  const { fingerprint, originalFingerprint } = await node.call<Authority>('GET', '/authority/status')
  const { last } = await finishedBackup(node)
  return { fingerprint, originalFingerprint, addresses: await addressesOf(node), lastBackup: last?.file }
}

async function addressesOf(node: Machine): Promise<string[]> {
  return (await node.call<ClusterOverview>('GET', '/status')).nodes.map(({ address }) => address).toSorted()
}

function finishedBackup(node: Machine): Promise<BackupScheduleView> {
  return until('the scheduled backup', async () => {
    const [schedule] = await node.call<BackupScheduleView[]>('GET', '/backups')
    if (schedule?.state !== 'succeeded' || schedule.nextEpochMs < Date.now() + hourMs)
      throw new Error(JSON.stringify(schedule))
    return schedule
  })
}
