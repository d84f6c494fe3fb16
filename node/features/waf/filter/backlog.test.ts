/** The WAF's backlog in front of a simulated engine, which takes 8 requests every 200 ms. */
import test from 'ava'
import { wafEngineDefaults } from '../values.ts'
import { Backlog, type Queued } from './backlog.ts'

const batchMs = 200
const timeoutMs = 5000
const overloadMs = 30_000

/** Offers three times the capacity, and then half of it. @returns the requests that got a verdict in time */
function simulate(clientOf: (number: number) => string) {
  const backlog = new Backlog<Queued>()
  const completed: { client: string; addedMs: number; sentMs: number }[] = []
  let count = 0
  for (let nowMs = 0; nowMs < overloadMs + 4000; nowMs += batchMs) {
    for (let i = 0; i < (nowMs < overloadMs ? 24 : 4); i++) {
      const entry = { client: clientOf(count++), bytes: 1, weight: 1, timeoutMs, deadlineMs: nowMs + timeoutMs }
      if (backlog.makeRoom(entry, wafEngineDefaults, () => undefined)) backlog.add(entry)
    }
    for (let i = 0, entry; i < 8 && (entry = backlog.next(nowMs)) !== undefined; i++) {
      backlog.take(entry)
      if (entry.deadlineMs <= nowMs) throw new Error('an expired request is inspected')
      if (entry.deadlineMs > nowMs + batchMs)
        completed.push({ client: entry.client, addedMs: entry.deadlineMs - timeoutMs, sentMs: nowMs })
    }
    for (const entry of backlog.entries) if (entry.deadlineMs <= nowMs) backlog.delete(entry)
  }
  return completed
}

test('bug: at three times the capacity no inspection is wasted, and 2 s later no request waits', (t) => {
  for (const clientOf of [() => 'one', String]) {
    const completed = simulate(clientOf)
    t.is(completed.filter(({ sentMs }) => sentMs < overloadMs).length, (8 * overloadMs) / batchMs)
    t.is(completed.filter(({ addedMs, sentMs }) => addedMs >= overloadMs + 2000 && sentMs === addedMs).length, 40)
  }
})

test('a client that overloads the engine does not delay another', (t) => {
  const other = simulate((number) => (number % 24 === 23 ? 'other' : 'large')).filter(
    ({ client }) => client === 'other',
  )
  t.is(other.filter(({ addedMs, sentMs }) => addedMs < overloadMs && sentMs === addedMs).length, overloadMs / batchMs)
})

test('bug: 60 clients that each wait for their verdict all get one, although the wait makes them late', (t) => {
  for (const clientOf of [String, (number) => (number < 40 ? 'office' : String(number))]) {
    const backlog = new Backlog<Queued>()
    const send = (client, nowMs) =>
      backlog.add({ client, bytes: 1, weight: 1, timeoutMs, deadlineMs: nowMs + timeoutMs })
    for (let number = 0; number < 60; number++) send(clientOf(number), 0)
    for (let nowMs = 0; nowMs < overloadMs; nowMs += batchMs / 8) {
      const entry = backlog.next(nowMs)!
      backlog.take(entry)
      send(entry.client, nowMs)
    }
    t.is([...backlog.entries].filter(({ deadlineMs }) => deadlineMs <= overloadMs).length, 0)
  }
})

test('at three times the capacity, no inspection begins just before its client gives up', (t) => {
  for (const patienceMs of [2000, 3000]) {
    const backlog = new Backlog<Queued & { leavesMs: number }>()
    let wasted = 0
    for (let nowMs = 0; nowMs < overloadMs; nowMs += 10) {
      const times = { timeoutMs, deadlineMs: nowMs + timeoutMs, leavesMs: nowMs + patienceMs }
      backlog.add({ client: String(nowMs), bytes: 1, weight: 1, ...times })
      const [oldest] = backlog.entries
      if (oldest.leavesMs <= nowMs) {
        backlog.recordGiveUp(oldest, nowMs)
        backlog.delete(oldest)
      }
      if (nowMs % 30 !== 0) continue
      const entry = backlog.next(nowMs)!
      backlog.take(entry)
      if (nowMs > timeoutMs && entry.leavesMs < nowMs + batchMs) wasted++
    }
    t.is(wasted, 0)
  }
})
