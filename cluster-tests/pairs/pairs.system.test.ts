/** Every pair of filters and route actions, over HTTP/1.1 and HTTP/2 with two workers. */
import test from 'ava'
import { Route } from '../../node/config/schema/route.ts'
import { filtersByName } from '../../node/features/filters.ts'
import { hasWaf } from '../../node/features/waf/service/testing.ts'
import { demand } from '../../testing/demands.ts'
import { seededRandom } from '../drills/measure/random.ts'
import { casesOf } from './cases.ts'
import { check } from './check.ts'
import { samples, withoutSample } from './samples.ts'
import { startSite } from './site.ts'

demand('whole-core')

const seed = Number(process.env['HAECHI_SEED'] ?? 1)

test('every filter and every field of a route has a sample', (t) => {
  const covered = Object.values(samples).flatMap(({ fields, filters = [] }) => [...Object.keys(fields), ...filters])
  t.deepEqual(
    [...new Set([...covered, ...Object.keys(withoutSample)])].sort(),
    Object.keys({ ...filtersByName, ...Route.properties }).sort(),
    'add a sample to cluster-tests/pairs/samples.ts',
  )
})

if (!hasWaf) test.skip('the pairs with the WAF (needs libmodsecurity3, modsecurity-crs)', () => undefined)

test("in every pair, guards refuse what they refuse alone, and no user gets another's response", async (t) => {
  t.timeout(180_000)
  const names = Object.keys(samples).filter((name) => hasWaf || name !== 'waf')
  const cases = casesOf(names, seededRandom(seed))
  const { faults, hits } = await check(await startSite(t, cases), cases, seed)
  t.log(`${names.length} samples, ${cases.length} cases, ${hits} cache hits`)
  t.deepEqual(faults, [], `HAECHI_SEED=${seed} npm test -- cluster-tests/pairs/pairs.system.test.ts`)
  t.true(hits > 300)
})
