/** A short run against the API with a new seed; `npm run fuzz -- --target api` runs as long as one likes. */
import test from 'ava'
import { fuzzApi } from './api.ts'
import { inputCount } from '../../testing/input-count.ts'

const count = inputCount(250)

test('the API takes or refuses whatever is sent, as its OpenAPI document says, and a refused change changes nothing', async (t) => {
  t.timeout(300_000)
  const seed = Number(process.env['HAECHI_SEED'] ?? Date.now() % 1_000_000_000)
  t.log(`replay: npm run fuzz -- --target api --seed ${seed} --count ${count}`)
  const { fault, requests, taken } = await fuzzApi(seed, count, { interruptAfterTimeLimit: 60_000 })
  t.is(fault, undefined)
  t.true(taken > requests / 10, `only ${taken} of ${requests} were taken: the run would say little`)
})
