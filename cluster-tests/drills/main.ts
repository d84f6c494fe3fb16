/**
 * `npm run drill -- NAME --runs N --json FILE`: faults injected on purpose into a cluster on a lab, measured from the
 * client's side. Exit code 0: every run measured and no dual holder; 1: not so; 2: wrong usage.
 */
import { randomInt } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { signatureOf, signed } from '../../node/operations/drills/signature.ts'
import { datacenterDocument, defaultVipCount } from '../lab/datacenter.ts'
import { limitDisks, makeHardware } from '../lab/hardware.ts'
import { visitCluster } from '../lab/internet/in-lab.ts'
import { scoreTable } from '../lab/internet/score.ts'
import { connectManagement } from '../lab/management.ts'
import { createLab, labExists, openLab, type Lab } from '../lab/lab.ts'
import type { LabKind } from '../lab/plan.ts'
import { Teardowns } from '../lab/program.ts'
import { bundlePrograms } from '../runner/bundled-programs.ts'
import { applyLatency } from './apply-latency.ts'
import { applyUnderKill } from './apply-under-kill.ts'
import { Clients, sessionDocument } from './clients.ts'
import { advertSeconds, compare, comparePasses, compareTable } from './compare.ts'
import { comparable, drills, silentFaults, type Drill } from './drills.ts'
import { ecmp, startRouted } from './ecmp.ts'
import { endWriting, needsHardware, needsOwnDisks } from './faults.ts'
import { casesNamed, sets } from './grey-cases.ts'
import { greyDrill } from './grey-drill.ts'
import { KeepalivedPair, keepalivedVersion, type PairProxy } from './keepalived.ts'
import { keepClients } from './keep-clients.ts'
import { keepFlows } from './keep-flows.ts'
import { readReport, reportPage, type PageReport } from './page.ts'
import { seededRandom } from './measure/random.ts'
import { dividedDocument, prepareForAll, randomDrills, type RandomOptions } from './randomised.ts'
import {
  drillReport,
  machine,
  neverTwoHolders,
  passes,
  runInWords,
  table,
  versions,
  worstWaiting,
  type DrillReport,
} from './report.ts'
import type { RunResult } from './measure/figures.ts'
import { clusterInWords, repair, runDrill } from './run.ts'
import { scenarioDrill } from './scenario-drill.ts'
import { judgeInternet, judgeScenario, readScenario, verdictsInWords, type Scenario } from './scenario.ts'
import { pairDrill } from './pair.ts'
import { vipGroups } from './vip-groups.ts'
import { maxResetMs, waitingDocument } from './waiting.ts'

const scenarios = new URL('scenarios/', import.meta.url)
const scenarioNames = readdirSync(scenarios)
  .map((file) => basename(file, '.yaml'))
  .toSorted()
const scenarioFile = (name: string): string =>
  relative(process.cwd(), fileURLToPath(new URL(`${name}.yaml`, scenarios)))

