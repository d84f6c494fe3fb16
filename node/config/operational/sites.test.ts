/** Operational states inside the entries of sites. */
import test from 'ava'
import { applyDeadlines } from '../../traffic/discovery/deadlines.ts'
import { mergeDocuments } from '../change/rebase.ts'
import { withExpandedEdits } from '../expansion/write-back.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import { validateInput } from '../typed.ts'
import { withoutEndedDrains } from './ended-drains.ts'
import { withIntent } from './intents.ts'
import { pathOf, withValue } from './paths.ts'
import { declaredDocument } from './states.ts'
import { withoutDefaults } from '../validate.ts'
import { effectiveOf, expandedOf, revisionOf } from '../testing/revisions.ts'

const [a, b, c, d] = [1, 2, 3, 4].map((n) => ({ name: `web${n}`, address: `10.0.0.${n}`, port: 80 }))
const shop = {
  name: 'shop',
  hosts: ['shop.test'],
  servers: [a, b],
  canary: { servers: [c], percent: 10 },
  paths: [{ path: '/api', servers: [a] }],
}
const withShop = (fields: object = {}) => ({ sites: [{ ...shop, ...fields }] })
const file = withShop()

function read(value: object) {
  const result = validateInput(value)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result
}
const valid = (value: object): ConfigurationDocument => read(value).document
let clock = 0
const store = (active: ConfigurationDocument, next: object, more = {}) =>
  valid(withIntent(valid(next), active, { kind: 'edit', author: 'olga', sinceEpochMs: ++clock, ...more }))
/** Sets a field of the expanded document, as the member and listener commands do. */
function edit(active: ConfigurationDocument, name: string, value: unknown) {
  const [expanded, cut] = [expandedOf(active), name.lastIndexOf('/')]
  const edited = withValue(expanded, [...pathOf(expanded, name.slice(0, cut))!, name.slice(cut + 1)], value)
  return store(active, withExpandedEdits(revisionOf(active).expansion, valid(edited)).document)
}
const apply = (active: ConfigurationDocument, value: object, nowEpochMs = 0) => {
  const { document, explicit } = read(value)
  return valid(withIntent(document, active, { kind: 'file', explicit, nowEpochMs }))
}
const marks = (document: ConfigurationDocument) => expandedOf(document).operationalState?.map(({ name }) => name) ?? []

const start = valid(file)
const inRoutes = expandedOf(start)

for (const [name, value] of [
  ['pools/shop/members/web1/state', 'drain'],
  ['pools/shop-api/members/web1/state', 'disabled'],
  ['pools/shop-next/members/web3/state', 'drain'],
  ['pools/shop/maintenance', { enabled: true }],
  ['pools/shop-api/maintenance', { enabled: true }],
  ['pools/shop-next/maintenance', { enabled: true }],
  ['listeners/http/enabled', false],
  ['sites/shop/maintenance', {}],
] as const) {
  const active = edit(start, name, value)
  const ofRoutes = edit(inRoutes, name, value)

  test(`${name}: set inside an entry, it outlasts files and rollbacks, and is not exported`, (t) => {
    t.deepEqual(marks(active), [name])
    t.deepEqual(active.pools, [])
    t.deepEqual(declaredDocument(active), start)
    t.deepEqual(apply(active, file), active)
    t.deepEqual(apply(active, active), active)
    t.deepEqual(valid(withIntent(start, active, { kind: 'rollback' })), active)
    t.deepEqual(mergeDocuments(start, active, valid(withShop({ retries: 7 }))).conflicts, [])
    t.deepEqual(apply(active, {}), valid({}), 'it ends with its site')
  })

  test(`${name}: it follows between an entry and routes, by a file or a command`, (t) => {
    const unmarked = ({ operationalState: _marks, ...document }: ConfigurationDocument) => document
    for (const [from, to, declared] of [
      [active, ofRoutes, inRoutes],
      [ofRoutes, active, start],
    ] as const) {
      const applied = apply(from, withoutDefaults(declared))
      t.deepEqual(unmarked(applied), unmarked(to))
      // A command keeps a disabled listener declared.
      for (const next of name.startsWith('listeners') ? [applied] : [applied, store(from, to)]) {
        t.deepEqual(marks(next), [name])
        t.deepEqual(declaredDocument(next), declared)
      }
    }
  })

  test(`${name}: it follows a renamed site`, (t) => {
    const renamed = apply(active, withShop({ name: 'store' }))
    t.deepEqual(marks(renamed), [name.replace('shop', 'store')])
  })
}

