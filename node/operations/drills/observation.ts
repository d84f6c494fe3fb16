/**
 * The observer of a drill: probes the VIP from another node, triggers the fault, waits for recovery, and reports. The
 * standby measures, so once it holds the VIP it sees its own service, not the lag of a client's neighbour table.
 */
import { networkInterfaces } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { drillsMessages } from '../../../messages/en/drills.ts'
import { type Message, MessageError } from '../../../messages/message.ts'
import { interfaceFor } from '../../../vip/kernel/addresses.ts'
import type { HeartStatus } from '../../base/ipc/link.ts'
import type { ClusterOverview } from '../../observe/schemas.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { DrillMoment, DrillReport } from './schemas.ts'
import type { NodeReport } from '../../observe/report.ts'
import { ClaimProbe, mayWatchClaims } from './claim-probe.ts'
import type { RunningDrill } from './record.ts'
import { RequestProbe } from './request-probe.ts'
import { type Outcome, servedRequests, type SiteRequest } from './site-requests.ts'
import { drillTargets } from './targets.ts'
import { blackout, type Asked } from './trace.ts'
import { WaitingProbe } from './waiting-probe.ts'

/** What the observer of a drill reads from its node. */
export interface ObservedNode {
  readonly selfId: string
  readonly memberQuestion: string
  state(): ClusterState
  heart(): HeartStatus | undefined
  overview(history: boolean): ClusterOverview
}

const periodMs = 10
const requestTimeoutMs = 1000
/** How long responses must be uninterrupted, before the fault and after it. */
const steadyMs = 1000
const steadyWithinMs = 10_000
/** The fault must not fall in step with a heartbeat: it waits for a random part of this. */
const phaseMs = 500
/** Long enough for the holder to report a new connection to the other nodes. */
const reportedWithinMs = 300
const takenOverWithinMs = 15_000
/** How long the observation continues after each takeover. */
const settleMs = 2000
const returnedWithinMs = 60_000
/** Entries of the session table that are compared. */
const maxSessions = 10_000
const maxClaims = 100_000

const now = (): number => Number(process.hrtime.bigint()) / 1e6

type Probed = Asked & Outcome

export interface ObservationOptions {
  readonly context: ObservedNode
  readonly drill: RunningDrill
  /** Triggers the drill's fault; resolves once it is requested. Called again to reverse a hand-over. */
  readonly strike: (to: string) => Promise<void>
}

export type Figures = Pick<
  DrillReport,
  | 'blackoutMs'
  | 'dualHolderMs'
  | 'clientResetMs'
  | 'asked'
  | 'unanswered'
  | 'failed'
  | 'underWay'
  | 'sessions'
  | 'timeline'
>

