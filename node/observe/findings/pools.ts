/** Checks pools and their members. A pool is checked again only when its view or the configuration has changed. Pure. */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { about, clauses } from '../../../messages/en/common.ts'
import { healthMessages } from '../../../messages/en/health.ts'
import { messageAt } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { Pool } from '../../config/schema/document.ts'
import type { ListenerView, MemberView, PoolView, ServiceView } from '../schemas.ts'
import { type Usage, usageOf } from '../usage/usage.ts'
import { type Evidence, type Finding, finding } from './finding.ts'
import { isBroken } from './member-state.ts'
import { checkServers, failedMembers, hasSameHealth, isPoolEmpty, lastToFail, serverOf } from './servers.ts'

/** A service is failing from this share of errors on, unless they are as rare as one or two in five seconds. */
const failing = { ratio: 0.05, errorsPerSecond: 0.5 }
/** A member is slow from `ms` on, or from `outlierMs` on if it takes `factor` times as long as the median member. */
const slow = { ms: 2000, outlierMs: 250, factor: 5 }
const maxNamedMembers = 2
const poolsPerStep = 16

const noPools = { pools: 0, downPools: 0, poolsWithErrors: 0, total: 0, up: 0, failing: 0, slow: 0, standby: 0 }
/** The counts of one listener's pools, and of their members. */
export type ListenerPools = Readonly<typeof noPools>

interface CheckedPools {
  readonly views: readonly PoolView[]
  readonly byPosition: readonly (readonly Finding[])[]
  readonly servers: readonly Finding[]
  readonly findings: readonly Finding[]
  readonly byListener: ReadonlyMap<string, ListenerPools>
}

const latest = new WeakMap<Evidence['document'], CheckedPools>()

export function* checkPools(views: readonly PoolView[], document: Evidence['document']): Steps<CheckedPools> {
  const before = latest.get(document)
  if (before?.views === views) return before
  const usage = usageOf(document)
  const byPosition = before?.byPosition.slice(0, views.length) ?? []
  const byListener = new Map(before?.byListener)
  const count = (pool: PoolView, sign: 1 | -1): void => {
    for (const name of usage.listenersOf(pool.name)) byListener.set(name, withPool(byListener.get(name), pool, sign))
  }
  for (const removed of before?.views.slice(views.length) ?? []) count(removed, -1)
  let servers = before?.views.length === views.length ? before.servers : undefined
  for (let at = 0, checked = 0; at < views.length; at++) {
    const old = before?.views[at]
    const view = views[at]!
    if (Object.is(old, view)) continue
    if (old !== undefined) count(old, -1)
    count(view, 1)
    if (servers !== undefined && !hasSameHealth(view, old!)) servers = undefined
    byPosition[at] = [...checkPool(view, usage)]
    if (++checked % poolsPerStep === 0 || byPosition[at]!.length > 0) yield
  }
  const isFaulty = (_: PoolView, at: number): boolean => byPosition[at]!.length > 0
  servers ??= yield* checkServers(views.filter(isFaulty), views)
  const findings = [...servers]
  for (const found of byPosition) for (const one of found) findings.push(one)
  return latest.set(document, { views, byPosition, servers, findings, byListener }).get(document)!
}

/** Adds a pool to the counts, or subtracts it. */
function withPool(before: ListenerPools | undefined, pool: PoolView, sign: 1 | -1): ListenerPools {
  const counts = { ...(before ?? noPools) }
  counts.pools += sign
  if (isDown(pool)) counts.downPools += sign
  if (isDown(pool) || isFailing(pool.service)) counts.poolsWithErrors += sign
  counts.total += sign * pool.members.length
  counts.up += sign * pool.up
  for (const member of pool.members) {
    if (member.failure !== undefined) counts.failing += sign
    if (member.slow === true) counts.slow += sign
    if (member.standby === true) counts.standby += sign
  }
  return counts
}

export function memberCounts({ up, total, failing, slow, standby } = noPools): NonNullable<ListenerView['members']> {
  return { up, total, ...(failing > 0 && { failing }), ...(slow > 0 && { slow }), ...(standby > 0 && { standby }) }
}

