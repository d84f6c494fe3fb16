/** Gives a worker's refusals their reference ids, and limits how many of them are recorded. */
import { randomBytes } from 'node:crypto'
import { nodeTagOf, type ReferenceFacts, ReferenceSeries } from '../telemetry/reference.ts'
import type { RefusalChannel, RefusalRecord } from '../telemetry/refusal-record.ts'
import type { WorkerChannel, WorkerChannels } from './channels.ts'

/** Records per second and worker for one kind (cause and status), and for one client within that kind. */
export const maxRecordsPerKind = 60
export const maxRecordsPerClient = 20

/** The refusals of one kind in the current second. */
interface Kind {
  readonly code: ReferenceFacts['code']
  readonly status: number
  readonly ids: ReferenceSeries
  readonly recordedByClient: Map<number, number>
  recorded: number
}

export class Refusals {
  readonly nodeId: string
  readonly #channel: WorkerChannel<RefusalChannel>
  #kinds: Kind[] = []
  #second = 0
  #skipped = 0

  constructor(channels: WorkerChannels, nodeId: string) {
    this.nodeId = nodeId
    this.#channel = channels.get<RefusalChannel>('refusals')
  }

  /** @param time milliseconds since the epoch */
  kindOf(code: ReferenceFacts['code'], status: number, time: number): Kind {
    const second = Math.floor(time / 1000)
    if (second !== this.#second) this.#kinds = []
    this.#second = second
    for (const kind of this.#kinds) if (kind.code === code && kind.status === status) return kind
    const key = this.#channel.state?.key ?? randomBytes(32)
    const ids = new ReferenceSeries(key, { time, nodeTag: nodeTagOf(this.nodeId), code, status })
    const kind: Kind = { code, status, ids, recordedByClient: new Map(), recorded: 0 }
    this.#kinds.push(kind)
    return kind
  }

  /** Whether one more refusal is to be recorded. @param client a hash of its address */
  admits(kind: Kind, client: number): boolean {
    const ofClient = kind.recordedByClient.get(client) ?? 0
    if (kind.recorded >= maxRecordsPerKind || ofClient >= maxRecordsPerClient) {
      this.#skipped++
      return false
    }
    kind.recorded++
    kind.recordedByClient.set(client, ofClient + 1)
    return true
  }

  /** Sends it at once, because the node may fail soon after. */
  add(record: RefusalRecord): void {
    this.#channel.post(record)
  }

  sweep(): void {
    if (this.#skipped > 0) this.#channel.post(this.#skipped)
    this.#skipped = 0
  }
}
