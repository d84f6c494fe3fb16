import test from 'ava'
import * as fc from 'fast-check'
import { canarySteps, percentOf, sharesText, withShare } from './shares.ts'

const of = (...weights: readonly number[]) => weights.map((weight, at) => ({ pool: `p${at}`, weight }))
const weights = (shares: ReturnType<typeof of>) => shares.map(({ weight }) => weight)

test('canary steps give weights in percent and can be reversed', (t) => {
  t.deepEqual(
    canarySteps.map((percent) => weights([...withShare(of(100, 0), 1, percent)])),
    [
      [99, 1],
      [95, 5],
      [75, 25],
      [50, 50],
      [0, 100],
    ],
  )
  t.deepEqual(withShare(of(0, 100), 1, 0), of(100, 0))
  t.is(sharesText(of(19, 1)), 'p0 95 %, p1 5 %')
  t.is(sharesText(of(0, 0)), 'p0 0 %, p1 0 %')
})

test('the other pools share the remainder in their previous proportions', (t) => {
  t.deepEqual(withShare(of(60, 20, 0), 2, 20), of(60, 20, 20))
  t.deepEqual(withShare(of(0, 0, 100), 2, 50), of(25, 25, 50))
  t.deepEqual(withShare(of(7), 0, 50), of(7), 'one alone has everything')
})

test('for any weights, the requested share is met within 0.1 % and the new weights are valid', async (t) => {
  await fc.assert(
    fc.property(
      fc.array(fc.nat({ max: 1000 }), { minLength: 2, maxLength: 8 }),
      fc.nat(),
      fc.nat({ max: 1000 }),
      (before, pick, tenths) => {
        const index = pick % before.length
        const after = withShare(of(...before), index, tenths / 10)
        t.true(Math.abs(percentOf(after, index) - tenths / 10) < 0.001)
        for (const { weight } of after) t.true(Number.isInteger(weight) && weight >= 0 && weight <= 1000)
      },
    ),
  )
})