const usage = `Usage: npm run drill -- NAME [options]
${drills.map((drill) => `  ${drill.name.padEnd(17)} ${drill.what}`).join('\n')}
  all               every drill above, one after the other
  waiting           power-off, freeze and partition with 10,000 waiting clients, which must all be reset within the pause tolerance and 1 s
  run FILE          a drill of your own from a YAML file
${scenarioNames.map((name) => `  ${name.padEnd(17)} the same as run ${scenarioFile(name)}`).join('\n')}
  random            randomised drills of every kind, each 2 to 4 s where its fault allows; ends at the first two holders
  compare           the same faults against keepalived and the cluster, in turn on the same hosts
  apply-under-kill  the holder is killed while changes are applied through both nodes and 200 clients poll
  grey              half-working nodes in the reference datacenter: recovery time, moves, alarms and redundancy
  ordinary          harmless events, such as pauses and reloads, beside keepalived with HAProxy (ordinary --help)
  placement         drawn layouts and faults: do VIPs move when clients gain, and is the status true? (placement --help)
  recovery          reverted and damaged disks: does the advice of haechi recover lead out? (recovery --help)
  routers           a late uplink, and a crash behind a router that ignores gratuitous ARP, beside keepalived (routers --help)
  distant           hand-overs and a rolling upgrade with clients up to 300 ms away, beside keepalived (distant --help)
  vip-groups        two groups of VIPs, one on each node: a node loses power, a group is handed over
  keep-clients      100,000 sessions and TLS clients over a killed holder: who stays on his member, who resumes
  pair              two nodes without a witness, availability-first: one dies, the links between them are cut, all its links are
  ecmp              active-active: 500 connections through three nodes; one dies, is drained, and returns
  keep-flows        a download and idle connections, forwarded by the kernel, over a holder without power
  apply-latency     changes through a follower: time until active, refusals, and a request across 100 changes
Options:
  --runs N     runs of each drill (default 20; apply-latency: 30; compare and grey: 5; keep-clients: 3; waiting: 10; run: what the file says)
  --count N, --minutes N  random: how many drills, how long (default 1000 and no limit)
  --only A,B   compare: these faults alone (${comparable.map(({ name }) => name).join(', ')})
               grey: these cases, such as holder/gateway, gateway, or a set (${sets.join(', ')})
  --vips N     grey: the number of VIPs (default ${defaultVipCount})
  --advert S   compare: keepalived with this interval alone (${advertSeconds.join(' or ')} seconds)
  --haproxy    compare: HAProxy serves beside keepalived, instead of haechi run
  --waiting N  clients that only wait, in drills that lose connections (default 20; waiting: 10000)
  --groups     random: each VIP in a group of its own, one on each node
  --ipv6       the drills above compare, except random: requests go to the IPv6 VIP
  --append FILE  random: goes on with that --json report, and writes it
  --sessions N keep-clients: how many (default 100000)
  --json FILE  the whole report
  --html FILE  the report as a page, of drills, run and compare
  --before FILE  an earlier --json report to compare the page with
  --name LAB   lab to use (default drill); one that is up already is used as it is, and stays
  --keep       leave the lab up afterwards
  --seed S     replays the phases of the faults
`

/** Drills that have reports of their own, and no page. */
const ownDrills = {
  'apply-under-kill': applyUnderKill,
  'apply-latency': applyLatency,
  'keep-clients': keepClients,
  'vip-groups': vipGroups,
  ecmp,
  'keep-flows': keepFlows,
  pair: pairDrill,
  grey: greyDrill,
} as const
const ownReports = Object.keys(ownDrills)

/** Of the drills that need other hosts than a pair with a witness. */
const labKinds: Readonly<Record<string, LabKind>> = { ecmp: 'routed', pair: 'unwitnessed', grey: 'datacenter' }

const log = (line: string): void => void process.stderr.write(`${line}\n`)

/** Owns the internet clients. */
const owner = new Teardowns()

/** The longest random delay before a fault. It exceeds every cluster timer, so faults hit all their phases. */
const maxPhaseMs = 1000

async function runAll(
  lab: Lab,
  wanted: readonly Drill[],
  runs: number,
  seed: number,
  { ipv6 = false, sessions = false, waiting = 0 } = {},
): Promise<DrillReport[]> {
  const system = {
    node: (name: string) => lab.node(name),
    nodes: () => lab.nodes(),
    waitHealthy: (timeoutMs?: number) => lab.cluster.waitHealthy(timeoutMs, sessions),
  }
  const random = seededRandom(seed)
  const reports: DrillReport[] = []
  for (const drill of wanted) {
    log(`${drill.name}: ${drill.what}`)
    const results: RunResult[] = []
    let failedInARow = 0
    for (let run = 1; run <= runs; run++) {
      const phaseMs = Math.round(random() * maxPhaseMs)
      const result = await runDrill({
        lab,
        system,
        drill,
        run,
        phaseMs,
        ipv6,
        waiting,
        random: seededRandom(seed + run),
      })
      results.push(result)
      log(`  ${runInWords(result)} (phase ${phaseMs} ms)`)
      if (!result.ok) log((await clusterInWords(lab)).replaceAll(/^/gm, '    '))
      failedInARow = result.ok ? 0 : failedInARow + 1
      // The runs left would only repeat the same message for minutes.
      if (failedInARow === 3) {
        for (let left = run + 1; left <= runs; left++) {
          results.push({
            run: left,
            ok: false,
            phase_ms: 0,
            error: 'not run: three runs in a row could not be measured',
          })
        }
        break
      }
    }
    reports.push(drillReport(drill.name, drill.what, results))
  }
  return reports
}

