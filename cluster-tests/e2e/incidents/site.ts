/** A healthy cluster with its servers, including a database replica, maintenance and unused objects. */
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createTcpServer, type Server, type Socket } from 'node:net'
import { join } from 'node:path'
import { makeCertificate } from '../../../node/traffic/certificates/testing/chain.ts'
import { untilWith } from '../../../testing/until.ts'
import type { Owner } from '../../interop/programs.ts'
import { password, startRedis } from '../../interop/redis.ts'
import { fetchOnce } from '../dev-cluster.ts'
import { LoopbackCluster } from '../loopback-cluster.ts'

export const vip = '127.82.0.100'
export const hasRealDelays: boolean = process.env['HAECHI_REAL_DELAYS'] === '1'
const until = untilWith({ everyMs: 500, retriesErrors: true })
const welcome: RequestListener = (request, response) => void request.resume().on('end', () => response.end('welcome'))

/** A server that can be stopped, or given a faulty handler. */
export class Backend {
  onRequest: RequestListener = welcome
  onCheck: RequestListener = welcome
  readonly address: string
  readonly port: number
  readonly #server: Server
  readonly #sockets = new Set<Socket>()

  constructor(address: string, port = 9000, protocol: 'http' | 'tcp' = 'http') {
    this.address = address
    this.port = port
    this.#server =
      protocol === 'tcp'
        ? createTcpServer((socket) => socket.resume())
        : createServer((request, response) =>
            this[request.url === '/health' ? 'onCheck' : 'onRequest'](request, response),
          )
    this.#server.on('connection', (socket) => {
      this.#sockets.add(socket)
      socket.on('error', () => undefined).on('close', () => this.#sockets.delete(socket))
    })
  }

  async restore(): Promise<void> {
    this.onRequest = this.onCheck = welcome
    if (!this.#server.listening) await once(this.#server.listen(this.port, this.address), 'listening')
  }

  stop(): void {
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }
}

export class Site {
  readonly servers = {
    shared: new Backend('127.82.1.1'),
    spare: new Backend('127.82.1.2'),
    app1: new Backend('127.82.1.3'),
    app2: new Backend('127.82.1.4'),
    files: new Backend('127.82.1.5'),
    portal: new Backend('127.82.1.6'),
    smtp: new Backend('127.82.1.7', 9025, 'tcp'),
    imap: new Backend('127.82.1.7', 9143, 'tcp'),
    far1: new Backend('127.82.2.1'),
    far2: new Backend('127.82.2.2'),
    s3: new Backend('127.82.3.1'),
    syslog: new Backend('127.82.3.2', 9514, 'tcp'),
  }
  readonly cluster: LoopbackCluster
  readonly redisPorts = { primary: 0, replica: 0 }
  /** The pool whose site gets 20 requests per second. */
  visited: string | undefined

  constructor() {
    const preload = `--require ${JSON.stringify(join(import.meta.dirname, 'short-delays.cjs'))}`
    const env = hasRealDelays ? {} : { NODE_OPTIONS: `${preload} ${process.env['NODE_OPTIONS'] ?? ''}` }
    this.cluster = new LoopbackCluster('127.82.0.1', undefined, { env })
  }

