/**
 * Status reports between nodes that reach the witness but not each other. They are kept apart from the direct reports,
 * because such a node is no standby: it has no current log, and cannot relay connections.
 */
import type { NodeId } from '../../../consensus/core/types.ts'
import { parseMeasurement, type Measurement } from '../../base/ipc/measurements.ts'
import { parseJson } from '../../base/json/parse.ts'
import { gossipTag, tagged, tickMs } from './gossip.ts'

/** A report is valid for this long, which allows for two lost ones. */
const validMs = 3 * tickMs

export interface IndirectReport {
  /** The node could serve once it has a leader. */
  readonly ready: boolean
  readonly leads: boolean
  /** It holds VIP groups, and wants to keep them. */
  readonly holdsGroups: boolean
  readonly measurement: Measurement
}

export interface RelayedReport extends IndirectReport {
  readonly id: NodeId
  readonly witness: NodeId
  readonly atMs: number
}

const encode = (tag: number, value: unknown): Uint8Array => tagged(tag, Buffer.from(JSON.stringify(value)))
const decode = (data: Uint8Array): Record<string, unknown> => ({
  ...(parseJson(Buffer.from(data).toString()) as object),
})

export function encodeReport(report: IndirectReport): Uint8Array {
  return encode(gossipTag.indirectReport, report)
}

/** On a witness: the gossip that passes on the report of the node `from`. */
export function relayReport(from: NodeId, data: Uint8Array): Uint8Array {
  return encode(gossipTag.relayedReport, { ...decode(data), id: from })
}

export class RelayedReports {
  readonly #reports = new Map<NodeId, RelayedReport>()

  /** Records a report that `witness` has passed on, unless it is malformed. */
  heard(witness: NodeId, data: Uint8Array, atMs: number): void {
    const { id, ready, leads, holdsGroups, measurement: sent } = decode(data)
    const measurement = parseMeasurement(JSON.stringify(sent ?? null))
    if (typeof id !== 'string' || measurement === undefined) return
    const flags = { ready: ready === true, leads: leads === true, holdsGroups: holdsGroups === true }
    this.#reports.set(id, { id, witness, atMs, measurement, ...flags })
  }

  /** The valid reports of these nodes. */
  of(ids: readonly NodeId[], nowMs: number): RelayedReport[] {
    return ids.flatMap((id) => this.#reports.get(id) ?? []).filter(({ atMs }) => nowMs - atMs <= validMs)
  }
}