interface Settings {
  readonly name: string
  /** What was asked for, as it is typed: the name, and the file of `run`. */
  readonly command: string
  readonly runs: number
  readonly seed: number
  readonly json: string | undefined
  readonly html: string | undefined
  /** An earlier report for the page. */
  readonly before: PageReport | undefined
  readonly sessions: number
  readonly vips: number
  /** Faults of `compare`, or cases of `grey`. */
  readonly only: readonly string[]
  /** keepalived's advertisement intervals, in seconds. */
  readonly adverts: readonly number[]
  readonly proxy: PairProxy
  readonly waiting: number
  /** The scenario of `run FILE`. */
  readonly scenario: Scenario | undefined
  readonly ipv6: boolean
  readonly random: Pick<RandomOptions, 'count' | 'minutes' | 'document' | 'earlier' | 'ended'>
}

interface Played {
  readonly text: string
  readonly report: Pick<PageReport, 'pass' | 'checks'> & { readonly drills: readonly DrillReport[] }
}

async function play(lab: Lab, scenario: Scenario, runs: number, seed: number, ipv6: boolean): Promise<Played> {
  const clients = scenario.load && new Clients(lab, scenario.load, ipv6 ? lab.plan.vip6 : lab.plan.vip)
  try {
    await clients?.ready()
    const distant = scenario.internet && (await visitCluster(owner, lab, { seed }))
    const sessions = scenario.load?.sessions ?? false
    const reports = await runAll(lab, [scenarioDrill(scenario)], runs, seed, { ipv6, sessions })
    const load = await clients?.stop()
    const internet = await distant?.stop()
    const checks = judgeScenario(
      scenario.checks,
      reports[0]!,
      load && scenario.load!.clients - load.served,
      load?.failed,
    ).concat(internet === undefined ? [] : judgeInternet(internet))
    const pass = reports[0]!.measured === runs && checks.every((check) => check.ok)
    const report = { pass, scenario, load, internet, checks, drills: reports }
    const parts = [table(reports), ...(internet === undefined ? [] : [scoreTable(internet)]), verdictsInWords(checks)]
    return { text: parts.join('\n\n'), report }
  } finally {
    clients?.abandon()
    await owner.end()
  }
}

