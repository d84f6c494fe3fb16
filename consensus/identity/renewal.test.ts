import { X509Certificate } from 'node:crypto'
import { mkdirSync, rmdirSync } from 'node:fs'
import { get, type RequestOptions } from 'node:https'
import { join } from 'node:path'
import test from 'ava'
import type { Credentials } from '../contract/consensus.ts'
import { authorityAt, credentialsFrom, directoryWith, serveWith, testPeer, yearMs } from '../testing/certificates.ts'
import { type CertificateAuthority, reissue, renewAuthority } from './certificates.ts'
import { CredentialStore } from './credential-store.ts'
import { certificateFingerprint, loadCredentials } from './identity.ts'
import { coversAddresses } from './names.ts'
import { memberAgent } from '../transport/trust.ts'

async function renewed(authority: CertificateAuthority, old: Credentials): Promise<Credentials> {
  const ca = await renewAuthority({ ...authority, certificatePem: old.ca }, Date.now())
  return { ...old, ca, certificate: await reissue({ ...authority, certificatePem: ca }, old.certificate, testPeer) }
}

function statusOf(url: string, options: RequestOptions): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    get(url, { agent: false, ...options }, (response) => resolve(response.resume().statusCode)).on('error', reject)
  })
}

test('repeated renewals keep the pinned fingerprints, and the certificates do not grow', async (t) => {
  const authority = await authorityAt(-9)
  const first = await credentialsFrom(authority)
  const second = await renewed(authority, first)
  const third = await renewed(authority, second)
  for (const part of ['ca', 'certificate'] as const) {
    t.is(certificateFingerprint(third[part]), certificateFingerprint(first[part]))
    t.true(new X509Certificate(third[part]).validToDate > new X509Certificate(second[part]).validToDate)
    t.true(third[part].length < second[part].length + 16)
  }
})

test('an ordinary TLS client accepts old and renewed certificates in every combination', async (t) => {
  const authority = await authorityAt(-9)
  const old = await credentialsFrom(authority)
  const both = [old, await renewed(authority, old)]
  for (const { certificate } of both) {
    for (const sent of both) {
      const { url } = await serveWith(t, { ...sent, certificate })
      for (const { ca } of both) t.is(await statusOf(url, { ca }), 200)
    }
  }
})

test('a renewal with a clock that is 50 years off leaves the CA valid for all of its old period', async (t) => {
  const authority = await authorityAt(0)
  const old = new X509Certificate(authority.certificatePem)
  for (const years of [-50, 50]) {
    const next = new X509Certificate(await renewAuthority(authority, Date.now() + years * yearMs))
    t.true(next.validFromDate <= old.validFromDate && next.validToDate > old.validToDate)
  }
})

test("a certificate that embeds a member's original but has another key does not get its fingerprint", async (t) => {
  const authority = await authorityAt(0)
  const member = await renewed(authority, await credentialsFrom(authority))
  const keyOf = ({ certificate }: Credentials): Buffer =>
    new X509Certificate(certificate).publicKey.export({ type: 'spki', format: 'der' })
  const der = Buffer.from(new X509Certificate(member.certificate).raw)
  keyOf(await credentialsFrom(authority)).copy(der, der.indexOf(keyOf(member)))
  t.not(certificateFingerprint(new X509Certificate(der).toString()), certificateFingerprint(member.certificate))
})

test('a reissued certificate has the new addresses of its member', async (t) => {
  const authority = await authorityAt(0)
  const { certificate } = await credentialsFrom(authority)
  for (const host of ['192.0.2.7', '[2001:DB8:0::7]', '[::ffff:192.0.2.7]', 'LB-1.example.com']) {
    const moved = { ...testPeer, apiAddress: `${host}:8443` }
    t.false(coversAddresses(certificate, moved), host)
    t.true(coversAddresses(await reissue(authority, certificate, moved), moved), host)
  }
})

for (const [dates, years] of Object.entries({ expired: -11, 'not yet valid': 1 })) {
  test(`a certificate that is ${dates} is accepted from the pinned CA; from another, nothing is sent`, async (t) => {
    const own = await credentialsFrom(await authorityAt(years))
    const foreign = { ...(await credentialsFrom(await authorityAt(years))), ca: own.ca }
    const agent = memberAgent(new X509Certificate(own.ca))
    t.is(await statusOf((await serveWith(t, own)).url, { agent }), 200)
    for (const version of ['TLSv1.2', 'TLSv1.3'] as const) {
      const server = await serveWith(t, foreign, '127.0.0.1', version)
      await t.throwsAsync(statusOf(server.url, { agent }), { message: /not from the cluster's CA/ })
      t.is(await server.close(), '')
    }
  })
}

test('an installation that stops between its two files leaves usable credentials, and can be repeated', async (t) => {
  const authority = await authorityAt(-9)
  const old = await credentialsFrom(authority)
  const next = await renewed(authority, old)
  const directory = directoryWith(t, old)
  mkdirSync(join(directory, 'node.pem.new'))
  await t.throwsAsync(new CredentialStore(directory).install(next.ca, next.certificate))
  const restarted = new CredentialStore(directory)
  t.deepEqual(restarted.current, { ...old, ca: next.ca })
  rmdirSync(join(directory, 'node.pem.new'))
  t.true(await restarted.install(next.ca, next.certificate))
  t.deepEqual(loadCredentials(directory), next)
})

test('a member installs neither another CA nor a certificate for another key or from another issuer', async (t) => {
  const [authority, other] = [await authorityAt(0), await authorityAt(0)]
  const own = await credentialsFrom(authority)
  const directory = directoryWith(t, own)
  const store = new CredentialStore(directory)
  const fromOther = await reissue(other, own.certificate, testPeer)
  await t.throwsAsync(store.install(other.certificatePem, fromOther), { message: /this cluster's/ })
  for (const certificate of [fromOther, (await credentialsFrom(authority)).certificate])
    await t.throwsAsync(store.install(own.ca, certificate), { message: /this member's/ })
  t.deepEqual(loadCredentials(directory), own)
})
