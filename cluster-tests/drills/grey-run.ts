/** One run of a grey failure: it begins on a healthy cluster, and lasts until the cluster has reacted. */
import { setTimeout as delay } from 'node:timers/promises'
import type { AlarmsView } from '../../node/operations/alarms/schemas.ts'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import type { LabNode } from '../lab/cluster.ts'
import type { DatacenterDocument } from '../lab/datacenter.ts'
import type { Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { datacenterFaults } from './datacenter-faults.ts'
import { monotonicMs } from './measure/clock.ts'
import type { GreyCase } from './grey-cases.ts'
import { Observer } from './grey-observer.ts'
import type { GreyFigures } from './grey-verdict.ts'

export interface GreyRunOptions {
  readonly lab: Lab
  /** The cluster's configuration. */
  readonly document: DatacenterDocument
  readonly random: () => number
  /** Called when the cluster has reacted, before the fault ends. */
  readonly inspect?: (roles: Roles) => Promise<void>
}

/** The nodes' roles before the fault. */
interface Roles {
  readonly holder: LabNode
  readonly standby: LabNode
}

type Reaction = Pick<GreyFigures, 'alarm' | 'alarm_ms' | 'redundancy_lost_ms'>

const reactionTimeoutMs = 45_000
const pollMs = 400
/** Nodes recover from a shared fault at different times, which must not move the VIPs either. */
const afterRepairMs = 4000

async function waitRedundant(lab: Lab): Promise<Roles> {
  await waitFor(
    'intact redundancy',
    async () => {
      for (const node of lab.cluster.serving()) {
        const { state } = await node.get<ClusterOverview>('/status')
        if (state?.redundancy.state !== 'redundant') return `${node.name}: ${JSON.stringify(state)}`
      }
      return true
    },
    { timeoutMs: 60_000, everyMs: pollMs },
  )
  const holder = lab.node((await lab.waitHealthy(60_000)).holder)
  return { holder, standby: lab.cluster.serving().find((node) => node !== holder)! }
}

/** Polls the API of the node without the fault, until all that the case expects has happened. */
async function watchReaction(
  wanted: GreyCase,
  roles: Roles,
  observer: Observer,
  { faultMs, earlierAlarms }: { readonly faultMs: number; readonly earlierAlarms: ReadonlySet<string> },
): Promise<Reaction> {
  const [faulty, other] = wanted.set === 'standby' ? [roles.standby, roles.holder] : [roles.holder, roles.standby]
  const { cause, lengthMs = 0 } = wanted
  const elapsedMs = (): number => Math.round(monotonicMs() - faultMs)
  const faultEpochMs = Date.now() - elapsedMs()
  let found: Reaction = { alarm: null, alarm_ms: null, redundancy_lost_ms: null }
  while (elapsedMs() < Math.max(lengthMs, reactionTimeoutMs)) {
    await delay(pollMs)
    await observer.update()
    let isPending = wanted.recoveryMs !== undefined && observer.recoveredAt(faultMs) === undefined
    if (cause !== undefined && found.alarm === null) {
      const alarm = (await other.get<AlarmsView>('/alarms')).present.find(
        ({ object, title, sinceEpochMs }) =>
          // An alarm keeps its start if a node had another fault shortly before, but its title changes.
          (sinceEpochMs >= faultEpochMs || !earlierAlarms.has(title) || wanted.besides !== undefined) &&
          (object === faulty.name || wanted.set === 'both') &&
          cause.test(title),
      )
      if (alarm === undefined) isPending = true
      else found = { ...found, alarm: alarm.title, alarm_ms: elapsedMs() }
    }
    if (wanted.redundancyMs !== undefined && found.redundancy_lost_ms === null) {
      const { state } = await other.get<ClusterOverview>('/status')
      if (state?.redundancy.state === 'lost') found = { ...found, redundancy_lost_ms: elapsedMs() }
      else isPending = true
    }
    if (!isPending && elapsedMs() >= lengthMs) break
  }
  return found
}

/** The end of all members' logs, with the lines of only one VIP. */
export function recentLogs(lab: Lab): string {
  const linesOf = (node: LabNode): string[] =>
    node
      .logTail(10_000)
      .split('\n')
      .filter((line) => !/"msg":"(VIP (vip|front6)|\d+ more VIPs)/.test(line))
      .slice(-30)
      .map((line) => `  ${node.name}: ${line}`)
  return lab.nodes().flatMap(linesOf).join('\n')
}

/** Ends its fault in any case, but leaves its configuration changes. @throws Error if the run cannot be measured */
export async function runGreyCase(wanted: GreyCase, options: GreyRunOptions): Promise<GreyFigures> {
  const { lab, document, random } = options
  const context = { lab, system: lab, random }
  const roles = await waitRedundant(lab)
  const { holder, standby } = roles
  const targets = wanted.set === 'both' ? [holder, standby] : [wanted.set === 'standby' ? standby : holder]
  const fault = datacenterFaults[wanted.kind]
  const repair = (): Promise<unknown> => Promise.all(targets.map((node) => fault.end(node, context)))
  const observer = new Observer(lab, document)
  try {
    if (wanted.isPreferred === true)
      await lab.cluster.apply({ ...document, failover: { preferredNode: holder.name, preemptDelay: '2s' } }, holder)
    if (wanted.besides !== undefined) await datacenterFaults[wanted.besides].begin(holder, context, {})
    await observer.steady()
    await delay(random() * 1000)
    const { state, vips } = await holder.get<ClusterOverview>('/status')
    if (vips[0]?.holder !== holder.name) throw new Error('the VIPs moved before the fault')
    if (state?.redundancy.state === 'lost') throw new Error(`no redundancy before the fault: ${JSON.stringify(state)}`)

    const alarms = await Promise.all([holder, standby].map((node) => node.get<AlarmsView>('/alarms')))
    const earlierAlarms = new Set(alarms.flatMap(({ present }) => present.map(({ title }) => title)))
    const faultMs = monotonicMs()
    await Promise.all(targets.map((node) => fault.begin(node, context, wanted)))
    const reaction = await watchReaction(wanted, roles, observer, { faultMs, earlierAlarms })
    await options.inspect?.(roles)
    if (wanted.lengthMs !== undefined) {
      await repair()
      await Promise.all([observer.steady(), delay(afterRepairMs)])
    }
    await observer.update()
    const recoveredMs = wanted.recoveryMs === undefined ? undefined : observer.recoveredAt(faultMs)
    return {
      recovery_ms: recoveredMs === undefined ? null : Math.round(recoveredMs - faultMs),
      moves: observer.moves(faultMs),
      dual_holder_ms: observer.dualHolderMs(),
      failed_requests: observer.failedRequests(faultMs),
      ...reaction,
    }
  } finally {
    observer.stop()
    await repair()
  }
}
