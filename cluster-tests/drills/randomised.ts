/**
 * `npm run drill -- random`: randomised drills of every kind, one after the other, for minutes or for hours. One probe
 * watches both VIPs all the time, repairing and waking included; each drill follows from its own number
 * (`random-plan.ts`), which replays it.
 */
import { existsSync, statSync, truncateSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { seedDocument } from '../lab/cluster.ts'
import { limitDisks, makeHardware } from '../lab/hardware.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { monotonicMs } from './measure/clock.ts'
import type { DrillContext } from './drills.ts'
import { figuresOf, type RunResult } from './measure/figures.ts'
import { overlapOfAnswers, overlapOfClaims, tenuresInWords } from './measure/overlap.ts'
import { Prober } from './measure/prober.ts'
import { randomDrill, type RandomDrill } from './random-plan.ts'
import { seededRandom } from './measure/random.ts'
import { drillReport, runInWords, type DrillReport } from './report.ts'
import { clusterInWords, repair } from './run.ts'
import { beginFault, endFault, faultInWords } from './scenario-drill.ts'

export interface RandomOptions {
  readonly lab: Lab
  readonly seed: number
  /** Limits on the number of drills and on the total minutes. */
  readonly count: number
  readonly minutes: number
  /** The cluster's configuration; undefined: the lab's default. */
  readonly document: unknown
  /** The drills of an earlier report, which this run continues. */
  readonly earlier: readonly DrillReport[]
  readonly log: (line: string) => void
  /** Called periodically with the results so far. */
  readonly save: (drills: readonly DrillReport[]) => void
  /** Whether to stop after the current drill. */
  readonly ended: () => boolean
}

/** Steady service before each fault and after it. */
const steadyMs = 300
/** A failover that the fault has set off has begun by then. */
const leastMs = 700
/** The lab is rebuilt after this many consecutive drills that could not be measured. */
const patience = 3
const saveEvery = 20
/** Each log of the lab is emptied when it is larger. */
const maxLogBytes = 32 * 1024 * 1024

/** What a lab needs before its cluster is started, so that every kind of fault can be injected. */
export async function prepareForAll(lab: Lab): Promise<void> {
  await limitDisks(lab)
  await makeHardware(lab)
}

/** Each VIP in a group of its own, one on each node: a divided lease. */
export function dividedDocument(lab: Lab): unknown {
  const document = seedDocument(lab) as { readonly vips: readonly { readonly name: string }[] }
  const homes = document.vips.map(({ name }, i) => ({ name, preferredNode: lab.nodes()[i]!.name, preemptDelay: '1s' }))
  return { ...document, vips: document.vips.map((vip) => ({ ...vip, group: vip.name })), failover: { groups: homes } }
}

export async function randomDrills(options: RandomOptions): Promise<readonly DrillReport[]> {
  const { lab, seed, count, minutes, log } = options
  const results = new Map<string, { what: string; runs: RunResult[] }>(
    options.earlier.map(({ drill, what, details }) => [drill, { what, runs: [...details] }]),
  )
  const reports = (): DrillReport[] =>
    [...results]
      .toSorted(([a], [b]) => a.localeCompare(b))
      .map(([kind, { what, runs }]) => drillReport(kind, what, runs))
  const endMs = monotonicMs() + minutes * 60_000
  let prober: Prober | undefined
  let failedInARow = 0
  try {
    for (let i = 0; i < count && monotonicMs() < endMs && !options.ended(); i++) {
      const drill = randomDrill(seed + i)
      const what = faultInWords(drill.fault)
      let result: RunResult
      try {
        prober ??= new Prober(lab)
        result = await measure(lab, prober, drill, seed + i, log)
        failedInARow = 0
      } catch (error) {
        result = {
          run: seed + i,
          ok: false,
          phase_ms: drill.phaseMs,
          what,
          error: error instanceof Error ? error.message : String(error),
        }
        log((await clusterInWords(lab)).replaceAll(/^/gm, '    '))
        prober?.abandon()
        prober = undefined
        failedInARow++
        await (failedInARow % patience === 0 ? anew(lab, options) : repair(lab))
      }
      const { kind } = drill.fault
      if (!results.has(kind)) results.set(kind, { what: `${kind}, at random`, runs: [] })
      results.get(kind)!.runs.push(result)
      log(`${i + 1} ${what}: ${runInWords(result)}`)
      if (result.ok && (result.figures.dual_holder_ms > 0 || result.figures.dual_http_answers > 0)) {
        log(`TWO HOLDERS; again: npm run drill -- random --count 1 --seed ${seed + i}`)
        break
      }
      if (i % saveEvery === saveEvery - 1) {
        options.save(reports())
        trimLogs(lab)
      }
    }
  } finally {
    prober?.abandon()
  }
  return reports()
}

async function measure(
  lab: Lab,
  prober: Prober,
  { fault, phaseMs, lengthMs }: RandomDrill,
  seed: number,
  log: RandomOptions['log'],
): Promise<RunResult> {
  const before = await lab.waitHealthy(60_000)
  await prober.steady(steadyMs)
  const holder = lab.node(before.holder)
  const context: DrillContext = { lab, system: lab, holder, random: seededRandom(seed) }
  await delay(phaseMs)
  const faultMs = monotonicMs()
  await beginFault(fault, context)
  const injectMs = monotonicMs() - faultMs
  await delay(Math.max(0, faultMs + lengthMs - monotonicMs()))
  await endFault(fault, context)
  const mendedMs = monotonicMs()
  // Whatever ended by itself is started again, as its service manager would.
  for (const node of lab.nodes()) node.launch()
  await delay(Math.max(0, faultMs + leastMs - monotonicMs()))
  const after = await lab.waitHealthy(60_000)
  const healthyMs = monotonicMs() - mendedMs
  await prober.steady(steadyMs)
  const trace = await prober.take()
  if (trace.truncated) throw new Error('the trace was too long to keep')
  const others = lab.nodes().filter((node) => node !== holder)
  const found = figuresOf({
    trace,
    holder,
    others,
    faultMs,
    injectMs,
    healthyMs,
    before,
    after,
    dualHolder: overlapOfClaims,
    dualAnswers: overlapOfAnswers,
  })
  if (found === undefined) throw new Error('no request succeeded before the fault')
  if (found.figures.dual_holder_ms > 0)
    for (const claims of [trace.arp, trace.neighbour])
      log(`    holders since the fault: ${tenuresInWords(claims, faultMs)}`)
  return { run: seed, ok: true, phase_ms: phaseMs, what: faultInWords(fault), ...found }
}

async function anew(lab: Lab, { log, document }: RandomOptions): Promise<void> {
  log(`${patience} drills in a row could not be measured: rebuilding the lab`)
  await lab.destroy()
  await createLab({ name: lab.plan.name, log })
  await prepareForAll(lab)
  await lab.startCluster({ document })
}

/** Logs are opened for appending, so that they can be emptied while they are written. */
function trimLogs(lab: Lab): void {
  for (const { name } of lab.hosts()) {
    const file = lab.logFile(name)
    if (existsSync(file) && statSync(file).size > maxLogBytes) truncateSync(file)
  }
}
