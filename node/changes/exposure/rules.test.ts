/** Ordered rules in the effects of changes, the ways around guards, and the table. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { validateDocument } from '../../config/validate.ts'
import { hazardsOf } from '../effects/hazards.ts'
import { exposureHazards } from './effects.ts'
import { surveyOf } from './findings.ts'
import { tableOf } from './table.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const shop = { name: 'shop', hosts: ['shop.test'], pool: 'shop' }
const refuse = { respond: { status: 403 } }
const deny = { paths: ['/admin'], ...refuse }
const header = (name: string, equals = '1') => ({ match: { headers: [{ name, equals }] } })
const unless = (condition: object) => ({ ...deny, allOf: [{ ...condition, not: true }] })
const from = (...sources: string[]) => ({ match: { sources } })
const strip = { setPath: { regex: '^/pub/(.*)', value: '/$1' } }
const toShop = { setHeader: { name: 'Host', value: 'shop.test' } }
const stamp = { setHeader: { name: 'X-Stamp', value: '1' } }
const sites = [{ name: 'shop', hosts: ['shop.test'], paths: [{ path: '/admin', deny: true }] }]
const onListener = (...rules: object[]) => ({ rules, routes: [shop] })
const onRoute = (...rules: object[]) => ({ routes: [{ ...shop, rules }] })

function documentOf({ sites: policies, ...listener }: any) {
  const checked = validateDocument({
    pools: ['shop', 'blog'].map((name, at) => ({ name, members: [{ name: 'a', address: '192.0.2.1', port: at + 1 }] })),
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, ...listener }],
    ...(policies && { sites: policies }),
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

/** Without the notes that only examples were tried. */
function effects(before: object, after: object): string {
  const [active, draft] = [documentOf(before), documentOf(after)]
  const others = atOnce(hazardsOf(revisionOf(active), revisionOf(draft)))
  const fail = (text: string): never => {
    throw new Error(text)
  }
  return [...others, ...atOnce(exposureHazards(revisionOf(active), revisionOf(draft), others, fail))]
    .filter(({ kind, isHard }) => isHard || kind !== 'not-assessed')
    .map(({ kind, isHard, message }) => `${kind}${isHard ? '!' : ''} ${message.params['urls'] ?? ''}`.trim())
    .join('; ')
}

const surveyFor = (listener: object) => atOnce(surveyOf(revisionOf(documentOf(listener))))
const waysOf = (listener: object) => [...surveyFor(listener).ways.values()].flat().map(({ url }) => url)
const rowsOf = (listener: object) =>
  atOnce(tableOf(surveyFor(listener))).rows.map((row) => `${row.host}${row.path} ${row.action} ${row.condition}`.trim())

for (const [place, on] of Object.entries({ listener: onListener, route: onRoute })) {
  test(`${place}: removing, reordering or bypassing a refusing rule is a hard effect`, (t) => {
    const stop = { ...header('X-Debug'), stop: true }
    const removed = 'guard-removed! http://shop.test'
    t.is(effects(on(deny), on()), `${removed}/admin`)
    t.is(effects(on(deny, stop), on(stop, deny)), `${removed}/admin [headers.X-Debug]`)
    t.is(effects(on(strip, deny), on(deny, strip)), `${removed}/pub/admin`)
    t.is(effects(on(deny), on(deny, strip)), 'guard-bypassed! http://shop.test/pub/admin')
    const noPost = { match: { methods: ['POST'] }, ...refuse }
    t.is(effects(on(noPost), on(stop, noPost)), `${removed}/ [POST, headers.X-Debug]`)
    const mark = (path: string) => ({ paths: [path], setVariable: { name: 'closed', value: '1' } })
    const marked = { match: { values: [{ value: '${var.closed}' }] }, ...refuse }
    t.is(effects(on(mark('/a'), marked), on(mark('/b'), marked)), `${removed}/a`)
    const keyed = unless(header('X-Stamp'))
    t.is(effects(on(keyed, stamp), on(stamp, keyed)), `${removed}/admin`)
  })

  test(`${place}: changes that keep a refusal are not hard`, (t) => {
    const denyRoute = { routes: [{ name: 'deny', hosts: shop.hosts, ...deny }, shop] }
    for (const after of [
      on(stamp, deny),
      on(strip, deny),
      onListener(deny),
      onRoute(deny),
      denyRoute,
      { ...on(), sites },
    ])
      t.is(effects(on(deny), after), '', JSON.stringify(after))
    t.is(effects(on(unless(header('X-Key', 'old'))), on(unless(header('X-Key', 'new')))), '')
    const office = on(unless(from('10.0.0.0/8')))
    t.regex(effects(office, on(unless(from('10.0.0.0/8', '192.0.2.7')))), /^access-widened [^!]*$/)
    t.regex(effects(office, on(unless(from('0.0.0.0/0')))), /^guard-removed!/)
  })

  test(`${place}: a change to a refusal that no sample decides is a hard "not checked"`, (t) => {
    const rare = { match: { values: [{ value: '${header.A}:${header.B}', equals: '1:2' }] } }
    const refusal = { ...rare, ...refuse }
    t.is(effects(on(refusal), on()), 'not-assessed!')
    t.is(effects(on(refusal), on({ paths: ['/a'], stop: true }, refusal)), 'not-assessed!')
    t.is(effects(on(deny), on({ ...rare, stop: true }, deny)), 'not-assessed!')
    t.is(effects(on(refusal), on(stamp, refusal)), '')
  })

  test(`${place}: the table follows rules, and a site's guard holds across a rewrite`, (t) => {
    const office = ['shop.test/ forward', 'shop.test/admin refuse']
    t.deepEqual(
      rowsOf(on(unless(from('10.0.0.0/8')))).filter((row) => !row.includes('ADMIN')),
      [...office, 'shop.test/admin forward 10.0.0.0'],
    )
    t.deepEqual(rowsOf({ ...on(strip), sites }), [...office, 'shop.test/pub/admin refuse'])
    t.regex(atOnce(tableOf(surveyFor(on(strip)))).notChecked[0]!.message.text, /the rules of web/)
  })

  test(`${place}: a rewrite behind a refusal is a way around it, unless the refusal is for all other paths`, (t) => {
    const caseless = { ...deny, match: { ignoreCase: true } }
    t.deepEqual(waysOf(on(caseless, strip)), ['http://shop.test/pub/admin'])
    t.deepEqual(waysOf(on(strip, caseless)), [])
    t.deepEqual(waysOf(on({ allOf: [{ paths: ['/pub'], not: true }], ...refuse }, strip)), [])
  })
}

