/** Changes to a site that has several paths with the same text. */
import test from 'ava'
import { atOnce } from '../base/slices/steps.ts'
import { rebase } from '../config/change/three-way.ts'
import { withExpandedEdits } from '../config/expansion/write-back.ts'
import { withIntent } from '../config/operational/intents.ts'
import { withValue } from '../config/operational/paths.ts'
import { maskedDocument } from '../config/schema/credentials.ts'
import { expandedOf, revisionOf } from '../config/testing/revisions.ts'
import { validateInput } from '../config/typed.ts'
import { pathKey } from '../config/values/site-path.ts'
import { fileReferences } from '../services/files/references.ts'
import { authorize } from './authorization/authorize.ts'
import { exposureHazards } from './exposure/effects.ts'

function valid(value: object) {
  const result = validateInput(value)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}
const siteWith = (paths: object[], fields: object = { servers: ['10.0.0.1:80'] }) =>
  valid({ sites: [{ name: 'shop', hosts: ['shop.test'], ...fields, paths }] })
const header = (name: string, equals: string) => ({ headers: [{ name, equals }] })
const post = { methods: ['POST'] }
const noPosts = { path: '/api', match: post, deny: true }

/** The URLs that lose a guard. */
function opened(before: object[], after: object[]): string {
  const hazards = atOnce(
    exposureHazards(revisionOf(siteWith(before)), revisionOf(siteWith(after)), [], (text) => {
      throw new Error(text)
    }),
  )
  return hazards.flatMap(({ isHard, message }) => (isHard ? String(message.params['urls']) : [])).join('; ')
}