test('a listener that was declared only to disable it goes when it is enabled, unless it has other settings', (t) => {
  const disabled = edit(start, 'listeners/http/enabled', false)
  t.deepEqual(edit(disabled, 'listeners/http/enabled', undefined), start)
  const tuned = edit(disabled, 'listeners/http/maxConnections', 77)
  t.like(edit(tuned, 'listeners/http/enabled', undefined).listeners, [{ maxConnections: 77 }])
  const both = edit(disabled, 'listeners/http/ban', {})
  t.deepEqual([declaredDocument(both), marks(apply(both, file))], [start, marks(both)])
})

test('a drain follows the servers of a canary that become those of the site', (t) => {
  const active = edit(start, 'pools/shop-next/members/web3/state', 'drain')
  t.deepEqual(marks(apply(active, withShop({ servers: [c, d], canary: undefined }))), ['pools/shop/members/web3/state'])
})

const disableAt = '2030-01-01T00:00:00Z'
const [before, after] = [-1, 0].map((ms) => Date.parse(disableAt) + ms) as [number, number]
const leaving = { ...a, state: 'drain', disableAt }
const switched = store(start, withShop({ servers: [leaving, b, d] }), { retiresServers: true })
const nextFile = withShop({ servers: [b, d] })
const servers = ({ pools }: ConfigurationDocument) =>
  pools[0]!.members.map(({ address, state }) => `${address} ${state}`)
const servedAt = (document: ConfigurationDocument, nowEpochMs: number) =>
  servers(applyDeadlines(effectiveOf(document), nowEpochMs).document)

test('a replaced server drains through a file without it, is not exported, and is gone after its deadline', (t) => {
  t.deepEqual(declaredDocument(switched), valid(nextFile))
  t.deepEqual(apply(switched, nextFile, before), switched)
  t.deepEqual(apply(switched, nextFile, after), valid(nextFile))
  t.is(withoutEndedDrains(switched, before), switched)
  t.deepEqual(withoutEndedDrains(switched, after), valid(nextFile))
  t.deepEqual(apply(switched, switched), switched)
  t.deepEqual(servedAt(switched, before), ['10.0.0.1 drain', '10.0.0.2 enabled', '10.0.0.4 enabled'])
  t.deepEqual(servedAt(switched, after), ['10.0.0.2 enabled', '10.0.0.4 enabled'])
  t.deepEqual(applyDeadlines(effectiveOf(switched), after).document.operationalState, [])
  const disabled = store(switched, withShop({ servers: [{ ...a, state: 'disabled' }, b, d] }))
  t.deepEqual([servedAt(disabled, before), declaredDocument(disabled)], [servedAt(switched, after), valid(nextFile)])
  const third = withShop({ servers: [b, c] })
  t.deepEqual(servedAt(apply(switched, third, before), before)[0], '10.0.0.1 drain')
  t.deepEqual(apply(switched, third, after), valid(third))
})

test('a replaced server keeps draining if the file gives its name to another, or moves its pool', (t) => {
  for (const next of [
    withShop({ servers: [b, { ...d, name: a!.name }] }),
    withoutDefaults(expandedOf(valid(nextFile))),
  ])
    t.deepEqual(servedAt(apply(switched, next), before), servedAt(switched, before))
})

test('a replaced server returns to service with a file or a rollback that lists it, or by a command', (t) => {
  t.deepEqual(apply(switched, file), start)
  t.deepEqual(valid(withIntent(start, switched, { kind: 'rollback' })), start)
  t.deepEqual(store(switched, file), start)
})

test('a server that is only drained with a deadline stays declared, and counts as disabled after it', (t) => {
  const active = store(start, withShop({ servers: [leaving, b] }))
  t.deepEqual(declaredDocument(active), start)
  t.is(withoutEndedDrains(active, after), active)
  t.deepEqual(servedAt(active, after), ['10.0.0.1 disabled', '10.0.0.2 enabled'])
  t.deepEqual(declaredDocument(apply(active, nextFile, before)), valid(nextFile))
  t.is(servedAt(apply(active, nextFile, before), before)[0], '10.0.0.1 drain')
  t.deepEqual(apply(active, withShop({ servers: [b] }), after), valid(withShop({ servers: [b] })))
})

