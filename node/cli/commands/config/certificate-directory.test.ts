/** Certificate directories: file naming, and errors that never quote a key. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { TestAuthority } from '../../../traffic/proxy/testing/certificates.ts'
import { certificatesOf } from '../../../traffic/certificates/facts.ts'
import { ocspRequest } from '../../../traffic/certificates/ocsp-messages.ts'
import { dayMs, makeCertificate } from '../../../traffic/certificates/testing/chain.ts'
import { respond } from '../../../traffic/certificates/testing/responder.ts'
import { ocspCheckFor, readCertificates, readCertificatesInSteps, withoutStale } from './certificate-directory.ts'
import { skipIf, whyNoPrograms } from '../../../../vip/testing/prerequisites.ts'

const authority = await TestAuthority.create('one')
const pair = await authority.issue('www', ['www.test'])
const other = await authority.issue('other', ['other.test'])
authority.revoke(other.serial)
const { certificates, revocations } = await authority.material()

function directory(files: Readonly<Record<string, string | Buffer>>): { path: string; end: () => void } {
  const path = mkdtempSync(join(tmpdir(), 'haechi-certificates-test-'))
  for (const [name, content] of Object.entries(files)) writeFileSync(join(path, name), content)
  return { path, end: () => rmSync(path, { recursive: true, force: true }) }
}

test('key pairs, CAs, OCSP responses and ticket keys are recognized by file name', (t) => {
  const ticketKeys = Buffer.alloc(48, 3)
  const { path, end } = directory({
    'www.pem': pair.key + pair.chain,
    'staff.ca.pem': certificates + revocations,
    'ticket.key': ticketKeys,
    'README.txt': 'not looked at',
  })
  const read = readCertificates(path)
  end()
  if ('error' in read) return t.fail(read.error)
  const { material } = read
  t.deepEqual(
    material.keyPairs.map(({ name }) => name),
    ['www'],
  )
  t.is(material.keyPairs[0]!.chain.trim(), pair.chain.trim())
  t.is(material.keyPairs[0]!.key, pair.key)
  t.deepEqual(
    material.authorities.map(({ name }) => name),
    ['staff'],
  )
  t.regex(material.authorities[0]!.revocations, /^-----BEGIN X509 CRL-----/)
  t.deepEqual(Buffer.from(material.ticketKeys!), ticketKeys)
})

for (const [what, files, message] of [
  [
    'a certificate without its key',
    { 'www.pem': pair.chain },
    /www\.pem: the private key is required: there is no private key/,
  ],
  [
    'a key of another certificate',
    { 'www.pem': pair.chain + other.key },
    /www\.pem: the private key does not belong to/,
  ],
  ['two keys', { 'www.pem': pair.chain + pair.key + other.key }, /www\.pem: holds 2 private keys; expected one/],
  ['a key alone', { 'www.pem': pair.key }, /www\.pem: holds no PEM block of a certificate/],
  [
    'a name that no document can refer to',
    { 'WWW example.pem': pair.chain + pair.key },
    /is not named after a certificate/,
  ],
  [
    'an authority without certificates',
    { 'staff.ca.pem': revocations },
    /staff\.ca\.pem: holds no PEM block of a certificate/,
  ],
  ['ticket keys of another length', { 'ticket.key': Buffer.alloc(80) }, /ticket\.key: has 80 bytes, expected 48/],
] as [string, Record<string, string | Buffer>, RegExp][]) {
  test(`refused: ${what}`, (t) => {
    const { path, end } = directory(files)
    const read = readCertificates(path)
    end()
    if (!('error' in read)) return t.fail('taken')
    t.regex(read.error, message)
    t.notRegex(read.error, /PRIVATE/)
  })
}

test('a missing certificate directory is an error', (t) => {
  const read = readCertificates('/nowhere/at/all')
  t.true('error' in read && read.error.startsWith('/nowhere/at/all: '))
})

const withOpenssl = skipIf(test, whyNoPrograms('openssl'))

withOpenssl(
  'bug: a response was stapled whatever it said: it has to be about the certificate, signed, good and in date',
  async (t) => {
    const issuer = await makeCertificate('Issuer', { ca: true })
    const leaf = await makeCertificate('web', { issuer, names: ['web'] })
    const sibling = await makeCertificate('sibling', { issuer, names: ['web'] })
    const chain = leaf.pem + issuer.pem
    const serial = leaf.certificate.serialNumber
    const [own, its] = certificatesOf(chain)
    const request = ocspRequest(own!, its!)
    const good = Buffer.from(respond(request, { issuer, serial }))
    const read = async (ocsp: Buffer, atEpochMs = Date.now(), pem = chain + leaf.keyPem) => {
      const { path, end } = directory({ 'www.pem': pem, 'www.ocsp': ocsp })
      const result = readCertificates(path, atEpochMs, new Map(), await ocspCheckFor(path))
      end()
      if ('error' in result) throw new Error(result.error)
      return {
        stapled: result.material.keyPairs[0]!.ocspResponse,
        warnings: result.warnings.join(),
        material: result.material,
      }
    }
    const { stapled, warnings, material } = await read(good)
    t.deepEqual([Buffer.from(stapled!), warnings], [good, ''])
    for (const [refused, why] of [
      [await read(Buffer.from('response')), /www\.ocsp is not an OCSP response; it is not stapled$/],
      [await read(Buffer.from(respond(request, { issuer, serial, status: 'R' }))), /is revoked/],
      [await read(Buffer.from(respond(request, { issuer, signer: sibling, serial }))), /is not signed by/],
      [await read(good, Date.now(), sibling.pem + issuer.pem + sibling.keyPem), /is not about this certificate/],
      [await read(good, Date.now() + 3 * dayMs), /expired at/],
      [await read(good, Date.now(), leaf.pem + leaf.keyPem), /the chain lacks the issuer's certificate/],
    ] as const) {
      t.is(refused.stapled, undefined)
      t.regex(refused.warnings, why)
    }
    // An OCSP response that expires while it is in use.
    t.is(withoutStale(material, Date.now() + dayMs), material)
    t.deepEqual(
      withoutStale(material, Date.now() + 3 * dayMs).keyPairs.map((pair) => Object.keys(pair)),
      [['name', 'chain', 'key']],
    )
  },
)

test('a reload parses renewed certificates in steps, so that the main thread is not blocked', (t) => {
  const { path, end } = directory({ 'a.pem': pair.key + pair.chain, 'b.pem': other.key + other.chain })
  t.teardown(end)
  const parsed = new Map()
  const parsedAtEachPause = Array.from(readCertificatesInSteps(path, Date.now(), parsed), () => parsed.size)
  t.deepEqual(parsedAtEachPause, [0, 1])
  t.is(parsed.size, 2)
})

test('a second reading parses only the key pairs whose files have changed', (t) => {
  const { path, end } = directory({ 'a.pem': pair.key + pair.chain, 'b.pem': pair.chain, 'b.key': pair.key })
  t.teardown(end)
  const parsed = new Map()
  const read = () => readCertificates(path, Date.now(), parsed)
  const [a, b] = read().material.keyPairs
  writeFileSync(join(path, 'a.pem'), other.key + other.chain)
  const [changed, kept] = read().material.keyPairs
  t.not(changed.key, a.key)
  t.is(kept, b)
  writeFileSync(join(path, 'b.key'), other.key)
  t.regex(read().error, /b\.pem/)
})
