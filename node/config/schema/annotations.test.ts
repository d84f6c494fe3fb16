/** The annotations that protect fields. A change to one of these lists is a security decision. */
import test from 'ava'
import { validateDocument } from '../validate.ts'
import { annotationsOf, type Annotations } from './base/parts.ts'
import { schemaFields } from './fields.ts'
import { withSecrets } from './secrets.ts'

const fields = schemaFields()
const annotatedWith = (key: keyof Annotations): Record<string, unknown> =>
  Object.fromEntries(
    fields.map(({ path, schema }) => [path, annotationsOf(schema)[key]]).filter(([, value]) => value !== undefined),
  )

test('the released secret fields keep the purposes with which stored values were sealed', (t) => {
  t.like(annotatedWith('secret'), {
    '/pools/[]/healthCheck/password': 'check-password',
    '/bgp/neighbors/[]/password': 'bgp-password',
    '/acme/accounts/[]/externalAccount/hmacKey': 'acme-secret',
    '/acme/dnsProviders/[]/secret': 'acme-secret',
    '/alarms/webhooks/[]/url': 'webhook-path',
    '/alarms/webhooks/[]/routingKey': 'alarm-secret',
    '/alarms/webhooks/[]/secret': 'alarm-secret',
    '/alarms/mail/[]/password': 'alarm-secret',
    '/alarms/mail/[]/oauth/clientSecret': 'alarm-secret',
    '/discovery/consul/[]/token': 'discovery-token',
    '/discovery/kubernetes/[]/token': 'discovery-token',
    '/tracing/headers/[]/secret': 'trace-header',
    '/authProviders/jwt/[]/secret': 'auth-secret',
    '/authProviders/basic/[]/users/[]/password': 'auth-secret',
    '/authProviders/basic/[]/users/[]/passwordHash': 'auth-secret',
    '/authProviders/signedUrl/[]/keys/[]/secret': 'auth-secret',
    '/authProviders/oidc/[]/clientSecret': 'auth-secret',
    '/gslb/secret': 'gslb-secret',
    '/gslb/previousSecret': 'gslb-secret',
    '/gslb/zones/[]/names/[]/healthCheck/password': 'check-password',
  })
  t.deepEqual(annotatedWith('secretPart'), { '/alarms/webhooks/[]/url': 'urlPath' })
})

test('the released administrator-only fields stay so', (t) => {
  const restricted = annotatedWith('administratorOnly')
  const released = [
    '/acme/accounts',
    '/acme/dnsProviders',
    '/alarms',
    '/discovery',
    '/tracing',
    '/authProviders',
    '/gslb/secret',
    '/gslb/previousSecret',
    '/gslb/sites',
  ]
  t.deepEqual(
    released.filter((path) => !(path in restricted)),
    [],
  )
})

/** Text fields that are named like a secret and are none, with the reason. */
const notSecret = {
  '/acme/accounts/[]/externalAccount/keyId': 'identifies the key',
  '/acme/dnsProviders/[]/keyName': 'identifies the key',
  '/alarms/mail/[]/oauth/tokenUrl': 'the address of the token endpoint',
  '/discovery/kubernetes/[]/controller/sharedCaSecrets/[]': 'the name of a Kubernetes Secret',
  '/authProviders/jwt/[]/tokenHeader': 'the name of a header',
  '/authProviders/jwt/[]/tokenCookie': 'the name of a cookie',
  '/backups/[]/sftp/hostKey': 'a public key',
  '/backups/[]/s3/accessKeyId': 'an identifier',
  '/maps/[]/key': 'a template for what is looked up',
}

const textsWithout = (key: keyof Annotations, names: RegExp): string[] =>
  fields
    .filter(({ name, schema }) => schema.type === 'string' && names.test(name) && !(key in annotationsOf(schema)))
    .map(({ path }) => path)

test('a text field that is named like a secret has the annotation or an exemption', (t) => {
  t.deepEqual(textsWithout('secret', /password|passphrase|token|secret|key|credential/i), Object.keys(notSecret))
})

test('a text field that is named like a certificate has the refersTo annotation', (t) => {
  t.deepEqual(textsWithout('refersTo', /^(authority|certificates?)$/), [])
})

test('replacing secrets copies only the objects that have one', (t) => {
  const healthCheck = { type: 'redis', password: 'hunter2' }
  const result = validateDocument({ haechi: 1, pools: [{ name: 'a' }, { name: 'b', healthCheck }] })
  if (!result.ok) return t.fail(JSON.stringify(result.problems))
  const { document } = result
  const changed = withSecrets(document, (secret, purpose) => `${purpose}:${secret}`)
  t.is(changed.pools[1]!.healthCheck.password, 'check-password:hunter2')
  t.is(document.pools[1]!.healthCheck.password, 'hunter2')
  t.is(changed.pools[0], document.pools[0])
  t.is(changed.listeners, document.listeners)
})
