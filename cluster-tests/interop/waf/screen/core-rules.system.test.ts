/** The WAF's screen against libmodsecurity with the Core Rule Set: the short form. */
import { exclusionActions, exclusionKey } from '../../../../node/features/waf/service/rules/exclusions.ts'
import { wafTest } from '../../../../node/features/waf/service/testing.ts'
import { everydayTexts } from '../everyday-texts.ts'
import { compare } from './differential.ts'
import { form, json, percentEncoded, requestOf, utf8 } from './inputs.ts'
import { coreRuleSet, loadPair, ownRules, type Pair } from './pair.ts'

const requests = 1500
const exclusion = exclusionActions({ tag: 'attack-xss', target: 'arg:html' })
let loaded: Pair | undefined
const sharedPair = async (): Promise<Pair> => (loaded ??= loadPair(await coreRuleSet(), { exclusions: [exclusion] }))

for (const level of [1, 2])
  wafTest(`at paranoia level ${level}, the screen passes no request that the library scores`, async (t) => {
    const { disagreement, passed, nearMisses, rules } = compare(await sharedPair(), level, requests)
    t.is(disagreement, undefined)
    t.true(
      nearMisses > requests / 25 && rules.size > 40,
      `${passed} passed, ${nearMisses} near misses, ${rules.size} rules`,
    )
  })

wafTest('the comparison fails when the screen skips a transformation', async (t) => {
  t.truthy(compare(loadPair(await coreRuleSet(), { broken: 'urldecodeuni' }), 1, requests).disagreement)
})

wafTest('at least 90% of the everyday texts of each language are screened', async (t) => {
  const { screen } = await sharedPair()
  for (const [language, texts] of Object.entries(everydayTexts)) {
    const all = texts.map(utf8).flatMap((text) => {
      const field = `message=${percentEncoded(text)}`
      return [{ target: `/?${field}` }, form(field), json(JSON.stringify({ message: text }))]
    })
    const screened = all.filter((parts) => screen.check(requestOf(parts)) === undefined).length
    t.log(`${language}: ${screened} of ${all.length}`)
    t.true(screened >= 0.9 * all.length, language)
  }
})

wafTest('an exclusion lets the screen pass its target, but no other argument or route', async (t) => {
  const pair = await sharedPair()
  const request = (name: string, keys: string[]) => requestOf(form(`${name}=%3Capplet+`), 1, keys)
  const keys = [exclusionKey(exclusion)]
  t.deepEqual(pair.matchedRules(request('html', keys)), [])
  for (let round = 0; round < 3; round++) {
    t.is(pair.screen.check(request('html', keys)), undefined)
    for (const other of [request('HTML', keys), request('text', keys), request('html', [])])
      t.truthy(pair.screen.check(other))
  }
})

wafTest('bug: the library decodes Base64 with its own decoder, not with the one that Node.js exports', (t) => {
  const { screen, matchedRules } = loadPair(ownRules('SecRule ARGS "@streq ABC" "id:1,phase:1,deny,t:base64Decode"'))
  // Whether the incomplete last group is an error depends on the library's build. The screen calls the same decoder.
  const unpadded = requestOf({ target: '/?text=QUJDf' })
  t.deepEqual(matchedRules(unpadded), screen.check(unpadded) === undefined ? [] : [1])
  t.deepEqual(matchedRules(requestOf({ target: '/?text=QUJD' })), [1])
})
