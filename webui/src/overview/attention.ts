/** Derives the items that need attention from the overview, worst first. Pure: the caller supplies the texts. */
import type { AlarmsView, ClusterOverview } from '../../../node/api/contract/types.ts'
import { localize, localizeAll } from '../words/localize.ts'
import { membersToDrain } from '../members/failing.ts'

export type AttentionCode =
  | 'standsAlone'
  | 'pairObstacle'
  | 'pairBlocked'
  | 'notAnnouncing'
  | 'noQuorum'
  | 'vipUnheld'
  | 'vipError'
  | 'nodeUnreachable'
  | 'pathDown'
  | 'nodeDegraded'
  | 'nodeBehind'
  | 'circuitOpen'
  | 'membersEjected'
  | 'poolErrors'
  | 'listenerErrors'
  | 'poolDown'
  | 'poolSlow'
  | 'memberFailing'
  | 'memberDown'
  | 'membersDown'
  | 'listenerProblem'
  | 'forwardingProblem'
  | 'memberExcluded'
  | 'http3Problem'
  | 'loopGap'
  | 'noRedundancy'
  | 'stateDiffers'
  | 'certificateExpires'
  | 'certificateExpired'
  /** An alarm that the overview does not cover. Its text comes from `condition` and `object`. */
  | 'alarm'

export interface Attention {
  readonly code: AttentionCode
  readonly severity: 'bad' | 'warn'
  /** Values for the text: name, detail and so on. */
  readonly values: { readonly [key: string]: string | number }
  /** Page where something can be done about it; empty: none. */
  readonly href: string
}

/** A control process that stalled for longer than this came close to losing its lease. */
const loopGapWarnMs = 100

type Alarm = AlarmsView['present'][number]
export type AlarmCondition = Alarm['condition']
/** Alarm conditions that the overview does not cover. */
const others: ReadonlySet<AlarmCondition> = new Set([
  'workers-missing',
  'fence-missing',
  'disk-full',
  'memory-low',
  'node-overloaded',
  'clock-off',
  'clock-unsynchronized',
  'foreign-claim',
  'acme-failing',
  'backup-failing',
  'monitor-failing',
  'syslog-failing',
  'script-failed',
  'kubernetes-failing',
  'kubernetes-refused',
  'destination-failing',
  'schedule-refused',
  'change-failed',
  'release-given-up',
  'discovery-failing',
  'storage-failing',
  'pool-latency',
  'listener-latency',
])

