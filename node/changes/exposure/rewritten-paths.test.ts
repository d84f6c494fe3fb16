/** Rewrites and fixed files that lead past the guards of another route. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { validateDocument } from '../../config/validate.ts'
import { hazardsOf } from '../effects/hazards.ts'
import { exposureHazards } from './effects.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const office = { access: { allowSources: ['10.0.0.0/8'] } }
const deny = { name: 'guard', paths: ['/admin'], respond: { status: 403 } }
const admin = { name: 'guard', paths: ['/admin'], pool: 'a', ...office }
const rewriting = (rewrite: object, more = {}) => ({ name: 'open', paths: ['/v1'], pool: 'a', rewrite, ...more })
const serving = (files: object, more = {}) => ({ name: 'open', static: { directory: '/srv/www', ...files }, ...more })
const adminFiles = serving({}, { name: 'guard', paths: ['/admin'], ...office })
const stripping = { regex: '^/v1/(.*)', replacement: '/$1' }
const fallback = '/admin/index.html'

function documentOf(routes: object[], settings: object = { pool: 'a' }) {
  const result = validateDocument({
    pools: ['a', 'b'].map((name, at) => ({ name, members: [{ name, address: '192.0.2.1', port: 80 + at }] })),
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes, ...settings }],
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const hardEffects = (before, after) =>
  atOnce(
    exposureHazards(revisionOf(before), revisionOf(after), atOnce(hazardsOf(revisionOf(before), revisionOf(after)))),
  )
    .filter(({ isHard }) => isHard)
    .map(({ kind }) => kind)

for (const [title, guard, open] of [
  [
    'a removed prefix',
    { name: 'guard', paths: ['/admin'], pool: 'a', rateLimit: { requests: 5 } },
    rewriting({ prefix: '/' }),
  ],
  ['a regular expression', admin, rewriting(stripping)],
  ['a fixed target', deny, rewriting({ target: '/admin/x' })],
  ['a rule', deny, { name: 'open', paths: ['/v1'], pool: 'a', rules: [{ setPath: { value: '/admin/x' } }] }],
  ['a fallback that is refused', deny, serving({ fallback })],
  ['a fallback that is restricted', adminFiles, serving({ fallback })],
  ['a restricted error page', adminFiles, serving({ fallback, status: 404 })],
  ['a fixed path in tryFiles', deny, serving({ tryFiles: ['$path', fallback] })],
  [
    'a fallback below an alias',
    { ...deny, paths: ['/docs/admin'] },
    serving({ fallback }, { paths: ['/docs'], rewrite: { prefix: '/' } }),
  ],
]) {
  const both = documentOf([guard, open])
  test(`bug: ${title} is a hard effect of the change that adds it, its guard, or both`, (t) => {
    for (const before of [[guard], [open], []])
      t.deepEqual(hardEffects(documentOf(before), both), ['guard-bypassed'], JSON.stringify(before))
  })

  test(`${title} that was there before stops no other change`, (t) => {
    const other = { name: 'other', paths: ['/other'], pool: 'b' }
    const renamed = [guard, open].map((route) => ({ ...route, name: `new-${route.name}` }))
    for (const routes of [[other, guard, open], renamed]) t.deepEqual(hardEffects(both, documentOf(routes)), [])
  })
}

for (const [title, ...routes] of [
  ['a rewrite with `last`', admin, { name: 'open', paths: ['/v1'], rewrite: { ...stripping, last: true } }],
  ['a rewrite with the same guard', admin, rewriting(stripping, office)],
  ['a removed prefix before a restricted path, which the proxy refuses', admin, rewriting({ prefix: '/' })],
  ['a rewrite for another virtual host of the servers', deny, rewriting({ ...stripping, host: 'app.internal' })],
  ['a rewrite to other paths', admin, rewriting({ prefix: '/public' })],
  ['a rewrite that cannot produce the path', deny, rewriting({ regex: '^/v1/([0-9]+)$', replacement: '/$1' })],
  ['a rewrite of only the host', deny, rewriting({ host: 'app.internal' }, { paths: [] })],
  ['a rewrite for other servers', admin, rewriting(stripping, { pool: 'b' })],
  ['a refused path of other servers', deny, rewriting(stripping, { pool: 'b' }), { name: 'rest', pool: 'a' }],
  [
    'a rewrite for another host',
    { ...admin, hosts: ['a.test'] },
    rewriting(stripping, { pool: 'b', hosts: ['b.test'] }),
  ],
  [
    'another value of a limit',
    { name: 'guard', paths: ['/admin'], pool: 'a', rateLimit: { requests: 5 } },
    rewriting(stripping, { rateLimit: { requests: 50 } }),
  ],
  ['an exception to a route for all paths', rewriting({ target: '/health' }), { ...admin, paths: [] }],
  ['an unguarded fallback', deny, serving({ fallback: '/administrator.html' })],
  ['a fallback in another directory', adminFiles, serving({ directory: '/srv/other', fallback })],
  ['a fallback beside a guarded application', admin, serving({ fallback })],
  ['a hidden error page', deny, serving({ fallback, status: 404 })],
  ['a fallback with the same guard', adminFiles, serving({ fallback }, office)],
])
  test(`${title} is no hard effect`, (t) => {
    t.deepEqual(hardEffects(documentOf([]), documentOf(routes)), [])
  })

test('a refused path that no route would serve says nothing about the paths of the servers', (t) => {
  t.deepEqual(hardEffects(documentOf([], {}), documentOf([deny, rewriting(stripping)], {})), [])
})
