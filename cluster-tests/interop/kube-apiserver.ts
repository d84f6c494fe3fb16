/** A real etcd and kube-apiserver with RBAC, on loopback or on a host of a lab. No controllers or kubelets run. */
import { spawn, type ChildProcess } from 'node:child_process'
import { generateKeyPairSync, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { request as requestHttp, type RequestOptions } from 'node:http'
import { request as requestHttps } from 'node:https'
import { connect, createServer, type AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import type { LabHost } from '../lab/lab.ts'
import { Hopeless, waitFor } from '../lab/wait.ts'
import { freePort } from '../../testing/ports.ts'

const directories = [process.env['HAECHI_DISCOVERY_PROGRAMS'] ?? [], process.env['PATH']?.split(delimiter) ?? []].flat()
const pathOf = (name: string): string => directories.map((directory) => join(directory, name)).find(existsSync) ?? name
export const etcdPath = pathOf('etcd')
const apiServerPath = pathOf('kube-apiserver')

/** For `testWith(...kubePrograms)`: from `$HAECHI_DISCOVERY_PROGRAMS` or `PATH`. */
export const kubePrograms: readonly string[] = [etcdPath, apiServerPath]

/** The user of `token`, which is the service account `haechi` in the namespace `haechi`. */
export const haechiUser = 'system:serviceaccount:haechi:haechi'

export interface KubeResponse {
  readonly status: number
  /** Parsed when it is JSON. */
  readonly body: unknown
}

export interface KubeApiServer {
  /** For Haechi: on the lab's network, or on loopback. */
  readonly url: string
  /** The same server as this process reaches it. */
  readonly localUrl: string
  /** Issued the server's certificate. Its client certificates are accepted, with the common name as the user. */
  readonly authority: TestAuthority
  readonly adminToken: string
  /** Authenticates as `haechiUser`, which has no rights until a test binds a role. */
  readonly token: string
  /** As the administrator. A PATCH is a JSON merge patch. */
  request(method: string, path: string, body?: unknown): Promise<KubeResponse>
  /** The same, but throws unless the status is 2xx. Returns the body. */
  must<T = unknown>(method: string, path: string, body?: unknown): Promise<T>
  /** Discards etcd's history, so that older resource versions and `continue` tokens get 410 Gone. */
  compact(): Promise<void>
  /** Kills the API server. etcd keeps the objects. */
  stop(): Promise<void>
  /** Starts it again at the same address, and waits until it is ready. */
  start(): Promise<void>
  /** Ends both programs and removes their files. Call it before the lab is destroyed. */
  close(): Promise<void>
}

/** Runs in the lab host: forwards a unix socket, which is visible from every network namespace, to a TCP port. */
const relayProgram = `
const net = require('node:net')
const [path, host, port] = process.argv.slice(1)
net.createServer((near) => {
  const far = net.connect({ host, port, noDelay: true })
  near.on('error', () => far.destroy()).pipe(far).on('error', () => near.destroy()).pipe(near)
}).listen(path)`

interface Running {
  readonly child: ChildProcess
  readonly ended: Promise<unknown>
  output(): string
}

/** The programs and relays of one server. */
class Site {
  readonly directory = mkdtempSync(join(tmpdir(), 'haechi-kube-'))
  readonly address: string
  readonly #host: LabHost | undefined
  readonly #cleanups: (() => unknown)[] = []

  constructor(host: LabHost | undefined) {
    this.#host = host
    this.address = host?.address ?? '127.0.0.1'
  }

  file(name: string, content: string): string {
    writeFileSync(join(this.directory, name), content)
    return join(this.directory, name)
  }

  run(command: string, args: readonly string[]): Running {
    const child = this.#host?.spawn([command, ...args]) ?? spawn(command, args)
    let output = ''
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (data: Buffer) => (output = (output + data.toString()).slice(-4000)))
    const running = { child, ended: once(child, 'exit').catch(() => undefined), output: () => output }
    this.#cleanups.push(() => kill(running))
    return running
  }

  /** A loopback port of this process that leads to `port` of the site. */
  async expose(port: number): Promise<number> {
    if (this.#host === undefined) return port
    const path = join(this.directory, `${port}.sock`)
    this.run(process.execPath, ['--input-type=commonjs', '-e', relayProgram, path, this.address, String(port)])
    const server = createServer({ noDelay: true }, (near) => {
      const far = connect(path).on('error', () => near.destroy())
      near.on('error', () => far.destroy())
      near.pipe(far).pipe(near)
    })
    this.#cleanups.push(() => server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return (server.address() as AddressInfo).port
  }

  async close(): Promise<void> {
    await Promise.all(this.#cleanups.map((cleanup) => cleanup()))
    rmSync(this.directory, { recursive: true, force: true })
  }
}

async function kill({ child, ended }: Running): Promise<void> {
  child.kill('SIGKILL')
  await ended
}

function send(url: string, options: RequestOptions & { ca?: string }, body?: unknown): Promise<KubeResponse> {
  return new Promise((resolve, reject) => {
    const request = url.startsWith('https:') ? requestHttps : requestHttp
    request(url, { ...options, agent: false, signal: AbortSignal.timeout(30_000) }, (incoming) => {
      const isJson = incoming.headers['content-type']?.includes('json') === true
      text(incoming)
        .then((all) => resolve({ status: incoming.statusCode ?? 0, body: isJson ? JSON.parse(all) : all }))
        .catch(reject)
    })
      .on('error', reject)
      .end(body === undefined ? undefined : JSON.stringify(body))
  })
}

async function waitReady(name: string, { child, output }: Running, probe: () => Promise<KubeResponse>): Promise<void> {
  await waitFor(
    `${name} is ready`,
    async () => {
      if (child.exitCode !== null || child.signalCode !== null) throw new Hopeless(`${name} has ended:\n${output()}`)
      const { status, body } = await probe()
      return status === 200 || JSON.stringify(body)
    },
    { timeoutMs: 120_000, everyMs: 200 },
  )
}

/** Without `host` both programs listen on 127.0.0.1. */
export async function startKubeApiServer({ host }: { readonly host?: LabHost } = {}): Promise<KubeApiServer> {
  const site = new Site(host)
  try {
    return await startOn(site)
  } catch (error) {
    await site.close()
    throw error
  }
}

async function startEtcd(site: Site): Promise<{ readonly url: string; readonly localUrl: string }> {
  const port = await freePort()
  const url = `http://${site.address}:${port}`
  const peerUrl = `http://${site.address}:${await freePort()}`
  const etcd = site.run(etcdPath, [
    `--data-dir=${join(site.directory, 'etcd')}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=default=${peerUrl}`,
  ])
  const localUrl = `http://127.0.0.1:${await site.expose(port)}`
  await waitReady('etcd', etcd, () => send(`${localUrl}/health`, {}))
  return { url, localUrl }
}

async function startOn(site: Site): Promise<KubeApiServer> {
  const etcd = await startEtcd(site)
  const port = await freePort()
  const localUrl = `https://127.0.0.1:${await site.expose(port)}`
  const authority = await TestAuthority.create('kubernetes')
  const serving = await authority.issue('kube-apiserver', [...new Set([site.address, '127.0.0.1'])])
  const [adminToken, token] = [randomUUID(), randomUUID()]
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const accountKey = site.file('accounts.key', privateKey.export({ type: 'sec1', format: 'pem' }) as string)
  const tokens = `${adminToken},admin,admin,system:masters\n${token},${haechiUser},haechi\n`
  const args = [
    `--etcd-servers=${etcd.url}`,
    `--bind-address=${site.address}`,
    `--advertise-address=${site.address}`,
    `--secure-port=${port}`,
    `--tls-cert-file=${site.file('server.crt', serving.chain)}`,
    `--tls-private-key-file=${site.file('server.key', serving.key)}`,
    `--client-ca-file=${site.file('ca.crt', authority.pem)}`,
    `--token-auth-file=${site.file('tokens.csv', tokens)}`,
    `--service-account-key-file=${accountKey}`,
    `--service-account-signing-key-file=${accountKey}`,
    '--service-account-issuer=https://kubernetes.invalid',
    '--service-cluster-ip-range=10.96.0.0/16',
    '--authorization-mode=RBAC',
    '--endpoint-reconciler-type=none',
    '--enable-priority-and-fairness=false',
    // The watch cache needs a newer etcd than conda-forge has.
    '--watch-cache=false',
  ]
  const request: KubeApiServer['request'] = (method, path, body) => {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json'
    const headers = { authorization: `Bearer ${adminToken}`, 'content-type': type }
    return send(localUrl + path, { method, headers, ca: authority.pem }, body)
  }
  const must = async <T>(method: string, path: string, body?: unknown): Promise<T> => {
    const response = await request(method, path, body)
    if (response.status > 299) throw new Error(`${method} ${path}: ${response.status} ${JSON.stringify(response.body)}`)
    return response.body as T
  }
  let running: Running | undefined
  const start = async (): Promise<void> => {
    running ??= site.run(apiServerPath, args)
    await waitReady('kube-apiserver', running, () => request('GET', '/readyz'))
  }
  const stop = async (): Promise<void> => {
    if (running !== undefined) await kill(running)
    running = undefined
  }
  const compact = async (): Promise<void> => {
    const post = async (path: string, body: object): Promise<unknown> => {
      const response = await send(etcd.localUrl + path, { method: 'POST' }, body)
      if (response.status !== 200) throw new Error(`etcd ${path}: ${JSON.stringify(response.body)}`)
      return response.body
    }
    // A watch resumes at the revision after its own, so it takes two newer ones to expire every version.
    const write = { key: btoa('/test/compaction'), value: '' }
    await post('/v3/kv/put', write)
    const { header } = (await post('/v3/kv/put', write)) as { header: { revision: string } }
    await post('/v3/kv/compaction', { revision: header.revision })
  }
  await start()
  const url = `https://${site.address}:${port}`
  return { url, localUrl, authority, adminToken, token, request, must, compact, stop, start, close: () => site.close() }
}
