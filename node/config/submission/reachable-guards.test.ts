/** Warnings about rewrites and static files that lead past another route's guard. */
import test from 'ava'
import { validateDocument } from '../validate.ts'
import { warningsOf } from './submission.ts'
import { revisionOf } from '../testing/revisions.ts'

const deny = { paths: ['/admin'], respond: { status: 403 } }
const limited = { paths: ['/admin'], pool: 'a', rateLimit: { requests: 2, per: '1h' } }
const rewriting = (rewrite: object, more: object = {}): object => ({ paths: ['/v1'], pool: 'a', rewrite, ...more })
const everyHost = { hosts: ['main'], match: { hostRegex: '.*' } }
const serving = (files: object): object => ({ static: { directory: '/srv/www', ...files } })

for (const [title, guard, route, field] of [
  ['a removed prefix', limited, rewriting({ prefix: '/' }), 'rewrite'],
  ['a regular expression', deny, rewriting({ regex: '^/v1/(.*)', replacement: '/$1' }), 'rewrite'],
  ['a fixed target', deny, rewriting({ target: '/admin/x?a' }), 'rewrite'],
  ['a guarded pattern', { ...deny, paths: [], match: { pathRegex: '^/admin' } }, rewriting({ prefix: '/' }), 'rewrite'],
  [
    'a guarded catch-all',
    { ...limited, paths: [], hosts: ['b'] },
    rewriting({ host: 'b' }, { hosts: ['a'] }),
    'rewrite',
  ],
  ['a fallback', deny, serving({ fallback: '/admin/index.html' }), 'static/fallback'],
  ['a candidate', deny, serving({ tryFiles: ['$path', '/admin$path'] }), 'static/tryFiles/1'],
  ['an unguarded fallback', deny, serving({ fallback: '/administrator.html' })],
  ['another prefix', deny, rewriting({ prefix: '/public' })],
  ['another pool', limited, rewriting({ prefix: '/' }, { pool: 'b' })],
  ['another host', { ...deny, hosts: ['b'] }, rewriting({ prefix: '/' }, { hosts: ['a'] })],
  ['a host outside the wildcard', { ...deny, hosts: ['b'] }, rewriting({ prefix: '/' }, { hosts: ['*.a'] })],
  ['a host below the wildcard', { ...deny, hosts: ['b.a'] }, rewriting({ prefix: '/' }, { hosts: ['*.a'] }), 'rewrite'],
  ['the same guard', limited, rewriting({ prefix: '/' }, { rateLimit: limited.rateLimit })],
  ['a default server in front', { ...deny, ...everyHost }, rewriting({ prefix: '/' }, { hosts: ['a'] }), 'rewrite'],
  ['last', deny, { paths: ['/v1'], rewrite: { prefix: '/', last: true } }],
] as [string, object, object, string?][])
  test(`${title} gives ${field === undefined ? 'no' : 'a'} warning`, (t) => {
    const result = validateDocument({
      pools: ['a', 'b'].map((name) => ({ name, members: [{ name, address: '192.0.2.1', port: 80 }] })),
      listeners: [
        {
          name: 'web',
          address: '127.0.0.1',
          port: 80,
          routes: [
            { name: 'guard', ...guard },
            { name: 'open', ...route },
          ],
        },
      ],
    })
    if (!result.ok) return t.fail(JSON.stringify(result.problems))
    t.deepEqual(
      warningsOf(revisionOf(result.document)).map((warning) => warning.field),
      field === undefined ? [] : [`/listeners/0/routes/1/${field}`],
    )
  })

test('bug: the rewrite of one server gives no warning about a guard of another, if one is the default server', (t) => {
  const warningsWith = (own: object, ofDefault: object, hosts: object = everyHost) => {
    const routes = [
      { ...own, hosts: ['a'] },
      { pool: 'a', hosts: ['a'] },
      { ...ofDefault, ...hosts },
      { pool: 'a', ...hosts },
    ]
    const result = validateDocument({
      pools: [{ name: 'a', members: [{ name: 'a', address: '192.0.2.1', port: 80 }] }],
      listeners: [
        { name: 'web', address: '127.0.0.1', port: 80, routes: routes.map((one, at) => ({ name: `r${at}`, ...one })) },
      ],
    })
    return result.ok ? warningsOf(revisionOf(result.document)).map(({ field }) => field) : result.problems
  }
  const stripping = rewriting({ prefix: '/' })
  for (const guard of [deny, limited])
    t.deepEqual([warningsWith(stripping, guard), warningsWith(guard, stripping)], [[], []])
  t.deepEqual(warningsWith(deny, stripping, {}), [])
  t.deepEqual(warningsWith(limited, stripping, {}), ['/listeners/0/routes/2/rewrite'])
})