/** `alarms`: the active alarms. Silenced ones are skipped. */
export function attentionOf(overview: ClusterOverview, alarms: readonly Alarm[]): Attention[] {
  const found: Attention[] = []
  const add = (severity: Attention['severity'], code: AttentionCode, values: Attention['values'], href = '') =>
    found.push({ code, severity, values, href })

  const { pair, self } = overview
  if (pair?.state === 'alone') add('bad', 'standsAlone', { name: self }, '/nodes')
  else if ((pair?.obstacle ?? '') !== '')
    add('bad', 'pairObstacle', { name: self, detail: localize(pair?.obstacle ?? '', pair?.obstacleCoded) }, '/nodes')
  // A node of a pair that serves alone was reported above. An anchor node that is alone or lost has its own banner.
  const hasBanner = (overview.dynamicQuorum?.state ?? 'anchored') !== 'anchored'
  if (!overview.quorum && pair?.state !== 'alone' && !hasBanner) add('bad', 'noQuorum', {}, '/nodes')
  for (const vip of overview.vips) {
    if (vip.error !== '')
      add(
        vip.holder === '' ? 'bad' : 'warn',
        'vipError',
        { name: vip.name, detail: localize(vip.error, vip.errorCoded) },
        `/vips/${vip.name}`,
      )
    else if (vip.holder === '') add('bad', 'vipUnheld', { name: vip.name, address: vip.address }, '/nodes')
  }
  for (const { code, object: name, detail = '', detailCoded } of overview.state?.redundancy.reasons ?? []) {
    if (code === 'pair-blocked') add('warn', 'pairBlocked', { name, detail: localize(detail, detailCoded) }, '/nodes')
    if (code === 'not-announcing')
      add('warn', 'notAnnouncing', { name, detail: localize(detail, detailCoded) }, '/vips')
  }
  const pools = overview.pools.filter(({ maintenance }) => maintenance === undefined)
  for (const pool of pools) {
    for (const { name, failure } of membersToDrain(pool)) {
      const detail = localize(failure!.text, failure!.textCoded)
      add('bad', 'memberFailing', { pool: pool.name, name, detail }, `/pools/${pool.name}`)
    }
  }
  for (const { code, object: name } of overview.state?.traffic.reasons ?? []) {
    if (code !== 'pool-errors' && code !== 'listener-errors') continue
    const kind = code === 'pool-errors' ? 'pool' : 'listener'
    const { service } = overview[`${kind}s`].find((view) => view.name === name) ?? {}
    add('bad', `${kind}Errors`, { name, percent: Math.round((service?.errorRatio ?? 0) * 100) }, `/${kind}s/${name}`)
  }
  for (const pool of pools) {
    const wanted = pool.members.filter((member) => member.health !== 'disabled' && member.health !== 'draining')
    const down = wanted.filter((member) => member.health === 'down')
    const href = `/pools/${pool.name}`
    const ejected = wanted.filter((member) => member.health === 'ejected')
    if (ejected.length > 0)
      add(
        'warn',
        'membersEjected',
        {
          pool: pool.name,
          names: ejected
            .slice(0, 3)
            .map((member) => member.name)
            .join(', '),
          count: ejected.length,
        },
        href,
      )
    if (wanted.some(({ slow }) => slow)) add('bad', 'poolSlow', { name: pool.name }, href)
    if (pool.circuit === 'open') add('bad', 'circuitOpen', { name: pool.name }, href)
    if (wanted.length > 0 && down.length === wanted.length)
      add('bad', 'poolDown', { name: pool.name, count: down.length }, href)
    else if (down.length === 1)
      add(
        'warn',
        'memberDown',
        {
          pool: pool.name,
          name: down[0]?.name ?? '',
          detail: localize(down[0]?.lastProbe ?? '', down[0]?.lastProbeCoded),
        },
        href,
      )
    else if (down.length > 1)
      add('warn', 'membersDown', { pool: pool.name, count: down.length, all: pool.members.length }, href)
  }
  for (const listener of overview.listeners) {
    const href = `/listeners/${listener.name}`
    for (const [index, problem] of localizeAll(listener.problems, listener.problemsCoded).slice(0, 3).entries()) {
      const isForwarding = listener.direct !== undefined || isAboutTransparentMode(listener, index)
      add('bad', isForwarding ? 'forwardingProblem' : 'listenerProblem', { name: listener.name, detail: problem }, href)
    }
    // A member that is down has its own item. One of a shared pool stays up, although this listener cannot use it.
    const excluded = listener.direct?.members.find(({ problems }) => problems.length > 0)
    if (excluded !== undefined && listener.members?.up === listener.members?.total) {
      const [reason = ''] = localizeAll(excluded.problems, excluded.problemsCoded)
      add('warn', 'memberExcluded', { name: listener.name, member: excluded.member, detail: reason }, href)
    }
    // The nodes usually share the cause, so one item is enough.
    const [detail] = localizeAll(listener.http3?.problems ?? [], listener.http3?.problemsCoded)
    if (detail !== undefined) add('warn', 'http3Problem', { name: listener.name, detail }, href)
  }
  for (const node of overview.nodes) {
    if (!node.reachable && !node.self) {
      add('warn', 'nodeUnreachable', { name: node.id, ms: node.lastHeardAgoMs ?? -1 }, '/nodes')
      continue
    }
    for (const path of node.paths ?? []) {
      if (!path.up)
        add(
          'warn',
          'pathDown',
          { name: node.id, self: overview.self, path: path.name, ms: path.lastHeardAgoMs },
          '/nodes',
        )
    }
    const report = node.report
    if (report === null || node.role === 'witness') continue
    const detail = degradationText(node)
    const isNoticed = overview.state?.traffic.reasons.some(
      ({ code, object }) => code === 'holder-fault' && object === node.id,
    )
    if (detail !== '') add(isNoticed ? 'bad' : 'warn', 'nodeDegraded', { name: node.id, detail }, '/nodes')
    else if (report.revisionInForce < overview.revision)
      add(
        'warn',
        'nodeBehind',
        { name: node.id, revision: report.revisionInForce, newest: overview.revision },
        '/nodes',
      )
    if (report.heartLoopGapMs >= loopGapWarnMs)
      add('warn', 'loopGap', { name: node.id, ms: Math.round(report.heartLoopGapMs) }, '/nodes')
  }
  for (const { name, state, what, whatCoded, notAfterEpochMs } of (overview.expiring ?? []).slice(0, 10)) {
    const days = Math.max(0, Math.floor((notAfterEpochMs - overview.atEpochMs) / 86_400_000))
    if (state === 'expired')
      add('bad', 'certificateExpired', { name, what: localize(what, whatCoded) }, '/certificates')
    else
      add(
        state === 'urgent' ? 'bad' : 'warn',
        'certificateExpires',
        { name, what: localize(what, whatCoded), days },
        '/certificates',
      )
  }
  // The state machine is deterministic: the same entries applied must give the same state on every node.
  const states = new Map<number, { readonly id: string; readonly hash: string }>()
  for (const node of overview.nodes) {
    const report = node.report
    if (report === null || node.role === 'witness' || (report.stateHash ?? '') === '') continue
    const other = states.get(report.appliedIndex)
    if (other !== undefined && other.hash !== report.stateHash)
      add('bad', 'stateDiffers', { name: node.id, other: other.id, index: report.appliedIndex }, '/nodes')
    states.set(report.appliedIndex, { id: node.id, hash: report.stateHash })
  }
  for (const { condition, object, detail, detailCoded, severity, silenced } of alarms) {
    if (others.has(condition) && !silenced)
      add(
        severity === 'critical' ? 'bad' : 'warn',
        'alarm',
        { condition, object, detail: localize(detail, detailCoded) },
        condition.startsWith('kubernetes-') ? '/kubernetes' : '/alarms',
      )
  }
  const serving = overview.nodes.filter((node) => node.role === 'node' && (node.reachable || node.self))
  if (overview.nodes.filter((node) => node.role === 'node').length === 1 && serving.length === 1)
    add('warn', 'noRedundancy', {}, '/nodes')
  return found.sort((a, b) => (a.severity === b.severity ? 0 : a.severity === 'bad' ? -1 : 1))
}

