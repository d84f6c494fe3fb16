import test from 'ava'
import { warningsOf } from '../../config/submission/submission.ts'
import { validateDocument } from '../../config/validate.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const bound = { issuer: 'https://login.example', audiences: ['shop'] }
const jwksUrl = 'https://login.example/keys'

function warnings(provider: object, routes: object[] = []): string {
  const result = validateDocument({
    haechi: 1,
    authProviders: { jwt: [{ name: 'p', claimHeaders: [{ claim: 'sub', header: 'X-User' }], ...provider }] },
    pools: [{ name: 'web' }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', auth: { provider: 'p' }, routes }],
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return warningsOf(revisionOf(result.document))
    .map(({ field, message }) => `${field} ${message}`)
    .join('\n')
}

test('a route that matches on an identity header warns, unless it refuses the request', (t) => {
  const matching = (name: string, action: object): string =>
    warnings({ jwksUrl, ...bound }, [{ name: 'r', match: { headers: [{ name, equals: 'admin' }] }, ...action }])
  t.regex(matching('x-user', { pool: 'web' }), /^\/listeners\/0\/routes\/0\/match\/headers\/0 .* `auth.claims`$/)
  t.is(matching('X-User', { respond: { status: 403 } }), '')
  t.is(matching('X-Beta', { pool: 'web' }), '')
})
