/** The thread that reads log lines from the rings, and passes them to a sender for each collector. */
import { parentPort, workerData } from 'node:worker_threads'
import { LineRing } from '../../../observe/rings/line-ring.ts'
import { lowerThisThread } from '../../../traffic/proxy/worker/thread-priority.ts'
import { syslogMessages } from '../messages/en.ts'
import { endpointOf } from '../values.ts'
import { accessBatch, systemBatch, type Batch } from './format.ts'
import { Sender } from './sender.ts'
import type { FromSender, SenderData, Target, ToSender } from './thread-messages.ts'

const readEveryMs = 50
const statusEveryMs = 500
const flushMs = 1500
/** That is one whole ring, so that a busy worker cannot keep the thread from sending. */
const piecesPerRead = 16

const { nodeId, access, system } = workerData as SenderData
const piece = Buffer.allocUnsafeSlow(256 * 1024)
const sources = [system, ...access].map((buffer) => {
  const ring = new LineRing(buffer)
  const log: Batch['log'] = buffer === system ? 'system' : 'access'
  return { log, ring, dropped: ring.dropped }
})
let senders: readonly Sender[] = []

const post = (message: FromSender): void => parentPort!.postMessage(message)

function batchesOf(log: Batch['log'], data: Buffer): Batch[] {
  if (log === 'access') return [accessBatch(data, Date.now())]
  return data
    .toString()
    .trimEnd()
    .split('\n')
    .map((line) => systemBatch(line, Date.now()))
}

function readRings(): void {
  if (senders.length === 0) return
  for (const source of sources) {
    const { log, ring } = source
    for (let count = 0; count < piecesPerRead && !ring.empty; count++) {
      for (const batch of batchesOf(log, piece.subarray(0, ring.read(piece))))
        for (const sender of senders) sender.add(batch)
    }
    const dropped = (ring.dropped - source.dropped) >>> 0
    source.dropped += dropped
    if (dropped > 0) for (const sender of senders) sender.countDropped(log, dropped)
  }
}

/** A collector keeps its queues when either its name or its endpoint changes. */
function configure(targets: readonly Target[]): void {
  const removed = new Set(senders.filter((sender) => !targets.some(({ name }) => name === sender.target.name)))
  senders = targets.map((target) => {
    const sender =
      senders.find((one) => one.target.name === target.name) ??
      [...removed].find((one) => endpointOf(one.target) === endpointOf(target)) ??
      new Sender(nodeId, target)
    removed.delete(sender)
    sender.configure(target)
    return sender
  })
  for (const sender of removed) void sender.stop(flushMs)
}

async function receive(message: ToSender): Promise<void> {
  if (message.type === 'targets') return configure(message.targets)
  if (message.type === 'audit') {
    const error = await senders.find(({ target }) => target.name === message.name)?.deliver(message.entries)
    return post({ type: 'audit', id: message.id, error: error ?? syslogMessages.closed() })
  }
  readRings()
  await Promise.all(senders.map((sender) => sender.stop(flushMs)))
  process.exit(0)
}

lowerThisThread()
parentPort!.on('message', (message: ToSender) => void receive(message))
setInterval(readRings, readEveryMs)
setInterval(() => post({ type: 'status', collectors: senders.map((sender) => sender.status()) }), statusEveryMs)
