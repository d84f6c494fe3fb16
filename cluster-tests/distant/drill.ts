/** Hand-overs and a rolling upgrade under internet clients, for a Haechi cluster and for keepalived with HAProxy. */
import { readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { handOver } from '../drills/faults.ts'
import { KeepalivedPair } from '../drills/keepalived.ts'
import { monotonicMs } from '../drills/measure/clock.ts'
import { seededRandom } from '../drills/measure/random.ts'
import { seedDocument } from '../lab/cluster.ts'
import type { InternetClients } from '../lab/internet/clients.ts'
import { startLabSite, visitCluster, visitVip } from '../lab/internet/in-lab.ts'
import type { Score } from '../lab/internet/score.ts'
import { haproxySite } from '../lab/internet/site.ts'
import type { Lab } from '../lab/lab.ts'
import { defaultWorkers } from '../lab/node-defaults.ts'
import type { Owner } from '../lab/program.ts'
import { waitFor } from '../lab/wait.ts'

export interface DrillOptions {
  readonly handOvers: number
  /** The mean time between two steps. */
  readonly everyMs: number
  readonly upgrades: boolean
  readonly seed: number
  readonly loss?: number
}

export interface DrillResult {
  readonly scores: readonly Score[]
  /** Each failed request, with its times relative to the last step. */
  readonly failures: readonly string[]
}

interface System {
  readonly clients: InternetClients
  /** Moves the VIP to the other node. `count` begins at 1. */
  handOver(count: number): Promise<void>
  /** The names of the machines, the holder last. */
  upgradeOrder(): Promise<string[]>
  upgrade(name: string): Promise<void>
}

async function maintain(lab: Lab, system: System, options: DrillOptions): Promise<DrillResult> {
  const random = seededRandom(options.seed)
  const steps = [{ name: 'the start', atMs: monotonicMs() }]
  const pause = () => delay(Math.max(0, steps.at(-1)!.atMs + (0.5 + random()) * options.everyMs - monotonicMs()))
  const step = async (name: string, run: () => Promise<void>): Promise<void> => {
    lab.log(name)
    steps.push({ name, atMs: monotonicMs() })
    await run()
    await pause()
  }
  await pause()
  for (let count = 1; count <= options.handOvers; count++)
    await step(`hand-over ${count}`, () => system.handOver(count))
  for (const name of options.upgrades ? await system.upgradeOrder() : [])
    await step(`the upgrade of ${name}`, () => system.upgrade(name))
  const scores = await system.clients.stop()
  const failures = scores.flatMap((score) => score.failures).toSorted((a, b) => a.doneMs - b.doneMs)
  return {
    scores,
    failures: failures.map(({ sentMs, doneMs, detail }) => {
      const { name, atMs } = steps.findLast((one) => one.atMs <= doneMs) ?? steps[0]!
      return `${Math.round(sentMs - atMs)} to ${Math.round(doneMs - atMs)} ms after ${name}: ${detail}`
    }),
  }
}

/** @param rebuild the environment in which a node runs the build that it upgrades to */
export async function drillCluster(
  owner: Owner,
  lab: Lab,
  options: DrillOptions,
  rebuild: NodeJS.ProcessEnv = {},
): Promise<DrillResult> {
  for (const node of lab.nodes()) node.workers = defaultWorkers
  // The hosts share the cores. With the default lease, a stall would cause a failover, which does not drain.
  await lab.startCluster({ document: { ...seedDocument(lab), failover: { timing: 'wan' } } })
  const findHolder = async (): Promise<string> => (await lab.cluster.waitHealthy(90_000, true)).holder
  const system: System = {
    clients: await visitCluster(owner, lab, options),
    async handOver() {
      const holder = await findHolder()
      await handOver.begin(lab.node(holder), { lab, system: lab, random: Math.random }, {})
      if ((await findHolder()) === holder) throw new Error(`${holder} still holds the VIP`)
    },
    async upgradeOrder() {
      const holder = await findHolder()
      return ['witness', holder === 'node1' ? 'node2' : 'node1', holder]
    },
    async upgrade(name) {
      await lab.node(name).stop()
      const readLog = (): string => readFileSync(lab.logFile(name), 'utf8')
      const { length } = readLog()
      lab.node(name).launch(rebuild)
      // A witness has no API, and its peers report it as reachable for a moment after it has stopped.
      const follows = (): boolean => /follower in term \d+ of/.test(readLog().slice(length))
      await waitFor(`${name} following the leader`, follows, { timeoutMs: 90_000, everyMs: 200 })
      await findHolder()
    },
  }
  return await maintain(lab, system, options)
}

/** keepalived hands over by stopping on the preferred node, and takes the VIP back by starting there. */
export async function drillKeepalived(
  owner: Owner,
  lab: Lab,
  options: DrillOptions,
  program: string,
): Promise<DrillResult> {
  const site = await startLabSite(owner, lab)
  const { sections, protocols } = haproxySite(program, site, lab.plan.vip)
  const pair = new KeepalivedPair(lab, 'haproxy', { program, sections })
  await lab.startBackends()
  await pair.start(0.3)
  const start = async (name: string): Promise<void> => {
    pair.node(name).launch()
    await pair.waitHealthy()
  }
  const system: System = {
    clients: await visitVip(owner, lab, site, { ...options, protocols }),
    handOver: (count) => (count % 2 === 1 ? pair.node('node1').stop() : start('node1')),
    upgradeOrder: async () => (options.handOvers % 2 === 1 ? ['node1', 'node2'] : ['node2', 'node1']),
    async upgrade(name) {
      await pair.node(name).stop()
      await pair.node(name).stopHaproxy()
      await start(name)
    },
  }
  return await maintain(lab, system, options)
}
