/** Entry point of the health-check thread: a `ProbeScheduler` behind a message port. */
import { flushCompileCache } from 'node:module'
import { parentPort, workerData } from 'node:worker_threads'
import { lowerThisThread } from '../../proxy/worker/thread-priority.ts'
import type { JobKey, Report } from '../orders.ts'
import type { ProbeResult } from '../probe/target.ts'
import { ProbeScheduler } from '../scheduler.ts'
import type { FromThread, ThreadData, ToThread } from './messages.ts'
import { Outbox } from './outbox.ts'

const data = workerData as ThreadData
const port = parentPort!
const send = (message: FromThread): void => port.postMessage(message)
const outbox = new Outbox((reports) => send({ kind: 'reports', reports }))
/** By serial. The main thread responds to each, cancelled or not. */
const followUps = new Map<number, (result: ProbeResult) => void>()

function followUp({ id, serial }: JobKey, result: ProbeResult, signal: AbortSignal): Promise<ProbeResult> {
  send({ kind: 'follow-up', job: { id, serial }, result })
  signal.addEventListener('abort', () => send({ kind: 'cancel-follow-up', serial }))
  return new Promise((resolve) => followUps.set(serial, resolve))
}

async function createScheduler(): Promise<ProbeScheduler> {
  const owner = { durationsMs: new Int32Array(data.durations), report: (one: Report) => outbox.add(one), followUp }
  if (process.platform === 'linux') {
    try {
      const { EpollProber } = await import('./epoll-prober.ts')
      return new ProbeScheduler(owner, data, (now, finish) => new EpollProber(data.sockets, now, finish))
    } catch (error) {
      send({ kind: 'warning', text: `health checks cannot use epoll and will need more CPU: ${String(error)}` })
    }
  }
  return new ProbeScheduler(owner, data)
}

const scheduler = await createScheduler()
flushCompileCache() // Frees this thread's copies of the cached code.
lowerThisThread()
setInterval(() => Atomics.add(data.heartbeat, 0, 1), 1000)

port.on('message', (message: ToThread) => {
  switch (message.kind) {
    case 'update':
      scheduler.update(message.orders, message.cancelled, 1000 * (process.uptime() - message.sentSeconds))
      break
    case 'acknowledge':
      outbox.sendNext()
      break
    case 'followed-up':
      followUps.get(message.serial)?.(message.result)
      followUps.delete(message.serial)
      break
    case 'stop':
      scheduler.stop()
      Atomics.store(data.stopped, 0, 1)
      Atomics.notify(data.stopped, 0)
      process.exit()
  }
})
