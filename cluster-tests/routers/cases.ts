/** Failovers that the gateway does not learn from the first announcements, and the time until clients are served. */
import { setTimeout as delay } from 'node:timers/promises'
import type { DrillNode, DrillSystem } from '../drills/faults.ts'
import { startSweeper } from '../drills/vip-sweep.ts'
import type { DatacenterVip } from '../lab/datacenter.ts'
import type { Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import type { Learning } from '../placement/draw.ts'
import { setLearning, setUplink } from '../placement/gateway.ts'

/** How long clients keep trying. */
export const giveUpMs: number = 10_000
/** Counted from the takeover. It is just after a scheduled announcement, so that the next one comes too late. */
const uplinkDelayMs: number = 8500
/** Lets the first announcements and probes after a start pass. */
const settleMs: number = 3000

interface Scene {
  readonly lab: Lab
  readonly holder: DrillNode
  readonly standby: DrillNode
}

export interface RouterCase {
  readonly name: string
  readonly learning: Learning
  readonly boundMs: number
  readonly prepare?: (scene: Scene) => Promise<void>
  /** The event from whose start the time is counted. */
  readonly trigger: (scene: Scene) => Promise<void>
}

export const routerCases: readonly RouterCase[] = [
  {
    name: 'late-uplink',
    learning: 'long-cache',
    boundMs: 3000,
    // The holder's port stays down. Otherwise keepalived would return the VIPs to the MAC address in the cache.
    prepare: async ({ lab, holder, standby }) => {
      await setUplink(lab, 'blocking')
      for (const { host } of [standby, holder]) await host.linkDown('service')
      await delay(1000)
      await standby.host.linkUp()
      const hasVip = async (): Promise<boolean> =>
        (await standby.host.exec(['ip', 'address', 'show', 'dev', 'eth0', 'to', lab.plan.vip])).stdout !== ''
      await waitFor('the takeover', hasVip, { timeoutMs: 30_000, everyMs: 200 })
      await delay(uplinkDelayMs)
    },
    trigger: ({ lab }) => setUplink(lab, 'forwarding'),
  },
  {
    name: 'requests-only',
    learning: 'requests-only',
    boundMs: 2000,
    trigger: async ({ holder }) => {
      // Unplugging takes a moment. The freeze makes the instant of the crash exact.
      holder.freezeTree()
      await holder.host.linkDown()
      holder.kill9Tree()
    },
  },
]

/** Returns the milliseconds until each of `vips` serves, or null after `giveUpMs`. The holder is left unplugged. */
export async function runCase(
  lab: Lab,
  system: DrillSystem<DrillNode>,
  { learning, prepare, trigger }: RouterCase,
  vips: readonly DatacenterVip[],
): Promise<(number | null)[]> {
  const clients = vips.map((vip) => startSweeper(lab, [vip]))
  await system.waitHealthy()
  await delay(settleMs)
  await setLearning(lab, learning)
  // This fills the gateway's caches.
  await Promise.all(clients.map((sweep) => sweep()))
  const { holder } = await system.waitHealthy()
  const scene: Scene = {
    lab,
    holder: system.node(holder),
    standby: system.node(holder === 'node1' ? 'node2' : 'node1'),
  }
  await prepare?.(scene)
  const triggered = trigger(scene)
  const times = clients.map((sweep) =>
    sweep(giveUpMs).then(
      ({ lastMs }) => lastMs,
      () => null,
    ),
  )
  await triggered
  return Promise.all(times)
}
