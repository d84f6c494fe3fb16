import 'reflect-metadata'
import { ExtendedKeyUsage, ExtendedKeyUsageExtension } from '@peculiar/x509'
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { unfitClientCertificates } from '../../changes/effects/client-certificates.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { memberRemedy } from '../../config/values/tls-remedy.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { clientUsageFault } from './client-usage.ts'
import { makeCertificate } from './testing/chain.ts'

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
