/**
 * `npm run bench -- vips [--vips 1000] [--seconds 60] [--name LAB] [--json FILE]`, in the reference datacenter: the idle
 * CPU time of the control processes with many VIPs and with one, and the takeover after a power-off, beside keepalived.
 * The default `--seconds` covers one round of periodic announcements. Exits with 1 if a target is missed.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import type { DrillNode } from '../drills/faults.ts'
import { KeepalivedPair, keepalivedVersion } from '../drills/keepalived.ts'
import { startSweeper, type Sweep } from '../drills/vip-sweep.ts'
import { datacenterDocument } from '../lab/datacenter.ts'
import { createLab } from '../lab/lab.ts'
import { captureAnnouncements } from './announcement-rate.ts'

const { values } = parseArgs({
  options: {
    vips: { type: 'string', default: '1000' },
    seconds: { type: 'string', default: '60' },
    name: { type: 'string', default: 'bench-vips' },
    json: { type: 'string' },
  },
})
/** Outlasts the densest announcements after a takeover. */
const settleMs = 4000
/** Outlasts the announcements of new VIPs up to the pause that follows the one at 32 s. */
const announcingMs = 36_000
const document = datacenterDocument(Number(values.vips))
const lab = await createLab({ name: values.name, kind: 'datacenter' })
const sweep = startSweeper(lab, document.vips)
const otherNode = (name: string): string => (name === 'node1' ? 'node2' : 'node1')

function cpuMs(name: string): number {
  const tasks = `/proc/${lab.node(name).heartPid()}/task`
  const nanosecondsOf = (task: string): number =>
    Number(readFileSync(`${tasks}/${task}/schedstat`, 'utf8').split(' ')[0])
  return readdirSync(tasks).reduce((sum, task) => sum + nanosecondsOf(task), 0) / 1e6
}

/** The percent of a core that each control process takes. */
async function measureIdle(
  label: string,
  seconds: number,
): Promise<{ holder: number; standby: number; elections: number }> {
  const health = await lab.waitHealthy()
  const names = [health.holder, otherNode(health.holder)]
  const before = names.map(cpuMs)
  await delay(1000 * seconds)
  const [holder = 0, standby = 0] = names.map((name, i) => (cpuMs(name) - before[i]!) / seconds / 10)
  const elections = (await lab.waitHealthy()).term - health.term
  console.log(
    `idle, ${label}: holder ${holder.toFixed(2)} % of a core, standby ${standby.toFixed(2)} %, ${elections} elections`,
  )
  return { holder, standby, elections }
}

interface Takeover extends Sweep {
  readonly peakFramesPerSecond: number
}

async function measurePowerOff(label: string, holder: DrillNode): Promise<Takeover> {
  const endCapture = await captureAnnouncements(lab)
  // Unplugging takes a moment. The freeze makes the instant of the failure exact.
  holder.freezeTree()
  const [result] = await Promise.all([sweep(), holder.host.linkDown().then(() => holder.kill9Tree())])
  const { allMs } = await sweep()
  console.log(
    `power-off, ${label}: the last VIP serves after ${result.lastMs} ms; all checked after ${result.allMs} ms (a check alone takes ${allMs} ms)`,
  )
  await delay(settleMs)
  const peakFramesPerSecond = await endCapture()
  console.log(`announcements, ${label}: at most ${peakFramesPerSecond} frames in a second`)
  return { ...result, peakFramesPerSecond }
}

async function measureKeepalived(advertSeconds: number): Promise<Takeover & { advertSeconds: number }> {
  const pair = new KeepalivedPair(lab, 'haproxy')
  for (const { host } of pair.nodes()) await host.linkUp()
  await pair.start(
    advertSeconds,
    document.vips.slice(1).map(({ address, prefixLength }) => `${address}/${prefixLength}`),
  )
  await sweep()
  // keepalived repeats its announcements after 5 s. Those of the first holder must not be counted.
  await delay(6000)
  const result = await measurePowerOff(
    `keepalived, advert_int ${advertSeconds}`,
    pair.node((await pair.waitHealthy()).holder),
  )
  await pair.end()
  return { ...result, advertSeconds }
}

try {
  await lab.startCluster({ document })
  await delay(announcingMs)
  const many = await measureIdle(`${values.vips} VIPs`, Number(values.seconds))
  await lab.cluster.apply(datacenterDocument(1), lab.node('node1'))
  await delay(settleMs)
  const one = await measureIdle('1 VIP', Number(values.seconds) / 4)
  await lab.cluster.apply(document, lab.node('node1'))
  await sweep()
  await delay(announcingMs)
  const { holder, term } = await lab.waitHealthy()
  const takeover = await measurePowerOff('Haechi', lab.node(holder))
  const elections = (await lab.node(otherNode(holder)).get<ClusterOverview>('/status')).term - term
  const idleRatio = Math.max(many.holder / one.holder, many.standby / one.standby)
  console.log(`elections after the power-off: ${elections}; idle CPU: ${idleRatio.toFixed(2)} times that with one VIP`)
  if (takeover.lastMs > 1000 || elections !== 1 || idleRatio > 2) process.exitCode = 1

  for (const node of lab.nodes()) if (node.heartPid() !== undefined) node.kill9Tree()
  const hasKeepalived = (await keepalivedVersion()) !== undefined
  if (!hasKeepalived) console.log('keepalived is not installed')
  const keepalived = hasKeepalived ? [await measureKeepalived(1), await measureKeepalived(0.1)] : []
  const results = { vips: document.vips.length, idle: { many, one }, takeover, elections, keepalived }
  if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(results, null, 2)}\n`)
} finally {
  await lab.destroy()
}
