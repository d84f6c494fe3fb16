/**
 * `node users.ts OPTIONS_JSON`: the users behind one address. It prints `ready` when they have started. On SIGTERM, it
 * waits for the requests in flight and prints its scores as JSON.
 */
import { createHash, randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { Client, Protocol, Target } from './calls.ts'
import { http3Client } from './http3-client.ts'
import { emptyScore, record, type Score } from './score.ts'
import { grpcClient, http1Client, http2Client } from './tcp-clients.ts'

export interface UsersOptions extends Target {
  readonly group: string
  readonly habits: readonly HabitName[]
  readonly protocols: readonly Protocol[]
  readonly seed: number
}

interface Habit {
  /** For each protocol. HTTP/3 has one, because each of its visits costs a process. */
  readonly users: number
  readonly method: 'GET' | 'POST'
  readonly requests: number
  readonly bytes: number
  /** The range of the pause before each visit, which is drawn log-uniformly. */
  readonly thinkMs: readonly [number, number]
  readonly reconnects?: boolean
}

export type HabitName = 'page' | 'form' | 'first visit' | 'download' | 'slow download'

const habits: Readonly<Record<HabitName, Habit>> = {
  page: { users: 1, method: 'GET', requests: 40, bytes: 2000, thinkMs: [2000, 6000] },
  form: { users: 5, method: 'POST', requests: 1, bytes: 200, thinkMs: [50, 5000] },
  'first visit': { users: 1, method: 'POST', requests: 1, bytes: 200, thinkMs: [200, 1000], reconnects: true },
  download: { users: 1, method: 'GET', requests: 1, bytes: 200_000, thinkMs: [2000, 6000] },
  'slow download': { users: 1, method: 'GET', requests: 1, bytes: 300_000, thinkMs: [50, 500] },
}
const clients = { 'HTTP/1.1': http1Client, 'HTTP/2': http2Client, 'HTTP/3': http3Client, gRPC: grpcClient }
/** A request that is still unprocessed after this many attempts has failed. */
const maxAttempts = 3

const options = JSON.parse(process.argv[2]!) as UsersOptions
const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6
const stopping = new AbortController()
process.on('SIGTERM', () => stopping.abort())

async function visit(
  client: Client,
  name: HabitName,
  thinkMs: number,
  previousMs: number,
  score: Score,
): Promise<void> {
  const { method, requests, bytes } = habits[name]
  const sentMs = nowMs() + thinkMs
  let paths = Array.from({ length: requests }, () => `/${bytes}/${randomUUID()}`)
  for (let attempt = 1; paths.length > 0; attempt++) {
    const outcomes = await client.send(method, paths, attempt === 1 ? thinkMs : 0)
    const request = { habit: name, bytes, previousMs, sentMs, doneMs: nowMs(), mayResend: attempt < maxAttempts }
    paths = paths.filter((_, index) => record(score, request, outcomes[index]!) === 'resend')
  }
}

async function runUser(name: HabitName, user: number, score: Score): Promise<void> {
  const client = clients[score.protocol](options)
  const {
    thinkMs: [least, most],
    reconnects = false,
  } = habits[name]
  let previousMs = nowMs()
  for (let count = 0; !stopping.signal.aborted; count++) {
    const key = [options.seed, score.group, score.protocol, name, user, count].join()
    const random = createHash('sha256').update(key).digest().readUInt32LE() / 2 ** 32
    const thinkMs = Math.round(least * (most / least) ** random)
    if (reconnects) {
      client.close()
      await delay(thinkMs)
    }
    const idleMs = reconnects ? 0 : thinkMs
    const sentMs = nowMs() + idleMs
    await visit(client, name, idleMs, previousMs, score)
    previousMs = sentMs
  }
}

const scores = options.protocols.map((protocol) => emptyScore(options.group, protocol))
const users = scores.flatMap((score) =>
  options.habits.flatMap((name) => {
    const length = score.protocol === 'HTTP/3' ? 1 : habits[name].users
    return Array.from({ length }, (_, user) => runUser(name, user, score))
  }),
)
console.log('ready')
await Promise.all(users)
process.stdout.write(`scores ${JSON.stringify(scores)}\n`, () => process.exit())
