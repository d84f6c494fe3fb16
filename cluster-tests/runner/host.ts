/**
 * Runs test files one after the other in one process, each with a runner of ava of its own. Hooks, serial tests and
 * assertions work as under ava's command, but the product's modules are loaded and optimized only once. `batch.ts`
 * starts this program with the files as its arguments, and receives a `HostEvent` for each result.
 */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { mock } from 'node:test'
import { pathToFileURL } from 'node:url'
import { inspect, parseArgs } from 'node:util'
import { beginFile } from './module-scope.ts'
import { root } from './paths.ts'
import './seed.ts'
import './temporary-directories.ts'

export type HostEvent =
  | { readonly type: 'file-started'; readonly file: string }
  | { readonly type: 'file-finished'; readonly file: string; readonly cpuMs: number }
  | { readonly type: 'selected' | 'skipped'; readonly title: string }
  | { readonly type: 'passed'; readonly title: string; readonly logs: readonly string[] }
  | { readonly type: 'failed'; readonly title: string; readonly logs: readonly string[]; readonly error: string }
  /** A test has allowed itself this much time, or with 0, has restarted its timeout. */
  | { readonly type: 'timeout'; readonly ms: number }

/** The parts of ava's `Runner` that are used here. The class is not public, which is one reason why ava is pinned. */
interface Runner {
  readonly chain: unknown
  readonly runOnlyExclusive: boolean
  on(name: 'stateChange', listener: (event: { data: StateChange }) => void): void
  on(name: 'error', listener: (event: { data: unknown }) => void): void
  once(name: 'finish'): Promise<unknown>
}

interface AvaTestTimeout {
  readonly timeoutTimer: object | null
  timeout: (this: AvaTestTimeout, ms: number, message?: string) => void
  refreshTimeout: (this: AvaTestTimeout) => void
}

interface StateChange {
  readonly type: string
  readonly title: string
  readonly skip?: boolean
  readonly todo?: boolean
  readonly logs: readonly string[]
  readonly err: AvaError
}

interface AvaError {
  readonly type: string
  readonly message: string
  readonly originalError: unknown
  readonly formattedCause?: string | null
  readonly formattedDetails: readonly { readonly label: string; readonly formatted: string }[]
  readonly source?: { readonly line: number } | null
}

const importOfAva = (name: string): Promise<unknown> =>
  import(pathToFileURL(resolve(root, 'node_modules/ava/lib', name)).href)
const { set: setChalk } = (await importOfAva('chalk.js')) as { set(options: object): void }
setChalk({ level: 0 })
const { default: AvaRunner } = (await importOfAva('runner.js')) as { default: new (options: object) => Runner }

const { values, positionals: files } = parseArgs({
  options: { match: { type: 'string', multiple: true }, 'refuse-only': { type: 'boolean' } },
  allowPositionals: true,
})
// Tests must not take the arguments of this program for their own.
process.argv.length = 2
// Programs that tests start get the allocator's defaults.
delete process.env['MALLOC_MMAP_THRESHOLD_']
const sendToParent = process.send!.bind(process)
const send = (event: HostEvent): void => void sendToParent(event)
process.channel!.unref()

// ava reports a test's timeout only after the test's synchronous work, and not that each assertion restarts it.
const { default: AvaTest } = (await importOfAva('test.js')) as { default: { prototype: AvaTestTimeout } }
const { timeout, refreshTimeout } = AvaTest.prototype
AvaTest.prototype.timeout = function (this: AvaTestTimeout, ms: number, message?: string): void {
  timeout.call(this, ms, message)
  send({ type: 'timeout', ms })
}
const realNow = performance.now.bind(performance)
let reportedMs = 0
AvaTest.prototype.refreshTimeout = function (this: AvaTestTimeout): void {
  refreshTimeout.call(this)
  if (this.timeoutTimer === null || realNow() - reportedMs < 500) return
  reportedMs = realNow()
  send({ type: 'timeout', ms: 0 })
}

function describe(error: AvaError, file: string): string {
  if (error.type !== 'ava') return inspect(error.originalError)
  return [
    `${file}${error.source ? `:${error.source.line}` : ''}`,
    error.message,
    ...error.formattedDetails.flatMap(({ label, formatted }) => [label, formatted]),
    error.formattedCause ?? '',
  ]
    .filter((part) => part !== '')
    .join('\n')
}

function forward({ type, title, skip, todo, logs, err }: StateChange, file: string): void {
  if (type === 'selected-test') send({ type: skip === true || todo === true ? 'skipped' : 'selected', title })
  else if (type === 'test-passed') send({ type: 'passed', title, logs })
  else if (type === 'test-failed' || type === 'hook-failed')
    send({ type: 'failed', title, logs, error: describe(err, file) })
}

async function runFile(file: string): Promise<void> {
  const runner = new AvaRunner({ file: resolve(root, file), projectDir: root, match: values.match ?? [] })
  let hasTests = false
  runner.on('stateChange', ({ data }) => {
    hasTests ||= data.type === 'declared-test'
    forward(data, file)
  })
  runner.on('error', ({ data }) => crash(data))
  const finished = runner.once('finish')
  beginFile(runner.chain)
  await import(pathToFileURL(resolve(root, file)).href)
  await new Promise(setImmediate)
  if (!hasTests) throw new Error('the file declares no test')
  if (runner.runOnlyExclusive && values['refuse-only']) throw new Error('test.only hides the other tests of the file')
  await finished
  // The event loop is empty: a process that ran only this file would have exited.
  await once(process, 'beforeExit')
}

/** The CPU time of this process and of its ended children: fields 14 to 17 in proc_pid_stat(5), in ticks of 10 ms. */
function cpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ')
  return fields.slice(11, 15).reduce((sum, ticks) => sum + 10 * Number(ticks), 0)
}

function crash(error: unknown): never {
  console.error(error)
  process.exit(1)
}

/** Not at the top level: Node ends a program whose top-level `await` is pending when the event loop is empty. */
async function runFiles(): Promise<void> {
  const environment = { ...process.env }
  for (const file of files) {
    send({ type: 'file-started', file })
    const cpuBeforeMs = cpuMs()
    await runFile(file)
    for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name]
    Object.assign(process.env, environment)
    process.chdir(root)
    mock.reset()
    send({ type: 'file-finished', file, cpuMs: cpuMs() - cpuBeforeMs })
    await new Promise(setImmediate)
  }
}

runFiles().catch(crash)
