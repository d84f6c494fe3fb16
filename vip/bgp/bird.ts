/**
 * Starts, configures, monitors and restarts this node's private BIRD. BIRD runs in the foreground, as a child of the
 * process that decides whether the node is ready. The kernel kills it when that process dies, so the BGP sessions end
 * at once and routers drop the routes. It has its own directory and control socket, separate from any system BIRD.
 */
import type { ChildProcess } from 'node:child_process'
import { setPriority } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { mainThreadOf } from '../../libc/scheduler.ts'
import { nodeMessages } from '../../messages/en/node.ts'
import { causeOf, coded, type Message, textOf } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import { BfdPorts } from './bfd-ports.ts'
import { birdConfig, type BirdPlan } from './bird-config.ts'
import { Control, replyTimeoutMs } from './bird-control.ts'
import { ConfigFile, controlSocket, prepareLaunch, type LaunchOptions } from './bird-launch.ts'
import { routerStates, type RouterState } from './bird-state.ts'
import { waitAtMost } from './disk.ts'

export interface BirdOptions extends LaunchOptions {
  /** Called when the state of a BGP session or of BIRD itself has changed. */
  readonly onChange?: () => void
  /** Called when the BFD session with another node of the cluster goes up or down. */
  readonly onPeer?: (address: string, up: boolean) => void
}

export interface BirdStatus {
  /** `off`: no BGP is configured. */
  readonly state: 'off' | 'starting' | 'running' | 'failed'
  readonly error: string
  readonly errorCoded?: Message
  readonly routers: readonly RouterState[]
}

/** Backoff between restarts of a BIRD that keeps exiting. */
const restartDelaysMs = [0, 500, 1000, 2000, 5000, 10_000]
/** The backoff is reset once BIRD has run for this long. */
const stableMs = 30_000
const pollEveryMs = 1000
/** Log lines forwarded per poll; the rest are only counted. BIRD logs every connection from an unknown peer. */
const maxLines = 20
/** How long `configure` waits for a step that needs the disk. The step then goes on in the background. */
const diskWaitMs = replyTimeoutMs + 1000
/** BIRD's scheduling priority (nice value). It is raised so that other processes do not delay BFD packets. */
const birdPriority = -10

export class Bird {
  readonly #options: BirdOptions
  readonly #config = new ConfigFile()
  readonly #bfdPorts = new BfdPorts()
  #plan: BirdPlan | undefined
  /** The configuration text that BIRD has loaded. */
  #loadedConfig = ''
  #process: ChildProcess | undefined
  #startedMs = 0
  #restarts = 0
  #timer: NodeJS.Timeout | undefined
  #control: Control | undefined
  #error: Reason = ''
  /** The number of lines that BIRD has logged since the last poll. */
  #lines = 0
  #running = false
  #routers: readonly RouterState[] = []
  /** Serializes the use of the control socket. */
  #queue: Promise<void> = Promise.resolve()
  #pollTimer: NodeJS.Timeout | undefined
  /** Serializes the starts and the removals of the directory. */
  #diskQueue: Promise<void> = Promise.resolve()
  /** Resolves when `#diskQueue` is empty, or `diskWaitMs` after its last step was added. */
  #diskWait: Promise<void> = Promise.resolve()
  #isStartQueued = false
  /** True at first: an earlier process may have left BGP passwords in the directory. */
  #mayHaveDirectory = true

  constructor(options: BirdOptions) {
    this.#options = options
  }

