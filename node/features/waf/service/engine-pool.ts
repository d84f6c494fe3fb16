/** A rule set's engine processes: starts them, restarts them with back-off, and replaces them when rules change. */
import { availableParallelism } from 'node:os'
import { wafMessages } from '../messages/en.ts'
import { coded, type Message } from '../../../../messages/message.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import type { RuleSetState } from '../filter/protocol.ts'
import { isStorageStalled } from '../../../base/threads/storage-flag.ts'
import type { NodeFile } from '../../../services/file-service.ts'
import { EngineProcess } from './engine-process.ts'
import { ScreenTally, type ScreenReport } from './screen/tally.ts'
import type { WafScreenStatus } from './views.ts'

/** By the number of failures in a row. */
const restartDelaysMs = [0, 0, 250, 1000, 2000, 5000, 10_000, 30_000]
/** After so long without a failure, the next one counts as the first. */
const stableMs = 10_000
/** So many failures in a row are a crash loop. */
const crashLoopFailures = 3
/** The engines that load has started end after so long without it. */
const scaleDownSeconds = 300

/** What engines have loaded. Engines of different programs run side by side until one of the new ones is ready. */
export interface Program {
  /** Undefined: the installed rule set. `missing`: the upload is not on this node. */
  readonly file: NodeFile | 'missing' | undefined
  readonly exclusions: readonly string[]
  readonly usesScreen: boolean
}

export interface PoolStatus {
  /** Empty: the installed rule set. */
  readonly name: string
  readonly version: string
  /** `loading`: the newest rules and exclusions are not active yet. */
  readonly state: 'loading' | 'ready' | 'failed'
  readonly engines: number
  /** In the state `ready`: a rule that has no effect. */
  readonly problem: Message | undefined
  readonly screen: WafScreenStatus
}

const rulesKeyOf = ({ file, usesScreen }: Program): string =>
  `${typeof file === 'object' ? file.sha256 : file} ${usesScreen}`
const keyOf = (program: Program): string => [rulesKeyOf(program), ...program.exclusions].join('\n')

export class EnginePool {
  /** Engines that ended without being asked to. */
  failures = 0
  /** Since the pool was created. */
  readonly screenTotals = { screened: 0, referred: 0, disagreements: 0 }
  /** Of the rules that loaded last. It stays while engines restart. */
  version = ''
  readonly #name: string
  readonly #log: Log
  readonly #onChange: () => void
  #program: Program = { file: 'missing', exclusions: [], usesScreen: false }
  /** Of `#program`. */
  #tally = new ScreenTally()
  /** Keeps the screen off until the rule file or the setting changes. */
  #disagreement: Message | undefined
  #maxSize = 0
  #secondsSinceLoad = Infinity
  /** Of `#program`. */
  readonly #current = new Set<EngineProcess>()
  /** Of an earlier program; they serve until one of the current ones is ready. */
  readonly #previous = new Set<EngineProcess>()
  readonly #retired = new Set<EngineProcess>()
  #hasServed = false
  /** Why the last engine did not become ready. */
  #problem: Message | undefined
  /** The last crash, if it was part of a crash loop. */
  #repeatedCrash: Message | undefined
  #loggedWarning: string | undefined
  #failuresInRow = 0
  #restartMs = 0
  #timer: NodeJS.Timeout | undefined

  /** @param onChange `state` has changed */
  constructor(name: string, log: Log, onChange: () => void) {
    this.#name = name
    this.#log = log
    this.#onChange = onChange
  }

