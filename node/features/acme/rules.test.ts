import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { challengeOf } from './rules.ts'

const account = { name: 'main', directory: 'https://127.0.0.1/dir', agreeToTerms: true }
const provider = { name: 'corp', server: '127.0.0.1', zone: 'Example.com.', keyName: 'key', secret: 'c2VjcmV0' }
const http = { name: 'web', address: '127.0.0.1', port: 80 }

function problems(certificate: object, more: object = {}, listeners: readonly object[] = [http]): string[] {
  const certificates = [{ name: 'shop', hosts: ['shop.example.com'], ...certificate }]
  const read = validateDocument({ listeners, acme: { accounts: [account], certificates, ...more } })
  return read.ok ? [] : read.problems.map(({ field, message }) => `${field.replace('/acme/', '')}: ${message}`)
}

test('a host name and an account are enough', (t) => {
  t.deepEqual(problems({}), [])
  t.deepEqual(problems({ hosts: ['*.example.com', 'example.com'] }, { dnsProviders: [provider] }, []), [])
})

test('the default challenge prefers the ports that CAs use', (t) => {
  const choose = (...listeners: readonly (readonly ['http' | 'https' | 'tcp', number])[]) =>
    challengeOf(
      { hosts: ['a.example.com'] },
      listeners.map(([protocol, port]) => ({ protocol, port })),
    )
  t.is(choose(['https', 443], ['http', 80]), 'http-01')
  t.is(choose(['https', 443], ['http', 8080]), 'tls-alpn-01')
  t.is(choose(['https', 8443], ['http', 8080]), 'http-01')
  t.is(choose(['tcp', 80]), undefined)
})

test('settings that no CA could validate are refused with the field and cause', (t) => {
  const dns = { dnsProviders: [provider] }
  t.deepEqual(
    [
      problems({ hosts: ['*.example.com'], challenge: 'http-01' }),
      problems({ hosts: ['*.example.com'] }),
      problems({}, {}, []),
      problems({ challenge: 'tls-alpn-01' }),
      problems({ challengeZone: 'acme.example.com', dnsProvider: 'corp' }, dns),
      problems({ challenge: 'http-01', dnsProvider: 'corp' }, dns),
      problems({ hosts: [] }),
      problems({ hosts: ['a.example.com', 'a.example.com'] }),
    ].flat(),
    [
      'certificates/0/hosts/0: a wildcard needs the challenge "dns-01"',
      'certificates/0/dnsProvider: needs an entry in `acme.dnsProviders`, which is empty',
      'certificates/0/challenge: nothing can respond to a challenge; add an http or https listener, or set `dnsProvider`',
      'certificates/0/challenge: the challenge "tls-alpn-01" needs an https listener',
      'certificates/0/challengeZone: cannot be combined with `dnsProvider`, which has a zone of its own',
      'certificates/0/dnsProvider: is not used with the challenge "http-01"',
      'certificates/0/hosts: needs at least one host name',
      'certificates/0/hosts/1: a.example.com is listed twice',
    ],
  )
  for (const host of ['192.0.2.1', 'Shop.example.com', 'a.*.example.com', 'a_b.example.com'])
    t.regex(problems({ hosts: [host] })[0]!, /hosts\/0: expected a DNS name in lower case/)
})

test('accounts and providers must be complete, and errors do not repeat secrets', (t) => {
  const bound = (hmacKey: string) => ({ accounts: [{ ...account, externalAccount: { keyId: 'k', hmacKey } }] })
  t.deepEqual(
    [
      problems({}, { accounts: [{ ...account, agreeToTerms: false }] }),
      problems({}, { accounts: [account, { ...account, name: 'other' }] }),
      problems({}, bound('not base64')),
      problems({}, { dnsProviders: [{ name: 'hook', type: 'webhook', zone: 'example.com', secret: 's' }] }),
    ].flat(),
    [
      'accounts/0/agreeToTerms: must be true; the CA requires that you accept its terms of service',
      'certificates/0/account: is missing; choose one of main, other',
      'accounts/0/externalAccount/hmacKey: expected a key in base64',
      'dnsProviders/0/url: is missing; the type "webhook" needs it',
      'dnsProviders/0/zone: is not used with the type "webhook"',
    ],
  )
  const [problem] = problems({}, bound('hush\n'))
  t.regex(problem!, /hmacKey: expected/)
  t.notRegex(problem!, /hush/)
})

test('a host outside the zone of its DNS provider is valid', (t) => {
  const certificates = [{ name: 'shop', hosts: ['*.notexample.com'] }]
  t.true(validateDocument({ acme: { accounts: [account], dnsProviders: [provider], certificates } }).ok)
})

test('challengeZone must be a GSLB zone, and needs dns-01', (t) => {
  t.regex(problems({ challengeZone: 'acme.example.com' })[0]!, /challengeZone: .*GSLB zone/)
  t.deepEqual(problems({ challengeZone: 'acme.example.com', challenge: 'http-01' }), [
    'certificates/0/challengeZone: is not used with the challenge "http-01"',
  ])
})