/** @throws Error with the reason why nothing could be measured */
export async function observe({ context, drill, strike }: ObservationOptions): Promise<Figures> {
  const asked: Probed[] = []
  const { listener } = drill
  const requests = await requestsOf(context, drill)
  const probe = new RequestProbe<Outcome>({
    requests,
    periodMs,
    timeoutMs: requestTimeoutMs,
    now,
    done: (sentMs, doneMs, outcome, position) => {
      const { failure } = outcome ?? { failure: drillsMessages.noResponse({ url: requests[position]!.label }) }
      asked.push({ sentMs, doneMs, ok: failure === undefined, node: '', failure })
    },
  })
  const claims = claimProbe(context, drill.vip)
  let waiting: WaitingProbe | undefined
  try {
    await claims?.ready()
    await steady(asked, (seconds) => drillsMessages.unsteadyBefore({ seconds }))
    const before = countersOf(context)
    const sessions = sessionsOf(context)
    // A hand-over drains its connections, so it resets no client.
    if (drill.drill !== 'hand-over') waiting = new WaitingProbe(listener.address, listener.port, now)
    await delay(reportedWithinMs + Math.random() * phaseMs)
    const moments: DrillReport['timeline'][number][] = []
    const startMs = now()
    const mark = (atMs: number, what: DrillMoment, node = ''): void =>
      void moments.push({ atMs: Math.round(atMs - startMs), what, node })

    const lost: number[] = []
    const move = async (from: string, to: string): Promise<number> => {
      const faultMs = now()
      mark(faultMs, 'struck', from)
      await strike(to)
      const holder = await until(
        (seconds) => drillsMessages.noTakeover({ name: from, seconds }),
        takenOverWithinMs,
        () => holderOf(context, drill.vip, from),
      )
      const heldMs = heldSince(context, drill.vip) ?? now()
      mark(heldMs, 'taken-over', holder)
      await delay(settleMs)
      await steady(asked, (seconds) => drillsMessages.unsteadyAfter({ seconds }))
      const away = blackout({ endMs: now(), http: asked }, faultMs, periodMs)!
      lost.push(away.blackoutMs)
      if (away.blackoutMs > 0) {
        mark(away.fromMs, 'silent', from)
        mark(away.toMs, 'served', holder)
      }
      return heldMs
    }
    const heldMs = await move(drill.holder, '').catch(async (error: unknown) => {
      // Clients must not stay on a node that fails them.
      if (drill.drill === 'hand-over' && holderOf(context, drill.vip, drill.holder) !== undefined)
        await strike(drill.holder).catch(() => undefined)
      throw error
    })
    const resetMs = waiting?.endedAfter(startMs)
    const seen = await claims?.take(false)
    // Any claim now is from the old holder, because this node does not receive its own frames.
    const foreign = seen?.samples.filter(({ atMs }) => atMs > heldMs).at(-1)
    const tookOver = heldSince(context, drill.vip) !== undefined
    if (drill.drill === 'hand-over')
      await move(context.overview(false).vips.find(({ name }) => name === drill.vip)!.holder, drill.holder)
    else {
      const started = before.get(drill.holder)?.startedEpochMs
      await until(
        (seconds) => drillsMessages.noRecovery({ name: drill.holder, seconds }),
        returnedWithinMs,
        () => {
          const report = reportOf(context, drill.holder)
          return report !== undefined && report.startedEpochMs !== started && report.degraded === ''
            ? drill.holder
            : undefined
        },
      )
      mark(now(), 'returned', drill.holder)
    }
    return {
      blackoutMs: round(Math.max(...lost)),
      dualHolderMs:
        seen === undefined || !tookOver
          ? null
          : foreign === undefined
            ? 0
            : Math.max(0.1, round(foreign.atMs - heldMs)),
      ...(resetMs === undefined ? {} : { clientResetMs: resetMs === null ? null : round(resetMs) }),
      asked: asked.length,
      unanswered: asked.filter(({ ok }) => !ok).length,
      failed: failedSince(before, context),
      underWay:
        drill.drill === 'hand-over'
          ? null
          : (before.get(drill.holder)?.members.reduce((sum, { active }) => sum + active, 0) ?? 0),
      sessions: {
        before: sessions.size,
        kept: [...sessions].filter(([key, member]) => context.state().session(key)?.member === member).length,
      },
      timeline: moments.toSorted((a, b) => a.atMs - b.atMs),
    }
  } finally {
    waiting?.stop()
    await Promise.all([probe.stop(), claims?.take(true).catch(() => undefined)])
  }
}

const round = (milliseconds: number): number => Math.round(milliseconds * 10) / 10

/** The requests to the VIP's sites, or a bare connection if its listener does not speak HTTP. */
async function requestsOf(context: ObservedNode, { vip, listener }: RunningDrill): Promise<SiteRequest[]> {
  const { address, port } = listener
  if (!listener.http) {
    const read = (): Outcome => ({ failure: undefined })
    return [{ label: listener.name, host: address, port, isBare: true, request: Buffer.alloc(0), read }]
  }
  const targets = drillTargets(context.state().active.effective, vip)
  const { memberQuestion } = context
  return servedRequests(targets, { address, memberQuestion, periodMs, timeoutMs: requestTimeoutMs })
}

