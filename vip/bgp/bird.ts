/**
 * Starts, configures, monitors and restarts this node's private BIRD. BIRD runs in the foreground, as a child of the
 * process that decides whether the node is ready. The kernel kills it when that process dies, so the BGP sessions end
 * at once and routers drop the routes. It has its own directory and control socket, separate from any system BIRD.
 */
import { spawn, type ChildProcess } from 'node:child_process'
import {
  accessSync,
  chownSync,
  constants,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { connect, type Socket } from 'node:net'
import { setPriority } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { mainThreadOf, setStallTimeout, StallClock, type Threads } from '../../libc/scheduler.ts'
import { nodeMessages } from '../../messages/en/node.ts'
import { causeOf, coded, type Message, textOf } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import { birdConfig, type BirdPlan } from './bird-config.ts'
import { routerStates, type RouterState } from './bird-state.ts'

export interface BirdOptions {
  /** Holds BIRD's configuration and control socket. Recreated at each start. */
  readonly directory: string
  readonly log: (level: 'debug' | 'info' | 'warn' | 'error', message: string, fields?: Record<string, unknown>) => void
  /** Called when the state of a BGP session or of BIRD itself has changed. */
  readonly onChange?: () => void
  /** Called when the BFD session with another node of the cluster goes up or down. */
  readonly onPeer?: (address: string, up: boolean) => void
  /** Directories to search for `bird` and `setpriv`. */
  readonly path?: readonly string[]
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
/** The control socket normally replies within milliseconds. After this time, BIRD is considered hung. */
const replyTimeoutMs = 3000
/** Time for a new BIRD process to open its control socket. */
const startMs = 5000
const programPath = ['/usr/local/sbin', '/usr/sbin', '/sbin', '/usr/local/bin', '/usr/bin', '/bin']
/** What BIRD needs without root: ports below 1024, socket priorities, and binding to interfaces. */
const capabilities = '-all,+net_bind_service,+net_admin,+net_raw,+net_broadcast'
/** BIRD's scheduling priority (nice value). It is raised so that other processes do not delay BFD packets. */
const birdPriority = -10

export class Bird {
  readonly #options: BirdOptions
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

  constructor(options: BirdOptions) {
    this.#options = options
  }

  /** Configures BIRD from `plan`, or stops it if undefined. Resolves when that is done or has failed (see `status`). */
  async configure(plan: BirdPlan | undefined): Promise<void> {
    this.#plan = plan
    if (plan === undefined) return await this.#end()
    this.#pollTimer ??= setInterval(() => {
      if (this.#lines > maxLines)
        this.#options.log('warn', `BIRD: ${this.#lines - maxLines} more lines within a second`)
      this.#lines = 0
      void this.poll()
    }, pollEveryMs).unref()
    if (this.#process === undefined) {
      if (this.#timer === undefined) this.#start()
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

  async #reconfigure(): Promise<void> {
    const plan = this.#plan
    const control = this.#control
    if (plan === undefined || control === undefined) return
    const text = birdConfig(plan)
    if (text === this.#loadedConfig) return
    this.#write(text)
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
    const { directory, log } = this.#options
    const plan = this.#plan
    if (plan === undefined) return
    const bird = this.#find('bird')
    const setpriv = this.#find('setpriv')
    if (bird === undefined || setpriv === undefined) {
      this.#fail(bird === undefined ? nodeMessages.birdMissing() : nodeMessages.setprivMissing())
      this.#scheduleRestart()
      return
    }
    const left = endLeftover(directory)
    if (left.length > 0) log('warn', `ended a BIRD that an earlier process had left behind: ${left.join(', ')}`)
    const user = process.getuid?.() === 0 ? birdUser() : undefined
    try {
      rmSync(directory, { recursive: true, force: true })
      mkdirSync(directory, { mode: 0o700, recursive: true })
      if (user !== undefined) chownSync(directory, user.uid, user.gid)
      this.#loadedConfig = birdConfig(plan)
      this.#write(this.#loadedConfig)
    } catch (error) {
      this.#fail(nodeMessages.birdNotStarted({ reason: causeOf(error) }))
      this.#scheduleRestart()
      return
    }
    const dropped =
      user === undefined
        ? []
        : [
            '--reuid',
            String(user.uid),
            '--regid',
            String(user.gid),
            '--clear-groups',
            '--inh-caps',
            capabilities,
            '--ambient-caps',
            capabilities,
          ]
    // Relative paths, because BIRD's user cannot access the parent directories.
    const child = spawn(setpriv, ['--pdeathsig', 'KILL', ...dropped, bird, '-f', '-c', 'bird.conf', '-s', 'bird.ctl'], {
      cwd: directory,
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { PATH: programPath.join(':'), LANG: 'C' },
    })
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
        join(directory, 'bird.ctl'),
        mainThreadOf(child.pid),
        () => this.#process === child,
      )
      if (control === undefined) return
      this.#control = control
      this.#running = true
      this.#fail('')
      log('info', 'BIRD runs', { pid: child.pid })
      // The desired configuration may have changed while BIRD was starting.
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
    await this.#endProcess()
    if (this.#plan !== undefined) return
    try {
      // Delete the directory even if this process never started BIRD: an earlier one may have left BGP passwords.
      rmSync(this.#options.directory, { recursive: true, force: true })
    } catch (error) {
      this.#options.log('warn', `the configuration of BIRD cannot be removed: ${(error as Error).message}`)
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

  #write(text: string): void {
    const { directory } = this.#options
    const file = join(directory, 'bird.conf')
    // Only the owner may read the file, because it contains the BGP passwords.
    writeFileSync(`${file}.new`, text, { mode: 0o600 })
    const user = process.getuid?.() === 0 ? birdUser() : undefined
    if (user !== undefined) chownSync(`${file}.new`, user.uid, user.gid)
    renameSync(`${file}.new`, file)
  }

  #find(program: string): string | undefined {
    return (this.#options.path ?? programPath)
      .map((folder) => join(folder, program))
      .find((file) => {
        try {
          accessSync(file, constants.X_OK)
          return true
        } catch {
          return false
        }
      })
  }
}

/** The `bird` user, which Debian's package creates. Undefined if it does not exist; BIRD then runs as root. */
function birdUser(): { readonly uid: number; readonly gid: number } | undefined {
  const fields = readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .map((line) => line.split(':'))
    .find(([name]) => name === 'bird')
  return fields === undefined ? undefined : { uid: Number(fields[2]), gid: Number(fields[3]) }
}

/** Kills any BIRD that runs in this directory, in case the kernel did not kill it with its parent. */
function endLeftover(directory: string): number[] {
  const ended: number[] = []
  for (const name of readdirSync('/proc')) {
    if (!/^\d+$/.test(name)) continue
    try {
      if (readFileSync(`/proc/${name}/comm`, 'utf8').trim() !== 'bird') continue
      if (readlinkSync(`/proc/${name}/cwd`).replace(/ \(deleted\)$/, '') !== directory) continue
      process.kill(Number(name), 'SIGKILL')
      ended.push(Number(name))
    } catch {
      // The process has exited, or belongs to another user.
    }
  }
  return ended
}

/** A client of BIRD's control socket. It runs one command at a time. */
class Control {
  readonly #socket: Socket
  readonly #bird: Threads
  #text = ''
  #answered: ((text: string) => void) | undefined

  private constructor(socket: Socket, bird: Threads) {
    this.#bird = bird
    this.#socket = socket
    socket.setEncoding('utf8')
    socket.on('data', (text: string) => this.#data(text))
    socket.on('error', () => socket.destroy())
  }

  /** Retries until connected; undefined if `wanted` turns false first. @throws Error on timeout. */
  static async open(path: string, bird: Threads, wanted: () => boolean): Promise<Control | undefined> {
    const clock = new StallClock(bird)
    const retryMs = 20
    while (wanted()) {
      const socket = await new Promise<Socket | undefined>((resolve) => {
        const attempt = connect(path)
        attempt.once('connect', () => resolve(attempt)).once('error', () => resolve(undefined))
      })
      if (socket !== undefined) {
        const control = new Control(socket, bird)
        await control.#answer()
        return control
      }
      if (clock.add(retryMs) > startMs) throw new Error('it does not answer on its control socket')
      await new Promise((resolve) => setTimeout(resolve, retryMs))
    }
    return undefined
  }

  /** Sends a command and resolves with the reply. @throws Error on timeout. */
  async run(command: string): Promise<string> {
    this.#socket.write(`${command}\n`)
    return await this.#answer()
  }

  close(): void {
    this.#socket.destroy()
  }

  #answer(): Promise<string> {
    return new Promise((resolve, reject) => {
      const timer = setStallTimeout(this.#bird, replyTimeoutMs, () =>
        reject(new Error('no answer on its control socket')),
      )
      const gone = (): void => reject(new Error('its control socket was closed'))
      this.#socket.once('close', gone)
      this.#answered = (text) => {
        clearTimeout(timer)
        this.#socket.off('close', gone)
        resolve(text)
      }
      this.#data('')
    })
  }

  /** Collects BIRD's output until a reply is complete. A reply's last line has a space after its four-digit code. */
  #data(text: string): void {
    this.#text += text
    const end = /^\d{4} .*\n/m.exec(this.#text)
    if (end === null || this.#answered === undefined) return
    const answered = this.#answered
    this.#answered = undefined
    const answer = this.#text.slice(0, end.index + end[0].length)
    this.#text = this.#text.slice(answer.length)
    answered(answer)
  }
}
