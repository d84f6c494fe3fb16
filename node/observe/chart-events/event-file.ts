/** Keeps the chart events across restarts. They only annotate charts, so a file that cannot be used is no error. */
import type { ChartEvent } from '../schemas.ts'
import type { ChartEvents } from './events.ts'
import { waitingDisk } from '../../base/disk/disk.ts'

/** The Raft log shares the disk, so flapping members must not cause a write every second. */
const writeGapMs = 10_000

function isEvent(value: unknown): value is ChartEvent {
  const { atEpochMs, kind, object, from, to } = (value ?? {}) as Partial<ChartEvent>
  return (
    Number.isFinite(atEpochMs) &&
    (kind === 'revision' || kind === 'failover' || kind === 'member') &&
    [object, from, to].every((text) => typeof text === 'string')
  )
}

export class EventFile {
  readonly #path: string
  readonly #events: ChartEvents
  /** At most one file operation runs, so that a stalled disk holds a single thread. */
  #operation: Promise<void> | undefined
  #saved: readonly ChartEvent[]
  #savedMs = -Infinity

  constructor(path: string, events: ChartEvents) {
    this.#path = path
    this.#events = events
    this.#saved = events.all
  }

  /** Adds the events of the file. Never rejects. */
  load(): Promise<void> {
    return this.#run(async () => {
      const stored = JSON.parse(await waitingDisk.readFile(this.#path, 'utf8')) as unknown[]
      this.#events.add(stored.filter(isEvent))
    })
  }

  /** Starts to write the events if they have changed and the last write is long enough ago. */
  saveSoon(nowMs: number): void {
    if (this.#operation !== undefined || this.#saved === this.#events.all || nowMs - this.#savedMs < writeGapMs) return
    this.#savedMs = nowMs
    void this.#save()
  }

  /** Writes what is not saved yet. Never rejects. */
  async close(): Promise<void> {
    await this.#operation
    if (this.#saved !== this.#events.all) await this.#save()
  }

  #save(): Promise<void> {
    const events = this.#events.all
    return this.#run(async () => {
      await waitingDisk.writeFile(`${this.#path}.new`, JSON.stringify(events), { mode: 0o600 })
      await waitingDisk.rename(`${this.#path}.new`, this.#path)
      this.#saved = events
    })
  }

  #run(operation: () => Promise<void>): Promise<void> {
    return (this.#operation = operation()
      .catch(() => undefined)
      .finally(() => (this.#operation = undefined)))
  }
}
