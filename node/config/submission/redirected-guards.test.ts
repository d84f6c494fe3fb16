import test from 'ava'
import { validateDocument } from '../validate.ts'
import { warningsOf } from './submission.ts'
import { revisionOf } from '../testing/revisions.ts'

const routes = [
  { name: 'admin', paths: ['/admin'], respond: { status: 403 } },
  { name: 'login', paths: ['/login'], pool: 'shop', rateLimit: { requests: 10, per: '1m' } },
]

function warningsWith(plain, secure) {
  const shared = { address: '192.0.2.1', pool: 'shop' }
  const { document } = validateDocument({
    pools: [{ name: 'shop', members: [{ name: 'a', address: '192.0.2.2', port: 80 }] }],
    listeners: [
      { name: 'web', ...shared, port: 80, redirectToHttps: 443, ...plain },
      { name: 'secure', ...shared, port: 443, protocol: 'https', tls: { certificates: ['www'] }, ...secure },
    ],
  })
  return warningsOf(revisionOf(document)).map(({ field, message }) => `${field} ${message}`)
}

test('bug: a redirect to an HTTPS listener that lacks the guards of the HTTP listener gets a warning', (t) => {
  t.regex(warningsWith({ routes }, {}).join(), /^\/listeners\/0\/redirectToHttps .*"secure".*\(rateLimit, respond\)/)
  t.deepEqual(warningsWith({ routes }, { routes }), [])
  t.deepEqual(warningsWith({}, { routes }), [])
  t.deepEqual(warningsWith({ routes }, { address: '192.0.2.3' }), [])
})

test('an HTTP listener that serves a trusted proxy without the guards of its HTTPS listener gets a warning', (t) => {
  const behindProxy = { clientAddress: { trusted: ['198.51.100.0/24'] } }
  t.regex(
    warningsWith(behindProxy, { ...behindProxy, routes }).join(),
    /trusted proxy.*"secure" \(rateLimit, respond\)/,
  )
  t.deepEqual(warningsWith({ ...behindProxy, routes }, { ...behindProxy, routes }), [])
  const onlyRedirects = { ...behindProxy, pool: undefined }
  t.deepEqual(warningsWith(onlyRedirects, { ...behindProxy, routes }), [])
})