  async start(owner: Owner): Promise<void> {
    owner.teardown(() => this.cluster.destroy())
    for (const server of Object.values(this.servers)) owner.teardown(() => server.stop())
    await this.restoreServers()
    this.redisPorts.primary = await startRedis(owner)
    this.redisPorts.replica = await startRedis(owner, '--replicaof', '127.0.0.1', String(this.redisPorts.primary))
    await this.cluster.create()
    await this.cluster.until('node2', 'it is ready', ({ state }) => state?.redundancy.state === 'redundant')
    await this.storeCertificate('shop')
    await this.storeCertificate('unused', { hasChain: false })
    await this.configure()
    const timer = setInterval(() => this.#visit(), 50)
    owner.teardown(() => clearInterval(timer))
  }

  async restoreServers(): Promise<void> {
    await Promise.all(Object.values(this.servers).map((server) => server.restore()))
  }

  /** An API request that must succeed. It is repeated while the cluster is unavailable. */
  async call<T>(method: string, path: string, body?: unknown, headers: Record<string, string> = {}): Promise<T> {
    const response = await until(`${method} ${path}`, async () => {
      const attempt = await this.cluster.api<T>('node1', method, path, body, headers)
      return attempt.status !== 503 && attempt
    })
    if (response.status >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(response.body)}`)
    return response.body
  }

  async storeCertificate(name: string, { hasChain = true, days = 90 } = {}): Promise<void> {
    const root = await makeCertificate('Root CA', { ca: true })
    const issuer = await makeCertificate('Issuing CA', { ca: true, issuer: root })
    const { pem, keyPem } = await makeCertificate(name, { names: [`${name}.test`], issuer, fromDays: -80, days })
    await this.call('PUT', `/certificates/${name}`, { certificate: hasChain ? pem + issuer.pem : pem, key: keyPem })
  }

  async configure(...moreListeners: object[]): Promise<void> {
    const { revision } = await this.call<{ revision: number }>('GET', '/config')
    await this.call('PUT', '/config', documentOf(this, moreListeners), { 'if-match': `"${revision}"` })
  }

  #visit(): void {
    if (this.visited !== undefined)
      fetchOnce(`http://${vip}:8080/`, { headers: { host: `${this.visited}.test` } }).catch(() => undefined)
  }
}

function poolsOf({ servers, redisPorts }: Site): object[] {
  const timing = { interval: '1s', timeout: '1s', fall: 2, rise: 1 }
  const pool = (name: string, ...members: (keyof typeof servers)[]): object => ({
    name,
    healthCheck: { type: 'http', path: '/health', ...timing },
    members: members.map((member) => ({ name: member, address: servers[member].address, port: servers[member].port })),
  })
  const stopped = [{ name: 'stopped', address: '127.82.1.99', port: 9000 }]
  return [
    pool('shop', 'shared', 'spare'),
    pool('wiki', 'shared', 'spare'),
    pool('blog', 'shared'),
    pool('app', 'app1', 'app2'),
    pool('files', 'files'),
    pool('portal', 'portal'),
    pool('erp', 'far1', 'far2'),
    pool('crm', 'far1', 'spare'),
    pool('unused'),
    { ...pool('closed'), members: stopped, maintenance: { enabled: true } },
    ...(['smtp', 'imap'] as const).map((name) => ({ ...pool(name, name), healthCheck: { type: 'tcp', ...timing } })),
    {
      name: 'db',
      healthCheck: { type: 'redis', role: 'primary', password, ...timing },
      members: Object.entries(redisPorts).map(([name, port]) => ({ name, address: '127.0.0.1', port })),
    },
  ]
}

function documentOf(site: Site, moreListeners: object[]): object {
  const { s3, syslog } = site.servers
  const sites = ['shop', 'wiki', 'blog', 'app', 'files', 'portal', 'erp', 'crm', 'closed']
  const routes = sites.map((name) => ({ name, hosts: [`${name}.test`], pool: name }))
  const listeners = [
    { name: 'web', port: 8080, routes },
    { name: 'secure', port: 8443, protocol: 'https', routes: routes.slice(0, 1), tls: { certificates: ['shop'] } },
    ...['smtp', 'imap', 'db'].map((name, at) => ({ name, port: 7000 + at, protocol: 'tcp', pool: name })),
    ...moreListeners,
  ]
  const bucket = {
    endpoint: `http://${s3.address}:${s3.port}`,
    bucket: 'backups',
    accessKeyId: 'id',
    secretAccessKey: 'key',
  }
  const steps = [{ expectText: 'welcome' }]
  return {
    haechi: 1,
    vips: [{ name: 'main', address: vip, prefixLength: 32, interface: 'lo' }],
    pools: poolsOf(site),
    listeners: listeners.map((listener) => ({ vip: 'main', ...listener })),
    backups: [{ name: 'nightly', passphrase: 'a long enough passphrase', s3: bucket }],
    monitors: [{ name: 'portal', url: 'http://portal.test:8080/', listener: 'web', interval: '10s', fall: 1, steps }],
    syslog: { collectors: [{ name: 'siem', host: syslog.address, port: syslog.port, transport: 'tcp' }] },
  }
}
