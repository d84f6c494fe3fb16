/** Starts, feeds, restarts and stops the sending thread. Without a collector there is no thread. */
import type { Reason } from '../../../../messages/reason.ts'
import { Thread } from '../../../base/threads/thread.ts'
import { allocateRing, LineRing } from '../../../observe/rings/line-ring.ts'
import type { ServiceContext } from '../../../services/context.ts'
import type { AuditEntry } from '../../../state/types.ts'
import { syslogMessages } from '../messages/en.ts'
import type { AuditOutlet } from './audit-feed.ts'
import type { FromSender, SenderData, SenderStatus, Target, ToSender } from './thread-messages.ts'

/** How long the last lines may delay a shutdown. */
const stopMs = 2000
const restartMs = 5000
/** No collector takes more, and in UTF-8 it fits the thread's read buffer. */
const maxLineLength = 65_000

export class Supervisor implements AuditOutlet {
  /** Why the thread has ended by itself. */
  failure = ''
  readonly #context: ServiceContext
  readonly #deliveries = new Map<number, (error: Reason) => void>()
  #targets: readonly Target[] = []
  #statuses: readonly SenderStatus[] = []
  #system: SharedArrayBuffer | undefined
  #thread: Thread<ToSender, FromSender> | undefined
  /** A ring has one reader, so the next thread starts only after this. */
  #stopping: Promise<void> | undefined
  #nextId = 0

  constructor(context: ServiceContext) {
    this.#context = context
  }

  /** Resolves at once, or without targets when the thread has sent its last lines. */
  async configure(targets: readonly Target[]): Promise<void> {
    this.#targets = targets
    for (const buffer of this.#context.proxy.accessLogCopies)
      new LineRing(buffer).isWanted = targets.some(({ access }) => access)
    if (targets.length === 0) await (this.#stopping ??= this.#thread?.finish({ type: 'stop' }, stopMs))
    else if (this.#stopping === undefined) (this.#thread ??= this.#start()).post({ type: 'targets', targets })
  }

  #start(): Thread<ToSender, FromSender> {
    const { nodeId, proxy } = this.#context
    const workerData: SenderData = { nodeId, access: proxy.accessLogCopies, system: (this.#system ??= allocateRing()) }
    const thread = new Thread<ToSender, FromSender>(new URL('./send-thread.ts', import.meta.url), {
      workerData,
      name: 'syslog',
      resourceLimits: { maxOldGenerationSizeMb: 128, maxYoungGenerationSizeMb: 16 },
      onMessage: (message) => {
        this.failure = ''
        if (message.type === 'status') this.#statuses = message.collectors
        else this.#deliveries.get(message.id)?.(message.error)
      },
      onExit: (_code, error) => {
        this.#thread = this.#stopping = undefined
        this.#statuses = []
        this.failure = error?.message ?? ''
        for (const settle of this.#deliveries.values()) settle(syslogMessages.closed())
        setTimeout(() => void this.configure(this.#targets), error === undefined ? 0 : restartMs).unref()
      },
    })
    thread.worker.unref()
    return thread
  }

  addSystemLine(line: string): void {
    if (this.#system === undefined || !this.#targets.some(({ system }) => system)) return
    const data = Buffer.from(`${line.slice(0, maxLineLength)}\n`)
    new LineRing(this.#system).write(data, data.length, 1)
  }

  status(name: string): SenderStatus | undefined {
    return this.#statuses.find((one) => one.name === name)
  }

  isConnected(name: string): boolean {
    return this.status(name)?.isConnected === true
  }

  /** Only for a collector that is connected. */
  deliver(name: string, entries: readonly AuditEntry[]): Promise<Reason> {
    const id = this.#nextId++
    this.#thread!.post({ type: 'audit', id, name, entries })
    return new Promise<Reason>((resolve) => this.#deliveries.set(id, resolve)).finally(() =>
      this.#deliveries.delete(id),
    )
  }
}