/** The reasons why a node is degraded, as text; empty if it is healthy. */
export function degradationText({ report, faults = [] }: ClusterOverview['nodes'][number]): string {
  // The report has the other kinds.
  const measured = faults.filter(({ kind }) => kind !== 'vip' && kind !== 'listener' && kind !== 'workers')
  const texts = measured.map(({ text, textCoded }) => localize(text, textCoded))
  return [...texts, localize(report?.degraded ?? '', report?.degradedCoded)].filter((text) => text !== '').join('; ')
}

/** Entries that a node's log is behind the newest known one; null when unknown. */
export function logLag(overview: Pick<ClusterOverview, 'nodes'>, id: string): number | null {
  const position = (node: ClusterOverview['nodes'][number]) => node.matchIndex ?? node.report?.appliedIndex ?? null
  const newest = Math.max(
    0,
    ...overview.nodes.map((node) => Math.max(position(node) ?? 0, node.report?.appliedIndex ?? 0)),
  )
  const own = overview.nodes.find((node) => node.id === id)
  const at = own === undefined ? null : position(own)
  return at === null ? null : Math.max(0, newest - at)
}

/** A listener's problem is `node: message`. */
function isAboutTransparentMode({ problemsCoded }: ClusterOverview['listeners'][number], index: number): boolean {
  const message = problemsCoded?.[index]?.params['message']
  return typeof message === 'object' && 'code' in message && message.code.startsWith('transparent.')
}
