/**
 * One run of a drill: a healthy cluster, a steady second, the fault at a random phase, a new holder and at least two
 * seconds more, repairing, and a healthy cluster again. What is measured is what the client's probe saw.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import type { LabNode } from '../lab/cluster.ts'
import { mendHardware } from '../lab/hardware.ts'
import type { Lab } from '../lab/lab.ts'
import { dualHolder, dualHttpAnswers } from './measure/analysis.ts'
import { monotonicMs } from './measure/clock.ts'
import { endDatacenterFaults } from './datacenter-faults.ts'
import type { Drill } from './drills.ts'
import { endWriting, type DrillNode, type DrillSystem } from './faults.ts'
import { figuresOf, type Measured, type RunResult, type WaitingFigures } from './measure/figures.ts'
import { Prober, type ProbeResult } from './measure/prober.ts'
import { maxResetMs, startWaiting } from './waiting.ts'

/** How long a new holder may take before the run counts as failed. */
const newHolderTimeoutMs = 15_000
/** Probing goes on for so long after a new holder answers, and after a fault ends by itself. */
const settleMs = 2000

export interface RunOptions<Node extends DrillNode> {
  readonly lab: Lab
  /** The system that holds the VIP: the lab's cluster, or another system on its hosts. */
  readonly system: DrillSystem<Node>
  readonly drill: Drill<Node>
  /** Reports an outage that outlasts the probe as a figure, instead of failing the run. */
  readonly mayStayAway?: boolean
  /** The probe's requests go to the IPv6 VIP. */
  readonly ipv6?: boolean
  /** Clients that only wait, if the drill loses connections. Absent: none. */
  readonly waiting?: number
  /** From 1. */
  readonly run: number
  /** Wait after the steady second: the random phase of the fault, milliseconds. */
  readonly phaseMs: number
  /** The source of randomness for faults. */
  readonly random: () => number
}

/** Runs one drill. A measurement failure is returned, not thrown. In either case it tries to repair the cluster. */
export async function runDrill<Node extends DrillNode>(options: RunOptions<Node>): Promise<RunResult> {
  const { system, run, phaseMs } = options
  try {
    return { run, ok: true, phase_ms: phaseMs, ...(await measure(options)) }
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error)
    await repair(options.lab, system)
    return { run, ok: false, phase_ms: phaseMs, error: detail }
  }
}

async function measure<Node extends DrillNode>(options: RunOptions<Node>): Promise<Measured> {
  const { lab, system, drill, phaseMs, random } = options
  const before = await system.waitHealthy(60_000)
  const holder = system.node(before.holder)
  const context = { lab, system, holder, random }
  await drill.prepare?.(context)
  const others = system.nodes().filter((node) => node !== holder)
  const known = [holder.name, holder.host.mac]
  const { ipv6 = false, waiting: count = 0 } = options
  const vip = ipv6 ? lab.plan.vip6 : lab.plan.vip
  const hasWaiting = count > 0 && drill.losesConnections === true
  const clients = hasWaiting ? await startWaiting(lab.host('client'), vip, count) : undefined
  const prober = new Prober(lab, { ipv6 })
  let waiting: WaitingFigures | undefined
  let trace: ProbeResult
  let faultMs: number
  let injectMs: number
  try {
    await prober.steady()
    await delay(phaseMs)
    faultMs = monotonicMs()
    await drill.inject(context)
    injectMs = monotonicMs() - faultMs
    if (drill.holderMayStay !== true) {
      await prober.newHolder(known, faultMs, newHolderTimeoutMs)
      await delay(settleMs)
    }
    if (drill.during !== undefined) {
      await drill.during(context, faultMs)
      await delay(settleMs)
    }
    if (drill.holderMayStay === true) await prober.steady()
    trace = await prober.stop()
    if (clients !== undefined) await delay(Math.max(0, faultMs + maxResetMs - monotonicMs()))
    waiting = await clients?.stop(faultMs)
  } catch (error) {
    prober.abandon()
    clients?.abandon()
    throw error
  }
  const mendedMs = monotonicMs()
  await drill.mend?.(context)
  const after = await system.waitHealthy(60_000)
  const healthyMs = monotonicMs() - mendedMs
  if (trace.truncated) throw new Error('the trace was too long to keep')
  const found = figuresOf({
    trace,
    holder,
    others,
    faultMs,
    injectMs,
    healthyMs,
    before,
    after,
    dualHolder,
    dualAnswers: dualHttpAnswers,
  })
  if (found === undefined) throw new Error('no request succeeded before the fault')
  if (found.details.blackout_open && options.mayStayAway !== true) {
    throw new Error(
      `the service stopped ${Math.round(found.details.blackout_from_ms)} ms after the fault and did not recover`,
    )
  }
  return waiting === undefined ? found : { ...found, figures: { ...found.figures, waiting } }
}

/** Undoes every fault there is, whatever state a failed run left behind; the next run waits until it is healthy. */
export async function repair(lab: Lab, system: DrillSystem<DrillNode> = lab): Promise<void> {
  endWriting()
  mendHardware(lab)
  for (const node of system.nodes()) {
    await node.host.heal()
    await node.host.linkUp()
    node.launch()
    node.thaw()
  }
  if (lab.plan.kind === 'datacenter') await endDatacenterFaults(lab)
}

/** What every node says of the cluster, in one line each: for the message about a run that failed. */
export async function clusterInWords(lab: Lab): Promise<string> {
  const word = async (node: LabNode): Promise<string> => {
    if (node.heartPid() === undefined) return `${node.name}: not running`
    try {
      const view = await node.get<ClusterOverview>('/status', { timeoutMs: 2000 })
      const holders = view.vips.map((vip) => `${vip.name}→${vip.holder || 'nobody'}`).join(' ')
      return `${node.name}: term ${view.term} leader ${view.leader || 'none'} revision ${view.revision} ${holders}`
    } catch (error) {
      return `${node.name}: ${error instanceof Error ? error.message : String(error)}`
    }
  }
  return (await Promise.all(lab.cluster.serving().map(word))).join('\n')
}
