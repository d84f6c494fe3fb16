/** A real node with two workers, which publishes sites on port 443 in the test's network namespace. */
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http'
import { request } from 'node:https'
import { buffer } from 'node:stream/consumers'
import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from 'node:zlib'
import type { Browser } from 'playwright-core'
import type { ConfigView } from '../../../node/api/contract/types.ts'
import { makeCertificate, type MadeCertificate } from '../../../node/traffic/certificates/testing/chain.ts'
import { launchBrowser } from '../../e2e/browser.ts'
import { LoopbackCluster } from '../../e2e/loopback-cluster.ts'
import type { Owner } from '../programs.ts'
import { run } from './commands.ts'

export const siteAddress: string = '127.28.83.100'
export const hostOf = (name: string): string => `${name}.example.test`

const decoders: Readonly<Record<string, (body: Buffer) => Buffer>> = {
  gzip: gunzipSync,
  br: brotliDecompressSync,
  zstd: zstdDecompressSync,
}

export interface PlainRequest {
  readonly path: string
  readonly method?: string
  readonly headers?: OutgoingHttpHeaders
  readonly body?: string
}

interface PlainResponse {
  readonly status: number
  /** The error code of a local reply. */
  readonly error: string | undefined
  readonly body: Buffer
}

export class Front {
  readonly cluster = new LoopbackCluster('127.28.83.1', ['node1'], { workers: 2 })
  readonly authority: MadeCertificate
  readonly browser: Browser
  #clients: number = 0

  private constructor(authority: MadeCertificate, browser: Browser) {
    this.authority = authority
    this.browser = browser
  }

  static async start(owner: Owner): Promise<Front> {
    const authority = await makeCertificate('Daily jobs', { ca: true })
    const { certificate, pem, keyPem } = await makeCertificate('sites', { issuer: authority, names: [hostOf('*')] })
    const pin = createHash('sha256').update(Buffer.from(certificate.publicKey.rawData)).digest('base64')
    const browser = await launchBrowser([
      `--host-resolver-rules=MAP ${hostOf('*')} ${siteAddress}, MAP * ~NOTFOUND`,
      `--ignore-certificate-errors-spki-list=${pin}`,
      '--no-proxy-server',
    ])
    owner.teardown(() => browser.close())
    const front = new Front(authority, browser)
    owner.teardown(() => front.cluster.destroy())
    await front.cluster.create()
    await front.api('PUT', '/certificates/sites', { kind: 'key-pair', certificate: pem, key: keyPem })
    return front
  }

  /** Throws unless the call succeeds. */
  async api<T>(method: string, path: string, body?: object, headers: Record<string, string> = {}): Promise<T> {
    const response = await this.cluster.api<T>('node1', method, path, body, headers)
    assert(response.status < 300, `${method} ${path}: ${JSON.stringify(response.body)}`)
    return response.body
  }

  /** A call that changes the current revision. */
  async change(method: string, path: string, body: object): Promise<void> {
    const { revision } = await this.api<ConfigView>('GET', '/config')
    await this.api(method, path, body, { 'if-match': `"${revision}"` })
  }

  /** Runs the `haechi` command, and returns its output. Throws if it fails. */
  async haechi(...args: string[]): Promise<string> {
    const { code, output } = await this.cluster.haechi('node1', ...args)
    assert.equal(code, 0, `haechi ${args.join(' ')}: ${output}`)
    return output
  }

  /** Publishes a site with all defaults. */
  async publish(host: string, port: number): Promise<void> {
    const options = ['--to', `127.0.0.1:${port}`, '--address', siteAddress, '--certificate', 'sites']
    await this.haechi('site', 'publish', host, ...options)
  }

  /** An address that no client has had. */
  newClient(): string {
    const index = this.#clients++
    return `127.29.${Math.floor(index / 250)}.${(index % 250) + 1}`
  }

  /** Sets the source address of new connections to the sites: most clients have no option for it. */
  async connectFrom(client: string): Promise<void> {
    await run(['ip', 'route', 'replace', 'local', siteAddress, 'dev', 'lo', 'table', 'local', 'src', client])
  }

  /** Sends a request without cookies or credentials. */
  async send(host: string, { body, ...head }: PlainRequest, client: string = this.newClient()): Promise<PlainResponse> {
    const sent = request({
      ...head,
      host: siteAddress,
      headers: { host, accept: '*/*', 'user-agent': 'Mozilla/5.0', ...head.headers },
      localAddress: client,
      ca: this.authority.pem,
      agent: false,
      signal: AbortSignal.timeout(60_000),
    })
    const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage]
    const bytes = await buffer(response)
    return {
      status: response.statusCode!,
      error: response.headers['x-haechi-error'] as string | undefined,
      body: decoders[response.headers['content-encoding'] ?? '']?.(bytes) ?? bytes,
    }
  }
}
