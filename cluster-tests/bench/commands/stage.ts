/** One real node with `hosterDocument`, and what a job costs it and the CLI. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect, createServer, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { makeCertificate } from '../../../node/traffic/certificates/testing/chain.ts'
import { LoopbackCluster } from '../../e2e/loopback-cluster.ts'
import { apiRequest } from '../../lab/api.ts'
import { siteCertificates } from '../../load/large-site/site.ts'
import { cpuSeconds, mainThreadMs, stallsOf } from '../../load/large-site/usage.ts'
import { hosterDocument, sizeOf } from './layout.ts'

export interface Cost {
  /** An exit code or an HTTP status. */
  readonly outcome: number
  readonly output: string
  readonly ms: number
  /** Of the CLI, and of the node until it is quiet again. */
  readonly cpuMs: number
  /** The part of `cpuMs` in which the node's helper threads of V8 collected garbage or compiled. */
  readonly helperMs: number
  /** The CPU time of the longest turn of the node's main thread. */
  readonly stallMs: number
  /** What the node has sent. */
  readonly bytes: number
}

type Result = Pick<Cost, 'outcome' | 'output'>

const node = 'node1'
const jobLimitMs = 120_000
const quietMs = 100

/** User and system time of the children that have ended. */
function childrenCpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ')
  return (Number(fields[13]) + Number(fields[14])) * 10
}

/** The `/proc` directories of V8's helper threads, which last as long as their process. */
const helpersOf = (pid: number): string[] =>
  globSync(`/proc/${pid}/task/*`).filter((task) => readFileSync(`${task}/comm`, 'utf8').includes('V8Worker'))

const cpuMsOf = (tasks: readonly string[]): number =>
  tasks.reduce((sum, task) => sum + Number.parseInt(readFileSync(`${task}/schedstat`, 'utf8')) / 1e6, 0)

export class Stage {
  /** The CLI's files, and a socket that counts bytes on their way from the node. */
  readonly directory: string = mkdtempSync(join(tmpdir(), 'haechi-commands-'))
  readonly cluster: LoopbackCluster
  readonly #program: string
  readonly #relay: Server
  #bytes = 0
  #pid = 0
  #helpers: readonly string[] = []

  /** @param profileDirectory gets a CPU profile of the node's main thread for each job */
  constructor(program: string, profileDirectory: string = '') {
    this.#program = program
    const probe = JSON.stringify(join(import.meta.dirname, '../../load/large-site/stall-probe.cjs'))
    const env = {
      NODE_OPTIONS: `--require ${probe}`,
      STALL_PROBE_DIRECTORY: this.directory,
      STALL_PROBE_PROFILE: profileDirectory,
    }
    this.cluster = new LoopbackCluster('127.0.0.1', [node], { program, env, workers: 1 })
    this.#relay = createServer((client) => {
      const upstream = connect(join(this.cluster.directory, node, 'api.sock'))
      upstream.on('data', ({ length }: Buffer) => (this.#bytes += length))
      client.on('error', () => upstream.destroy()).pipe(upstream)
      upstream.on('error', () => client.destroy()).pipe(client)
    })
  }

  async start(sites: number): Promise<void> {
    const size = sizeOf(sites)
    await this.cluster.create()
    this.#pid = this.cluster.childPid(node)
    this.#helpers = helpersOf(this.#pid)
    await once(this.#relay.listen(join(this.directory, 'api.sock')), 'listening')
    for (const { name, ...body } of (await siteCertificates(size)).certificates)
      await this.#put(`/certificates/${name}`, body, {})
    await this.#put('/config', hosterDocument(size), { 'if-match': '"1"' })
    const extra = await makeCertificate('extra.test', { names: ['extra.test'] })
    const files = {
      'office.txt': '10.0.0.0/8\n192.0.2.7\n',
      'page.html': '<p>Sorry</p>',
      'rules.conf': 'SecRule ARGS "@contains x" "id:1,phase:2,deny"\n',
      'map.txt': 'a 1\nc 3\n',
      'phrase.txt': 'a phrase for the benchmark\n',
      'extra.pem': extra.pem + extra.keyPem,
    }
    for (const [name, text] of Object.entries(files)) writeFileSync(join(this.directory, name), text)
    await this.#untilQuiet()
  }

  async #put(path: string, body: object, headers: Record<string, string>): Promise<void> {
    const response = await this.#send('PUT', path, body, headers)
    assert(response.status < 300, JSON.stringify(response.body).slice(0, 1000))
  }

