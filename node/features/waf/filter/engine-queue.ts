/** A worker's connections to the engines of one rule set, and the requests that wait for them. */
import { connect, type Socket } from 'node:net'
import { Backlog, weightOf, type Queued, type QueueLimits } from './backlog.ts'
import { withPolicy, type EngineAddress, type Failure, type Finding, type RuleSetState } from './protocol.ts'

/** Requests wait this long for the first engine of a rule set, before their own time limit begins. */
const startWaitMs = 20_000
/** An engine that has not responded so long after a request's time limit may be stuck. */
const stuckAfterMs = 15_000
const reconnectMs = 500
/** A request without a verdict after so long, or after half of its time limit, calls for more engines. */
const slowAfterMs = 250
/** Small requests that are already waiting go to an engine together, which saves switches between the processes. */
const maxBatchRequests = 8
const maxBatchBytes = 8192

const readBuffer = Buffer.allocUnsafeSlow(4096)

export interface Inspection {
  /** From `clientNameOf`. */
  readonly client: string
  readonly frame: Buffer
  /** As JSON. */
  readonly policy: string
  readonly timeoutMs: number
  /** No client waits for the outcome. Such requests have limits of their own, and get an engine after all others. */
  readonly isBackground: boolean
  /** Called at most once, and never during `add`. Undefined: the request may pass. */
  finish(outcome: Finding | Failure | undefined): void
}

interface Entry extends Queued {
  readonly inspection: Inspection
  readonly addedMs: number
  deadlineMs: number
  isRetry: boolean
}

/** It carries one batch at a time, so that later requests can go to whichever engine is free first. */
interface Link {
  readonly path: string
  readonly socket: Socket
  /** Those whose verdicts are still to come, even if their exchanges have ended. */
  readonly entries: Entry[]
  /** Of the batch, or of its latest verdict. */
  sentMs: number
  policy: string
  /** latin1 */
  response: string
}

export class EngineQueue {
  readonly #onStuck: (path: string) => void
  #state: RuleSetState = { engines: [], phase: 'failed' }
  readonly #links = new Map<string, Link>()
  /** All whose outcome is still wanted. */
  readonly #open = new Map<Inspection, Entry>()
  readonly #paused = new Backlog<Entry>()
  readonly #background = new Backlog<Entry>()
  #connectedMs = -Infinity

  constructor(onStuck: (path: string) => void) {
    this.#onStuck = onStuck
  }

  get isBusy(): boolean {
    return this.#open.size > 0 || [...this.#links.values()].some((link) => link.entries.length > 0)
  }

  /** It has neither a request nor a connection. */
  get isClosed(): boolean {
    return this.#open.size === 0 && this.#links.size === 0
  }

