/** Older TLS gives a warning; a cipher list that would be ignored is refused. */
import test from 'ava'
import { validateDocument } from '../validate.ts'
import { olderTlsWarnings } from './tls-policy.ts'

function findings(tls: object): string {
  const result = validateDocument({ haechi: 1, pools: [{ name: 'a', members: [], tls }] })
  if (!result.ok) return `error ${result.problems[0]!.field}`
  return olderTlsWarnings(result.document)
    .map(({ field }) => field)
    .join()
}

test('only older profiles and weak suites give a warning', (t) => {
  t.is(findings({}), '')
  t.is(findings({ ciphers: ['DHE-RSA-AES128-GCM-SHA256'] }), '')
  t.is(findings({ ciphers: ['AES128-GCM-SHA256'] }), '/pools/0/tls/ciphers')
  for (const profile of ['legacy', 'insecure']) t.is(findings({ profile }), '/pools/0/tls/profile')
})

test('a cipher list has only names of supported suites', (t) => {
  for (const name of ['', 'HIGH', 'RC4-SHA', 'aes128-sha', 'AES128-SHA:@SECLEVEL=0', 'TLS_AES_128_GCM_SHA256'])
    t.is(findings({ ciphers: [name] }), 'error /pools/0/tls/ciphers/0')
  t.is(findings({ ciphers: [] }), 'error /pools/0/tls/ciphers')
  t.is(findings({ profile: 'modern', ciphers: ['AES128-SHA'] }), 'error /pools/0/tls/ciphers')
})
