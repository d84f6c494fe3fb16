/** Receive windows on a simulated path, in steps of one millisecond. */
import test from 'ava'
import { ReceiveWindow } from './receive-window.ts'
import { WindowBudget } from './window-budget.ts'

const mib = 2 ** 20
/** 300 Mbit/s, in bytes per millisecond. */
const line = 37_500
let nowMs = 0
test.before(() => void (performance.now = () => nowMs))
test.after.always(() => void delete performance.now)

function open(budget, roundTripMs, address = '192.0.2.1', hopRoundTripMs = 0) {
  const path = { shortestRoundTripMs: Infinity, hopRoundTripMs, minWindow: 16_384 }
  const window = new ReceiveWindow(budget, path, Buffer.from(address))
  const updates = Array.from({ length: roundTripMs }, () => 0)
  let usable = 65_535
  return {
    window,
    credit: usable,
    buffered: 0,
    /** @returns the consumed bytes per millisecond */
    run(ms, consumerRate = Infinity, senderRate = line) {
      let total = 0
      for (const endMs = nowMs + ms; nowMs < endMs; nowMs++) {
        usable += updates.shift()
        const sent = Math.min(usable, senderRate)
        usable -= sent
        window.received((this.credit -= sent))
        const consumed = Math.min(consumerRate, this.buffered + sent)
        window.buffer((this.buffered += sent - consumed))
        updates.push(window.renew(this.credit, this.buffered, false))
        this.credit += updates.at(-1)
        total += consumed
      }
      return total / ms
    },
  }
}

function grown(budget, address) {
  const stream = open(budget, 100, address)
  stream.run(1200)
  return stream
}

function idle(budget) {
  budget.sweep(nowMs, false)
  budget.sweep((nowMs += 1000), false)
}

for (const roundTripMs of [1, 3, 20, 100, 300])
  test.serial(`a stream fills a line of 300 Mbit/s at ${roundTripMs} ms within six round trips`, (t) => {
    const stream = open(new WindowBudget(), roundTripMs)
    stream.run(6 * roundTripMs)
    t.true(stream.run(1000) > 0.95 * line)
  })

test.serial('the window of a slow consumer does not grow', (t) => {
  const budget = new WindowBudget()
  t.is(open(budget, 50).run(5000, 50), 50)
  t.is(budget.usedBytes, 0)
})

test.serial('a window shrinks when its consumer slows down, which never waits for data', (t) => {
  const budget = new WindowBudget()
  const stream = grown(budget)
  t.true(budget.usedBytes > 8 * mib)
  t.is(stream.run(20_000, 2000), 2000)
  t.true(budget.usedBytes < 1.5 * mib)
})

test.serial('among many slow readers, a near member gets the smallest window', (t) => {
  const budget = new WindowBudget()
  for (let i = 0; i < 100; i++) open(budget, 1).run(2, 0)
  const stream = open(budget, 1)
  t.is(stream.run(10_000, 20), 20)
  t.true(stream.credit + stream.buffered <= 16_384)
})

test.serial('among many slow readers, a stream with a near hop and long samples starts small, and then grows', (t) => {
  const budget = new WindowBudget()
  for (let i = 0; i < 100; i++) open(budget, 1).run(2, 0)
  const stream = open(budget, 50, '192.0.2.2', 0.2)
  stream.run(150)
  t.true(stream.credit <= 16_384)
  stream.run(1000)
  t.is(stream.run(500), line)
})

test.serial('stalled streams from one IPv6 network take a quarter of the budget, and slow nobody else', (t) => {
  const budget = new WindowBudget()
  for (let i = 1; i < 50; i++) grown(budget, `2001:db8::${i}`).run(500, 0)
  idle(budget)
  t.true(budget.usedBytes > 32 * mib && budget.usedBytes <= 64 * mib)
  t.is(grown(budget).run(500), line)
})

test.serial('many clients stay within the budget, and return all of it', (t) => {
  const budget = new WindowBudget()
  const streams = Array.from({ length: 100 }, (_, i) => grown(budget, `192.0.2.${i}`))
  t.true(budget.usedBytes > 128 * mib && budget.usedBytes <= 256 * mib)
  for (const { window } of streams) window.release()
  t.deepEqual([budget.usedBytes, budget.buffering, budget.active.size], [0, 0, 0])
})

test.serial('idle streams are not charged, and what they buffer later is limited for each client', (t) => {
  const budget = new WindowBudget()
  const [other, ...streams] = Array.from({ length: 20 }, (_, i) => {
    const stream = grown(budget, i === 0 ? '192.0.2.9' : undefined)
    idle(budget)
    return stream
  })
  t.is(budget.usedBytes, 0)
  for (const { window, credit } of streams) if (!window.buffer(credit)) window.release()
  t.true(budget.usedBytes > 64 * mib && budget.usedBytes <= 128 * mib)
  t.true(other.window.buffer(other.credit))
})

test.serial('no window grows while memory is short', (t) => {
  const budget = new WindowBudget()
  budget.sweep(nowMs, true)
  t.true(grown(budget).run(500) > 0)
  t.is(budget.usedBytes, 0)
})

test.serial(
  'bug: an overdrawn worker resets a stream of its largest user, not the one that buffers next',
  async (t) => {
    const budget = new WindowBudget()
    const evicted: number[] = []
    for (const [i, size] of [100, 112, 100, 100, 100, 2].entries()) {
      const { window } = open(budget, 1, `192.0.2.${i}`)
      window.onEvicted = () => void evicted.push(size)
      t.true(window.buffer(size * mib))
      t.true(budget.usedBytes <= 512 * mib)
    }
    t.false(open(budget, 1, '192.0.2.9').window.buffer(120 * mib))
    await Promise.resolve()
    t.deepEqual(evicted, [112])
  },
)