  /**
   * Configures BIRD from `plan`, or stops it if undefined. Resolves when that is done, has failed (see `status`), or
   * waits for a stalled disk.
   */
  async configure(plan: BirdPlan | undefined): Promise<void> {
    this.#plan = plan
    if (plan === undefined) return await this.#end()
    const code = plan.bfd === undefined ? '' : this.#bfdPorts.set(true)
    if (code !== '') this.#options.log('warn', `BFD may use source ports that routers refuse: nftables reports ${code}`)
    this.#mayHaveDirectory = true
    this.#pollTimer ??= setInterval(() => {
      if (this.#lines > maxLines)
        this.#options.log('warn', `BIRD: ${this.#lines - maxLines} more lines within a second`)
      this.#lines = 0
      void this.poll()
    }, pollEveryMs).unref()
    if (this.#process === undefined) {
      if (this.#timer === undefined) this.#start()
      await this.#diskWait
      await this.#queue
      return
    }
    await this.#enqueue(() => this.#reconfigure())
  }

  status(): BirdStatus {
    const state =
      this.#plan === undefined ? 'off' : this.#running ? 'running' : this.#error === '' ? 'starting' : 'failed'
    return { state, ...coded('error', this.#error), routers: this.#plan === undefined ? [] : this.#routers }
  }

  /** Refreshes the session states from BIRD. */
  poll(): Promise<void> {
    return this.#enqueue(async () => {
      const plan = this.#plan
      const control = this.#control
      if (plan === undefined || control === undefined || !this.#running) return
      const shown = await control.run('show protocols all')
      const bfd = plan.bfd === undefined ? '' : await control.run('show bfd sessions')
      const before = JSON.stringify(this.#routers)
      this.#routers = routerStates(plan.neighbors, shown, bfd)
      if (JSON.stringify(this.#routers) !== before) this.#options.onChange?.()
    })
  }

  /** Kills BIRD at once, so that routers see its sessions drop. For use when this process is about to exit. */
  abandon(): void {
    // Clearing the desired configuration keeps the exit handler from restarting BIRD.
    this.#plan = undefined
    this.#process?.kill('SIGKILL')
  }

  /** Stops BIRD, which closes its sessions cleanly. */
  stop(): Promise<void> {
    return this.configure(undefined)
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#queue = this.#queue.then(work).catch((error: Error) => {
      this.#options.log('warn', `BIRD: ${error.message}`)
      // BIRD hangs or has exited. Either way it is restarted.
      this.#process?.kill('SIGKILL')
    })
    return this.#queue
  }

  /** `step` must not reject. */
  #enqueueDiskStep(step: () => Promise<void>): void {
    this.#diskQueue = this.#diskQueue.then(step)
    this.#diskWait = waitAtMost(diskWaitMs, this.#diskQueue)
  }

  async #reconfigure(): Promise<void> {
    const plan = this.#plan
    const control = this.#control
    if (plan === undefined || control === undefined) return
    const text = birdConfig(plan)
    if (text === this.#loadedConfig) return
    this.#config.write(text)
    const answer = await control.run('configure')
    if (/^(0003|0004|0018) /m.test(answer)) {
      this.#loadedConfig = text
      this.#fail('')
    } else this.#fail(nodeMessages.birdRejectedConfiguration({ reason: answer.trim().replaceAll('\n', ' ') }))
  }

  #fail(error: Reason): void {
    if (textOf(error) === textOf(this.#error)) return
    this.#error = error
    if (error !== '') this.#options.log('error', textOf(error))
    this.#options.onChange?.()
  }

  #start(): void {
    this.#timer = undefined
    if (this.#plan === undefined || this.#isStartQueued) return
    this.#isStartQueued = true
    this.#enqueueDiskStep(async () => {
      const error = await this.#launch().catch((cause) => nodeMessages.birdNotStarted({ reason: causeOf(cause) }))
      this.#isStartQueued = false
      if (this.#plan === undefined || this.#process !== undefined) return
      if (error !== '') this.#fail(error)
      this.#scheduleRestart()
    })
  }

  async #launch(): Promise<Reason> {
    const launch = await prepareLaunch(this.#options)
    if (typeof launch !== 'function') return launch
    // BIRD may have been stopped during the wait for the disk.
    if (this.#plan === undefined) return ''
    // Routes follow through the control socket, so that BIRD never has one that cannot be withdrawn.
    this.#loadedConfig = birdConfig({ ...this.#plan, addresses: [] })
    this.#config.write(this.#loadedConfig)
    this.#supervise(launch(this.#config))
    return ''
  }

  #supervise(child: ChildProcess): void {
    const { directory, disk, log } = this.#options
    this.#process = child
    this.#startedMs = performance.now()
    let lastLine = ''
    createInterface({ input: child.stderr! }).on('line', (line) => {
      const session = /Session to (\S+) changed state from (\S+) to (\S+)/.exec(line)
      if (session !== null && (session[2] === 'Up' || session[3] === 'Up'))
        this.#options.onPeer?.(session[1]!, session[3] === 'Up')
      if (line.includes('<TRACE>')) return
      lastLine = line.replace(/^\S+ \S+ (?=<)/, '')
      if (++this.#lines <= maxLines) log(/<(FATAL|ERR|BUG|AUTH)>/.test(line) ? 'warn' : 'info', `BIRD: ${lastLine}`)
    })
    child.on('error', (error) => this.#ended(child, error.message))
    child.on('exit', (code, signal) =>
      this.#ended(child, lastLine || (signal ?? nodeMessages.exitCode({ code: String(code) }))),
    )
    void this.#enqueue(async () => {
      if (this.#process !== child) return
      try {
        setPriority(child.pid!, birdPriority)
      } catch {
        // Raising BIRD's priority is optional. It fails without the permission, or if BIRD has already exited.
      }
      const control = await Control.open(
        disk,
        join(directory, controlSocket),
        mainThreadOf(child.pid),
        () => this.#process === child,
      )
      if (control === undefined) return
      this.#control = control
      this.#running = true
      this.#fail('')
      log('info', 'BIRD runs', { pid: child.pid })
      await this.#reconfigure()
    })
  }

  #ended(child: ChildProcess, why: Reason): void {
    if (this.#process !== child) return
    this.#process = undefined
    this.#control?.close()
    this.#control = undefined
    this.#running = false
    this.#routers = []
    if (this.#plan === undefined) return
    this.#fail(nodeMessages.birdExited({ reason: why }))
    if (performance.now() - this.#startedMs > stableMs) this.#restarts = 0
    this.#scheduleRestart()
  }

  #scheduleRestart(): void {
    const delayMs = restartDelaysMs[Math.min(this.#restarts, restartDelaysMs.length - 1)]!
    this.#restarts++
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#start(), delayMs).unref()
  }

  async #end(): Promise<void> {
    clearTimeout(this.#timer)
    clearInterval(this.#pollTimer)
    this.#timer = undefined
    this.#pollTimer = undefined
    this.#restarts = 0
    this.#error = ''
    // BIRD removes its socket when it exits, which waits for the disk.
    await waitAtMost(diskWaitMs, this.#endProcess())
    if (this.#plan === undefined) this.#bfdPorts.set(false)
    if (this.#plan === undefined && this.#mayHaveDirectory) {
      this.#mayHaveDirectory = false
      this.#enqueueDiskStep(() => this.#removeDirectory())
    }
    await this.#diskWait
  }

  async #removeDirectory(): Promise<void> {
    const { directory, disk, log } = this.#options
    if (this.#plan !== undefined) return
    try {
      await disk.rm(directory, { recursive: true, force: true })
    } catch (error) {
      this.#mayHaveDirectory = true
      log('warn', `the directory of BIRD cannot be removed: ${(error as Error).message}`)
    }
  }

  async #endProcess(): Promise<void> {
    const child = this.#process
    if (child === undefined) return
    const ended = new Promise((resolve) => child.once('exit', resolve))
    child.kill('SIGTERM')
    const timer = setTimeout(() => child.kill('SIGKILL'), replyTimeoutMs)
    await ended
    clearTimeout(timer)
  }
}
