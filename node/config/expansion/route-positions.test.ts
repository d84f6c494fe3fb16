import test from 'ava'
import { validateInput } from '../typed.ts'
import { expandedOf } from '../testing/revisions.ts'

test('a path of a wildcard site that goes before a route leaves the rest of the site behind it', (t) => {
  const result = validateInput({
    haechi: 1,
    pools: ['api', 'apps'].map((name) => ({ name, members: [{ name: 'a', address: '192.0.2.1', port: 80 }] })),
    listeners: [
      { name: 'web', address: '127.0.0.1', port: 80, routes: [{ name: 'api', paths: ['/api'], pool: 'api' }] },
    ],
    sites: [
      {
        name: 'apps',
        hosts: ['*.apps.test'],
        listen: [{ listener: 'web' }],
        pool: 'apps',
        paths: [{ path: '/api/v2', redirect: { location: '/v2' }, before: ['api'] }],
      },
    ],
  })
  if (!result.ok) return t.fail(JSON.stringify(result.problems))
  t.deepEqual(
    expandedOf(result.document).listeners[0]!.routes.map(({ paths }) => paths.join()),
    ['/api/v2', '/api', ''],
  )
})
