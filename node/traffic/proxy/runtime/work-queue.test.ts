import { setImmediate } from 'node:timers/promises'
import test from 'ava'
import { KeyHash } from '../shared/rate-table.ts'
import { WorkQueue, WorkScheduler } from './work-queue.ts'

/** A worker on which each handshake takes `costMs`. */
function worker(limit = 1000, costMs = 0) {
  const clock = { nowMs: 0, exactMs: 0 }
  const scheduler = new WorkScheduler(clock, new KeyHash(1, 2), () => clock.exactMs)
  const listener = () => Object.assign(new WorkQueue(scheduler), { limit })
  const queue = listener()
  const [started, evicted] = [[], []]
  const connect = (name, address = '192.0.2.1', to = queue) => {
    const start = () => (started.push(name), (clock.exactMs += costMs))
    const ticket = to.enter({ start, evict: () => (evicted.push(name), to.leave(ticket)) }, address)
    return ticket
  }
  const hello = (name, address, to = queue) => {
    const ticket = connect(name, address, to)
    to.wait(ticket)
    return ticket
  }
  /** The handshakes that start within two turns, at this time. */
  const at = async (nowMs) => {
    clock.nowMs = nowMs
    queue.wake()
    await setImmediate()
    await setImmediate()
    return started.splice(0)
  }
  return { clock, queue, listener, started, evicted, connect, hello, at }
}

test('a turn starts handshakes for a millisecond, or for half of the time that other work took', async (t) => {
  const { clock, hello, started, at } = worker(1000, 0.5)
  for (let n = 0; n < 200; n++) hello(n)
  t.deepEqual(await at(0), [0, 1])
  const perTurn = []
  for (const othersMs of [0, 8, 60, 1000]) {
    clock.exactMs += othersMs
    await setImmediate()
    perTurn.push(started.splice(0).length)
  }
  t.deepEqual(perTurn, [2, 8, 60, 100])
})

test('at the limit, clients wait for a free slot, and one that has left is not started', async (t) => {
  const { queue, hello, evicted, at } = worker(1)
  const [first, gone] = ['first', 'gone', 'last'].map((name) => hello(name))
  t.deepEqual(await at(0), ['first'])
  queue.leave(gone)
  queue.leave(first)
  t.deepEqual([await at(100), evicted], [['last'], []])
})

test('an idle handshake gives way after 3 s, and after 1 s if its client has most slots', async (t) => {
  const { hello, evicted, at } = worker(4)
  for (const n of [1, 2, 3, 4, 5]) hello(n)
  t.deepEqual([await at(0), await at(2900), await at(3000), evicted], [[1, 2, 3, 4], [], [5], [1]])
  const shared = worker(4)
  for (const n of [1, 2, 3, 4]) shared.hello(n)
  shared.hello('other', '192.0.2.2')
  t.deepEqual([await shared.at(0), await shared.at(900), await shared.at(1000)], [[1, 2, 3, 4], [], ['other']])
})

test('silent connections take no slot, and give way to new ones', async (t) => {
  const { queue, connect, hello, evicted, at } = worker(2)
  for (const n of [1, 2, 3]) connect(n)
  hello('prompt')
  t.deepEqual([await at(0), queue.shed(), evicted], [['prompt'], false, []])
  await at(3000)
  connect(4)
  t.deepEqual([queue.shed(), evicted], [true, [1, 2]])
})

test('a client with many handshakes, also from one /64, takes turns with other clients and listeners', async (t) => {
  const { hello, listener, at } = worker()
  for (let n = 1; n <= 200; n++) hello(n, `2001:db8::${n}`)
  hello('other client', '2001:db8:0:1::1')
  hello('other listener', '192.0.2.1', listener())
  const order = await at(0)
  t.deepEqual([order.indexOf('other listener'), order.indexOf('other client'), order.length], [1, 32, 202])
})

test('at the connection limit, only waiting handshakes beyond 128 of one client give way', (t) => {
  const { clock, queue, hello, evicted } = worker()
  const tickets = Array.from({ length: 130 }, (_, index) => hello(index + 1))
  queue.start(tickets[128])
  clock.nowMs = 1000
  t.deepEqual([queue.shed(), queue.shed(), evicted], [true, false, [130]])
})

test('patient clients are served in order, and the newest first once one has given up', async (t) => {
  const { clock, queue, hello, at } = worker()
  for (const name of ['old', 'new']) hello(name)
  t.deepEqual(await at(5000), ['old', 'new'])
  const [gone] = ['gone', 'old', 'new'].map((name) => hello(name))
  clock.nowMs = 6000
  queue.leave(gone)
  t.deepEqual(await at(6000), ['new', 'old'])
})
