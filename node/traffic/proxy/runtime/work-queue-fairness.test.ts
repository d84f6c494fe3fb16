/** A saturated worker in simulated time, on which each start takes 5 ms. */
import test from 'ava'
import * as fc from 'fast-check'
import { inputCount } from '../../../../testing/input-count.ts'
import { KeyHash } from '../shared/rate-table.ts'
import { WorkQueue, WorkScheduler } from './work-queue.ts'

const costMs = 5
const addressOf = (group: number, index: number): string => `10.${group}.${index >> 8}.${index & 255}`

function worker() {
  const clock = { nowMs: 0 }
  const queue = new WorkQueue(Object.assign(new WorkScheduler(clock, new KeyHash(1, 2)), { schedule: () => undefined }))
  const due = new Map<number, (() => void)[]>()
  const after = (delayMs, action) => due.set(clock.nowMs + delayMs, [...(due.get(clock.nowMs + delayMs) ?? []), action])
  const send = (address, timeoutMs, done) => {
    const sentMs = clock.nowMs
    const end = (isServed) => (queue.leave(ticket), done(clock.nowMs - sentMs, isServed))
    const ticket = queue.enter({ start: () => end(true), evict: () => end(false) }, address)
    queue.wait(ticket)
    if (timeoutMs < Infinity) after(timeoutMs, () => ticket.stage === 'waiting' && end(false))
  }
  const step = () => {
    clock.nowMs += costMs
    for (const action of due.get(clock.nowMs) ?? []) action()
    return queue.startNext()
  }
  return { clock, send, step }
}

/** Each client sends one request after the other for a minute. @returns the longest wait of each group */
function longestWaitsMs(groups: { clients: number; isShared?: boolean; timeoutMs?: number }[]): number[] {
  const { clock, send, step } = worker()
  const longest = groups.map(() => 0)
  for (const [group, { clients, isShared, timeoutMs = Infinity }] of groups.entries()) {
    const visit = (address) =>
      send(address, timeoutMs, (waitedMs) => {
        longest[group] = Math.max(longest[group], waitedMs)
        if (clock.nowMs < 60_000) visit(address)
      })
    for (let index = 0; index < clients; index++) visit(addressOf(group, isShared ? 0 : index))
  }
  while (step());
  return longest
}

test('nobody starves: a wait is bounded by the own line and the number of lines, whatever the others send', async (t) => {
  const sizes = fc.array(fc.integer({ min: 17, max: 1000 }), { minLength: 1, maxLength: 4 })
  const property = fc.property(fc.integer({ min: 1, max: 400 }), sizes, (visitors, offices) => {
    const groups = [{ clients: visitors }, ...offices.map((clients) => ({ clients, isShared: true }))]
    const [common, ...own] = longestWaitsMs(groups).map((waitMs) => waitMs / costMs)
    const commonBound = 2 * (visitors + 16 * offices.length)
    const ownBound = (index) => commonBound + offices.length * (2 * offices[index] + visitors)
    return common <= commonBound && own.every((starts, index) => starts <= ownBound(index))
  })
  await t.notThrowsAsync(
    fc.assert(property, { numRuns: inputCount(100), seed: Number(process.env['HAECHI_SEED'] ?? 1) }),
  )
})

test('bug: 60 clients behind one address wait about as long as 200 with an address each', (t) => {
  const waits = longestWaitsMs([{ clients: 200 }, { clients: 60, isShared: true }])
  t.true(Math.max(...waits) <= 1.5 * 260 * costMs, String(waits))
})

test('one address with 1,000 connections at most triples the waits of others, also if it gives up', (t) => {
  const others = [{ clients: 200 }, { clients: 60, isShared: true }]
  const before = longestWaitsMs(others)
  for (const timeoutMs of [Infinity, 3000]) {
    const after = longestWaitsMs([...others, { clients: 1000, isShared: true, timeoutMs }])
    for (const group of [0, 1]) t.true(after[group] <= 3 * before[group], `${before} before, ${after} after`)
  }
})

test('bug: a few clients that keep giving up do not starve the patient ones', (t) => {
  const [patientMs] = longestWaitsMs([{ clients: 200 }, { clients: 5, timeoutMs: 600 }])
  t.true(patientMs <= 2 * 600 + 2 * 200 * costMs, String(patientMs))
})

test('at three times the capacity, over 95 % of the starts leave their client 100 ms for the response', (t) => {
  for (const addresses of [1, 10, 40, 50, 60, 200]) {
    const { send, step } = worker()
    let useful = 0
    const done = (waitedMs, isServed) => (useful += Number(isServed && waitedMs <= 1900))
    for (let count = 1; count <= 3 * 4000; count++) {
      send(addressOf(0, count % addresses), 2000, done)
      if (count % 3 === 0) step()
    }
    t.true(useful > 0.95 * 4000, `${useful} from ${addresses} addresses`)
  }
})
