/** The WAF's screen against libmodsecurity with the Core Rule Set: 200,000 requests at levels 1 and 2, and some above. */
import { wafTest } from '../../../../node/features/waf/service/testing.ts'
import { compare } from './differential.ts'
import { coreRuleSet, loadPair } from './pair.ts'

for (const [index, requests] of [100_000, 100_000, 5000, 5000].entries())
  wafTest(
    `at paranoia level ${index + 1}, the screen passes none of ${requests} requests that the library scores`,
    async (t) => {
      t.timeout(900_000)
      const { disagreement, passed, nearMisses, rules } = compare(loadPair(await coreRuleSet()), index + 1, requests)
      t.log(`${passed} passed, of which ${nearMisses} near misses; ${rules.size} rules referred the others`)
      t.is(disagreement, undefined)
      t.true(nearMisses > requests / (index < 2 ? 20 : 200))
    },
  )

for (const broken of ['cmdline', 'htmlentitydecode', 'jsdecode', 'lowercase', 'utf8tounicode'])
  wafTest(`the comparison fails when the screen's t:${broken} is broken`, async (t) => {
    t.truthy(compare(loadPair(await coreRuleSet(), { broken }), 1, 100_000).disagreement)
  })