test('a route in front of one with a refusing rule is a hard effect', (t) => {
  const { routes } = onRoute(deny)
  const front = { ...shop, name: 'front', paths: ['/admin/users'] }
  t.is(effects({ routes }, { routes: [front, ...routes] }), 'guard-removed! http://shop.test/admin/users')
})

test('a name that only a rule lists is checked', (t) => {
  for (const condition of [{ hosts: ['admin.test'] }, header('Host', 'admin.test')])
    t.is(
      effects({ pool: 'shop', rules: [{ ...condition, ...refuse }] }, { pool: 'shop' }),
      'guard-removed! http://admin.test/',
    )
})

test('a new Host behind a refusal for that name is a way around it', (t) => {
  const own = { hosts: shop.hosts, ...deny }
  t.is(
    effects(onListener(own), onListener(own, { hosts: ['old.test'], ...toShop })),
    'guard-bypassed! http://old.test/admin',
  )
})

test('unknown hosts that a rule leads to the servers of a site get its guards', (t) => {
  const rules = [{ setHeader: { name: 'Host', value: 'inner.test' } }]
  t.true(rowsOf({ rules, routes: [{ ...shop, hosts: ['inner.test'] }], sites }).includes('/admin refuse'))
})

test('removing a response rule is hard if it refuses, but not if it is an error page', (t) => {
  const withRule = (rule: object) => ({ routes: [shop], responseRules: [{ ...rule, ...refuse }] })
  t.is(effects(withRule({ responseHeaders: [{ name: 'X-Internal' }] }), { routes: [shop] }), 'not-assessed!')
  t.is(effects(withRule({ statuses: ['5xx'] }), { routes: [shop] }), '')
})

test('bug: removing a refusal from a route that no sample reaches is hard', (t) => {
  const rare = { ...shop, name: 'rare', match: { values: [{ value: '${header.A}:${header.B}', equals: '1:2' }] } }
  const before = { routes: [{ ...rare, rules: [deny] }, shop] }
  for (const routes of [[rare, shop], [shop]]) t.is(effects(before, { routes }), 'not-assessed!')
  t.is(effects(before, { routes: [{ ...rare, name: 'renamed', rules: [deny] }, shop] }), '')
})

test('bug: a further listener without a refusal is hard, also if only a variable describes the path', (t) => {
  for (const [value, kind] of [
    ['$decoded_path', 'guard-bypassed'],
    ['${header.A}$path', 'not-assessed'],
  ]) {
    const active = documentOf(onListener({ match: { values: [{ value, regex: '^/admin' }] }, ...refuse }))
    const hardWith = (settings: object): string[] => {
      const listeners = [...active.listeners, { ...active.listeners[0]!, name: 'more', port: 81, ...settings }]
      return atOnce(exposureHazards(revisionOf(active), revisionOf({ ...active, listeners }), [])).flatMap((one) =>
        one.isHard ? one.kind : [],
      )
    }
    t.deepEqual([hardWith({ rules: [] }), hardWith({})], [[kind], []])
  }
})
