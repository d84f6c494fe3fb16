import test from 'ava'
import { RecordStore } from '../../../state/records.ts'
import { Ledger } from './ledger.ts'

const dayMs = 86_400_000
const names = new Map([['shop', 'home page']])

test('time that two nodes store counts once, and time without results is not available', (t) => {
  const store = new RecordStore()
  const [one, two, restarted] = [1, 2, 3].map(() => new Ledger(() => store))
  t.like(one.availability('shop', 99, dayMs), { percent: null, meetsTarget: null })
  for (const ledger of [one, two]) ledger.add('shop', dayMs - 2000, dayMs + 1000, true)
  two.add('shop', dayMs + 8000, dayMs + 9000, false)
  const stale = two.writes(names)
  store.write(one.writes(names), 1)
  t.is(store.write(stale, 2).code, 'revision-conflict')
  store.write(two.writes(names), 3)
  for (const ledger of [one, two, restarted]) {
    t.like(ledger.availability('shop', 99, 2 * dayMs), {
      upMs: 3000,
      downMs: 1000,
      unknownMs: 29 * dayMs - 4000,
      percent: 75,
      meetsTarget: false,
    })
    t.deepEqual(ledger.writes(names), [])
  }
})

test('old days leave the records', (t) => {
  const store = new RecordStore()
  const ledger = new Ledger(() => store)
  ledger.add('shop', 0, 10 * dayMs, false)
  ledger.add('shop', 10 * dayMs, 40 * dayMs, true)
  for (const index of [1, 2]) store.write(ledger.writes(names), index)
  t.is(store.entries.size, 31)
  t.like(ledger.availability('shop', 100, 40 * dayMs - 1), { upMs: 30 * dayMs, meetsTarget: true })
})

/** A ledger with 30 days of each monitor, which all test the subject of their own name. */
function ledgerOf(monitors: readonly string[]) {
  const store = new RecordStore()
  const ledger = new Ledger(() => store)
  let index = 0
  const settle = (subjects: Record<string, string>): void => {
    const next = () => ledger.writes(new Map(Object.entries(subjects)))
    for (let writes = next(); writes.length > 0; writes = next()) store.write(writes, ++index)
  }
  for (const name of monitors) ledger.add(name, 0, 30 * dayMs - 1000, true)
  settle(Object.fromEntries(monitors.map((name) => [name, name])))
  const upMs = (name: string): number => ledger.availability(name, 99, 30 * dayMs - 1).upMs
  return { store, ledger, settle, upMs }
}

test('bug: renamed monitors keep their totals, and a new monitor of something else gets none', (t) => {
  const monitors = ['a', 'b', 'c', 'd', 'e', 'f']
  const { store, ledger, settle, upMs } = ledgerOf([...monitors, 'removed'])
  for (const name of monitors) ledger.add(`new-${name}`, 30 * dayMs - 1000, 30 * dayMs, true)
  settle({ ...Object.fromEntries(monitors.map((name) => [`new-${name}`, name])), other: 'other' })
  for (const name of monitors) t.is(upMs(`new-${name}`), 30 * dayMs)
  t.is(upMs('other'), 0)
  t.is(store.entries.size, 7 * 30)
})

test('a copy of a monitor does not take its totals, and a paused monitor can be edited and then renamed', (t) => {
  const { settle, upMs } = ledgerOf(['shop'])
  settle({ shop: 'shop', copy: 'shop' })
  t.deepEqual([upMs('shop'), upMs('copy')], [30 * dayMs - 1000, 0])
  settle({ shop: 'edited' })
  settle({ store: 'edited' })
  t.is(upMs('store'), 30 * dayMs - 1000)
})

test('bug: the totals of a removed monitor return with it, until they are too old', (t) => {
  const { store, ledger, settle, upMs } = ledgerOf(['shop'])
  settle({})
  settle({ shop: 'shop' })
  t.is(upMs('shop'), 30 * dayMs - 1000)
  ledger.add('other', 60 * dayMs, 61 * dayMs, true)
  settle({ other: 'other' })
  t.deepEqual([...store.entries.keys()], ['other/60'])
})