  #send(method: string, path: string, body?: object, headers?: Record<string, string>): ReturnType<typeof apiRequest> {
    return apiRequest(join(this.directory, 'api.sock'), method, path, body, {
      ...(headers && { headers }),
      timeoutMs: jobLimitMs,
    })
  }

  get(path: string): Promise<Cost> {
    return this.#measure(async () => ({ outcome: (await this.#send('GET', path)).status, output: '' }))
  }

  async run(line: string): Promise<Cost> {
    if (line.includes('changed.yaml')) await this.#writeChangedExport()
    return this.#measure(() => this.#haechi(line))
  }

  /** The exported configuration with another server in one site. */
  async #writeChangedExport(): Promise<void> {
    const file = join(this.directory, 'changed.yaml')
    rmSync(file, { force: true })
    await this.#haechi('config export changed.yaml')
    const text = readFileSync(file, 'utf8').replace(/127\.1\.0\.2[67]\b/, `127.3.0.${1 + (this.#bytes % 250)}`)
    writeFileSync(file, text)
  }

  async #haechi(line: string): Promise<Result> {
    const env = { ...process.env, HAECHI_DIR: this.directory }
    const options = { env, cwd: this.directory, timeout: jobLimitMs }
    const child = spawn(process.execPath, [this.#program, ...line.split(' ')], options)
    child.stdin.end()
    child.stdout.resume()
    let output = ''
    child.stderr.setEncoding('utf8').on('data', (text: string) => (output += text))
    const [code] = (await once(child, 'close')) as [number | null]
    return { outcome: code ?? -1, output }
  }

  async #measure(job: () => Promise<Result>): Promise<Cost> {
    const cpuMs = (): number => cpuSeconds(this.#pid) * 1000 + childrenCpuMs()
    const before = { epochMs: Date.now(), cpuMs: cpuMs(), helperMs: cpuMsOf(this.#helpers), bytes: this.#bytes }
    const result = await job()
    const ms = Date.now() - before.epochMs
    const bytes = this.#bytes - before.bytes
    await this.#untilQuiet()
    const stalls = stallsOf(this.directory, this.#pid).filter(({ endEpochMs }) => endEpochMs >= before.epochMs)
    const stallMs = Math.max(0, ...stalls.map((stall) => stall.cpuMs))
    const helperMs = cpuMsOf(this.#helpers) - before.helperMs
    return { ...result, ms, cpuMs: cpuMs() - before.cpuMs, helperMs, stallMs, bytes }
  }

  /** A change leaves work behind. The exposure of a name is returned once the search for ways around guards has ended. */
  async #untilQuiet(): Promise<void> {
    await this.#send('GET', '/exposure?host=unknown.test')
    for (const endMs = Date.now() + jobLimitMs; Date.now() < endMs;) {
      const before = mainThreadMs(this.#pid)
      await sleep(quietMs)
      if (mainThreadMs(this.#pid) - before < quietMs / 10) return
    }
  }

  /** Ends the current CPU profile, and begins the next. */
  async cutProfile(): Promise<void> {
    process.kill(this.#pid, 'SIGUSR2')
    await sleep(quietMs)
    await this.#untilQuiet()
  }

  async destroy(): Promise<void> {
    this.#relay.close()
    await this.cluster.destroy()
    rmSync(this.directory, { recursive: true, force: true })
  }
}
