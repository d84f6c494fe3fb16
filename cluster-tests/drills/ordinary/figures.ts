/** Turns the records of one system into the figures of one event. Pure. */
import { overlapOfClaims } from '../measure/overlap.ts'
import type { DrawnEvent } from './draw.ts'
import { polledPath, type BreakRecord, type Records, type RequestRecord, type SessionRecord } from './records.ts'
import { serverHosts, type Limit } from './sites.ts'
import type { CriticalAlarm } from './system.ts'

export interface Figures {
  readonly requests: number
  /** Connections on the standby when the event began. */
  readonly kept: number
  /** Long-lived connections that broke, although their own node was not stopped. */
  readonly broken: number
  /** The first of them, with their node and their time since the event began. */
  readonly breaks: readonly string[]
  /** Long-lived connections that ended because the event stopped their own node. */
  readonly lost: number
  /** The most connections that the server had at once, behind `maxConnections` and `maxConnectionsPerSource`. */
  readonly memberPeak: number
  readonly sourcePeak: number
  /** Requests that got the load balancer's error or no response, although a server would have served them. */
  readonly failed: number
  /** The first of them, with their status (0: none) and their time since the event began. */
  readonly failures: readonly string[]
  /** Those of them that were sent when the event was over, up to the next event. */
  readonly failedAfter: number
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
  /** The critical alarms, as `condition/object`, except those about a machine that a control has stopped. */
  readonly alarms: readonly string[]
  /** From a power-off until the last waiting client was reset; null if one still waited when the power returned. */
  readonly resetMs?: number | null
  /** What went wrong in playing the event, or why the system did not become whole again. */
  readonly error?: string
}

/** The moment at which an event began to stop a machine or its service. */
export interface Stop {
  readonly machine: string
  readonly atMs: number
}

/** One event as it was played on one system. It owns what happened on its sites from `fromMs` to `toMs`. */
export interface Played {
  readonly event: DrawnEvent
  readonly fromMs: number
  readonly toMs: number
  /** When the event itself began and ended. */
  readonly beganMs: number
  readonly endedMs: number
  /** The node of each endpoint, and the number of connections on the standby, just before the event. */
  readonly owners: ReadonlyMap<string, string>
  readonly kept: number
  readonly stops: readonly Stop[]
  readonly error?: string
}

export interface Evidence extends Records {
  readonly alarms: readonly CriticalAlarm[]
  readonly sessions: readonly SessionRecord[]
  /** All controls that the system has played. */
  readonly controls: readonly Played[]
  readonly repeatedForms: ReadonlySet<string>
}

/** After an event, a returning node needs a moment to learn who holds the VIP. */
const settleMs: number = 1000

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

const stopOf = ({ owners, stops }: Played, endpoint: string): Stop | undefined =>
  stops.find(({ machine }) => machine === owners.get(endpoint))

/** The time of a silent break is only an estimate, so it may precede the stop. */
function isLostWithNode(played: Played, { endpoint, atMs, isSilent }: BreakRecord): boolean {
  const stop = stopOf(played, endpoint)
  return stop !== undefined && (isSilent || atMs >= stop.atMs)
}

/** A server learns late that a node has lost its power, so the sessions of a killed node count only until the kill. */
function peakOf(played: Played, { sessions, controls }: Evidence, limit: Limit): number {
  const port = played.event.sites.find((site) => site.limit === limit)?.serverPort
  const spans = sessions
    .filter(({ serverPort }) => serverPort === port)
    .map(({ nodeAddress, openedMs, closedMs = Infinity }) => {
      const kills = controls.flatMap((control) => stopOf(control, nodeAddress)?.atMs ?? [])
      // The kill takes a moment, in which the node still opens connections.
      const endMs = Math.min(closedMs, ...kills.filter((atMs) => atMs + settleMs > openedMs))
      return { beginMs: Math.max(openedMs, played.fromMs), endMs }
    })
    .filter(({ beginMs, endMs }) => beginMs < endMs && beginMs < played.toMs)
  const openAt = (atMs: number): number => spans.filter(({ beginMs, endMs }) => beginMs <= atMs && atMs < endMs).length
  return longest(spans.map(({ beginMs }) => openAt(beginMs)))
}

export function figuresOf(played: Played, evidence: Evidence): Figures {
  const { event, fromMs, toMs, error } = played
  const isDuring = (atMs: number): boolean => atMs >= fromMs && atMs < toMs
  const isOwn = (site: string): boolean => event.sites.some(({ name }) => name === site)
  const requests = evidence.requests.filter(({ site, sentMs }) => isOwn(site) && isDuring(sentMs))
  const breaks = evidence.breaks.filter(({ site, atMs }) => isOwn(site) && isDuring(atMs))
  const broken = breaks.filter((record) => !isLostWithNode(played, record))
  const claims = evidence.claims.filter(({ atMs }) => isDuring(atMs))
  const errors = requests.filter((request) => !isServed(request))
  const failed = errors.filter((request) => request.server === '' && !isUnservable(played, request))
  const newClients = requests.filter(({ visitor }) => visitor === undefined)
  const alarms = evidence.alarms
    .filter(({ key, sinceMs }) => isDuring(sinceMs) && (event.kind !== 'servers' || key.includes(event.sites[0]!.name)))
    .filter(({ key }) => !event.isControl || !played.stops.some(({ machine }) => key.endsWith(`/${machine}`)))
  const describeBreak = ({ site, type, endpoint, atMs, isSilent }: BreakRecord): string =>
    `${site} ${type} on ${played.owners.get(endpoint) ?? 'no node'}: ${isSilent ? 'silent' : 'closed'} at ${Math.round(atMs - played.beganMs)} ms`
  // The pause that leads up to an event moves the VIP too.
  const ownClaims = claims.filter(({ atMs }) => atMs >= played.beganMs - event.leadMs)
  return {
    requests: requests.length,
    kept: played.kept,
    broken: broken.length,
    breaks: broken.slice(0, 5).map(describeBreak),
    lost: breaks.length - broken.length,
    memberPeak: peakOf(played, evidence, 'member'),
    sourcePeak: peakOf(played, evidence, 'source'),
    failed: failed.length,
    failures: failed
      .slice(0, 5)
      .map(
        ({ site, path, status, sentMs }) => `${site}${path}: ${status} at ${Math.round(sentMs - played.beganMs)} ms`,
      ),
    failedAfter: failed.filter(({ sentMs }) => sentMs > played.endedMs + settleMs).length,
    serverErrors: errors.length - failed.length,
    moved: movedVisitors(requests),
    postedTwice: requests.filter(({ path }) => evidence.repeatedForms.has(path)).length,
    onBackup: requests.filter(({ path, server }) => path === '' && server === serverHosts[1]).length,
    waitMs: longest(newClients.map(({ sentMs, doneMs }) => doneMs - sentMs)),
    outageMs: event.kind === 'machines' ? outage(newClients.filter(({ site }) => site === event.sites[0]!.name)) : 0,
    vipMoves: ownClaims.filter(({ mac }, i) => i > 0 && mac !== ownClaims[i - 1]!.mac).length,
    twoHoldersMs: Math.ceil(overlapOfClaims(claims).dualMs),
    alarms: [...new Set(alarms.map(({ key }) => key))],
    ...(event.name === 'power-off' ? { resetMs: resetTime(played, breaks) } : {}),
    ...(error === undefined ? {} : { error }),
  }
}
