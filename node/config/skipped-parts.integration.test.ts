/** Passes that skip shared parts must give the results of a full pass, which an unshared, unfrozen copy gets. */
import test from 'ava'
import * as fc from 'fast-check'
import { atOnce } from '../base/slices/steps.ts'
import { randomness } from './fixture/documents.ts'
import { parseSharing } from './parts.ts'
import { hostNamesOf } from './rules/dns.ts'
import { countPatterns } from './rules/pattern-count.ts'
import { templateFinder } from './rules/templates.ts'
import { canonicalText, hasCanonicalText } from './schema/canonical.ts'
import { certificateNamesOf } from './schema/certificate-names.ts'
import { usesOf } from './schema/filter-settings.ts'
import { warningsOf } from './submission/submission.ts'
import { checkDocument } from './validate.ts'
import { frozen } from './values/frozen.ts'
import { entriesWhere } from './values/per-part.ts'
import { sha256Hex, sha256Steps } from './values/sha256.ts'
import { revisionOf } from './testing/revisions.ts'

const members = (address, port = 80) => ({ members: [{ name: 'one', address, port }] })
const header = (name, value) => ({ headers: { setRequest: [{ name, value, variables: true }] } })
const route = (n, more = {}) => ({ name: `r${n}`, hosts: [`h${n}.test`], pool: `p${n}`, ...more })
const site = (length) =>
  frozen(
    checkDocument({
      vips: [{ name: 'main', address: '192.0.2.1' }],
      pools: Array.from({ length }, (_, n) => ({ name: `p${n}`, ...members(`192.0.2.${10 + n}`) })),
      listeners: [
        { name: 'a', vip: 'main', port: 80, requestId: {}, routes: [route(0, header('A', '$request_id')), route(1)] },
        { name: 'b', vip: 'main', port: 81, routes: [route(2, header('X-Request-Id', 'x')), route(3)] },
      ],
    }).document,
  )

/** Most are valid or not depending on another object. */
const patches = {
  vips: [{ address: '192.0.2.10' }, { address: '192.0.2.2' }],
  pools: [
    members('192.0.2.1'),
    members('192.0.2.1', 81),
    members('app.example.test'),
    { name: 'renamed' },
    { discover: [{ name: 'own', type: 'registration' }] },
    { discover: [{ name: 'own', type: 'registration', service: 'web' }] },
    { persistence: { type: 'cookie' } },
    { persistence: { type: 'header' } },
    { persistence: { type: 'rdp-cookie' } },
    { tls: { authority: 'ca' } },
  ],
  listeners: [{ requestId: {} }, { requestId: undefined }, { port: 82 }, { protocol: 'tcp' }, { normalizePath: 'off' }],
  routes: [
    header('A', '$request_id'),
    header('A', '$geo_country'),
    header('X-Request-Id', 'x'),
    { rateLimit: { requests: 1, key: 'header' } },
    { rateLimit: { requests: 1 } },
    { match: { ports: [80] } },
    { match: { pathRegex: '^/a' } },
    { paths: ['/a/*'] },
    { pool: 'p0' },
    { cache: {} },
  ],
}
const edits = Object.entries(patches).flatMap(([list, all]) =>
  [...all, 'remove', 'reverse', 'copy'].map((patch) => ({ list, patch })),
)

function edited(document, [{ list, patch }, n]) {
  const copy = structuredClone(document)
  const items = copy[list] ?? copy.listeners[n >> 1]?.routes ?? []
  if (patch === 'remove') items.splice(n % items.length, 1)
  else if (patch === 'reverse') items.reverse()
  else if (patch === 'copy') items.push((copy[list] ?? copy.listeners[0]?.routes)?.[0])
  else Object.assign(items[n % items.length] ?? {}, patch)
  return JSON.stringify(copy)
}

const templatesOf = templateFinder(() => true)

