/**
 * The clients of the placement drill, in the client's namespace. Every request opens a new connection and fetches more
 * than one full-size packet. The program also records who claims each active-passive VIP.
 *
 * A line of standard input is an `Order` in JSON. Standard output has one `Batch` a line.
 */
import { randomUUID } from 'node:crypto'
import { connect, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import { ClaimProbe } from '../../node/operations/drills/claim-probe.ts'
import { tap } from '../lab/links.ts'
import type { ClaimSample } from '../drills/measure/analysis.ts'
import { monotonicMs } from '../drills/measure/clock.ts'
import { readAnswer } from '../drills/measure/response.ts'
import { vipAddresses } from './draw.ts'

export interface Target {
  readonly service: string
  readonly host: string
  readonly port: number
}

/** Each list replaces the one before. */
export interface Order {
  readonly requests?: readonly Target[]
  /** Each gets one connection with an endless response. */
  readonly downloads: readonly Target[]
}

export interface RequestSample {
  readonly service: string
  readonly sentMs: number
  readonly doneMs: number
  readonly isConnected: boolean
  /** The node in `Via`, empty under `forward: nat`; null if the request failed. */
  readonly node: string | null
}

export interface Batch {
  readonly requests: readonly RequestSample[]
  /** By the address of the VIP. */
  readonly claims: Readonly<Record<string, readonly ClaimSample[]>>
  /** For each download that has begun and is still open: the time since its last byte. */
  readonly silencesMs: Readonly<Record<string, number>>
  /** All requests that were sent before this time have been reported. */
  readonly completeMs: number
}

const requestEveryMs = 200
/** Long enough for one retransmitted SYN and a retransmitted segment. */
const timeoutMs = 2500
const bodyBytes = 4000
const head = `GET /bytes?count=${bodyBytes} HTTP/1.1\r\nHost: drill\r\nConnection: close\r\n\r\n`

let targets: readonly Target[] = []
const finished: RequestSample[] = []
const pending = new Set<{ readonly sentMs: number }>()

function request({ service, host, port }: Target): void {
  const sample = { service, sentMs: monotonicMs(), isConnected: false }
  pending.add(sample)
  let text = ''
  const socket = connect(port, host, () => {
    sample.isConnected = true
    socket.write(head)
  })
  const finish = (node: string | null): void => {
    if (!pending.delete(sample)) return
    clearTimeout(timer)
    socket.destroy()
    finished.push({ ...sample, doneMs: monotonicMs(), node })
  }
  const timer = setTimeout(finish, timeoutMs, null)
  socket.setEncoding('latin1').on('data', (part: string) => {
    text += part
    const headEnd = text.indexOf('\r\n\r\n')
    if (headEnd >= 0 && text.length >= headEnd + 4 + bodyBytes) finish(readAnswer(text)?.node ?? null)
  })
  socket.on('error', () => finish(null)).on('close', () => finish(null))
}

let downloads: readonly Socket[] = []
const lastBytesMs = new Map<string, number>()

function download({ service, host, port }: Target): Socket {
  const socket = connect(port, host)
  socket.write(`GET /drip?id=${randomUUID()} HTTP/1.1\r\nHost: drill\r\nConnection: close\r\n\r\n`)
  return socket
    .on('data', () => lastBytesMs.set(service, monotonicMs()))
    .on('error', () => {})
    .on('close', () => lastBytesMs.delete(service))
}

function follow(order: Order): void {
  targets = order.requests ?? targets
  for (const socket of downloads) if (!socket.destroyed) socket.resetAndDestroy()
  downloads = order.downloads.map(download)
}

createInterface({ input: process.stdin })
  .on('line', (line) => follow(JSON.parse(line) as Order))
  .on('close', () => process.exit(0))
setInterval(() => targets.forEach(request), requestEveryMs)

const probes = Object.values(vipAddresses['active-passive'])
  .flat()
  .map((vip) => ({
    vip,
    probe: new ClaimProbe({ vip, interface: tap, mac: '02:00:00:77:00:fe', maxSamples: 10_000, periodMs: 10 }),
  }))
await Promise.all(probes.map(({ probe }) => probe.ready()))
for (;;) {
  const completeMs = Math.min(monotonicMs(), ...[...pending].map(({ sentMs }) => sentMs))
  const claims = await Promise.all(
    probes.map(async ({ vip, probe }) => [vip, (await probe.take(false)).samples] as const),
  )
  const silencesMs = Object.fromEntries([...lastBytesMs].map(([service, atMs]) => [service, monotonicMs() - atMs]))
  const batch: Batch = { requests: finished.splice(0), claims: Object.fromEntries(claims), silencesMs, completeMs }
  process.stdout.write(`${JSON.stringify(batch)}\n`)
  await delay(200)
}
