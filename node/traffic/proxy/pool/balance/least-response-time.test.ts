import test from 'ava'
import * as fc from 'fast-check'
import { faded, leastResponseTime, peakEwma } from './least-response-time.ts'

const us = fc.integer({ min: 1, max: 60_000_000 })
const age = fc.integer({ min: 0, max: 200_000 })

test('a slower response raises the estimate at once, and a faster one lowers it gradually', (t) => {
  t.is(peakEwma(0, 0, 5000), 5000)
  t.is(peakEwma(1000, 5, 80_000), 80_000)
  t.is(peakEwma(80_000, 0, 1000), 80_000)
  const later = peakEwma(80_000, 10_000, 1000)
  t.true(later > 1000 && later < 80_000 / 2, String(later))
})

test('the average stays between the old estimate and the new sample, and never below the decayed peak', async (t) => {
  await fc.assert(
    fc.property(us, age, us, (before, ageMs, sample) => {
      const next = peakEwma(before, ageMs, sample)
      const left = before * Math.exp(-ageMs / 10_000)
      return next >= Math.floor(left) && next >= Math.min(sample, before) && next <= Math.max(before, sample)
    }),
  )
  t.pass()
})

// Bug: with a table in steps of 100 ms, responses every 10 ms never made a peak fade.
test('bug: a peak fades however short the times between responses are', (t) => {
  let latency = peakEwma(0, 0, 1_000_000)
  for (let ms = 0; ms < 60_000; ms += 10) latency = peakEwma(latency, 10, 1000)
  t.true(latency < 5000, String(latency))
})

test('the latency of an unused member decays, so that it is tried again', async (t) => {
  await fc.assert(
    fc.property(us, age, age, (latency, a, b) => faded(latency, Math.max(a, b)) <= faded(latency, Math.min(a, b))),
  )
  t.is(faded(1000, 0), 1000)
  t.true(faded(1_000_000, 69_000) < 1100)
  t.is(faded(1_000_000, 200_000), 0)
  t.is(faded(1_000_000, -2_000_000_000), 0)
})

test('the member with the lowest latency times load per weight is picked', async (t) => {
  await fc.assert(
    fc.property(
      fc.array(fc.record({ weight: fc.nat(8), busy: fc.nat(40), latency: us }), { minLength: 1, maxLength: 10 }),
      fc.nat(9),
      fc.array(fc.nat(9), { maxLength: 4 }),
      (members, start, excluded) => {
        const usable = (member: number): boolean => members[member]!.weight > 0 && !excluded.includes(member)
        const cost = (member: number): number =>
          (members[member]!.latency * (members[member]!.busy + 1)) / members[member]!.weight
        const picked = leastResponseTime(
          members.map(({ weight }) => weight),
          (member) => members[member]!.busy,
          (member) => members[member]!.latency,
          start % members.length,
          excluded,
        )
        const left = members.map((_, member) => member).filter(usable)
        return left.length === 0
          ? picked === -1
          : usable(picked) && left.every((member) => cost(picked) <= cost(member))
      },
    ),
  )
  t.pass()
})

test('an unmeasured member gets one request, and no more until it responds', (t) => {
  const pick = (busy: readonly number[]): number =>
    leastResponseTime(
      [1, 1],
      (member) => busy[member]!,
      (member) => (member === 0 ? 2000 : 0),
      0,
      [],
    )
  t.is(pick([0, 0]), 1)
  t.is(pick([3, 1]), 0)
  t.is(
    leastResponseTime(
      [1, 1],
      () => Infinity,
      () => 0,
      0,
      [],
    ),
    -1,
  )
})

test('a slow member gets a small part of the traffic, and its share back when it is fast again', (t) => {
  const active = [0, 0, 0]
  const latency = [1000, 1000, 1000]
  const stamp = [0, 0, 0]
  const served = [0, 0, 0]
  // One request each millisecond; each member responds after its latency. Member 2 is slow for 20 seconds.
  const ends: { at: number; member: number; took: number }[] = []
  let part = 0
  for (let now = 0; now < 120_000; now++) {
    while (ends.length > 0 && ends[0]!.at <= now) {
      const { member, took } = ends.shift()!
      active[member]!--
      latency[member] = peakEwma(latency[member]!, now - stamp[member]!, took * 1000)
      stamp[member] = now
    }
    const member = leastResponseTime(
      [1, 1, 1],
      (at) => active[at]!,
      (at) => faded(latency[at]!, now - stamp[at]!),
      now % 3,
      [],
    )
    const took = member === 2 && now < 20_000 ? 200 : 2
    active[member]!++
    served[member]!++
    ends.push({ at: now + took, member, took })
    ends.sort((a, b) => a.at - b.at)
    if (now === 19_999) {
      part = served[2]! / 20_000
      served.fill(0)
    }
    if (now === 90_000) served.fill(0)
  }
  t.true(part < 0.02, `while slow: ${part}`)
  t.true(served[2]! / 30_000 > 0.2, `afterwards: ${served[2]! / 30_000}`)
})

test('bug: a sample from a worker whose clock is slightly ahead is still valid', (t) => {
  t.is(faded(5000, -1), 5000)
  t.is(faded(5000, -150), 5000)
  t.is(peakEwma(5000, -150, 1000), 5000)
  // A wrapped clock makes the sample count as very old.
  t.is(faded(5000, -2_000_000_000), 0)
  t.is(peakEwma(5000, -2_000_000_000, 1000), 1000)
})