  get state(): RuleSetState {
    const engines = this.#serving().map(({ address }) => address!)
    const isFailed = engines.length === 0 && this.#problem !== undefined
    return { engines, phase: isFailed ? 'failed' : this.#hasServed ? 'running' : 'starting' }
  }

  get status(): PoolStatus {
    const serving = this.#serving()
    const isReady = serving.some((engine) => this.#current.has(engine))
    const state = isReady ? 'ready' : this.#problem === undefined ? 'loading' : 'failed'
    return {
      name: this.#name,
      version: serving[0]?.version ?? '',
      state,
      engines: serving.length,
      problem: this.#problem ?? serving[0]?.warning,
      screen: this.#screenStatus(serving[0]?.unscreenable),
    }
  }

  /** Why engines cannot start or keep running. A crash loop counts until they have run for `stableMs`. */
  get fault(): Message | undefined {
    return this.#problem ?? (performance.now() - this.#restartMs > stableMs ? undefined : this.#repeatedCrash)
  }

  /** Why the screen has turned itself off. */
  get screenFault(): Message | undefined {
    return this.#disagreement
  }

  /** The caller publishes `state` afterwards. */
  configure(program: Program, maxSize: number): void {
    if (keyOf(program) === keyOf(this.#program) && maxSize === this.#maxSize) return
    for (const engine of this.#current)
      if (engine.address === undefined) this.#retire(engine)
      else this.#previous.add(engine)
    this.#current.clear()
    if (rulesKeyOf(program) !== rulesKeyOf(this.#program)) this.#disagreement = undefined
    this.#program = program
    this.#tally = new ScreenTally()
    this.#enforceScreenOff()
    this.#maxSize = maxSize
    this.#failuresInRow = 0
    this.#hasServed = this.#previous.size > 0
    this.#problem = undefined
    this.#repeatedCrash = undefined
    this.#fillAfter(0)
  }

  /** Starts the second half of the engines, or keeps it running. */
  scaleUp(): void {
    const size = this.#size
    this.#secondsSinceLoad = 0
    // If an engine is missing, its start is pending, and the back-off holds.
    if (this.#size === size || this.#current.size < size) return
    this.#failuresInRow = 0
    this.#repeatedCrash = undefined
    this.#fillAfter(0)
  }

  everySecond(): void {
    if (++this.#secondsSinceLoad !== scaleDownSeconds) return
    const spare = [...this.#current].slice(this.#size)
    for (const engine of spare) this.#current.delete(engine)
    // No further start would clear the failure of a spare engine.
    if (this.#current.size === this.#size && this.status.state === 'ready') this.#problem = undefined
    this.#onChange()
    for (const engine of spare) this.#retire(engine)
  }

  /** Kills the engine with this socket, if it is one of this pool and makes no progress. */
  killStuck(path: string): void {
    for (const engine of this.#all()) if (engine.address?.path === path) engine.killUnlessWorking()
  }

  async stop(): Promise<void> {
    clearTimeout(this.#timer)
    this.#timer = undefined
    const all = this.#all()
    this.#current.clear()
    this.#previous.clear()
    for (const engine of all) engine.kill()
    await Promise.all(all.map(({ ended }) => ended))
  }

  get #size(): number {
    return this.#secondsSinceLoad < scaleDownSeconds ? this.#maxSize : Math.ceil(this.#maxSize / 2)
  }

  #all(): EngineProcess[] {
    return [...this.#current, ...this.#previous, ...this.#retired]
  }

  #serving(): EngineProcess[] {
    return [...this.#current, ...this.#previous].filter(({ address }) => address !== undefined)
  }

  get #usesScreen(): boolean {
    return this.#program.usesScreen && this.#disagreement === undefined
  }

  #enforceScreenOff(): void {
    if (!this.#usesScreen) for (const engine of this.#all()) engine.turnScreenOff()
  }

  #screenStatus(unscreenable: string | undefined): WafScreenStatus {
    const { screened, referred, rules } = this.#tally
    const counts = { screened, referred, rules }
    if (this.#disagreement !== undefined) return { state: 'failed', ...counts, ...coded('problem', this.#disagreement) }
    if (!this.#program.usesScreen) return { state: 'off', ...counts, problem: '' }
    if (unscreenable === undefined) return { state: 'on', ...counts, problem: '' }
    return {
      state: 'unsupported',
      ...counts,
      ...coded('problem', wafMessages.screenUnsupported({ text: unscreenable })),
    }
  }

  #screenReported(engine: EngineProcess, report: ScreenReport): void {
    this.screenTotals.screened += report.screened
    this.screenTotals.referred += report.referred
    if (this.#current.has(engine)) this.#tally.add(report)
    if (report.disagreement === undefined) return
    this.screenTotals.disagreements++
    this.#disagreement = wafMessages.screenDisagreed({ rule: String(report.disagreement) })
    this.#log('error', this.#disagreement.text, { wafRuleSet: this.#name })
    this.#enforceScreenOff()
  }

  #retire(engine: EngineProcess): void {
    this.#retired.add(engine)
    engine.retire()
  }

  #fillAfter(delayMs: number): void {
    clearTimeout(this.#timer)
    this.#restartMs = performance.now() + delayMs
    const timer = (this.#timer = setTimeout(() => void this.#fill(timer), delayMs).unref())
  }

  /** Starts one engine: a fork blocks this thread, and rules that cannot load need not fail in each process. */
  async #fill(timer: NodeJS.Timeout): Promise<void> {
    const { file, exclusions } = this.#program
    if (this.#current.size >= this.#size || [...this.#current].some(({ address }) => address === undefined)) return
    if (file === 'missing') return this.#failed(wafMessages.uploadMissing({ name: this.#name }), true)
    // Starting a program from a stalled disk would block this thread.
    if (isStorageStalled()) return this.#fillAfter(1000)
    const upload = await file?.read().catch((error: Error) => error)
    if (timer !== this.#timer) return
    if (upload instanceof Error) return this.#failed(wafMessages.engineEnded({ cause: upload.message }), true)
    const engine: EngineProcess = new EngineProcess(
      { upload, name: this.#name, exclusions, usesScreen: this.#usesScreen },
      {
        onReady: () => this.#ready(engine),
        onScreenReport: (report) => this.#screenReported(engine, report),
        onBusy: () => {
          if (availableParallelism() > Math.ceil(this.#maxSize / 2)) this.scaleUp()
        },
        onEnd: (_engine, cause) => this.#ended(engine, cause),
      },
    )
    this.#current.add(engine)
  }

  #ready(engine: EngineProcess): void {
    if (!this.#current.has(engine)) return
    this.#enforceScreenOff()
    const { version, pid, warning } = engine
    this.version = version
    if (warning !== undefined && warning.text !== this.#loggedWarning)
      this.#log('warn', warning.text, { wafRuleSet: this.#name })
    this.#loggedWarning = warning?.text
    this.#log('info', 'a WAF engine is ready', { wafRuleSet: this.#name, version, engine: pid })
    const previous = [...this.#previous]
    this.#previous.clear()
    this.#hasServed = true
    this.#problem = undefined
    this.#onChange()
    for (const old of previous) this.#retire(old)
    this.#fillAfter(Math.max(0, this.#restartMs - performance.now()))
  }

  #ended(engine: EngineProcess, cause: Message): void {
    this.#retired.delete(engine)
    if (!this.#current.delete(engine) && !this.#previous.delete(engine)) return
    this.failures++
    // What has ended one engine may end the next, and another one should be ready by then.
    if (engine.address !== undefined) this.#secondsSinceLoad = 0
    // A signal during the start says nothing about the rules, unless it happens again.
    const isCrash = cause.code === wafMessages.engineEnded({ cause: '' }).code && this.#failuresInRow < 2
    this.#failed(cause, engine.address === undefined && !isCrash)
  }

  #failed(cause: Message, cannotLoad: boolean): void {
    if (!cannotLoad || cause.text !== this.#problem?.text) this.#log('error', cause.text, { wafRuleSet: this.#name })
    if (cannotLoad) this.#problem = cause
    else if (performance.now() - this.#restartMs > stableMs) this.#failuresInRow = 0
    // A client can cause a timeout at will, so a timeout must not keep the engines down for long.
    const isTimeout = !cannotLoad && cause.code === wafMessages.timeLimit().code
    const step = Math.min(this.#failuresInRow++, isTimeout ? 3 : restartDelaysMs.length - 1)
    const isLoop = !cannotLoad && !isTimeout && this.#failuresInRow >= crashLoopFailures
    this.#repeatedCrash = isLoop ? wafMessages.crashLoop({ cause }) : undefined
    this.#fillAfter(Math.max(cannotLoad ? 2000 : 0, restartDelaysMs[step]!))
    this.#onChange()
  }
}
