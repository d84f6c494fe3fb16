/** One engine process, as its parent sees it. */
import { spawn, type ChildProcess } from 'node:child_process'
import { getPriority, setPriority } from 'node:os'
import { fileURLToPath } from 'node:url'
import { serialize } from 'node:v8'
import { mainThreadOf, setStallTimeout, type Threads } from '../../../../libc/scheduler.ts'
import { wafMessages } from '../messages/en.ts'
import type { Message } from '../../../../messages/message.ts'
import type { EngineAddress } from '../filter/protocol.ts'
import type { EngineReport, EngineSetup } from './engine/server.ts'
import type { ScreenReport } from './screen/tally.ts'

/** To load the rules, and for a retired engine to finish its requests. */
const graceMs = 90_000
/** An engine that works reports every second. */
const silenceMs = 3000
/**
 * Rules are spread over the heap, so transparent huge pages save TLB misses. Older glibc ignores `hugetlb`.
 * An arena for each of V8's threads would hold huge pages of its own.
 */
const allocatorSettings = 'glibc.malloc.hugetlb=1:glibc.malloc.top_pad=4194304:glibc.malloc.arena_max=1'

/**
 * Nice values for inspections. Requests wait for them, so an engine runs at the workers' priority: below it, a busy
 * machine can keep it waiting most of the time. Under heavy load it gives way to the routes without the WAF:
 * five steps lower, it gets a third of a worker's share of a contended core.
 */
const priorities = { normal: -10, heavy: -5 }
/** Shares of a core in the last second. */
const cpuShares = { heavy: 0.2, busy: 0.75 }

export interface EngineEvents {
  onReady(engine: EngineProcess): void
  onScreenReport?(report: ScreenReport): void
  /** It has used most of a core for a second. */
  onBusy?(): void
  /** Exactly once, and never during the constructor. */
  onEnd(engine: EngineProcess, cause: Message): void
}

export class EngineProcess {
  /** Set once the rules are loaded. */
  address: EngineAddress | undefined
  version = ''
  /** The first rule that has loaded, but has no effect. */
  warning: Message | undefined
  /** What keeps the screen from handling any request. */
  unscreenable: string | undefined
  readonly ended: Promise<void>
  #child: ChildProcess | undefined
  #cause: Message | undefined
  #timer = this.#killAfter(graceMs)
  #silenceTimer: NodeJS.Timeout | undefined

  constructor(setup: EngineSetup, events: EngineEvents) {
    this.ended = this.#run(setup, events)
      .catch((error: Error) => wafMessages.engineEnded({ cause: error.message }))
      .then((cause) => {
        clearTimeout(this.#timer)
        clearTimeout(this.#silenceTimer)
        events.onEnd(this, this.#cause ?? cause)
      })
  }

  get pid(): number | undefined {
    return this.#child?.pid
  }

  /** Ends it after the requests that it has been given. */
  retire(): void {
    if (this.address === undefined) return this.kill()
    this.#child?.kill('SIGTERM')
    clearTimeout(this.#timer)
    this.#timer = this.#killAfter(graceMs)
  }

  /** Has no effect before the engine is ready. */
  turnScreenOff(): void {
    if (this.address !== undefined) this.#child?.kill('SIGUSR2')
  }

  kill(): void {
    this.#cause ??= wafMessages.timeLimit()
    this.#child?.kill('SIGKILL')
  }

  /** For an engine whose verdict is overdue. It may only lack CPU time, or be serving other workers. */
  killUnlessWorking(): void {
    this.#silenceTimer ??= this.#killAfter(silenceMs)
  }

  #killAfter(limitMs: number): NodeJS.Timeout {
    const thread: Threads = () => mainThreadOf(this.pid)()
    return setStallTimeout(thread, limitMs, () => this.kill()).unref()
  }

  #run(setup: EngineSetup, events: EngineEvents): Promise<Message> {
    return new Promise((resolve, reject) => {
      const program = fileURLToPath(new URL('./engine/main.ts', import.meta.url))
      const args = [
        '--disable-sigusr1',
        '--disable-warning=ExperimentalWarning',
        '--max-semi-space-size=1',
        // It would wait for a helper thread, which has a lower priority.
        '--no-parallel-scavenge',
        '--expose-gc',
        '--v8-pool-size=1',
        program,
        String(process.pid),
      ]
      // The environment may hold secrets, so the engine gets only where to find libraries and compiled code.
      const { LD_LIBRARY_PATH, NODE_COMPILE_CACHE } = process.env
      const env = { LD_LIBRARY_PATH, NODE_COMPILE_CACHE, GLIBC_TUNABLES: allocatorSettings }
      const child = (this.#child = spawn(process.execPath, args, { cwd: '/', env }).on('error', reject))
      if (child.pid === undefined) return
      lowerPriority(child.pid)
      let output = ''
      let errors = ''
      child.stdin.on('error', () => undefined).end(serialize(setup))
      // Later output can quote requests: the XML parser prints what it cannot parse.
      child.stderr.on('data', (data: Buffer) => (errors = this.address ? '' : (errors + data.toString()).slice(-300)))
      child.stdout.setEncoding('utf8').on('data', (text: string) => {
        const lines = (output + text).split('\n')
        output = lines.pop()!.slice(-8192)
        for (const line of lines) {
          const report = parseReport(line)
          if (report !== undefined && (this.address === undefined || 'screen' in report)) this.#reported(report, events)
        }
      })
      child.on('close', (code, signal) => {
        const cause = `${signal ?? `exit code ${code}`} ${errors}`.trim()
        resolve(signal === 'SIGVTALRM' ? wafMessages.timeLimit() : wafMessages.engineEnded({ cause }))
      })
    })
  }

  #reported(report: EngineReport, events: EngineEvents): void {
    if ('screen' in report) {
      clearTimeout(this.#silenceTimer)
      this.#silenceTimer = undefined
      this.#setPriority(report.cpuShare >= cpuShares.heavy ? priorities.heavy : priorities.normal)
      if (report.cpuShare >= cpuShares.busy) events.onBusy?.()
      return events.onScreenReport?.(report.screen)
    }
    if ('problem' in report) return void (this.#cause = report.problem)
    clearTimeout(this.#timer)
    this.#setPriority(priorities.normal)
    this.address = report.address
    this.version = report.version
    this.warning = report.warning
    this.unscreenable = report.unscreenable
    events.onReady(this)
  }

  /** On Linux this affects only the main thread, which inspects the requests. */
  #setPriority(priority: number): void {
    // The last report can arrive after the exit, when another process may have the pid.
    if (this.#child?.exitCode !== null || this.#child.signalCode !== null) return
    try {
      setPriority(this.pid!, priority)
    } catch {
      // Not permitted.
    }
  }
}

/** The library can print lines of its own. */
function parseReport(line: string): EngineReport | undefined {
  try {
    return line.startsWith('{') ? (JSON.parse(line) as EngineReport) : undefined
  } catch {
    return undefined
  }
}

/** A child starts with the raised priority of this thread. It sets the same value again for its later threads. */
function lowerPriority(pid: number): void {
  try {
    if (getPriority(pid) < 0) setPriority(pid, 0)
  } catch {
    // It has ended.
  }
}
