/**
 * `npm run bench -- direct [--rounds N] [--gigabytes N] [--json FILE]`: CPU time in the balancer per GB that a client
 * downloads from nginx, for `forward: direct` and for HAProxy's TCP mode with and without splicing. Needs root and an
 * otherwise idle machine with two cores.
 *
 * Process times would not do: the eBPF program belongs to no process, and on veth the kernel does a receiver's work in
 * the sender's context. So core 1 stands for the balancer's machine. It runs the balancer's processes and, by receive
 * packet steering (RPS), all processing of the packets that the balancer's interface receives. Core 0 runs the client,
 * the member and the bridge, including what the balancer sends to it. The cost is the time for which core 1 was not
 * idle: user, system, interrupt and softirq time, with Haechi's lease renewals and health checks. Nothing is
 * subtracted.
 */
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { directDocument, DirectLab, directPort, whyNoDirectLab } from '../interop/direct/direct-lab.ts'
import { shell } from '../interop/direct/members.ts'
import { openLab, type Lab, type LabHost } from '../lab/lab.ts'
import { inside } from '../../testing/namespaces.ts'
import { runCommand } from '../lab/network.ts'
import { processTree } from '../lab/processes.ts'
import { waitFor } from '../lab/wait.ts'
import { median, verdict } from './proxy/figures.ts'

const gigabyte = 1e9
const otherCore = 0
const balancerCore = 1
const targetRatio = 1 / 5
/** USER_HZ, the unit of /proc/stat. */
const msPerTick = 10

interface System {
  readonly name: string
  readonly pid: number
  readonly address: string
  readonly port: number
}

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    gigabytes: { type: 'string', default: '4' },
    json: { type: 'string' },
  },
})

function positive(name: 'rounds' | 'gigabytes'): number {
  if (!/^[1-9]\d{0,2}$/.test(values[name])) throw new Error(`--${name}: expected a whole number from 1 to 999`)
  return Number(values[name])
}

function pin(pids: readonly number[], core: number): void {
  for (const pid of pids) execFileSync('taskset', ['--all-tasks', '--pid', '--cpu-list', `${core}`, `${pid}`])
}

async function steer(namespace: string, device: string, core: number): Promise<void> {
  const script = `for queue in /sys/class/net/${device}/queues/rx-*; do echo ${1 << core} > $queue/rps_cpus; done`
  const { code, stderr } = await runCommand(inside(namespace, ['sh', '-ec', script]))
  if (code !== 0) throw new Error(`RPS on ${device}: ${stderr}`)
}

/** A tickless kernel measures idle and iowait time exactly; the other columns are only sampled. */
function idleMs(): number {
  const line = readFileSync('/proc/stat', 'latin1')
    .split('\n')
    .find((each) => each.startsWith(`cpu${balancerCore} `))!
  const [, , , , idle, iowait] = line.split(' ')
  return (Number(idle) + Number(iowait)) * msPerTick
}

async function measure(action: () => Promise<unknown>): Promise<{ wallMs: number; busyMs: number }> {
  const [startMs, startIdleMs] = [performance.now(), idleMs()]
  await action()
  const wallMs = performance.now() - startMs
  return { wallMs, busyMs: wallMs - (idleMs() - startIdleMs) }
}

async function startHaproxy(lab: Lab, host: LabHost, name: string, port: number, option: string): Promise<System> {
  const file = join(lab.directory, `haproxy-${port}.cfg`)
  writeFileSync(
    file,
    `global
  nbthread 1
  maxconn 100
listen download
  mode tcp
  bind ${host.address}:${port}
  timeout connect 5s
  timeout client 1m
  timeout server 1m
  ${option}
  server member ${lab.host('backend1').address}:${directPort}
`,
  )
  const { pid } = host.spawn(['haproxy', '-db', '-f', file], { daemon: `haproxy-${port}` })
  await waitFor(name, async () => (await shell(host, `ss -Hltn sport = :${port}`)) !== '' || undefined, {
    timeoutMs: 10_000,
  })
  return { name, pid: pid!, address: host.address, port }
}

const [rounds, gigabytes] = [positive('rounds'), positive('gigabytes')]
const unavailable = await whyNoDirectLab('haproxy', 'taskset')
if (unavailable !== '') throw new Error(unavailable)
const labName = `dsrb${process.pid}`
try {
  const direct = await DirectLab.create(labName, gigabytes * gigabyte, 'single')
  const { lab } = direct
  await lab.cluster.start({ document: directDocument(lab, { members: ['backend1'] }) })
  await direct.waitForOutcomes(['backend1'])
  const node = lab.node('node1')
  // HAProxy has a host of its own, so that it pays neither for Haechi's packet filter nor for the eBPF program.
  const proxyHost = lab.host('backend3')
  const systems: System[] = [
    { name: 'Haechi, forward: direct', pid: node.heartPid()!, address: lab.plan.vip, port: directPort },
    await startHaproxy(lab, proxyHost, 'HAProxy, mode tcp', 9001, ''),
    await startHaproxy(lab, proxyHost, 'HAProxy, mode tcp with splice', 9002, 'option splice-response'),
  ]
  for (const host of [node.host, proxyHost]) {
    await steer(host.namespace, 'eth0', balancerCore)
    await steer(lab.plan.bridge, host.name, otherCore)
  }
  pin([process.pid, ...lab.processes.living().flatMap(({ pid }) => processTree(pid))], otherCore)
  const background = await measure(() => delay(2000))

  const samples = systems.map(() => [] as { wallMs: number; busyMs: number }[])
  // Round 0 warms up and fills the page cache.
  for (let round = 0; round <= rounds; round++) {
    for (const [index, { name, pid, address, port }] of systems.entries()) {
      pin(processTree(pid), balancerCore)
      const sample = await measure(async () => {
        const bytes = await direct.download(address, port)
        if (bytes !== gigabytes * gigabyte) throw new Error(`${name}: the download ended after ${bytes} bytes`)
      })
      pin(processTree(pid), otherCore)
      if (round > 0) samples[index]!.push(sample)
    }
  }

  const rows = systems.map(({ name }, index) => {
    const costs = samples[index]!.map(({ busyMs }) => Math.round(busyMs / gigabytes))
    const seconds = median(samples[index]!.map(({ wallMs }) => wallMs)) / 1000
    return {
      system: name,
      cpu_ms_per_gb: median(costs),
      least: Math.min(...costs),
      most: Math.max(...costs),
      gbit_per_s: Math.round((gigabytes * 80) / seconds) / 10,
    }
  })
  const backgroundPercent = Math.round((100 * background.busyMs) / background.wallMs)
  const [ratio, spliceRatio] = rows.slice(1).map((row) => rows[0]!.cpu_ms_per_gb / row.cpu_ms_per_gb) as [
    number,
    number,
  ]
  console.table(rows)
  console.log(`CPU time is the non-idle time of the balancer's core, kernel included. Median of ${rounds} rounds.`)
  console.log(`Other load on that core before the first round: ${backgroundPercent} %`)
  console.log(`direct / HAProxy: ${ratio.toFixed(3)}, target ${targetRatio}: ${verdict(ratio <= targetRatio)}`)
  console.log(`direct / HAProxy with splice: ${spliceRatio.toFixed(3)}`)
  if (values.json !== undefined)
    writeFileSync(values.json, `${JSON.stringify({ rows, ratio, spliceRatio, backgroundPercent }, null, 2)}\n`)
} finally {
  await openLab({ name: labName }).destroy()
}
