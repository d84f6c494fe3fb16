/** Turns the records of one system into the figures of one event. Pure. */
import { overlapOfClaims } from '../measure/overlap.ts'
import type { DrawnEvent } from './draw.ts'
import { polledPath, type BreakRecord, type Records, type RequestRecord } from './records.ts'
import { serverHosts } from './sites.ts'
import type { CriticalAlarm } from './system.ts'

export interface Figures {
  readonly requests: number
  /** Long-lived connections that broke. */
  readonly broken: number
  /** Requests that got the load balancer's error or no response, although a server would have served them. */
  readonly failed: number
  /** The first of them, with their status (0: none) and their time since the event began. */
  readonly failures: readonly string[]
  /** Errors of the servers themselves, and requests that every server would have failed. */
  readonly serverErrors: number
  /** Signed-in visitors who changed servers. */
  readonly moved: number
  /** Forms that were processed more than once. */
  readonly postedTwice: number
  /** Database connections that reached the backup. No event takes the writer out of service. */
  readonly onBackup: number
  /** The longest time that one new client waited for its response or error. */
  readonly waitMs: number
  /** Machine events: the longest time from a new client's attempt until it, or a later one, was served. */
  readonly outageMs: number
  readonly vipMoves: number
  readonly twoHoldersMs: number
  /** The critical alarms, as `condition/object`. */
  readonly alarms: readonly string[]
  /** From a power-off until the last waiting client was reset; null if one still waited when the power returned. */
  readonly resetMs?: number | null
  /** What went wrong in playing the event, or why the system did not become whole again. */
  readonly error?: string
}

/** One event as it was played on one system. It owns what happened on its sites from `fromMs` to `toMs`. */
export interface Played {
  readonly event: DrawnEvent
  readonly fromMs: number
  readonly toMs: number
  /** When the event itself began and ended. */
  readonly beganMs: number
  readonly endedMs: number
  readonly error?: string
}

export interface Evidence extends Records {
  readonly alarms: readonly CriticalAlarm[]
  readonly repeatedForms: ReadonlySet<string>
}

const isServed = ({ status }: RequestRecord): boolean => status === 200
const longest = (values: readonly number[]): number => Math.round(values.reduce((a, b) => Math.max(a, b), 0))

/** Whether every server would have failed the request. */
function isUnservable({ event, beganMs, endedMs }: Played, { sentMs, path }: RequestRecord): boolean {
  if (sentMs < beganMs || sentMs > endedMs) return false
  return (
    event.name === 'deployment' ||
    event.name === 'database-away' ||
    (event.name === 'polled-url' && path === polledPath)
  )
}

/** An error from another server costs no session, unless the visitor's later requests go there too. */
function movedVisitors(requests: readonly RequestRecord[]): number {
  const answered = requests.filter(
    ({ visitor, server, status }) => visitor !== undefined && server !== '' && !(Number(status) >= 500),
  )
  const byVisitor = Map.groupBy(answered, ({ site, visitor }) => `${site}/${visitor}`)
  return [...byVisitor.values()].filter((own) => own.some(({ server }) => server !== own[0]!.server)).length
}

function outage(newClients: readonly RequestRecord[]): number {
  let servedMs = longest(newClients.map(({ doneMs }) => doneMs + 1))
  const waits = newClients
    .toSorted((a, b) => b.sentMs - a.sentMs)
    .map((request) => {
      if (isServed(request)) servedMs = Math.min(servedMs, request.doneMs)
      return servedMs - request.sentMs
    })
  return longest(waits)
}

function resetTime({ event, beganMs }: Played, breaks: readonly BreakRecord[]): number | null {
  const waiting = breaks.filter(({ type, atMs }) => type === 'download' && atMs >= beganMs)
  const lastMs = longest(waiting.map(({ atMs }) => atMs - beganMs))
  return waiting.length === 0 || waiting.some(({ isSilent }) => isSilent) || lastMs > event.lengthMs ? null : lastMs
}

export function figuresOf(played: Played, evidence: Evidence): Figures {
  const { event, fromMs, toMs, error } = played
  const isDuring = (atMs: number): boolean => atMs >= fromMs && atMs < toMs
  const isOwn = (site: string): boolean => event.sites.some(({ name }) => name === site)
  const requests = evidence.requests.filter(({ site, sentMs }) => isOwn(site) && isDuring(sentMs))
  const breaks = evidence.breaks.filter(({ site, atMs }) => isOwn(site) && isDuring(atMs))
  const claims = evidence.claims.filter(({ atMs }) => isDuring(atMs))
  const errors = requests.filter((request) => !isServed(request))
  const failed = errors.filter((request) => request.server === '' && !isUnservable(played, request))
  const newClients = requests.filter(({ visitor }) => visitor === undefined)
  const alarms = evidence.alarms.filter(
    ({ key, sinceMs }) => isDuring(sinceMs) && (event.kind !== 'servers' || key.includes(event.sites[0]!.name)),
  )
  return {
    requests: requests.length,
    broken: breaks.length,
    failed: failed.length,
    failures: failed
      .slice(0, 5)
      .map(
        ({ site, path, status, sentMs }) => `${site}${path}: ${status} at ${Math.round(sentMs - played.beganMs)} ms`,
      ),
    serverErrors: errors.length - failed.length,
    moved: movedVisitors(requests),
    postedTwice: requests.filter(({ path }) => evidence.repeatedForms.has(path)).length,
    onBackup: requests.filter(({ path, server }) => path === '' && server === serverHosts[1]).length,
    waitMs: longest(newClients.map(({ sentMs, doneMs }) => doneMs - sentMs)),
    outageMs: event.kind === 'machines' ? outage(newClients.filter(({ site }) => site === event.sites[0]!.name)) : 0,
    vipMoves: claims.filter(({ mac }, i) => i > 0 && mac !== claims[i - 1]!.mac).length,
    twoHoldersMs: Math.ceil(overlapOfClaims(claims).dualMs),
    alarms: [...new Set(alarms.map(({ key }) => key))],
    ...(event.name === 'power-off' ? { resetMs: resetTime(played, breaks) } : {}),
    ...(error === undefined ? {} : { error }),
  }
}
