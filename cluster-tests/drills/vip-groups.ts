/**
 * Two VIP groups carry traffic, one on each node. After a power loss or a hand-over, one group must move without
 * affecting the clients of the other, whichever node was the leader.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { describe, seedDocument, type LabNode } from '../lab/cluster.ts'
import type { Lab } from '../lab/lab.ts'
import { ports } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'
import { blackout, dualHolder, failedRequests } from './measure/analysis.ts'
import type { Outcome } from './apply-under-kill.ts'
import { monotonicMs } from './measure/clock.ts'
import { faults } from './faults.ts'
import { Prober, httpPeriodMs, type ProbeResult } from './measure/prober.ts'
import { repair } from './run.ts'

export interface VipGroupsOptions {
  readonly lab: Lab
  readonly runs: number
  readonly random: () => number
  readonly log: (line: string) => void
}

const groups = [
  { name: 'left', vip: 'front', address: '10.77.0.100', address6: 'fd77::100', node: 'node1' },
  { name: 'right', vip: 'back', address: '10.77.0.101', address6: 'fd77::101', node: 'node2' },
] as const
type Group = (typeof groups)[number]

const kinds = ['power-off', 'hand-over'] as const

interface Figures {
  readonly blackout_ms: number
  readonly failed_requests: number
  readonly dual_holder_ms: number
}
interface GroupRun {
  readonly run: number
  readonly fault: (typeof kinds)[number]
  readonly group: string
  readonly node: string
  readonly node_led: boolean
  /** The figures of the group that moved, and of the other one. */
  readonly moved: Figures
  readonly other: Figures
}

/** Goes on probing for so long after the group has another holder. */
const settleMs = 1500

async function configure(lab: Lab): Promise<void> {
  const node = lab.node((await lab.waitHealthy(60_000)).holder)
  const document = seedDocument(lab) as { listeners: object[] }
  await lab.cluster.apply(
    {
      ...document,
      vips: groups.flatMap(({ name, vip, address, address6 }) => [
        { name: vip, address, prefixLength: 24, group: name },
        { name: `${vip}6`, address: address6, prefixLength: 64, group: name },
      ]),
      listeners: groups
        .flatMap(({ vip }) => [vip, `${vip}6`])
        .map((vip) => ({ name: vip, vip, port: ports.listener, protocol: 'http', pool: 'web', via: true })),
      failover: {
        groups: groups.map(({ name, node: preferredNode }) => ({ name, preferredNode, preemptDelay: '1s' })),
      },
    },
    node,
    'drill: two groups',
  )
}

/** Every group is on its node, and everything is well. */
async function athome(lab: Lab): Promise<string> {
  const { leader } = await lab.waitHealthy(60_000)
  await waitFor(
    'each group on its node',
    async () => {
      for (const node of lab.cluster.serving()) {
        const { vips } = await node.get<ClusterOverview>('/status')
        const astray = groups.find(({ vip, node: home }) => vips.find(({ name }) => name === vip)?.holder !== home)
        if (astray !== undefined) return `${node.name} does not see ${astray.vip} on ${astray.node}`
      }
      return true
    },
    { timeoutMs: 60_000, everyMs: 50 },
  )
  return leader
}

function figures(trace: ProbeResult, faultMs: number): Figures {
  const away = blackout(trace, faultMs, httpPeriodMs)
  if (away === undefined || away.open)
    throw new Error(away === undefined ? 'no request succeeded before the fault' : 'the service did not recover')
  return {
    blackout_ms: Math.round(away.blackoutMs),
    failed_requests: failedRequests(trace.http, trace.startMs),
    dual_holder_ms: Math.round(Math.max(dualHolder(trace.arp).dualMs, dualHolder(trace.neighbour).dualMs)),
  }
}

async function handOver(node: LabNode, group: Group): Promise<void> {
  const to = groups.find(({ name }) => name !== group.name)!.node
  const answer = await node.api('POST', '/hand-over?accept=all', { group: group.name, to })
  if (answer.status >= 300) throw new Error(`hand-over: ${answer.status} ${describe(answer.body)}`)
}

async function one(
  lab: Lab,
  run: number,
  fault: (typeof kinds)[number],
  moving: Group,
  random: () => number,
): Promise<GroupRun> {
  const leader = await athome(lab)
  const node = lab.node(moving.node)
  const probers = new Map(groups.map((group) => [group, new Prober(lab, { vip: group.address, vip6: group.address6 })]))
  try {
    await Promise.all([...probers.values()].map((prober) => prober.steady()))
    await delay(random() * 1000)
    const faultMs = monotonicMs()
    if (fault === 'power-off') await faults['power-off'].begin(node, { lab, system: lab, random }, {})
    else await handOver(node, moving)
    await probers.get(moving)!.newHolder([node.name, node.host.mac], faultMs, 15_000)
    await delay(settleMs)
    const found = new Map<Group, Figures>()
    for (const [group, prober] of probers) found.set(group, figures(await prober.stop(), faultMs))
    const other = groups.find((group) => group !== moving)!
    return {
      run,
      fault,
      group: moving.name,
      node: node.name,
      node_led: leader === node.name,
      moved: found.get(moving)!,
      other: found.get(other)!,
    }
  } finally {
    for (const prober of probers.values()) prober.abandon()
    if (fault === 'power-off') await faults['power-off'].end?.(node, { lab, system: lab, random })
    else await lab.cluster.serving()[0]!.api('POST', '/hand-over?accept=all', { group: moving.name, to: moving.node })
  }
}

export async function vipGroups({ lab, runs, random, log }: VipGroupsOptions): Promise<Outcome> {
  await configure(lab)
  const results: GroupRun[] = []
  let failed = 0
  for (let run = 1; run <= runs; run++) {
    const fault = kinds[(run - 1) % kinds.length]!
    const group = groups[Math.floor((run - 1) / kinds.length) % groups.length]!
    try {
      const result = await one(lab, run, fault, group, random)
      results.push(result)
      const { moved, other } = result
      log(
        `  run ${run}: ${fault} of ${group.name} on ${group.node}${result.node_led ? ', which led' : ''}: its blackout ${moved.blackout_ms} ms, the other group's ${other.blackout_ms} ms, ${other.failed_requests} requests of it failed; two holders ${moved.dual_holder_ms + other.dual_holder_ms} ms`,
      )
    } catch (error) {
      failed += 1
      log(`  run ${run}: not measured: ${(error as Error).message}`)
      await repair(lab)
    }
  }
  const dual = Math.max(0, ...results.flatMap(({ moved, other }) => [moved.dual_holder_ms, other.dual_holder_ms]))
  const lost = results.reduce((sum, { other }) => sum + other.failed_requests, 0)
  const pass = failed === 0 && dual === 0 && lost === 0
  const of = (list: readonly GroupRun[], which: 'moved' | 'other') => {
    const sorted = list.map((result) => result[which].blackout_ms).toSorted((a, b) => a - b)
    return `p50 ${sorted[Math.floor((sorted.length - 1) / 2)] ?? '–'}, max ${sorted.at(-1) ?? '–'} ms`
  }
  const lines = kinds.map((kind) => {
    const list = results.filter(({ fault }) => fault === kind)
    return `  ${kind.padEnd(10)} ${list.length} runs; group that moved: ${of(list, 'moved')}; the other one: ${of(list, 'other')}`
  })
  const text = [
    `vip-groups: ${results.length} of ${runs} runs measured; two holders ${dual} ms, ${lost} requests of groups that did not move failed: ${pass ? 'passed' : 'FAILED'}`,
    ...lines,
  ].join('\n')
  return { pass, text, report: { runs: results } }
}
