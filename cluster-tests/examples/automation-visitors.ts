/**
 * Clients that never retry: `node automation-visitors.ts URL HOST`. Each request has a connection of its own, and one in
 * ten takes 2 s, so that a drain has something to wait for. When standard input ends, it prints all results as JSON.
 */
import { once } from 'node:events'
import { fetchOnce } from '../e2e/dev-cluster.ts'

export interface Visit {
  readonly startEpochMs: number
  readonly endEpochMs: number
  /** The status, or the error. */
  readonly result: number | string
}

const [url, host = ''] = process.argv.slice(2)
const visits: Promise<Visit>[] = []

async function visit(path: string): Promise<Visit> {
  const startEpochMs = Date.now()
  const result = await fetchOnce(url + path, { headers: { host }, timeoutMs: 10_000 }).then(
    ({ status }) => status,
    (error: Error) => error.message,
  )
  return { startEpochMs, endEpochMs: Date.now(), result }
}

const timer = setInterval(() => visits.push(visit(visits.length % 10 === 9 ? '/slow?ms=2000' : '/')), 20)
await once(process.stdin.resume(), 'end')
clearInterval(timer)
process.stdout.write(JSON.stringify(await Promise.all(visits)))
