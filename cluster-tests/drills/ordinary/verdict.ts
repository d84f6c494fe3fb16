/** Judges one event: is Haechi worse than the peer, is it better in a control, and does it keep its limits? Pure. */
import type { DrawnEvent } from './draw.ts'
import type { Figures } from './figures.ts'
import { limits } from './sites.ts'

const compared = ['broken', 'failed', 'moved', 'postedTwice', 'onBackup', 'waitMs', 'outageMs'] as const
type Compared = (typeof compared)[number]
type Tolerances = Partial<Record<Compared, number>>

/** A failover may take this long, and scheduling delays on a shared machine stay below it. */
const maxOutageMs: number = 500
/** TCP repeats a SYN after a second, as HAProxy does a refused connection. Chance decides which client needs that. */
const retryMs: number = 1000
/** HAProxy's check interval. The phase of the checks is chance, and shifts a server's return by up to this time. */
const checkIntervalSeconds: number = 2

/** By how much a figure may exceed the peer's. Any figure that is not named may not exceed it at all. */
function tolerancesOf({ name, kind, rate }: DrawnEvent, peer: Figures): Tolerances {
  const usual: Tolerances = { outageMs: maxOutageMs, waitMs: maxOutageMs + (kind === 'machines' ? retryMs : 0) }
  const perCheck = rate * checkIntervalSeconds
  switch (name) {
    // Only the visitors of the later server move.
    case 'deployment':
      return { ...usual, failed: perCheck, moved: perCheck / 2 }
    // A visitor whose request the peer fails may be served by the other server. A client may need all three retries, or none.
    case 'rolling-restart':
      return {
        ...usual,
        failed: peer.failed > 0 ? perCheck : 1,
        moved: peer.failed + (peer.failed > 0 ? perCheck / 2 : 0),
        waitMs: maxOutageMs + 3 * retryMs,
      }
    // A port that closes, or a worker that exits, resets a connection that has just arrived. No proxy may repeat that.
    // The server also accepts nothing for up to a second, which a new client may or may not meet.
    case 'refused-database':
    case 'refused-web':
    case 'reload-gunicorn':
    case 'reload-apache':
      return { ...usual, failed: 1, waitMs: maxOutageMs + retryMs }
    default:
      return usual
  }
}

function worseThan(event: DrawnEvent, own: Figures, peer: Figures): string[] {
  const tolerances = tolerancesOf(event, peer)
  return compared
    .filter((figure) => own[figure] > peer[figure] + (tolerances[figure] ?? 0))
    .map((figure) => `worse: ${figure} ${own[figure]}, peer ${peer[figure]}`)
}

/** Better means at most half of the peer's harm, which chance cannot give. */
function notBetterThan(event: DrawnEvent, own: Figures, peer: Figures): string[] {
  const isOutage = event.kind === 'machines'
  const harm = (figures: Figures): number => (isOutage ? figures.outageMs : figures.failed + figures.serverErrors)
  if (harm(peer) > 0 && harm(own) <= harm(peer) / 2) return []
  return [`not better: ${isOutage ? 'outageMs' : 'errors'} ${harm(own)}, peer ${harm(peer)}`]
}

/** The limits that hold whatever the peer does. */
function limitsOf({ kind, name }: DrawnEvent): Partial<Record<keyof Figures, number>> {
  const always = { twoHoldersMs: 0 }
  if (kind === 'servers') return always
  if (kind === 'operator') {
    const clean = { ...always, broken: 0, failed: 0, serverErrors: 0, postedTwice: 0, vipMoves: 0, alarms: 0 }
    // A switch takes the old servers out of service, so its visitors must move.
    return { ...clean, waitMs: maxOutageMs, ...(name === 'switch-servers' ? {} : { moved: 0 }) }
  }
  const peaks = { memberPeak: limits.member, sourcePeak: limits.source }
  const usual = { ...always, ...peaks, alarms: 0, broken: 0, failedAfter: 0 }
  if (name === 'restart') return { ...usual, failed: 0 }
  return name === 'pause-holder' || name === 'power-off-standby' ? { ...usual, outageMs: maxOutageMs } : usual
}

function exceededLimits(event: DrawnEvent, own: Figures): string[] {
  return Object.entries(limitsOf(event)).flatMap(([figure, limit]) => {
    const value = own[figure as keyof Figures]
    const amount = Array.isArray(value) ? value.length : Number(value)
    return amount > limit ? [`over the limit: ${figure} ${String(value)}, at most ${limit}`] : []
  })
}

/** A machine event proves nothing unless the standby had connections, and the clients reached each limit. */
function unmetConditions({ kind }: DrawnEvent, { kept, memberPeak, sourcePeak }: Figures): string[] {
  if (kind !== 'machines') return []
  return [
    ...(kept === 0 ? ['not measured: the standby kept no connection'] : []),
    ...(memberPeak < limits.member ? [`limit not reached: memberPeak ${memberPeak} of ${limits.member}`] : []),
    ...(sourcePeak < limits.source ? [`limit not reached: sourcePeak ${sourcePeak} of ${limits.source}`] : []),
  ]
}

/**
 * Returns what is wrong with Haechi's figures; empty if nothing is.
 * @param peer undefined for an operator's event, or in a run without the peer: only the limits apply
 */
export function verdict(event: DrawnEvent, own: Figures, peer: Figures | undefined): string[] {
  const problems = [...exceededLimits(event, own), ...unmetConditions(event, own)]
  if (own.error !== undefined) problems.push(`error: ${own.error}`)
  if (own.requests === 0 || peer?.requests === 0) problems.push('not measured: no requests')
  if (peer === undefined) return problems
  if (peer.error !== undefined) problems.push(`not measured on the peer: ${peer.error}`)
  // The loss of the peer's standby harms nobody, so there is nothing to halve.
  if (event.name === 'power-off-standby') return problems
  return [...problems, ...(event.isControl ? notBetterThan : worseThan)(event, own, peer)]
}
