/** For tests: `haechi run` with a disk cache, and a member whose bodies follow from their URL and version. */
import { spawn, type ChildProcess } from 'node:child_process'
import { createCipheriv, hash } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readlinkSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http'
import { connect, type AddressInfo, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { untilWith } from '../../../../testing/until.ts'

export const until = untilWith({ everyMs: 20 })
const address = '127.29.71.23'
const [port, metricsPort] = [18_173, 18_174]

/** @param path begins with the length, as in `/20000/a` */
export const contentOf = (path: string, version = 1): Buffer =>
  createCipheriv('aes-128-ctr', hash('md5', `${path} ${version}`, 'buffer'), Buffer.alloc(16)).update(
    Buffer.alloc(Number.parseInt(path.slice(1))),
  )

export class DiskSite {
  readonly folder = mkdtempSync(join(tmpdir(), 'haechi-disk-cache-'))
  readonly directory = join(this.folder, 'cache')
  /** What the member has received. */
  readonly seen: IncomingMessage[] = []
  version = 1
  memoryBytes = 2 ** 20
  isFailing = false
  log = ''
  configurationName = 'haechi.json'
  /** Of the next start. */
  main = join(import.meta.dirname, '../../../cli/main.ts')
  descriptorLimit: number | undefined
  readonly #member = createServer((incoming, response) => this.#respond(incoming, response)).listen(0, '127.0.0.1')
  #child: ChildProcess | undefined

  /** The query has response fields. Words in the path choose the framing. */
  #respond(incoming: IncomingMessage, response: ServerResponse): void {
    const { url = '', headers, method } = incoming
    this.seen.push(incoming)
    if (this.isFailing || method !== 'GET') return void response.writeHead(this.isFailing ? 503 : 204).end()
    const body = contentOf(url + (headers['accept-language'] ?? ''), this.version)
    const fields = { 'cache-control': 'max-age=600', etag: `"${this.version}"` }
    if (headers['if-none-match'] === fields.etag) return void response.writeHead(304, fields).end()
    response.setHeaders(new Map([...Object.entries(fields), ...new URLSearchParams(url.split('?')[1])]))
    const [, first, last] = /^bytes=(\d+)-(\d+)$/.exec(headers.range ?? '') ?? []
    if (first !== undefined && !url.includes('chunked')) {
      response.writeHead(206, { 'content-range': `bytes ${first}-${last}/${body.length}` })
      response.end(body.subarray(Number(first), Number(last) + 1))
    } else if (url.includes('truncated')) response.write(body, () => response.destroy())
    else if (url.includes('chunked')) response.writeHead(200).end(body)
    else response.end(body)
  }

  /** Bodies over 256 KiB fit only on disk. @param disk null: none */
  async configure(disk: object | null = {}, cache: object = {}): Promise<void> {
    await until('the member listens', () => this.#member.listening)
    const members = [{ name: 'a', address: '127.0.0.1', port: (this.#member.address() as AddressInfo).port }]
    const defaults = { maxBytes: 2 ** 28, minFreeBytes: 2 ** 28, indexBytes: 2 ** 23, directory: this.directory }
    const document = {
      haechi: 1,
      cacheStore: {
        maxBytes: this.memoryBytes,
        maxObjectBytes: 2 ** 18,
        ...(disk && { disk: { ...defaults, ...disk } }),
      },
      pools: [{ name: 'web', healthCheck: { type: 'none' }, members }],
      listeners: [{ name: 'web', address, port, pool: 'web', cache }],
    }
    writeFileSync(join(this.folder, this.configurationName), JSON.stringify(document))
    if (this.#child !== undefined) await this.signal('SIGHUP', 'listener web: ')
  }

  async signal(signal: NodeJS.Signals, logged: string): Promise<void> {
    const from = this.log.length
    this.#child!.kill(signal)
    await until(logged, () => this.log.includes(logged, from))
  }

  async start(state = 'ready'): Promise<void> {
    const options = ['--workers', '2', '--metrics', `${address}:${metricsPort}`]
    const from = this.log.length
    const command = [
      process.execPath,
      this.main,
      'run',
      '--config',
      join(this.folder, this.configurationName),
      ...options,
    ]
    if (this.descriptorLimit !== undefined) command.unshift('prlimit', `--nofile=${this.descriptorLimit}`)
    this.#child = spawn(command[0]!, command.slice(1))
    for (const stream of [this.#child.stdout!, this.#child.stderr!]) stream.on('data', (data) => (this.log += data))
    await until('it listens', () => this.log.includes('listener web: ', from) || this.#child!.exitCode !== null)
    if (this.#child.exitCode !== null) throw new Error(this.log)
    await this.reaches(`state{state="${state}"}`, 1)
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    if (this.#child?.kill(signal) === true) await once(this.#child, 'exit')
    this.#child = undefined
  }

  async restart(signal?: NodeJS.Signals): Promise<void> {
    await this.stop(signal)
    await this.start()
  }

  async metric(name: string): Promise<number> {
    const page = await (await fetch(`http://${address}:${metricsPort}/metrics`)).text()
    return Number(page.split(`\nhaechi_cache_disk_${name} `)[1]?.split('\n')[0])
  }

  async reaches(name: string, value: number): Promise<void> {
    await until(`${name} is ${value}`, async () => (await this.metric(name)) === value)
  }

  open(path: string, headers: Record<string, string> = {}, method = 'GET'): Promise<IncomingMessage> {
    return new Promise((resolve, reject) =>
      request({ host: address, port, path, headers, method, agent: false }, resolve).on('error', reject).end(),
    )
  }

  /** A client that sends nothing. */
  connect(): Socket {
    return connect(port, address).on('error', () => undefined)
  }

  async send(
    path: string,
    headers?: Record<string, string>,
    method?: string,
  ): Promise<{ status: number; source: string; body: Buffer }> {
    const response = await this.open(path, headers, method)
    const source = String(response.headers['cache-status']).replace(/^Haechi; |; ttl=.*/g, '')
    return { status: response.statusCode!, source, body: Buffer.concat(await response.toArray()) }
  }

  /** @returns the Cache-Status, or `wrong body` */
  async get(path: string): Promise<string> {
    const { source, body } = await this.send(path)
    return body.equals(contentOf(path, this.version)) ? source : 'wrong body'
  }

  /** Requests new URLs, and waits until they are on disk. */
  async store(...paths: string[]): Promise<void> {
    const before = await this.metric('entries')
    for (const path of paths) if ((await this.get(path)) === 'wrong body') throw new Error(`wrong body for ${path}`)
    await this.reaches('entries', before + paths.length)
  }

  /** The memory that verified extents occupy. */
  get extentBytes(): number {
    const folder = `/proc/${this.#child!.pid}/fd`
    for (const name of readdirSync(folder)) {
      const link = join(folder, name)
      const stats = statSync(link, { throwIfNoEntry: false })
      if (stats?.isFile() === true && stats.nlink === 0 && readlinkSync(link).includes('haechi-cache-extents'))
        return 512 * stats.blocks
    }
    throw new Error('the process has no file of extents')
  }

  files(extension = ''): string[] {
    return readdirSync(this.directory).flatMap((name) => (name.endsWith(extension) ? join(this.directory, name) : []))
  }

  async close(): Promise<void> {
    await this.stop('SIGKILL')
    this.#member.close().closeAllConnections()
    rmSync(this.folder, { recursive: true, force: true })
  }
}
