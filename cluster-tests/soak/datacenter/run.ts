/** The datacenter soak: sets the site up, injects one fault a round, and reports what was violated. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { faults } from '../../drills/faults.ts'
import { monotonicMs } from '../../drills/measure/clock.ts'
import { overlapOfClaims } from '../../drills/measure/overlap.ts'
import { Prober } from '../../drills/measure/prober.ts'
import { seededRandom } from '../../drills/measure/random.ts'
import { describe, type LabNode } from '../../lab/cluster.ts'
import { makeHardware } from '../../lab/hardware.ts'
import { visitCluster } from '../../lab/internet/in-lab.ts'
import type { Score } from '../../lab/internet/score.ts'
import type { Lab } from '../../lab/lab.ts'
import { Teardowns, type Owner } from '../../lab/program.ts'
import { waitFor } from '../../lab/wait.ts'
import { buildPackage, packageProgram } from '../../load/large-site/package.ts'
import { calmHolder, equalHashes } from '../../lab/agreement.ts'
import { Observers } from './observers.ts'
import { planFaults, type PlannedFault, type Role } from './plan.ts'
import { reportOf, type DatacenterReport } from './report.ts'
import { sites, soakDocument } from './sites.ts'
import { startAuthority, startKubernetes, startMembers } from './surroundings.ts'
import { isExcused, maxPauseMs, outageOf, timeoutMs, type Episode } from './verdict.ts'
import { Writers } from './writers.ts'

export interface DatacenterOptions {
  readonly lab: Lab
  readonly minutes: number
  readonly seed: number
  /** From one fault to the next, unless the recovery takes longer. */
  readonly roundSeconds: number
  readonly faults: readonly PlannedFault[]
  readonly log: (line: string) => void
}

const patience = { timeoutMs: 120_000, everyMs: 500 }

/** Waits until both nodes are healthy, and each could take over from the other. Returns the holder. */
function untilRedundant(lab: Lab): Promise<LabNode> {
  const look = async (): Promise<LabNode | string> => {
    const views = await Promise.all(lab.cluster.serving().map((node) => node.get<ClusterOverview>('/status')))
    for (const { self, state, pools } of views) {
      if (state?.redundancy.state !== 'redundant' || state.traffic.state !== 'served')
        return `${self}: ${describe(state)}`
      const sitePools = pools.filter(({ name }) => name.startsWith('site-'))
      if (sitePools.some(({ members }) => members.some(({ health }) => health !== 'up')))
        return `${self}: a member is not up`
    }
    const holder = calmHolder(views, lab.nodes().length)
    return typeof holder === 'string' ? lab.node(holder) : holder.missing
  }
  return waitFor('served traffic and intact redundancy', look, patience)
}

/** A standby that still drains has clients, so a fault on it would cost requests. */
async function untilDrained(lab: Lab): Promise<void> {
  const isDrained = async (): Promise<boolean> =>
    (await lab.node('node2').get<ClusterOverview>('/status')).vips.every(({ draining = [] }) => draining.length === 0)
  await waitFor('the end of all drains', isDrained, patience)
}

async function setUp(owner: Owner, { lab, log }: DatacenterOptions) {
  buildPackage()
  for (const node of lab.nodes()) node.program = packageProgram
  await makeHardware(lab)
  for (const { name, plan } of lab.hosts()) if (plan.kind === 'backend') await startMembers(lab, name)
  const [authority, kube] = await Promise.all([startAuthority(owner, lab), startKubernetes(owner, lab)])
  await lab.startCluster()
  const node = lab.node('node1')
  for (const [name, certificates] of Object.entries({ acme: authority.authorityPem, kubernetes: kube.authority.pem }))
    await node.api('PUT', `/certificates/${name}`, { kind: 'authority', certificates })
  await lab.cluster.apply(soakDocument(authority.directoryUrl, { url: kube.url, token: kube.token }), node)
  log('waiting for the certificates')
  const names = new Set(sites.map(({ certificate }) => certificate))
  const hasCertificates = async (): Promise<true | string> => {
    const views = await node.get<{ state: string }[]>('/acme/certificates')
    return (
      views.filter(({ state }) => state === 'valid').length === names.size ||
      describe(views.find(({ state }) => state !== 'valid') ?? views)
    )
  }
  await waitFor('the certificates', hasCertificates, patience)
  await untilRedundant(lab)
  return { authority, kube }
}