const findingsOf = (document) => [
  [...hostNamesOf(document)],
  countPatterns(document),
  [...templatesOf(document)],
  certificateNamesOf(document),
  usesOf(document, 'cache').map(({ field }) => field),
  warningsOf(revisionOf(document)),
]

test('along random edits, passes over shared parts give the same results as full passes', async (t) => {
  const first = site(17)
  const outcomes = new Set()
  const steps = fc.array(fc.tuple(fc.constantFrom(...edits), fc.nat(3)), { minLength: 6, maxLength: 10 })
  const property = fc.property(steps, (all) => {
    let known = first
    for (const step of all) {
      const text = edited(known, step)
      const [skipping, full] = [
        checkDocument(atOnce(parseSharing(text, known)), revisionOf(known)),
        checkDocument(JSON.parse(text)),
      ]
      t.is(JSON.stringify(skipping), JSON.stringify(full), JSON.stringify(step))
      outcomes.add(full.ok)
      if (!full.ok) continue
      known = skipping.document
      t.is(JSON.stringify(findingsOf(known)), JSON.stringify(findingsOf(JSON.parse(full.text))))
    }
  })
  await fc.assert(property, randomness(t, 100))
  t.is(outcomes.size, 2)
})

test('after a splice of a frozen list, only the new items are tested, and all entries have their new index', async (t) => {
  const splices = fc.array(fc.tuple(fc.nat(50), fc.nat(2), fc.array(fc.boolean(), { maxLength: 3 })), { maxLength: 8 })
  const property = fc.property(splices, (all) => {
    const tested = []
    const marked = entriesWhere((item) => (tested.push(item), item.isMarked))
    let list = frozen(Array.from({ length: 40 }, (_, n) => ({ isMarked: n % 2 === 0 })))
    marked(list)
    for (const [start, count, marks] of all) {
      tested.length = 0
      list = frozen(list.toSpliced(start, count, ...marks.map((isMarked) => ({ isMarked }))))
      t.is(JSON.stringify(marked(list)), JSON.stringify([...list.entries()].filter(([, item]) => item.isMarked)))
      t.is(tested.length, marks.length)
    }
  })
  await fc.assert(property, randomness(t, 100))
})

test('an unchanged pool is refused when its connection is removed', (t) => {
  const discovery = (name) => ({ consul: [{ name, url: 'http://127.0.0.1:1' }] })
  const pools = [{ name: 'web', discover: [{ name: 'app', type: 'consul', connection: 'dc1', service: 'web' }] }]
  const known = frozen(checkDocument({ discovery: discovery('dc1'), pools }).document)
  t.like(checkDocument({ ...known, discovery: discovery('dc2') }, revisionOf(known)).problems, [
    { field: '/pools/0/discover/0/connection' },
  ])
})

test('a certificate name in a long list of pools is found at its position', (t) => {
  const known = site(20)
  const pools = known.pools.with(18, { ...known.pools[18], tls: { authority: 'ca' } })
  t.like(certificateNamesOf(checkDocument({ ...known, pools }, revisionOf(known)).document), [
    { field: '/pools/18/tls/authority' },
  ])
})

test('the kept text of a large document is not used for another, and limits apply to new text only', (t) => {
  const known = site(200)
  const text = canonicalText(known)
  t.true(text.length > 64 * 1024)
  const other = { ...known, pools: known.pools.toReversed() }
  t.true(canonicalText(other) === JSON.stringify(other))
  t.deepEqual(
    [hasCanonicalText(known, text), hasCanonicalText(other, text), hasCanonicalText(known, `${text} `)],
    [true, false, false],
  )
  t.is(atOnce(parseSharing(text, known, 2000)).pools[199], known.pools[199])
  t.is(atOnce(parseSharing(text, site(4), 2000)), undefined)
})

test('a hash in steps equals the hash at once, wherever a surrogate pair falls', (t) => {
  for (const text of ['', '😀'.repeat(40_000), `a${'😀'.repeat(40_000)}`])
    t.is(atOnce(sha256Steps(text)), sha256Hex(text))
})