function* checkPool(pool: PoolView, usage: Usage): Generator<Finding> {
  const { name, members, service } = pool
  const pools = [name]
  for (const source of pool.discovery?.filter(({ state }) => state === 'failing') ?? []) {
    const severity = source.members === 0 ? 'critical' : 'warning'
    const explains = members.length === 0 ? [`pool-empty/${name}`] : []
    const more = { detail: messageAt(source, 'error'), stage: severity, pools, explains }
    yield finding(severity, 'discovery-failing', `${name}/${source.member}`, more)
  }
  if (pool.maintenance !== undefined) return
  const impact = (code: 'pool-down' | 'pool-errors' | 'pool-slow', applies: boolean): Partial<Finding> => ({
    pools,
    traffic: applies && usage.of('pool', name).length > 0 ? [{ code, object: name }] : [],
  })
  const [down, hasErrors] = [isDown(pool), isFailing(service)]
  const late = members.find((member) => member.slow)
  if (pool.circuit === 'open')
    yield finding('critical', 'circuit-open', name, { ...impact('pool-down', down), dueTo: [`pool-empty/${name}`] })
  if (isPoolEmpty(pool) || (down && pool.up === 0 && usage.of('pool', name).length > 0))
    yield Object.assign(emptyPool(pool), impact('pool-down', down && pool.circuit !== 'open'))
  else if (late !== undefined) {
    const detail = alarmsMessages.slowMembers({ result: messageAt(late, 'lastProbe') })
    const servers = members.filter((member) => member.slow).map(serverOf)
    yield finding('critical', 'pool-empty', name, { detail, servers, ...impact('pool-slow', !hasErrors) })
  }
  if (!down && (hasErrors || members.some(({ failure }) => failure))) {
    const detail = withFailingMembers(errorRateOf(service), pool)
    const servers = members.filter(({ failure }) => failure).map(serverOf)
    if (hasErrors || !members.some(isWorking))
      yield finding('warning', 'pool-errors', name, {
        detail,
        servers,
        isQuiet: true,
        dueTo: [`pool-empty/${name}`],
        ...impact('pool-errors', hasErrors),
      })
  }
  if (members.some(isSuspect) && !isPoolEmpty(pool)) yield* checkMembers(pool, usage.pools.get(name))
}

function emptyPool(pool: PoolView): Finding {
  const { name, members } = pool
  const [first] = failedMembers(pool)
  const broken = members.filter(isBroken)
  const standbys = members.some(({ standby }) => standby) ? alarmsMessages.onlyStandbys() : ''
  const probe = first && messageAt(first, 'lastProbe')
  // An operator or an autoscaler may have taken all members out on purpose.
  const isQuiet = !members.some(({ health }) => health === 'down' || health === 'ejected')
  return finding(isQuiet ? 'warning' : 'critical', 'pool-empty', name, {
    detail: standbys === '' ? probe : clauses([probe ?? '', standbys]),
    isQuiet,
    members: broken.map((member) => `${name}/${member.name}`),
    servers: broken.map(serverOf),
    dueTo: [`unreachable/${name}`],
  })
}