/** Only node1 is restarted, so that the memory of node2 shows the whole run. */
async function findTarget(
  lab: Lab,
  { restarts = false }: PlannedFault,
  role: Role,
  random: () => number,
): Promise<LabNode> {
  const holder = await untilRedundant(lab)
  if (role === 'witness') return lab.node('witness')
  const target = role === 'holder' ? holder : lab.cluster.serving().find((node) => node !== holder)!
  if (!restarts || target.name === 'node1') return target
  await faults['hand-over'].begin(holder, { lab, system: lab, random }, {})
  await sleep(5000)
  await untilRedundant(lab)
  return lab.node('node1')
}

async function inject(lab: Lab, planned: PlannedFault, role: Role, random: () => number): Promise<Episode> {
  const { name, fault, words = {}, lengthMs, lostHost } = planned
  const context = { lab, system: lab, random }
  const target = await findTarget(lab, planned, role, random)
  await untilDrained(lab)
  await sleep(random() * 1000)
  const beginMs = monotonicMs()
  await fault.begin(target, context, words)
  const injectionMs = monotonicMs() - beginMs
  await sleep(lengthMs)
  await fault.end?.(target, context)
  // Visitors that still fail must have had the time to report it.
  await sleep(maxPauseMs + timeoutMs)
  await untilRedundant(lab)
  const outageMs = role === 'holder' && planned.outageMs > 0 ? planned.outageMs + injectionMs : 0
  const detectionMs = (planned.detectionMs ?? planned.outageMs) + injectionMs
  const times = { beginMs, endMs: monotonicMs(), outageMs, detectionMs }
  return { name: `${name} of the ${role} (${target.name})`, ...times, ...(lostHost !== undefined && { lostHost }) }
}

async function soak(owner: Owner, options: DatacenterOptions): Promise<DatacenterReport> {
  const { lab, minutes, roundSeconds, log } = options
  const { authority, kube } = await setUp(owner, options)
  // The hardest groups only, because all hosts share the machine's cores.
  const distant = await visitCluster(owner, lab, { seed: options.seed, only: ['300 ms', 'slow line'] })
  let internet: readonly Score[] = []
  const writers = new Writers()
  await writers.start(owner, lab, kube)
  owner.teardown(() => writers.stop())
  const observers = new Observers(lab, authority.rootPem, lab.node('node2'))
  const prober = new Prober(lab, { periodMs: 1000 })
  owner.teardown(() => (observers.stop(), prober.abandon()))

  const random = seededRandom(options.seed)
  const plan = planFaults(options.faults, random)
  const episodes: Episode[] = []
  const violations: string[] = []
  const startMs = monotonicMs()
  await sleep(20_000)
  try {
    while (monotonicMs() < startMs + minutes * 60_000) {
      const roundEnd = sleep(roundSeconds * 1000)
      const episode = await inject(lab, ...plan.next().value, random)
      episodes.push(episode)
      const recoveryS = ((episode.endMs - episode.beginMs) / 1000).toFixed(0)
      const outageMs = outageOf(episode, observers.anomalies).toFixed(0)
      const unexcused = observers.anomalies.filter((anomaly) => !isExcused(anomaly, episodes)).length
      log(
        `${episode.name}: outage ${outageMs} ms, redundant after ${recoveryS} s; visitors have seen ${unexcused} violations`,
      )
      await roundEnd
      const { arp, neighbour, truncated } = await prober.take()
      if (truncated || arp.length === 0 || neighbour.length === 0)
        violations.push(`${episode.name}: the VIPs were not watched`)
      const dualMs = Math.max(overlapOfClaims(arp).dualMs, overlapOfClaims(neighbour).dualMs)
      if (dualMs > 0) violations.push(`${episode.name}: two holders for ${dualMs.toFixed(1)} ms`)
    }
    internet = await distant.stop()
    observers.stop()
    await writers.stop()
    await equalHashes(lab, 60_000)
  } catch (error) {
    violations.push(`the run ended early: ${(error as Error).message}`)
  }
  return reportOf({
    startMs,
    episodes,
    observers,
    writers,
    internet,
    violations,
    certificates: authority.issuedCount(),
  })
}

export async function datacenter(options: DatacenterOptions): Promise<DatacenterReport> {
  const owner = new Teardowns()
  try {
    return await soak(owner, options)
  } finally {
    await owner.end()
  }
}