test('removing or narrowing the guard of an exact or conditional path is a hard effect', (t) => {
  const closed = { path: '/api', deny: true }
  t.regex(opened([noPosts], []), /\/api \[POST\]/)
  t.regex(opened([closed], [noPosts]), /\/api/)
  t.regex(opened([closed], [{ ...closed, exact: true }]), /\/api\/./)
  t.regex(opened([{ path: '/api/', exact: true, deny: true }], []), /\/api/)
  t.regex(opened([{ ...closed, match: { sources: ['203.0.113.0/24'] } }], []), /\/api/)
  t.regex(opened([{ ...closed, match: { values: [{ value: '${header.X-A}', equals: '1' }] } }], []), /headers\.X-A/)
  const exception = { path: '/api', match: header('X-Debug', '1'), except: ['deny'] }
  t.regex(opened([noPosts], [exception, noPosts]), /\[POST, headers\.X-Debug\]/)
  t.regex(opened([closed], [closed, { path: '/api/a/', exact: true, except: ['deny'] }]), /\/api\/a\//)
})

test('adding, widening or reordering such guards is no hard effect', (t) => {
  const noPuts = { ...noPosts, match: { methods: ['PUT'] } }
  t.is(opened([], [noPosts]), '')
  t.is(opened([noPosts], [{ path: '/api', deny: true }]), '')
  t.is(opened([noPosts, noPuts], [noPuts, noPosts]), '')
})

const mayChange = (principal: object, before: object, after: object): boolean =>
  authorize(principal, revisionOf(before), revisionOf(after)) === undefined

test('only an administrator gives a site or a path a directory, also while the site is redirected', (t) => {
  const [archive, directory] = [{ static: { archive: 'www' } }, { static: { directory: '/srv' } }]
  const redirect = { host: 'other.test' }
  for (const write of [
    (files: object) => siteWith([], files),
    (files: object) => siteWith([], { ...files, redirect }),
    (files: object) => siteWith([{ path: '/a', match: post, ...files }]),
  ]) {
    t.false(mayChange({ role: 'operator' }, write(archive), write(directory)))
    t.true(mayChange({ role: 'administrator' }, write(archive), write(directory)))
    t.true(mayChange({ role: 'operator' }, write(archive), write({ static: { archive: 'other' } })))
  }
})

test('an operator cannot change the conditions under which a path runs a script, or is excepted from one', (t) => {
  const fields = { servers: ['10.0.0.1:80'], scripts: ['check'] }
  const scripts = [{ name: 'check', source: 'export function onRequest() {}' }]
  for (const effect of [{ except: ['scripts'] }, { scripts: ['check'] }]) {
    const write = (key: string, more = {}) =>
      valid({
        scripts,
        sites: [
          {
            name: 'shop',
            hosts: ['shop.test'],
            ...fields,
            ...more,
            paths: [{ path: '/a', match: header('X-Api-Key', key), ...effect }],
          },
        ],
      })
    t.false(mayChange({ role: 'operator' }, write('one'), write('two')))
    t.true(mayChange({ role: 'operator' }, write('one'), write('one', { cache: {} })))
  }
})

test('a grant covers the canary of a path, but not its conditions', (t) => {
  const holder = {
    role: 'viewer',
    grants: () => [{ rights: ['canary', 'maintenance'], sites: ['shop.test'], pools: [] }],
  }
  const write = (percent: number, key = 'one') =>
    siteWith([{ path: '/a', match: header('X-Api-Key', key), canary: { servers: ['10.0.0.2:80'], percent } }])
  t.true(mayChange(holder, write(10), write(50)))
  t.false(mayChange(holder, write(10), write(10, 'two')))
})

test('an archive that a site names is in use once, also while the site is redirected', (t) => {
  const paths = [
    { path: '/docs', static: { archive: 'docs' } },
    { path: '/log', accessLog: { sample: 5 } },
  ]
  for (const more of [{}, { redirect: { host: 'other.test' } }])
    t.deepEqual(
      fileReferences(revisionOf(siteWith(paths, { static: { archive: 'www' }, ...more })))
        .map(({ field }) => field)
        .sort(),
      ['/sites/0/paths/0/static/archive', '/sites/0/static/archive'],
    )
})

test('two drafts that edit different entries for one path both keep their edits', (t) => {
  const [plain, posts] = [
    { path: '/api', priority: 'low' },
    { path: '/api', match: post, priority: 'low' },
  ]
  const high = { priority: 'high' }
  const merged = rebase(
    siteWith([plain, posts]),
    siteWith([{ ...plain, ...high }, posts]),
    siteWith([plain, { ...posts, deny: true }]),
  )
  t.deepEqual(merged, {
    document: siteWith([
      { ...plain, ...high },
      { ...posts, deny: true },
    ]),
    overlaps: [],
  })
})

test('the identity of a path has no credential, and is the same in a masked document', (t) => {
  const document = siteWith([
    { path: '/a', exact: true, match: { ...post, ...header('X-Api-Key', 'hush') }, deny: true },
  ])
  for (const one of [document, maskedDocument(document)])
    t.is(pathKey(one.sites[0].paths[0]), '/a exact headers=X-Api-Key=* methods=POST')
})

test('a drain stays with the path and the canary that have its server, when a file reorders the paths', (t) => {
  const servers = ['10.0.0.2:80', '10.0.0.3:80']
  const paths = [
    { path: '/a', servers },
    { path: '/a', match: post, servers, canary: { servers, percent: 5 } },
  ]
  const start = siteWith(paths)
  for (const name of ['shop-a-post', 'shop-a-post-next']) {
    const expanded = expandedOf(start)
    const at = expanded.pools.findIndex((pool) => pool.name === name)
    const edited = withExpandedEdits(
      revisionOf(start).expansion,
      withValue(expanded, ['pools', at, 'members', 0, 'state'], 'drain'),
    )
    const active = valid(withIntent(valid(edited.document), start, { kind: 'edit', author: 'olga', sinceEpochMs: 1 }))
    const next = expandedOf(valid(withIntent(siteWith(paths.toReversed()), active, { kind: 'file', nowEpochMs: 2 })))
    t.deepEqual(
      next.pools.flatMap((pool) => (pool.members[0].state === 'drain' ? pool.name : [])),
      [name],
    )
    t.deepEqual(
      next.operationalState.map((mark) => mark.name),
      [`pools/${name}/members/10-0-0-2-80/state`],
    )
  }
})

test('bug: an operator cannot add a rule to the listener that edits what the conditions of a script test', (t) => {
  const write = (paths: object[], rules?: object[]) =>
    valid({
      scripts: [{ name: 'check', source: 'export function onRequest() {}' }],
      listeners: [{ name: 'web', address: '0.0.0.0', port: 80, ...(rules && { rules }) }],
      sites: [{ name: 'shop', hosts: ['shop.test'], servers: ['10.0.0.1:80'], paths }],
    })
  const plain = { path: '/a', scripts: ['check'] }
  const [conditional, rules] = [{ ...plain, match: header('X-A', '1') }, [{ removeHeader: 'X-A' }]]
  t.false(mayChange({ role: 'operator' }, write([conditional]), write([conditional], rules)))
  t.true(mayChange({ role: 'operator' }, write([plain]), write([plain], rules)))
})
