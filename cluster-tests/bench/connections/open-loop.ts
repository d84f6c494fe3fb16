/** Load that does not slow down with the server, and established clients that measure latency beside it. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Latencies, type Summary } from '../proxy/latencies.ts'
import { keepAliveRequest, type Client, type Outcome } from './client.ts'

export interface Attempt {
  readonly startMs: number
  readonly endMs: number
  readonly outcome: Outcome
}

/**
 * Starts calls at even intervals. If this process cannot keep up, there are fewer.
 * @returns the calls as soon as the time is over, although some have not ended
 */
export async function offer(
  call: () => Promise<Outcome>,
  perSecond: number,
  seconds: number,
): Promise<Promise<Attempt>[]> {
  const attempts: Promise<Attempt>[] = []
  const fromMs = performance.now()
  for (let elapsedMs = 0; elapsedMs < seconds * 1000; elapsedMs = performance.now() - fromMs) {
    while (attempts.length < (elapsedMs * perSecond) / 1000) {
      const startMs = performance.now()
      attempts.push(call().then((outcome) => ({ startMs, endMs: performance.now(), outcome })))
    }
    await sleep(1)
  }
  return attempts
}

/** Each client sends a request once a second. `failed` counts the clients that had a failure. */
export async function poll(clients: readonly Client[], seconds: number): Promise<Summary> {
  const latencies = new Latencies()
  const fromMs = performance.now()
  const run = async (client: Client, index: number): Promise<void> => {
    for (let dueMs = (1000 * index) / clients.length; dueMs < seconds * 1000; dueMs += 1000) {
      await sleep(Math.max(0, fromMs + dueMs - performance.now()))
      const startMs = performance.now()
      const outcome = await client.send(keepAliveRequest)
      latencies.add(performance.now() - startMs)
      if (outcome !== 200) return void latencies.failed++
      // Requests that were due during the wait are skipped, or they would be measured after the load has ended.
      dueMs += 1000 * Math.floor((performance.now() - startMs) / 1000)
    }
  }
  await Promise.all(clients.map(run))
  return latencies.summary()
}