/** Runs what was asked for on the lab; true when it passed. */
async function drillOn(lab: Lab, settings: Settings): Promise<boolean> {
  const { name, runs, seed, json } = settings
  const replay = `npm run drill -- ${settings.command} --runs ${runs} --seed ${seed}`
  const write = (report: object): void => {
    if (json === undefined) return
    // Sign the report with the drilled cluster's key, before the lab is removed.
    const { directory } = lab.node('node1')
    writeFileSync(json, `${JSON.stringify(signed(report, signatureOf(report, directory), directory), null, 2)}\n`)
  }
  const finish = (report: PageReport): boolean => {
    write(report)
    if (settings.html !== undefined) writeFileSync(settings.html, reportPage(report, settings.before))
    return report.pass
  }
  const common = { at: new Date().toISOString(), seed, replay, machine: machine(), versions: versions() }
  if (ownReports.includes(name)) {
    const options = { ...settings, lab, random: seededRandom(seed), document: datacenterDocument(settings.vips), log }
    const result = await ownDrills[name as keyof typeof ownDrills](options)
    process.stdout.write(`${result.text}\n`)
    write({ kind: `haechi-${name}`, ...common, pass: result.pass, ...result.report })
    return result.pass
  }
  if (settings.scenario !== undefined) {
    const { text, report } = await play(lab, settings.scenario, runs, seed, settings.ipv6)
    process.stdout.write(`${text}\n`)
    return finish({ kind: 'haechi-drills', ...common, ...report })
  }
  if (name === 'compare') {
    const systems = await compare({
      lab,
      runs,
      random: seededRandom(seed),
      only: settings.only,
      adverts: settings.adverts,
      proxy: settings.proxy,
      waiting: settings.waiting,
      log,
    })
    process.stdout.write(`${compareTable(systems)}\n`)
    return finish({
      kind: 'haechi-compare',
      ...common,
      keepalived: await keepalivedVersion(),
      pass: comparePasses(systems),
      systems,
    })
  }
  if (name === 'random') {
    const reports = await randomDrills({
      ...settings.random,
      lab,
      seed,
      log,
      save: (drills) => write({ kind: 'haechi-drills', ...common, pass: passes(drills), drills }),
    })
    const [all, lost] = [
      drillReport(
        'all kinds',
        '',
        reports.flatMap(({ details }) => details),
      ),
      reports.reduce((sum, { runs, measured }) => sum + runs - measured, 0),
    ]
    process.stdout.write(`${table([...reports, all])}\n${lost === 0 ? '' : `${lost} could not be measured\n`}`)
    return finish({ kind: 'haechi-drills', ...common, pass: reports.every(neverTwoHolders), drills: reports })
  }
  const wanted = { all: drills, waiting: silentFaults }[name] ?? drills.filter((drill) => drill.name === name)
  const reports = await runAll(lab, wanted, runs, seed, { ipv6: settings.ipv6, waiting: settings.waiting })
  const isPrompt =
    name !== 'waiting' || reports.every((drill) => (worstWaiting(drill)?.reset_ms ?? Infinity) <= maxResetMs)
  process.stdout.write(`${table(reports)}\n`)
  return finish({ kind: 'haechi-drills', ...common, pass: passes(reports) && isPrompt, drills: reports })
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      runs: { type: 'string' },
      count: { type: 'string', default: '1000' },
      minutes: { type: 'string', default: 'Infinity' },
      only: { type: 'string', default: '' },
      vips: { type: 'string', default: String(defaultVipCount) },
      advert: { type: 'string' },
      haproxy: { type: 'boolean', default: false },
      waiting: { type: 'string' },
      groups: { type: 'boolean', default: false },
      ipv6: { type: 'boolean', default: false },
      append: { type: 'string' },
      sessions: { type: 'string', default: '100000' },
      json: { type: 'string' },
      html: { type: 'string' },
      before: { type: 'string' },
      name: { type: 'string', default: 'drill' },
      keep: { type: 'boolean', default: false },
      seed: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  const [name] = positionals
  const file = positionals[1] ?? (name !== undefined && scenarioNames.includes(name) ? scenarioFile(name) : undefined)
  const names = [
    'all',
    'run',
    'random',
    'waiting',
    ...scenarioNames,
    'compare',
    ...ownReports,
    ...drills.map((drill) => drill.name),
  ]
  const defaultRuns: Readonly<Record<string, number>> = {
    'apply-latency': 30,
    compare: 5,
    'keep-clients': 3,
    ecmp: 5,
    grey: 5,
    waiting: 10,
  }
  const runs = Number(values.runs ?? defaultRuns[name ?? ''] ?? 20)
  const sessions = Number(values.sessions)
  const vips = Number(values.vips)
  const waiting = Number(values.waiting ?? (name === 'waiting' ? 10_000 : 20))
  const [count, minutes] = [Number(values.count), Number(values.minutes)]
  const seed = values.seed === undefined ? randomInt(2 ** 31) : Number(values.seed)
  const only = values.only === '' ? [] : values.only.split(',')
  const adverts = advertSeconds.filter((seconds) => values.advert === undefined || Number(values.advert) === seconds)
  const usable =
    adverts.length > 0 &&
    only.every((fault) =>
      name === 'grey' ? casesNamed(fault).length > 0 : comparable.some((drill) => drill.name === fault),
    ) &&
    Number.isInteger(vips) &&
    vips >= 2 &&
    name !== undefined &&
    names.includes(name) &&
    positionals.length === (name === 'run' ? 2 : 1) &&
    Number.isInteger(sessions) &&
    sessions > 0 &&
    Number.isInteger(waiting) &&
    waiting >= 0 &&
    Number.isInteger(runs) &&
    runs > 0 &&
    runs <= 10_000 &&
    Number.isInteger(seed) &&
    Number.isInteger(count) &&
    count > 0 &&
    minutes > 0
  if (values.help || !usable) {
    process.stderr.write(usage)
    return values.help ? 0 : 2
  }
  if (values.html !== undefined && ownReports.includes(name)) {
    log(`${name} has no page; use --json`)
    return 2
  }
  if (values.before !== undefined && values.html === undefined) {
    log('--before is for the page; add --html FILE')
    return 2
  }
  // Read it first, so that a wrong path fails before the drill, and because --json may overwrite the file.
  const before = values.before === undefined ? undefined : readReport(readFileSync(values.before, 'utf8'))
  const appended =
    values.append !== undefined && existsSync(values.append)
      ? readReport(readFileSync(values.append, 'utf8'))
      : undefined
  let scenario: Scenario | undefined
  if (file !== undefined) {
    const read = readScenario(readFileSync(file, 'utf8'))
    if (!read.ok) {
      for (const problem of read.problems) log(`${file}: ${problem}`)
      return 2
    }
    scenario = read.scenario
  }
  if (name === 'compare' && (await keepalivedVersion()) === undefined) {
    log('compare needs keepalived: apt-get install keepalived')
    return 1
  }
  log(`seed ${seed}`)
  const existed = labExists(openLab({ name: values.name }))
  const keep = values.keep || existed
  // It boots the cluster for every run. A lab that is kept would outlive the bundle.
  if (name === 'grey' && !keep) Object.assign(process.env, await bundlePrograms())
  const kind = scenario?.datacenter === undefined ? labKinds[name] : 'datacenter'
  const lab = await createLab({ name: values.name, ...(kind === undefined ? {} : { kind }), log })
  const mend = async (): Promise<void> => {
    endWriting()
    await owner.end()
    if (!keep) return await lab.destroy()
    if (name === 'compare') await new KeepalivedPair(lab).end()
    await repair(lab)
  }
  let ended = false
  const interrupted = (): void => {
    if (name === 'random' && !ended) {
      ended = true
      return log('interrupted: ending after this drill')
    }
    log('interrupted: mending')
    mend()
      .catch((error: Error) => log(`the lab could not be repaired: ${error.message}`))
      .finally(() => process.exit(130))
  }
  process.on('SIGINT', interrupted)
  process.on('SIGTERM', interrupted)
  try {
    const kinds = scenario?.faults.map(({ kind }) => kind) ?? []
    if (kinds.some((kind) => needsOwnDisks.has(kind))) await limitDisks(lab)
    if (kinds.some((kind) => needsHardware.has(kind))) await makeHardware(lab)
    if (scenario?.faults.some(({ words }) => words.path !== undefined)) await connectManagement(lab)
    if (name === 'random') await prepareForAll(lab)
    const datacenter = kind === 'datacenter' ? datacenterDocument(scenario?.datacenter?.vips ?? vips) : undefined
    const document = values.groups
      ? dividedDocument(lab)
      : scenario?.load?.sessions === true
        ? sessionDocument(lab, datacenter)
        : (datacenter ?? waitingDocument(lab, waiting))
    await (name === 'ecmp' ? startRouted(lab) : lab.startCluster({ document }))
    return (await drillOn(lab, {
      name,
      command: [
        ...positionals,
        ...(values.ipv6 ? ['--ipv6'] : []),
        ...(only.length > 0 ? ['--only', values.only] : []),
        ...(vips === defaultVipCount ? [] : ['--vips', vips]),
      ].join(' '),
      ipv6: values.ipv6,
      runs: values.runs === undefined && scenario !== undefined ? scenario.runs : runs,
      seed,
      json: values.append ?? values.json,
      html: values.html,
      before,
      sessions,
      vips,
      only,
      adverts,
      proxy: values.haproxy ? 'haproxy' : 'haechi',
      waiting,
      scenario,
      random: {
        count,
        minutes,
        document,
        earlier: appended?.kind === 'haechi-drills' ? appended.drills : [],
        ended: () => ended,
      },
    }))
      ? 0
      : 1
  } finally {
    process.off('SIGINT', interrupted)
    process.off('SIGTERM', interrupted)
    if (!keep) await lab.destroy()
  }
}

/** These drills are programs of their own, because their folders import this one. */
const ownFolders = ['distant', 'drills/ordinary', 'placement', 'recovery', 'routers']
const ownProgram = ownFolders.find((folder) => basename(folder) === process.argv[2])

function startProgram(folder: string): never {
  const program = fileURLToPath(new URL(`../${folder}/main.ts`, import.meta.url))
  return process.execve!(
    process.execPath,
    [process.execPath, ...process.execArgv, program, ...process.argv.slice(3)],
    process.env,
  )
}

try {
  process.exitCode = await (ownProgram === undefined ? main() : startProgram(ownProgram))
} catch (error) {
  log(error instanceof Error ? error.message : String(error))
  process.exitCode = 1
}
