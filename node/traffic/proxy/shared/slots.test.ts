import test from 'ava'
import { keptMs, keptNames, NamedSlots, type SlotUse } from './slots.ts'

const idle: SlotUse = { idle: () => true, renew: () => undefined }

test('a name keeps its slot across changes, also if it was removed for a while', (t) => {
  const slots = new NamedSlots(
    { listeners: 4, routes: 4, pools: 4, members: 4 },
    { listeners: idle, routes: idle, pools: idle, members: idle },
  )
  t.deepEqual([slots.listener('a'), slots.listener('b')], [0, 1])
  slots.releaseListener('a')
  t.is(slots.listener('b'), 1)
  t.is(slots.listener('c'), 2)
  t.is(slots.listener('a'), 0)
})

// Bug: once the process had seen as many different names as there are slots, no document could be applied.
test('slots never run out: the idle slot that was released first is reused and reset', (t) => {
  const busy = new Set<number>()
  const renewed: number[] = []
  const use: SlotUse = { idle: (slot) => !busy.has(slot), renew: (slot) => void renewed.push(slot) }
  const slots = new NamedSlots(
    { listeners: 4, routes: 4, pools: 4, members: 6 },
    { listeners: idle, routes: idle, pools: idle, members: use },
  )
  for (let i = 0; i < 6; i++) {
    slots.member('p', `m${i}`)
    slots.releaseMember('p', `m${i}`)
  }
  busy.add(0)
  t.is(slots.member('p', 'new'), 1)
  t.deepEqual(renewed, [1])
  slots.releaseMember('p', 'new')
  for (let i = 0; i < 1000; i++) {
    const one = slots.member('p', `x${i}`)
    const two = slots.member('p', `y${i}`)
    if (one === two || one === 0 || two === 0) t.fail(`${one} ${two}`)
    for (const name of [`x${i - 1}`, `y${i - 1}`]) slots.releaseMember('p', name)
  }
  // A name in use never loses its slot within one document.
  const all = ['a', 'b', 'c', 'd'].map((name) => slots.member('q', name))
  t.is(new Set(all).size, 4)
})

// Bug: a lookup between two documents (a member's health) kept the old document's names from ever being given up.
test('a lookup between two documents does not keep old names allocated', (t) => {
  const slots = new NamedSlots(
    { listeners: 1, routes: 4, pools: 1, members: 4 },
    { listeners: idle, routes: idle, pools: idle, members: idle },
  )
  for (let document = 0; document < 5; document++) {
    const names = [`${document}a`, `${document}b`]
    const places = names.map((name) => slots.member('p', name))
    for (const name of names) slots.releaseMember('p', name)
    t.deepEqual(
      names.map((name) => slots.borrowMember('p', name)),
      places,
    )
    t.false(places.includes(slots.borrowMember('p', `${document}-unknown`)))
  }
})

function churning(use = idle) {
  const clock = { ms: 0 }
  const limits = { listeners: 1, routes: 1, pools: 1, members: 100_000 }
  const slots = new NamedSlots(limits, { listeners: idle, routes: idle, pools: idle, members: use }, () => clock.ms)
  let names = 0
  /** Adds and removes members. @returns the slots that they had */
  const churn = (count: number, everyMs: number): Set<number> =>
    new Set(
      Array.from({ length: count }, () => {
        const name = `m${names++}`
        const slot = slots.member('p', name)
        slots.releaseMember('p', name)
        clock.ms += everyMs
        return slot
      }),
    )
  return { slots, churn }
}

test('bug: each member that ever existed takes a fresh slot, so that memory grows with the changes', (t) => {
  t.is(churning().churn(20_000, 1000).size, keptNames + 1)
})

test('a slot is not reused within a minute, however many names are removed', (t) => {
  t.is(churning().churn(20_000, 10).size, keptMs / 10)
})

test('a slot is not reused while it has connections, and blocks no other', (t) => {
  let isBusy = true
  const { slots, churn } = churning({ ...idle, idle: (slot) => slot !== 0 || !isBusy })
  const busy = slots.member('p', 'busy')
  slots.releaseMember('p', 'busy')
  const early = churn(9999, 1000)
  t.deepEqual([early.has(busy), early.size], [false, keptNames])
  isBusy = false
  const late = churn(2 * keptNames, 1000)
  t.true(late.has(busy))
})
