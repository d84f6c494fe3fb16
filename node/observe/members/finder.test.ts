import test from 'ava'
import { MemberFinder } from './finder.ts'
import { MemberMap } from './map.ts'

const items = ['a', 'b'].flatMap((pool) => ['m1', 'm2'].map((member) => ({ pool, member })))

test('members are found in any order, and the same name in another pool is another member', (t) => {
  const finder = new MemberFinder(items)
  for (const position of [2, 3, 0, 1, 1, 3, 0]) {
    const item = items[position]!
    t.is(finder.find(item.pool, item.member), item)
    t.is(finder.find('c', 'm2'), undefined)
  }
})

test('members that are asked for in the order of the list are each read once', (t) => {
  let reads = 0
  const counted = items.map(({ pool, member }) => ({
    pool,
    get member() {
      reads++
      return member
    },
  }))
  const finder = new MemberFinder(counted)
  for (const { pool, member } of items) t.is(finder.find(pool, member)?.pool, pool)
  t.is(reads, items.length)
})

test('deleteIf removes only what matches, and says whether there was any', (t) => {
  const map = new MemberMap<number>()
  items.forEach(({ pool, member }, position) => map.set(pool, member, position))
  t.true(map.deleteIf((position) => position < 3))
  t.false(map.deleteIf((position) => position < 3))
  t.deepEqual(
    items.map(({ pool, member }) => map.get(pool, member)),
    [undefined, undefined, undefined, 3],
  )
})
