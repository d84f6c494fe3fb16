import 'reflect-metadata'
import { X509Certificate } from 'node:crypto'
import {
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  SubjectAlternativeNameExtension,
  X509CertificateGenerator,
} from '@peculiar/x509'
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { unfitClientCertificates } from '../../changes/effects/client-certificates.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { memberRemedy } from '../../config/values/tls-remedy.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { clientUsageFault } from './client-usage.ts'
import { makeCertificate } from './testing/chain.ts'
import { FailingMembers } from '../../observe/rates/failing-members.ts'
import type { MemberCounters } from '../../observe/counters.ts'
import { factsOf } from './facts.ts'

const chainWith = async (...usages: string[]): Promise<string> =>
  (await makeCertificate('lb', { extensions: usages.length === 0 ? [] : [new ExtendedKeyUsageExtension(usages)] })).pem
const presenting = (certificate: string) =>
  ({ pools: [{ name: 'app', tls: { certificate } }] }) as unknown as ConfigurationDocument
const chain = await chainWith(ExtendedKeyUsage.serverAuth)

test('only a certificate that a pool presents needs clientAuth, and only if it lists usages', async (t) => {
  t.regex(clientUsageFault(presenting('lb'), 'lb', chain)!.text, /lb lacks the clientAuth usage.*pool app/)
  t.is(clientUsageFault(presenting('other'), 'lb', chain), undefined)
  for (const fit of [await chainWith(), await chainWith(ExtendedKeyUsage.clientAuth)])
    t.is(clientUsageFault(presenting('lb'), 'lb', fit), undefined)
})

test('a change to such a certificate is a hard effect, and keeping it is none', (t) => {
  const store = { certificate: () => ({ kind: 'key-pair', chain }) as StoredCertificate }
  const from = (name: string) => atOnce(unfitClientCertificates(presenting(name), presenting('lb'), store))
  t.like(from('old'), [{ field: '/pools/0/tls/certificate', isHard: true }])
  t.deepEqual(from('lb'), [])
})

test('a member’s certificate alert is explained by the client certificate', (t) => {
  t.regex(
    memberRemedy('tls ERR_SSL_SSL/TLS_ALERT_UNSUPPORTED_CERTIFICATE')!.text,
    /rejected the pool’s client certificate/,
  )
})

test('the finding for a rejection after the handshake names the client certificate', (t) => {
  const failing = new FailingMembers()
  const row = (count: number) =>
    ({
      pool: 'app',
      member: 'a',
      lastError: 'member-tls-failed',
      certificateRejectionsTotal: count,
      requestsTotal: count,
      errorsTotal: count,
      serverErrorsTotal: count,
      connectFailuresTotal: 0,
    }) as MemberCounters
  failing.add(row(10), row(0), 0)
  t.regex(failing.failureOf('app', 'a')!.text, /^the pool’s client certificate is rejected by a/)
})

test('a certificate without a CN shows its first name', async (t) => {
  const issuer = await makeCertificate('authority', { ca: true })
  const { keys } = await makeCertificate('unused')
  const subjectOf = async (subject: string): Promise<string> => {
    const made = await X509CertificateGenerator.create({
      subject,
      issuer: issuer.certificate.subject,
      publicKey: keys.publicKey,
      signingKey: issuer.keys.privateKey,
      extensions: [new SubjectAlternativeNameExtension([{ type: 'dns', value: 'shop.test' }])],
    })
    return factsOf(new X509Certificate(made.toString())).subject
  }
  t.deepEqual(await Promise.all(['', 'O=Shop', 'CN=lb'].map(subjectOf)), ['shop.test', 'shop.test, O=Shop', 'CN=lb'])
})
