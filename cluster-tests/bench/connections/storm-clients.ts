/**
 * The clients of the storm benchmark, in the client's namespace: `storm-clients.ts HOST PORT COUNT resume|full`.
 * It sends `ready` to its parent when all are connected, gets the time of the power-off, and sends a `StormResult`.
 */
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { monotonicMs } from '../../drills/measure/clock.ts'
import { percentile } from '../balancing/workload.ts'
import { Client, establish, keepAliveRequest, repeat } from './client.ts'
import { fullHello, type Hello } from './tls-session.ts'

/** Times count from the power-off. */
export interface StormResult {
  readonly served: number
  readonly resumed: number
  /** Clients whose new connection was refused, was closed or got an error status, at least once. */
  readonly turnedAway: number
  /** When the last client learned that its old connection was lost. */
  readonly lastResetMs: number
  readonly firstMs: number
  readonly medianMs: number
  readonly lastMs: number
  readonly clientCpuMs: number
}

const [host, port, count, mode] = process.argv.slice(2)
const target = { host: host!, port: Number(port) }
const deadlineMs = 30_000
const retryPauseMs = 500

const clients = await repeat(Number(count), () => establish(target, fullHello))
const hellos = clients.map(({ tls }) => (mode === 'resume' ? tls!.nextHello() : fullHello))
process.send!('ready')
const [powerOffMs] = (await once(process, 'message')) as [number]
const elapsedMs = (): number => monotonicMs() - powerOffMs
const remainingMs = (): number => Math.max(0, deadlineMs - elapsedMs())
const cpuBefore = process.cpuUsage()
const servedMs: number[] = []
const totals = { resumed: 0, turnedAway: 0, lastResetMs: 0 }

async function reconnect(old: Client, hello: Hello): Promise<void> {
  // TCP retransmits this request until the new holder resets the connection.
  if ((await old.send(keepAliveRequest, remainingMs())) === 200) throw new Error('the old holder still responds')
  totals.lastResetMs = elapsedMs()
  for (let attempt = 0; remainingMs() > 0; attempt++) {
    const client = new Client(target, hello)
    const outcome = await client.send(keepAliveRequest, remainingMs())
    if (outcome === 200) {
      if (client.tls!.isResumed) totals.resumed++
      return void servedMs.push(elapsedMs())
    }
    if (attempt === 0 && outcome !== 'timeout') totals.turnedAway++
    client.close()
    await sleep(retryPauseMs)
  }
}

await Promise.all(clients.map((client, index) => reconnect(client, hellos[index]!)))
const { user, system } = process.cpuUsage(cpuBefore)
process.send!({
  ...totals,
  served: servedMs.length,
  firstMs: percentile(servedMs, 0),
  medianMs: percentile(servedMs, 0.5),
  lastMs: percentile(servedMs, 1),
  clientCpuMs: (user + system) / 1000,
} satisfies StormResult)