  /** @param state undefined: the rule set is no longer used */
  update(state: RuleSetState | undefined): void {
    this.#state = state ?? { engines: [], phase: 'failed' }
    this.#connectedMs = -Infinity
    this.#dispatch()
    if (this.#state.phase !== 'failed') return
    for (const entry of [...this.#paused.entries, ...this.#background.entries]) this.#finish(entry, 'unavailable')
  }

  /** @returns why it was not accepted */
  add(inspection: Inspection, limits: QueueLimits): Failure | undefined {
    if (this.#state.phase === 'failed') return 'unavailable'
    const { client, timeoutMs, frame } = inspection
    const addedMs = performance.now()
    const entry = {
      inspection,
      client,
      bytes: frame.length,
      weight: weightOf(frame.length, limits),
      timeoutMs,
      addedMs,
      deadlineMs: addedMs + timeoutMs,
      isRetry: false,
    }
    if (!this.#backlogOf(inspection).makeRoom(entry, limits, this.#onDisplaced)) return 'queue-full'
    this.#open.set(inspection, entry)
    this.#enqueue(entry)
    return undefined
  }

  /** An exchange must not end while another one is being filtered. */
  readonly #onDisplaced = (entry: Entry): void => queueMicrotask(() => this.#finish(entry, 'queue-full'))

  /** Its outcome is no longer wanted. */
  remove(inspection: Inspection): void {
    const entry = this.#open.get(inspection)
    if (entry === undefined) return
    this.#open.delete(inspection)
    this.#backlogOf(inspection).recordGiveUp(entry, performance.now())
    this.#backlogOf(inspection).delete(entry)
  }

  /** Ends the requests whose time is up. @returns whether the engines are too slow */
  sweep(nowMs: number): boolean {
    let isSlow = false
    for (const entry of this.#open.values()) {
      const { timeoutMs } = entry.inspection
      isSlow ||= nowMs - (entry.deadlineMs - timeoutMs) >= Math.min(slowAfterMs, timeoutMs / 2)
      if (this.#state.phase === 'starting' && nowMs - entry.addedMs < startWaitMs) entry.deadlineMs = nowMs + timeoutMs
      else if (nowMs >= entry.deadlineMs) {
        const isWaiting = this.#backlogOf(entry.inspection).entries.has(entry)
        this.#finish(entry, this.#state.engines.length === 0 && isWaiting ? 'unavailable' : 'timeout')
      }
    }
    for (const link of this.#links.values()) {
      const [entry] = link.entries
      if (entry === undefined || nowMs - link.sentMs < entry.inspection.timeoutMs + stuckAfterMs) continue
      link.sentMs = nowMs
      this.#onStuck(link.path)
    }
    this.#dispatch()
    return isSlow && this.#state.phase === 'running'
  }

  #backlogOf(inspection: Inspection): Backlog<Entry> {
    return inspection.isBackground ? this.#background : this.#paused
  }

  #enqueue(entry: Entry): void {
    this.#backlogOf(entry.inspection).add(entry)
    this.#dispatch()
  }

  #finish(entry: Entry, outcome: Finding | Failure | undefined): void {
    const { inspection } = entry
    if (!this.#open.delete(inspection)) return
    this.#backlogOf(inspection).delete(entry)
    inspection.finish(outcome)
  }

  /** Gives each idle engine a batch, and closes idle connections to retired engines. */
  #dispatch(): void {
    const { engines } = this.#state
    if (engines.some(({ path }) => !this.#links.has(path)) && performance.now() - this.#connectedMs >= reconnectMs) {
      this.#connectedMs = performance.now()
      for (const engine of engines) if (!this.#links.has(engine.path)) this.#connect(engine)
    }
    let idle: Link[] | undefined
    for (const link of this.#links.values()) {
      if (link.entries.length > 0) continue
      if (engines.some(({ path }) => path === link.path)) (idle ??= []).push(link)
      else {
        this.#links.delete(link.path)
        link.socket.destroy()
      }
    }
    if (idle === undefined) return
    this.#sendTo(idle, this.#paused)
    this.#sendTo(idle, this.#background)
  }

  #sendTo(idle: Link[], backlog: Backlog<Entry>): void {
    if (backlog.entries.size === 0) return
    const nowMs = performance.now()
    while (idle.length > 0 && backlog.next(nowMs) !== undefined) {
      const share = Math.ceil(backlog.entries.size / this.#links.size)
      // At random, because other workers use the same engines.
      const [link] = idle.splice(Math.floor(Math.random() * idle.length), 1)
      this.#send(link!, backlog, Math.min(share, maxBatchRequests), nowMs)
    }
  }

  #send(link: Link, backlog: Backlog<Entry>, maxRequests: number, nowMs: number): void {
    const frames: Buffer[] = []
    let bytes = 0
    for (let entry = backlog.next(nowMs); entry !== undefined; entry = backlog.next(nowMs)) {
      const { frame, policy } = entry.inspection
      // A retry goes alone, so that a request that crashes engines takes no other with it twice.
      bytes += entry.isRetry ? Infinity : frame.length
      if (frames.length === maxRequests || (frames.length > 0 && bytes > maxBatchBytes)) break
      backlog.take(entry)
      link.entries.push(entry)
      frames.push(policy === link.policy ? frame : withPolicy(frame, policy))
      link.policy = policy
    }
    link.sentMs = performance.now()
    link.socket.write(frames.length === 1 ? frames[0]! : Buffer.concat(frames))
  }

  #connect({ path, token }: EngineAddress): void {
    // `onread` saves an allocation and the stream's events for each response.
    const callback = (length: number): boolean => {
      this.#received(link, readBuffer.toString('latin1', 0, length))
      return true
    }
    const socket = connect({ path, onread: { buffer: readBuffer, callback } }).unref()
    const link: Link = { path, socket, entries: [], sentMs: 0, policy: '', response: '' }
    this.#links.set(path, link)
    socket.write(token)
    socket.on('error', () => undefined).on('close', () => this.#closed(link))
  }

  #received(link: Link, text: string): void {
    const lines = link.response + text
    const verdicts: [Entry, Finding | undefined][] = []
    let start = 0
    for (let end: number; (end = lines.indexOf('\n', start)) >= 0; start = end + 1) {
      const line = lines.slice(start, end)
      const finding = line.startsWith('{') ? (JSON.parse(Buffer.from(line, 'latin1').toString()) as Finding) : undefined
      const [entry] = link.entries.splice(finding === undefined ? Number(line) : 0, 1)
      if (entry !== undefined) verdicts.push([entry, finding])
    }
    link.response = lines.slice(start)
    link.sentMs = performance.now()
    this.#dispatch()
    for (const [entry, finding] of verdicts) this.#finish(entry, finding)
  }

  #closed(link: Link): void {
    if (this.#links.get(link.path) === link) this.#links.delete(link.path)
    this.#connectedMs = performance.now()
    for (const entry of link.entries) if (this.#open.has(entry.inspection)) this.#retry(entry)
  }

  /** The request may not be what ended the engine, so it gets one more try if it has time left. */
  #retry(entry: Entry): void {
    if (performance.now() >= entry.deadlineMs) return this.#finish(entry, 'timeout')
    if (entry.isRetry || this.#state.phase === 'failed') return this.#finish(entry, 'unavailable')
    entry.isRetry = true
    this.#enqueue(entry)
  }
}
