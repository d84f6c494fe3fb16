/**
 * Detects dual holders under faults in quick succession. `analysis.ts` assumes one fault at a time, and counts any
 * return of an old holder within 200 ms as overlap. Here the new holder may be killed at once, so such a return can be
 * correct. A failover is recognized by the preceding silence, and a planned hand-over by replies that do not alternate.
 * Pure.
 */
import { dualHolder, dualHttpAnswers, type ClaimSample, type DualHolder, type HttpSample } from './analysis.ts'

/**
 * Ten probes without a reply. A stale holder beside a live one leaves no such gap, since the live one always replies.
 */
export const silenceMs = 50

/**
 * This many consecutive replies of one node count as a tenure, because the replies of simultaneous holders alternate.
 * Two planned hand-overs can follow each other without silence, as when the VIP returns to a node whose data plane was
 * just killed.
 */
export const tenureAnswers = 4

function pieces<T>(samples: readonly T[], at: (sample: T) => number, who: (sample: T) => string): T[][] {
  const runs: T[][] = []
  for (const sample of samples.toSorted((a, b) => at(a) - at(b))) {
    const before = runs.at(-1)?.at(-1)
    if (before !== undefined && who(before) === who(sample) && at(sample) - at(before) < silenceMs)
      runs.at(-1)!.push(sample)
    else runs.push([sample])
  }
  const found: T[][] = []
  let last: T[] = []
  for (const run of runs) {
    const silent = last.length === 0 || at(run[0]!) - at(last.at(-1)!) >= silenceMs
    const handedOver = last.length >= tenureAnswers && run.length >= tenureAnswers
    if (silent || handedOver) found.push([])
    found.at(-1)!.push(...run)
    last = run
  }
  return found
}

/**
 * Applies `dualHolder` to each unbroken run of replies, and returns the longest overlap and all late replies. 0 is
 * exact, but the duration of a single late reply after a silence may be overstated.
 */
export function overlapOfClaims(arp: readonly ClaimSample[]): Pick<DualHolder, 'dualMs' | 'replies'> {
  const found = pieces(
    arp,
    (sample) => sample.atMs,
    (sample) => sample.mac,
  ).map((piece) => dualHolder(piece))
  return {
    dualMs: Math.max(0, ...found.map(({ dualMs }) => dualMs)),
    replies: found.reduce((sum, { replies }) => sum + replies, 0),
  }
}

/** As `dualHttpAnswers`, likewise: HTTP responses of a node that had been replaced. */
export function overlapOfAnswers(http: readonly HttpSample[]): number {
  const answered = http.filter((sample) => sample.ok && sample.node !== '')
  return pieces(
    answered,
    (sample) => sample.sentMs,
    (sample) => sample.node,
  ).reduce((sum, piece) => sum + dualHttpAnswers(piece), 0)
}

/** Describes the last `limit` holding periods, such as `02:… 12 to 85 ms (15)`. */
export function tenuresInWords(arp: readonly ClaimSample[], zeroMs: number, limit = 12): string {
  const runs: { mac: string; fromMs: number; toMs: number; count: number }[] = []
  for (const { mac, atMs } of arp.toSorted((a, b) => a.atMs - b.atMs)) {
    const last = runs.at(-1)
    if (last?.mac !== mac) runs.push({ mac, fromMs: atMs, toMs: atMs, count: 1 })
    else Object.assign(last, { toMs: atMs, count: last.count + 1 })
  }
  return runs
    .slice(-limit)
    .map(
      ({ mac, fromMs, toMs, count }) =>
        `${mac} ${(fromMs - zeroMs).toFixed(1)} to ${(toMs - zeroMs).toFixed(1)} ms (${count})`,
    )
    .join(', ')
}
