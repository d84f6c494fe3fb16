import { spawnSync } from 'node:child_process'
import test from 'ava'
import * as fc from 'fast-check'
import { LinkedList, type Entry } from './linked-list.ts'

const seed = Number(process.env['SEED'] ?? process.env['HAECHI_SEED'] ?? Date.now() % 1_000_000)

test('two concurrent iterations see additions and removals as those of a Set do', async (t) => {
  t.log(`replay: SEED=${seed} ava node/traffic/proxy/shared/linked-list.test.ts`)
  const step = fc.tuple(fc.constantFrom('add', 'add', 'remove', 'walk', 'walk', 'begin anew'), fc.nat({ max: 11 }))
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 80, size: 'max' }), (steps) => {
      const [roster, set] = [new LinkedList<object>(), new Set<object>()]
      const added: [object, Entry][] = []
      const begin = () => [roster[Symbol.iterator](), set.values()] as const
      const walks = [begin(), begin()]
      for (const [what, which] of steps) {
        const [own, theirs] = walks[which % 2]!
        if (what === 'add') {
          const item = { number: added.length }
          added.push([item, roster.add(item)])
          set.add(item)
        } else if (what === 'remove' && added.length > 0) {
          const [item, entry] = added[which % added.length]!
          entry.remove()
          set.delete(item)
        } else if (what === 'walk') t.is(own.next().value, theirs.next().value)
        else {
          own.return()
          walks[which % 2] = begin()
        }
        t.is(roster.size, set.size)
      }
      t.deepEqual([...roster], [...set])
    }),
    { seed },
  )
})

test('bug: removed items are not promoted to the old generation of the heap', (t) => {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [
      '--expose-gc',
      '--max-semi-space-size=16',
      '--input-type=module',
      '--eval',
      `
    import { getHeapSpaceStatistics } from 'node:v8'
    import { LinkedList } from '${new URL('linked-list.ts', import.meta.url).href}'
    const old = () => getHeapSpaceStatistics().find(({ space_name }) => space_name === 'old_space').space_used_size
    const roster = new LinkedList()
    const open = Array.from({ length: 64 }, () => roster.add({}))
    gc()
    gc()
    const before = old()
    for (let i = 0; i < 100_000; i++) {
      open[i % 64].remove()
      open[i % 64] = roster.add(new Array(32).fill(i))
    }
    console.log(old() - before)
  `,
    ],
    { encoding: 'utf8' },
  )
  t.regex(stdout, /^-?\d+\n$/, stderr)
  t.true(Number(stdout) < 2 ** 20, `${stdout.trim()} bytes`)
})

test('bug: iteration allocates no memory per step', (t) => {
  const roster = new LinkedList<object>()
  for (let i = 0; i < 2; i++) roster.add({})
  const walk = roster[Symbol.iterator]()
  t.is(walk.next(), walk.next())
})
