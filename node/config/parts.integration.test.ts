import test from 'ava'
import * as fc from 'fast-check'
import { atOnce } from '../base/slices/steps.ts'
import { arbitraryDocument, randomness } from './fixture/documents.ts'
import { parseSharing } from './parts.ts'
import { canonicalText } from './schema/canonical.ts'
import { validateInput } from './typed.ts'
import { checkDocument, checkSteps } from './validate.ts'
import { frozen } from './values/frozen.ts'
import { parseYaml, toYaml } from './yaml/yaml.ts'
import { revisionOf } from './testing/revisions.ts'

const site = (length, members = 1) => ({
  pools: Array.from({ length }, (_, n) => ({
    name: `site-${n}`,
    members: Array.from({ length: members }, (_, m) => ({ name: `m${m}`, address: `10.0.0.${m + 1}`, port: 80 })),
  })),
  listeners: [
    {
      name: 'web',
      address: '0.0.0.0',
      port: 80,
      routes: Array.from({ length }, (_, n) => ({ name: `site-${n}`, hosts: [`h${n}.test`], pool: `site-${n}` })),
    },
  ],
})
const known = frozen(checkDocument(site(3)).document)

test('unchanged pools and routes are shared, whether typed without defaults or parsed from an edit', (t) => {
  const typed = site(4)
  typed.pools[1].retries = '4'
  const { document } = validateInput(typed, { known: revisionOf(known) })
  for (const { pools, listeners } of [document, atOnce(parseSharing(canonicalText(document), known))]) {
    t.deepEqual(
      pools.map((pool) => known.pools.includes(pool)),
      [true, false, true, false],
    )
    t.deepEqual(
      listeners[0].routes.map((route) => known.listeners[0].routes.includes(route)),
      [true, true, true, false],
    )
    t.is(pools[1].retries, 4)
  }
})

test('an unchanged route is refused when its pool is removed', (t) => {
  const { problems } = checkDocument({ ...known, pools: known.pools.slice(1) }, revisionOf(known))
  t.deepEqual(
    problems.map(({ field }) => field),
    ['/listeners/0/routes/0/pool'],
  )
})

test('a known part in the wrong list, and a number in a list of parts, are not taken for shared parts', (t) => {
  const routes = [{ name: 'split', pools: [known.pools[0]] }]
  t.false(checkDocument({ ...known, listeners: [{ ...known.listeners[0], routes }] }, revisionOf(known)).ok)
  for (const value of [{ pools: [known.pools[0], 0] }, { vips: [known.pools[0]] }, [known.pools[0]]])
    t.deepEqual(atOnce(parseSharing(JSON.stringify(value), known)), value)
})

test('validation has the same result with and without a known document', async (t) => {
  await fc.assert(
    fc.property(
      arbitraryDocument,
      arbitraryDocument,
      fc.subarray(['vips', 'pools', 'listeners']),
      (one, other, keys) => {
        const before = frozen(structuredClone(one))
        const text = JSON.stringify({ ...before, ...Object.fromEntries(keys.map((key) => [key, other[key]])) })
        const result = checkDocument(atOnce(parseSharing(text, before)), revisionOf(before))
        t.deepEqual(result, checkDocument(JSON.parse(text)))
        if (result.ok) t.is(result.text, JSON.stringify(result.document))
      },
    ),
    randomness(t, 200),
  )
})

test('the validation of many new pools can be interrupted after each', (t) => {
  t.true([...checkSteps(site(200))].length > 200)
})

test('twice the large site can be read back from the YAML that the API writes', (t) => {
  const { document, text } = checkDocument(site(8000, 5))
  t.true(canonicalText(parseYaml(toYaml(document)).document) === text)
})

test('bug: numbers in a list of routes do not expand to copies of a large shared part', (t) => {
  const large = frozen(checkDocument(site(1, 250)).document)
  // Together, the copies would exceed the longest string.
  const length = Math.ceil(2 ** 30 / JSON.stringify(large.pools[0]).length)
  const text = JSON.stringify({ pools: large.pools, listeners: [{ routes: Array.from({ length }, () => 0) }] })
  t.true(JSON.stringify(atOnce(parseSharing(text, large))) === text)
})
