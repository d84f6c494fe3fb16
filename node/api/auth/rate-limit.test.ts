import test from 'ava'
import * as fc from 'fast-check'
import { Pace } from './rate-limit.ts'

test('a user gets a burst and then one action per interval, independently of other users', (t) => {
  const pace = new Pace(3, 500)
  t.deepEqual(
    [0, 0, 0, 0].map(() => pace.take('kim', 1000)),
    [0, 0, 0, 500],
  )
  t.is(pace.take('lee', 1000), 0)
  t.is(pace.take('kim', 1400), 100)
  t.is(pace.take('kim', 1500), 0)
  t.is(pace.take('kim', 1500), 500)
  t.deepEqual(
    [0, 0, 0, 0].map(() => pace.take('kim', 10_000) > 0),
    [false, false, false, true],
  )
})

test('no period allows more actions than the burst plus one per interval', async (t) => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 0, max: 900 }), { minLength: 1, maxLength: 200 }), (gaps) => {
      const pace = new Pace(5, 200)
      let nowMs = 0
      const taken: number[] = []
      for (const gap of gaps) {
        nowMs += gap
        if (pace.take('kim', nowMs) === 0) taken.push(nowMs)
      }
      return taken.every((from, at) => taken.slice(at).every((to, more) => more + 1 <= 5 + (to - from) / 200))
    }),
  )
  t.pass()
})