function* checkMembers({ name, members, up }: PoolView, settings: Pool | undefined): Generator<Finding> {
  const { errorRatePercent = 1, latencyMs: toleratedMs = 0 } = settings?.alarms ?? {}
  const times = members.flatMap((one) => (one.health === 'up' ? (one.latencyMs ?? []) : [])).sort((a, b) => a - b)
  const medianMs = times[(times.length - 1) >> 1] ?? 0
  const slowMs = Math.max(toleratedMs, Math.min(slow.ms, Math.max(slow.outlierMs, medianMs * slow.factor)))
  const areAllSlow = times.length > 1 && times[0]! >= slowMs
  if (areAllSlow)
    yield finding('info', 'pool-latency', name, { detail: `${Math.round(medianMs)} ms`, isQuiet: true, pools: [name] })
  const hasWorkingMember = members.some(isWorking)
  for (const member of members.filter(isSuspect)) {
    const { health, failure, latencyMs = 0 } = member
    const object = `${name}/${member.name}`
    const scope = { pools: [name], members: [object], servers: [serverOf(member)] }
    // A server with the same symptom in several pools is one cause.
    const linked = (symptom: 'errors' | 'latency'): Partial<Finding> => {
      const topic = `${symptom}/${serverOf(member)}`
      return { ...scope, dueTo: [topic], explains: [topic, `pool-${symptom}/${name}`] }
    }
    if (isBroken(member)) {
      const dueTo = [`down/${object}`, ...dueToPrimaries(name, member)]
      yield finding('warning', 'member-down', object, { ...scope, detail: messageAt(member, 'lastProbe'), dueTo })
    } else if (health === 'ejected') yield finding('warning', 'member-ejected', object, linked('errors'))
    else if (failure !== undefined && hasWorkingMember) {
      const isQuiet = errorRatePercent === 0 || failure.percent < errorRatePercent
      yield finding('warning', 'member-failing', object, {
        ...linked('errors'),
        detail: messageAt(failure, 'text'),
        isQuiet,
      })
    } else if (health === 'up' && latencyMs >= slowMs && !areAllSlow) {
      // Without a much faster peer, this may be how the application works, as with long polling.
      const isOutlier = latencyMs >= times[0]! * slow.factor
      // An idle member keeps its latency for minutes, and one slow response must not raise an alarm.
      const isQuiet = !isOutlier || member.requestsPerSecond + member.active === 0
      const more = { ...linked('latency'), detail: `${Math.round(latencyMs)} ms`, isQuiet }
      yield finding(isOutlier ? 'warning' : 'info', 'member-slow', object, more)
    }
  }
  const lost = lastToFail(members)
  const hasOneWriter = settings?.balance === 'single-active' || settings?.healthCheck.role === 'primary'
  if (lost !== undefined && hasOneWriter && up === 1 && !members.some(({ standby }) => standby))
    yield finding('warning', 'standby-lost', name, {
      detail: about(`${lost.name} (${serverOf(lost)})`, messageAt(lost, 'lastProbe')),
      pools: [name],
      dueTo: dueToPrimaries(name, lost),
      explains: [`down/${name}/${lost.name}`],
    })
}

const replacedCode = healthMessages.replacedPrimary({ pool: '', member: '' }).code
const dueToPrimaries = (pool: string, { lastProbeCoded }: MemberView): string[] =>
  lastProbeCoded?.code === replacedCode ? [`primaries/${pool}`] : []

const isWorking = ({ health, failure }: MemberView): boolean => health === 'up' && failure === undefined

const isSuspect = (member: MemberView): boolean => !isWorking(member) || (member.latencyMs ?? 0) >= slow.outlierMs

function isDown({ up, members, circuit, service, maintenance }: PoolView): boolean {
  if ((up > 0 && circuit !== 'open') || maintenance !== undefined) return false
  // Real traffic outweighs the health checks: a pool may be configured to use members that fail them.
  if (service !== undefined && service.requestsPerSecond > 0 && service.errorRatio === 0) return false
  return circuit === 'open' || !members.some(({ health }) => health === 'up' || health === 'checking')
}

export const isFailing = (view: ServiceView | undefined): boolean =>
  view !== undefined && view.errorRatio >= failing.ratio && view.serverErrorsPerSecond >= failing.errorsPerSecond

export const errorRateOf = (view?: ServiceView): string =>
  view?.errorRatio ? `${Math.round(view.errorRatio * 100)}%` : ''

/** A pool's error rate, followed by the members with the highest share of failures. */
export function withFailingMembers(rate: Reason, { members }: PoolView): Reason {
  const failures = members.flatMap(({ failure }) => failure ?? []).sort((a, b) => b.percent - a.percent)
  const named = failures.slice(0, maxNamedMembers).map((failure) => messageAt(failure, 'text'))
  const more = failures.length > maxNamedMembers ? alarmsMessages.moreMembersFail({ count: failures.length }) : ''
  return failures.length === 0 ? rate : clauses([rate, ...named, more])
}
