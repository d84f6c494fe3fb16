import test from 'ava'
import { watchLoopDelay } from './loop-delay.ts'
import { until } from '../../../testing/until.ts'

test('the longest delay is kept for a minute', async (t) => {
  const instants = [0, 40_025, 40_050, 70_075, 100_090]
  let readings = 0
  const seen = []
  const longest = watchLoopDelay(() => {
    if (readings > 0 && seen.length < 5) seen.push(longest())
    return instants[readings++] ?? instants.at(-1)
  })
  await until('five readings', () => seen.length >= 5)
  t.deepEqual(seen, [0, 40_000, 40_000, 40_000, 30_000])
})