test('changes of different servers of a site are merged, and conflict with the settings of their pool', (t) => {
  const weighed = valid(withShop({ servers: [{ ...a, weight: 2 }, b] }))
  const conflicts = (fields: object) => mergeDocuments(start, weighed, valid(withShop(fields))).conflicts
  t.deepEqual(conflicts({ servers: [a, b, d], maxRequestBodyBytes: 9 }), [])
  t.deepEqual(conflicts({ servers: [{ ...a, weight: 3 }, b] }), ['pools/shop'])
  t.deepEqual(conflicts({ balance: 'least-connections' }), ['pools/shop'])
  t.notDeepEqual(mergeDocuments(start, weighed, inRoutes).conflicts, [])
})

const entries = (...list: [name: string, hosts: string, fields?: object][]) => ({
  sites: list.map(([name, hosts, fields]) => ({ ...shop, name, hosts: hosts.split(' '), ...fields })),
})
const joined = entries(['shop', 'shop.test blog.test'])
const split = entries(['blog', 'blog.test'], ['shop', 'shop.test'])

for (const [name, value] of [
  ['pools/shop/members/web1/state', 'drain'],
  ['pools/shop-api/members/web1/state', 'disabled'],
  ['pools/shop-next/members/web3/state', 'drain'],
  ['pools/shop/maintenance', { enabled: true }],
  ['sites/shop/maintenance', {}],
] as const) {
  const ofBlog = name.replace('shop', 'blog')

  test(`bug: ${name} goes to both halves of a split site, and is one state again after a join`, (t) => {
    const active = edit(valid(joined), name, value)
    const halves = apply(active, split)
    t.deepEqual([marks(halves), declaredDocument(halves)], [[ofBlog, name], valid(split)])
    t.deepEqual(apply(halves, joined), active)
    t.deepEqual(marks(apply(edit(valid(split), ofBlog, value), joined)), [name])
  })

  test(`bug: ${name} stays with its hosts when two sites swap their names`, (t) => {
    const swapped = entries(['shop', 'blog.test'], ['blog', 'shop.test'])
    t.deepEqual(marks(apply(edit(valid(split), name, value), swapped)), [ofBlog])
  })
}

test('a file can end a drain in one half of a split, and a join keeps the stricter of two states', (t) => {
  const state = 'pools/shop/members/web1/state'
  const ended = entries(['blog', 'blog.test', { servers: [{ ...a, state: 'enabled' }, b] }], ['shop', 'shop.test'])
  t.deepEqual(marks(apply(edit(valid(joined), state, 'drain'), ended)), [state])
  const both = edit(edit(valid(split), state, 'disabled'), state.replace('shop', 'blog'), 'drain')
  const result = apply(both, joined)
  t.deepEqual([servers(expandedOf(result))[0], declaredDocument(result)], ['10.0.0.1 disabled', valid(joined)])
})

test('a replaced server drains on in both halves of a split site', (t) => {
  const withServers = (list: object[]) => entries(['shop', 'shop.test blog.test', { servers: list }])
  const active = store(valid(joined), withServers([leaving, b, d]), { retiresServers: true })
  const next = entries(['blog', 'blog.test', { servers: [b, d] }], ['shop', 'shop.test', { servers: [b, d] }])
  const halves = apply(active, next, before)
  t.deepEqual(marks(halves), ['pools/blog/members/web1/state', 'pools/shop/members/web1/state'])
  t.deepEqual(withoutEndedDrains(halves, after), valid(next))
})

test('bug: a disabled listener of a site stays on its address when a new site comes first', (t) => {
  const at = (address: string) => ({ listen: [{ address }] })
  const active = edit(valid(entries(['shop', 'shop.test', at('10.1.0.1')])), 'listeners/http/enabled', false)
  const next = apply(active, entries(['blog', 'blog.test', at('10.1.0.2')], ['shop', 'shop.test', at('10.1.0.1')]))
  t.like(next.listeners, [{ address: '10.1.0.1', enabled: false }])
})
