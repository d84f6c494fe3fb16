/**
 * Active-active in a routed lab. 500 connections pass through three nodes while one loses power, returns, is drained
 * and returns again; then a process of another node crashes. Counts broken connections other than those that the fault
 * itself ended, and times the router's withdrawal of a dead node.
 */
import type { ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { routedDocument, startRouter, tcpPort } from '../lab/bgp.ts'
import type { LabNode } from '../lab/cluster.ts'
import type { Lab } from '../lab/lab.ts'
import { ports } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'
import type { Outcome } from './apply-under-kill.ts'
import type { FlowReport } from './ecmp-flows.ts'
import { repair } from './run.ts'

const flowCount = 500
/**
 * How long connections are watched after each change: longer than any retransmission that could still save or lose one.
 */
const watchMs = 5000
const withdrawnWithinMs = 300

interface Phase {
  /** Connections that the change itself did not end. */
  readonly flows: number
  readonly broken: number
  readonly longest_pause_ms: number
  /** Connections that waited for more than half a second for a response. */
  readonly paused: number
  readonly why: readonly string[]
}
interface EcmpRun {
  readonly run: number
  readonly node: string
  /** From the link failure to the router's route change. */
  readonly withdrawn_ms: number
  readonly ended_with_node: number
  readonly killed: Phase
  readonly returned: Phase
  readonly drained: Phase
  readonly undrained: Phase
  /** Which process of another node was killed. It alternates between runs. */
  readonly crashed_process: 'heart' | 'data plane'
  readonly crash_withdrawn_ms: number
  readonly crashed: Phase
  /** More than one: nodes disagree about the member of one client. */
  readonly members: readonly string[]
}

class Flows {
  readonly #child: ChildProcess
  readonly #lines: AsyncIterator<string>

  constructor(lab: Lab) {
    const program = fileURLToPath(new URL('ecmp-flows.ts', import.meta.url))
    const argv = [
      process.execPath,
      '--disable-warning=ExperimentalWarning',
      program,
      lab.plan.vip,
      String(flowCount),
      String(ports.listener),
      String(tcpPort),
    ]
    this.#child = lab.host('outside').spawn(argv, { stdio: ['pipe', 'pipe', 'inherit'] })
    this.#lines = createInterface({ input: this.#child.stdout! })[Symbol.asyncIterator]()
  }

  async report(word: 'renew' | 'look'): Promise<FlowReport> {
    this.#child.stdin!.write(`${word}\n`)
    const line = await this.#lines.next()
    if (line.done === true) throw new Error('the clients ended')
    return JSON.parse(line.value) as FlowReport
  }

  end(): void {
    this.#child.stdin!.end()
  }
}

async function ways(lab: Lab): Promise<number> {
  return (await lab.host('router').exec(['ip', 'route', 'show', lab.plan.vip])).stdout.match(/via /g)?.length ?? 0
}

/** The wall-clock time of the next change of the router's route to the VIP. */
function nextRoute(lab: Lab): { readonly ready: Promise<unknown>; readonly atEpochMs: Promise<number> } {
  const monitor = lab
    .host('router')
    .spawn(['ip', '-o', '-ts', 'monitor', 'route'], { env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', TZ: 'UTC' } })
  const lines = createInterface({ input: monitor.stdout! })
  const atEpochMs = new Promise<number>((resolve) => {
    lines.on('line', (line) => {
      if (!line.includes(lab.plan.vip)) return
      resolve(Date.parse(`${/\[([^\]]+)\]/.exec(line)?.[1] ?? ''}Z`))
      monitor.kill()
    })
  })
  return { ready: delay(300), atEpochMs }
}

/** Ports of the clients whose connections this node has. */
async function clientPorts(node: LabNode, lab: Lab): Promise<Set<number>> {
  const { stdout } = await node.host.exec(['ss', '-Htn', 'state', 'established', 'src', lab.plan.vip])
  return new Set([...stdout.matchAll(/:(\d+)\s*$/gm)].map((match) => Number(match[1])))
}

function phase({ flows }: FlowReport, ended: ReadonlySet<number>, dead: ReadonlySet<number>): Phase {
  const watched = flows.filter(({ port }) => !ended.has(port) && !dead.has(port))
  const broken = watched.filter((flow) => flow.broken !== '')
  return {
    flows: watched.length,
    broken: broken.length,
    longest_pause_ms: Math.max(...watched.map(({ pauseMs }) => pauseMs)),
    paused: watched.filter(({ pauseMs }) => pauseMs > 500).length,
    why: [...new Set(broken.map((flow) => flow.broken))],
  }
}

async function drain(lab: Lab, name: string, on: boolean): Promise<void> {
  const document = routedDocument() as { bgp: { nodes?: object[] } }
  document.bgp.nodes = on ? [{ name, drain: true }] : []
  await lab.cluster.apply(
    document,
    lab.cluster.serving().find((node) => node.name !== name)!,
    `drill: ${on ? 'drain' : 'return'} ${name}`,
  )
}

async function untilWays(lab: Lab, count: number): Promise<void> {
  await waitFor(`${count} ways`, async () => ((await ways(lab)) === count ? true : `${await ways(lab)}`), {
    timeoutMs: 60_000,
    everyMs: 50,
  })
}

async function one(lab: Lab, run: number): Promise<EcmpRun> {
  await lab.waitHealthy(60_000)
  await untilWays(lab, 3)
  const node = lab.cluster.serving()[run % 3]!
  const flows = new Flows(lab)
  const none = new Set<number>()
  const watched = async (ended = none, dead = none): Promise<Phase> => {
    await delay(watchMs)
    const report = await flows.report('look')
    for (const member of report.members) members.add(member)
    return phase(report, ended, dead)
  }
  const members = new Set<string>()
  try {
    const before = await watched()
    if (before.broken > 0) throw new Error(`before the fault ${before.broken} connections failed: ${before.why.join()}`)

    const ended = await clientPorts(node, lab)
    const route = nextRoute(lab)
    await route.ready
    await node.linkDown()
    const downEpochMs = Date.now()
    node.kill9Tree()
    const withdrawnMs = (await Promise.race([route.atEpochMs, delay(20_000, Infinity)])) - downEpochMs
    const killed = await watched(ended)

    const dead = new Set(
      (await flows.report('look')).flows.flatMap(({ port, broken }) => (broken === '' ? [] : [port])),
    )
    await node.host.reset()
    await node.linkUp()
    node.launch()
    await untilWays(lab, 3)
    const returned = await watched(ended, dead)

    await lab.waitHealthy(60_000)
    await flows.report('renew')
    await drain(lab, node.name, true)
    await untilWays(lab, 2)
    const drained = await watched()
    await drain(lab, node.name, false)
    await untilWays(lab, 3)
    const undrained = await watched()

    const other = lab.cluster.serving()[(run + 1) % 3]!
    const process = run % 2 === 0 ? 'heart' : 'data plane'
    const endedByCrash = await clientPorts(other, lab)
    const crashRoute = nextRoute(lab)
    await crashRoute.ready
    const crashEpochMs = Date.now()
    if (process === 'heart') other.signalHeart('SIGKILL')
    else other.kill9Child()
    const crashWithdrawnMs = (await Promise.race([crashRoute.atEpochMs, delay(20_000, Infinity)])) - crashEpochMs
    const crashed = await watched(endedByCrash)
    const crash = { crashed_process: process, crash_withdrawn_ms: Math.round(crashWithdrawnMs), crashed } as const
    return {
      ...crash,
      run,
      node: node.name,
      withdrawn_ms: Math.round(withdrawnMs),
      ended_with_node: ended.size,
      killed,
      returned,
      drained,
      undrained,
      members: [...members],
    }
  } finally {
    flows.end()
  }
}

export async function ecmp({
  lab,
  runs,
  log,
}: {
  readonly lab: Lab
  readonly runs: number
  readonly log: (line: string) => void
}): Promise<Outcome> {
  const results: EcmpRun[] = []
  const words = ({ flows, broken, longest_pause_ms: pause, why }: Phase): string =>
    `${broken} of ${flows} broken${why.length > 0 ? ` (${why.join(', ')})` : ''}, pause ${pause} ms`
  for (let run = 1; run <= runs; run++) {
    const result = await one(lab, run).finally(() => repair(lab))
    results.push(result)
    const { node, killed, returned, drained, undrained } = result
    log(
      `  run ${run}: ${node} without power: withdrawn after ${result.withdrawn_ms} ms, ${words(killed)}; back: ${words(returned)}; drained: ${words(drained)}; returned: ${words(undrained)}; ${result.crashed_process} killed: withdrawn after ${result.crash_withdrawn_ms} ms, ${words(result.crashed)}; members ${result.members.join(' ')}`,
    )
  }
  const phases = results.flatMap(({ killed, returned, drained, undrained, crashed }) => [
    killed,
    returned,
    drained,
    undrained,
    crashed,
  ])
  const slowest = Math.max(...results.flatMap((result) => [result.withdrawn_ms, result.crash_withdrawn_ms]))
  const broken = phases.reduce((sum, one) => sum + one.broken, 0)
  const pass = broken === 0 && slowest <= withdrawnWithinMs && results.every(({ members }) => members.length === 1)
  const text = `ecmp: ${runs} runs with ${flowCount} connections; ${broken} broken that the fault itself did not end, longest pause ${Math.max(...phases.map((one) => one.longest_pause_ms))} ms; a dead node withdrawn after ${slowest} ms at most (wanted ${withdrawnWithinMs}): ${pass ? 'passed' : 'FAILED'}`
  return { pass, text, report: { flows: flowCount, runs: results } }
}

/** The router beside the cluster. */
export async function startRouted(lab: Lab): Promise<void> {
  startRouter(lab)
  await lab.startCluster({ document: routedDocument() })
}