/** Undefined on loopback and without packet sockets, where claims cannot be observed. */
function claimProbe(context: ObservedNode, name: string): ClaimProbe | undefined {
  const vip = context.state().document.vips.find((vip) => vip.name === name)
  if (vip === undefined) return undefined
  const device = vip.interface === '' ? interfaceFor(vip.address)?.interface : vip.interface
  const own = networkInterfaces()[device ?? '']?.[0]
  if (device === undefined || own === undefined || own.internal || !mayWatchClaims()) return undefined
  // With this node's own MAC: switches may refuse others.
  return new ClaimProbe({ vip: vip.address, interface: device, mac: own.mac, maxSamples: maxClaims })
}

async function until<T>(
  onTimeout: (seconds: number) => Message,
  withinMs: number,
  look: () => T | undefined,
): Promise<T> {
  const endMs = now() + withinMs
  for (;;) {
    const found = look()
    if (found !== undefined) return found
    if (now() > endMs) throw new MessageError(onTimeout(withinMs / 1000))
    await delay(5)
  }
}

/** Waits until every request of the last second was served. */
async function steady(asked: readonly Probed[], onTimeout: (seconds: number) => Message): Promise<void> {
  const begunMs = now()
  const withLastFailure = (seconds: number): Message => {
    const reason = asked.findLast(({ ok, doneMs }) => !ok && doneMs > begunMs)?.failure
    const problem = onTimeout(seconds)
    return reason === undefined ? problem : drillsMessages.lastFailure({ problem, reason })
  }
  await until(withLastFailure, steadyWithinMs, () => {
    const sinceMs = now() - steadyMs
    const last = asked.slice((-2 * steadyMs) / periodMs).filter(({ doneMs }) => doneMs > sinceMs)
    return sinceMs > begunMs && last.length > (0.5 * steadyMs) / periodMs && last.every(({ ok }) => ok)
      ? true
      : undefined
  })
}

/** When this node began to hold the VIP; undefined: it does not. */
function heldSince(context: ObservedNode, name: string): number | undefined {
  const vip = context.heart()?.vips.find((vip) => vip.name === name && vip.state === 'held')
  return vip === undefined ? undefined : now() - (Date.now() - vip.sinceEpochMs)
}

/** The VIP's holder, other than `not`. This node's own state takes precedence over reports. */
function holderOf(context: ObservedNode, name: string, not: string): string | undefined {
  if (not !== context.selfId && heldSince(context, name) !== undefined) return context.selfId
  const holder = context.overview(false).vips.find((vip) => vip.name === name)?.holder ?? ''
  return holder === '' || holder === not ? undefined : holder
}

function reportOf(context: ObservedNode, id: string): NodeReport | undefined {
  return context.overview(false).nodes.find((node) => node.id === id)?.report ?? undefined
}

const countersOf = (context: ObservedNode): ReadonlyMap<string, NodeReport> =>
  new Map(context.overview(false).nodes.flatMap(({ id, report }) => (report === null ? [] : [[id, report]])))

/** Error codes of local replies that the client did not cause. */
const ownFault = /^(member|bad-member|no-member|queue|circuit|descriptor|route-timeout)/

const failuresIn = ({ listeners }: NodeReport): number =>
  listeners.reduce(
    (sum, { errorsTotal }) =>
      sum + Object.entries(errorsTotal).reduce((own, [code, count]) => own + (ownFault.test(code) ? count : 0), 0),
    0,
  )

/** A restarted node counts from 0. */
function failedSince(before: ReadonlyMap<string, NodeReport>, context: ObservedNode): number {
  let failed = 0
  for (const [id, report] of countersOf(context)) {
    const old = before.get(id)
    failed +=
      failuresIn(report) - (old !== undefined && old.startedEpochMs === report.startedEpochMs ? failuresIn(old) : 0)
  }
  return failed
}

function sessionsOf(context: ObservedNode): ReadonlyMap<string, string> {
  const found = new Map<string, string>()
  for (const { key, member } of context.state().sessions()) {
    if (found.size === maxSessions) break
    found.set(key, member)
  }
  return found
}
