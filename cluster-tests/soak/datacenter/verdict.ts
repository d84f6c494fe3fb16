/** Decides which observations of the datacenter soak are violations. All times are monotonic milliseconds. Pure. */

/** A visitor waits at most this long between requests, and this long for a response. */
export const maxPauseMs = 3000
export const timeoutMs = 3000

export interface Anomaly {
  readonly kind: 'failed' | 'wrong-body' | 'wrong-member' | 'open-guard'
  readonly sentMs: number
  readonly doneMs: number
  readonly detail: string
  /** For `wrong-member`: the previous member, and its first and last response. */
  readonly before?: { readonly name: string; readonly sinceMs: number; readonly lastMs: number }
}

export interface VisitorReport {
  /** Since the start. */
  readonly requests: number
  readonly anomalies: readonly Anomaly[]
  /** The longest delay of the visitors' own event loop since the previous report. */
  readonly longestStallMs: number
}

/** One injected fault, and what it may cost. */
export interface Episode {
  readonly name: string
  readonly beginMs: number
  /** When the cluster was healthy and redundant again. */
  readonly endMs: number
  /** Requests that begin within this time may fail. 0: none may. */
  readonly outageMs: number
  /** The status may show served traffic for this long during the outage. */
  readonly detectionMs: number
  /** The host whose members were stopped. */
  readonly lostHost?: string
}

/** Session entries of this last period may be lost with their node. */
const replicationMs = 200

const isDuringOutage = ({ beginMs, outageMs }: Episode, fromMs: number, toMs: number): boolean =>
  outageMs > 0 && toMs >= beginMs && fromMs <= beginMs + outageMs

export function isExcused({ kind, sentMs, doneMs, before }: Anomaly, episodes: readonly Episode[]): boolean {
  if (kind === 'failed') return episodes.some((episode) => isDuringOutage(episode, sentMs, doneMs))
  if (before === undefined) return false
  return episodes.some((episode) => {
    const { lostHost, beginMs, endMs } = episode
    const isMemberLost = lostHost !== undefined && before.name.startsWith(lostHost)
    if (isMemberLost && doneMs >= beginMs && before.lastMs <= endMs) return true
    return isDuringOutage(episode, before.sinceMs, before.sinceMs + replicationMs) && before.lastMs === before.sinceMs
  })
}

/** The failures that began during an episode, or were in flight when it began. */
export function failuresOf({ beginMs, endMs }: Episode, anomalies: readonly Anomaly[]): Anomaly[] {
  return anomalies.filter(({ kind, sentMs, doneMs }) => kind === 'failed' && doneMs >= beginMs && sentMs <= endMs)
}

/** From the fault to the start of the last request that failed. */
export function outageOf(episode: Episode, anomalies: readonly Anomaly[]): number {
  return Math.max(0, ...failuresOf(episode, anomalies).map(({ sentMs }) => sentMs - episode.beginMs))
}

/** From the fault to the last status of served traffic that a failing request followed. `greenMs`: of any node. */
export function greenTimeOf(episode: Episode, anomalies: readonly Anomaly[], greenMs: readonly number[]): number {
  const outageMs = outageOf(episode, anomalies)
  const times = greenMs.map((atMs) => atMs - episode.beginMs)
  return times.reduce((latest, ms) => (ms < outageMs ? Math.max(latest, ms) : latest), 0)
}

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0

/** The median of each quarter of evenly spaced samples. */
export function quartersOf(samples: readonly number[]): number[] {
  const at = (quarter: number): number => Math.round((quarter * samples.length) / 4)
  return [0, 1, 2, 3].map((quarter) => Math.round(median(samples.slice(at(quarter), at(quarter + 1)))))
}

/** Memory is flat if the last quarter is at most a tenth above the second. The first one includes the warm-up. */
export function isFlat([, second = 0, , last = 0]: readonly number[]): boolean {
  return last <= 1.1 * second
}
