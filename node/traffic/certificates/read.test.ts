/** Certificate uploads: all forms of PEM, PKCS#12, unordered chains, and the field named by each refusal. */
import { execFileSync } from 'node:child_process'
import { createHash, createPrivateKey } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { certificatesOf, factsOf, revocationPeriodOf } from './facts.ts'
import { importCertificate } from './import.ts'
import { readCertificate, type KeyPairInput, type ReadResult } from './read.ts'
import { dayMs, makeCertificate, makeRevocations, type KeyType } from './testing/chain.ts'
import { skipIf, whyNoPrograms } from '../../../vip/testing/prerequisites.ts'
import { until } from '../../../testing/until.ts'

const root = await makeCertificate('Root', { ca: true })
const middle = await makeCertificate('Middle', { ca: true, issuer: root })
const leaf = await makeCertificate('www.example.org', {
  issuer: middle,
  names: ['www.example.org', '*.example.net', '192.0.2.1'],
})

const read = (input: Omit<KeyPairInput, 'kind'>, nowEpochMs = Date.now()): Promise<ReadResult> =>
  readCertificate({ kind: 'key-pair', ...input, nowEpochMs })
const subjects = (result: ReadResult): string[] =>
  result.ok && result.value.kind === 'key-pair'
    ? certificatesOf(result.value.chain).map((certificate) => factsOf(certificate).subject)
    : []

function refused(t: ExecutionContext, result: ReadResult, field: string, message: RegExp): void {
  t.false(result.ok)
  if (result.ok) return
  t.is(result.faults[0]!.field, field, result.faults[0]!.message)
  t.regex(result.faults[0]!.message, message)
}

test('a chain in order is taken as it is, without warnings', async (t) => {
  const result = await read({ certificate: leaf.pem + middle.pem, key: leaf.keyPem })
  t.deepEqual(result, {
    ok: true,
    value: { kind: 'key-pair', chain: leaf.pem + middle.pem, key: leaf.keyPem },
    warnings: [],
    warningsCoded: [],
  })
  t.like(factsOf(certificatesOf(leaf.pem)[0]!), {
    subject: 'CN=www.example.org',
    issuer: 'CN=Middle',
    names: ['www.example.org', '*.example.net', '192.0.2.1'],
    keyType: 'EC P-256',
    fingerprint: createHash('sha256').update(Buffer.from(leaf.certificate.rawData)).digest('hex'),
    serialNumber: leaf.certificate.serialNumber,
  })
})

test('an unordered chain is sorted, and loses unrelated certificates and the root', async (t) => {
  const other = await makeCertificate('Other', { ca: true })
  const result = await read({ certificate: root.pem + other.pem + middle.pem + leaf.pem, key: leaf.keyPem })
  t.deepEqual(subjects(result), ['CN=www.example.org', 'CN=Middle'])
  t.deepEqual(result.ok && result.warnings, [
    'The certificates were put in order, with the leaf certificate first.',
    'CN=Other was left out: it is not part of the chain.',
  ])
})

test('a refusal keeps its code and parameters on the way from the reading thread', async (t) => {
  const result = await importCertificate({ kind: 'key-pair', certificate: leaf.pem, key: middle.keyPem, nowEpochMs: 0 })
  const messageCoded = { code: 'certificates.keyMismatch', params: { subject: 'CN=www.example.org' } }
  t.like(result, { faults: [{ field: '/key', messageCoded }] })
})

test('certificates and key may share one text, with CRLF and other text between them', async (t) => {
  const text = `Bag Attributes\n  friendlyName: x\n${leaf.keyPem}subject=CN = x\n${leaf.pem}${middle.pem}`.replaceAll(
    '\n',
    '\r\n',
  )
  const result = await read({ certificate: text })
  t.deepEqual(subjects(result), ['CN=www.example.org', 'CN=Middle'])
  t.is(result.ok && result.value.kind === 'key-pair' && result.value.key, leaf.keyPem)
})

for (const type of ['rsa', 'ec', 'ed25519'] as const satisfies readonly KeyType[]) {
  test(`${type} keys are read, both plain and encrypted`, async (t) => {
    const made = await makeCertificate('k', { type, names: ['k'] })
    const passphrase = 'geheim'
    const encrypted = made.key.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase }) as string
    for (const input of [{ key: made.keyPem }, { key: encrypted, passphrase }]) {
      const result = await read({ certificate: made.pem, ...input })
      t.true(result.ok, JSON.stringify(result))
      t.is(result.ok && result.value.kind === 'key-pair' && result.value.key, made.keyPem)
    }
    refused(
      t,
      await read({ certificate: made.pem, key: encrypted, passphrase: 'wrong' }),
      '/passphrase',
      /does not decrypt/,
    )
    refused(t, await read({ certificate: made.pem, key: encrypted }), '/passphrase', /is required/)
    if (type === 'ed25519') return
    const traditional = made.key.export({
      type: type === 'rsa' ? 'pkcs1' : 'sec1',
      format: 'pem',
      cipher: 'aes-128-cbc',
      passphrase,
    }) as string
    t.true((await read({ certificate: made.pem, key: traditional, passphrase })).ok)
    refused(
      t,
      await read({ certificate: made.pem, key: traditional, passphrase: 'wrong' }),
      '/passphrase',
      /does not decrypt/,
    )
  })
}

test('invalid input is refused with its field', async (t) => {
  refused(t, await read({ certificate: '', key: leaf.keyPem }), '/certificate', /no PEM block of a certificate/)
  refused(t, await read({ certificate: 'x', key: leaf.keyPem }), '/certificate', /no PEM block of a certificate/)
  refused(
    t,
    await read({ certificate: leaf.pem.replace('\nMII', '\nAAA'), key: leaf.keyPem }),
    '/certificate',
    /certificate 1 cannot be read/,
  )
  refused(t, await read({ certificate: leaf.pem }), '/key', /is required/)
  refused(t, await read({ certificate: leaf.pem, key: leaf.pem }), '/key', /no PEM block of a private key/)
  refused(t, await read({ certificate: leaf.pem, key: leaf.keyPem + root.keyPem }), '/key', /2 private keys/)
  refused(
    t,
    await read({ certificate: leaf.pem, key: root.keyPem }),
    '/key',
    /does not belong to the certificate CN=www\.example\.org/,
  )
  refused(t, await read({ certificate: leaf.pem + middle.pem, key: root.keyPem }), '/key', /any of the 2 certificates/)
  refused(
    t,
    await read({ certificate: leaf.pem.repeat(11), key: leaf.keyPem }),
    '/certificate',
    /11 certificates; at most 10/,
  )
  const weak = await makeCertificate('weak', { type: 'rsa1024' })
  refused(t, await read({ certificate: weak.pem, key: weak.keyPem }), '/key', /1024 bits; at least 2048/)
})

test('an expired certificate is refused, and one that is not yet valid gets a warning', async (t) => {
  const result = await read({ certificate: leaf.pem + middle.pem, key: leaf.keyPem }, Date.now() + 91 * dayMs)
  refused(t, result, '/certificate', /the certificate CN=www\.example\.org has expired on \d{4}-\d\d-\d\d/)
  const old = await makeCertificate('Old', { ca: true, issuer: root, days: 0 })
  const young = await makeCertificate('young', { issuer: old, names: ['young'], fromDays: 2 })
  refused(
    t,
    await read({ certificate: young.pem + old.pem, key: young.keyPem }, Date.now() + 1000),
    '/certificate',
    /the intermediate certificate CN=Old has expired/,
  )
  const alone = await read({ certificate: young.pem, key: young.keyPem })
  t.regex(
    alone.ok ? alone.warnings.join('\n') : '',
    /CN=young is not valid before .*|lacks the issuer's certificate \(CN=Old\)/,
  )
})

test('a certificate that is self-signed or has no host names is accepted with a warning', async (t) => {
  const own = await makeCertificate('own', { days: 5 })
  const result = await read({ certificate: own.pem, key: own.keyPem })
  t.deepEqual(result.ok && result.warnings, [
    'The certificate is self-signed: only clients that are configured to trust it accept it.',
    'The certificate names no host (subjectAltName): clients refuse it.',
  ])
})

/**
 * A private key that is encrypted by `kind` of derivation, and opens with no passphrase: scrypt (RFC 7914 §7) with n, r
 * and p, PBKDF2 (RFC 8018 A.2) with rounds.
 */
function lockedKey(kind: 'scrypt' | 'pbkdf2', ...costs: readonly number[]): string {
  const der = (tag: number, ...contents: readonly Uint8Array[]): Buffer => {
    const content = Buffer.concat(contents)
    return Buffer.concat([
      content.length < 128 ? Buffer.of(tag, content.length) : Buffer.of(tag, 0x81, content.length),
      content,
    ])
  }
  const oid = (hex: string): Buffer => der(0x06, Buffer.from(hex, 'hex'))
  const number = (value: number): Buffer => der(0x02, Buffer.from(value.toString(16).padStart(8, '0'), 'hex'))
  const derivation = der(
    0x30,
    oid(kind === 'scrypt' ? '2b06010401da47040b' : '2a864886f70d01050c'),
    der(0x30, der(0x04, Buffer.alloc(8)), ...costs.map(number)),
  )
  const cipher = der(0x30, oid('60864801650304012a'), der(0x04, Buffer.alloc(16)))
  const whole = der(
    0x30,
    der(0x30, oid('2a864886f70d01050d'), der(0x30, derivation, cipher)),
    der(0x04, Buffer.alloc(48)),
  )
  return `-----BEGIN ENCRYPTED PRIVATE KEY-----\n${whole.toString('base64').replaceAll(/.{64}/g, '$&\n')}\n-----END ENCRYPTED PRIVATE KEY-----\n`
}

test('an excessive iteration count is refused before the key derivation runs', async (t) => {
  refused(
    t,
    await read({ certificate: leaf.pem, key: lockedKey('pbkdf2', 0x7fff_ffff), passphrase: 'x' }),
    '/key',
    /more than 10000000 rounds/,
  )
  refused(
    t,
    await read({ certificate: leaf.pem, key: lockedKey('pbkdf2', 2048), passphrase: 'x' }),
    '/passphrase',
    /does not decrypt the private key/,
  )
})

test('bug: an excessive product of scrypt parameters is refused before the key derivation runs', async (t) => {
  refused(
    t,
    await read({ certificate: leaf.pem, key: lockedKey('scrypt', 1024, 8, 8192), passphrase: 'x' }),
    '/key',
    /more than 10000000 rounds/,
  )
  refused(
    t,
    await read({ certificate: leaf.pem, key: lockedKey('scrypt', 1024, 8, 1), passphrase: 'x' }),
    '/passphrase',
    /does not decrypt the private key/,
  )
})

test('bug: an RSA key above 16384 bits is refused', async (t) => {
  // A real key of this size takes minutes to generate. Node checks only that the modulus is the product of its factors.
  const factor = 2n ** 10_240n - 1n
  const [p, n] = [factor, factor ** 2n].map((number) => Buffer.from(number.toString(16), 'hex').toString('base64url'))
  const key = createPrivateKey({ format: 'jwk', key: { kty: 'RSA', n, e: 'AQAB', d: p, p, q: p, dp: p, dq: p, qi: p } })
  refused(
    t,
    await read({ certificate: leaf.pem, key: key.export({ type: 'pkcs8', format: 'pem' }) as string }),
    '/key',
    /of 20480 bits; at most 16384 are supported/,
  )
})

test('several CA certificates are read with their revocation lists', async (t) => {
  const list = await makeRevocations(root, [leaf], 7)
  const authority = (certificates: string, revocations = ''): Promise<ReadResult> =>
    readCertificate({ kind: 'authority', certificates, revocations, nowEpochMs: Date.now() })
  const result = await authority(root.pem + middle.pem + root.pem, list)
  const warnings = [
    'Certificates issued by CN=Middle are refused until its revocation list is added to the other lists.',
  ]
  t.deepEqual(result, {
    ok: true,
    value: { kind: 'authority', certificates: root.pem + middle.pem, revocations: list },
    warnings,
    warningsCoded: [{ code: 'certificates.listMissing', params: { subject: 'CN=Middle' }, text: warnings[0] }],
  })
  t.true(Math.abs(revocationPeriodOf(list)!.nextUpdateEpochMs - (Date.now() + 7 * dayMs)) < 60_000)
  t.deepEqual(
    await authority(root.pem + middle.pem, list.replaceAll('X509 CRL', 'CRL')),
    result,
    'another label that is in use',
  )
  refused(t, await authority(leaf.pem), '/certificates', /not a CA certificate/)
  refused(t, await authority('nothing'), '/certificates', /no PEM block/)
  refused(t, await authority(middle.pem, list), '/revocations', /not signed by any/)
  refused(t, await authority(root.pem, 'nothing'), '/revocations', /no PEM block/)
  refused(t, await authority(root.pem, list.replace('\nMI', '\nAA')), '/revocations', /cannot be read/)
  const old = await authority(root.pem, await makeRevocations(root, [], -1))
  t.regex(old.ok ? old.warnings.join() : '', /expired on .* are refused until the list is replaced/)
})

const withOpenssl = skipIf(test, whyNoPrograms('openssl'))

for (const type of ['rsa', 'ec', 'ed25519'] as const) {
  withOpenssl(`a PKCS#12 file from openssl is read: ${type}`, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'haechi-p12-'))
    t.teardown(() => rmSync(directory, { recursive: true, force: true }))
    const made = await makeCertificate('p12', { type, issuer: middle, names: ['p12'] })
    writeFileSync(join(directory, 'cert.pem'), made.pem)
    writeFileSync(join(directory, 'key.pem'), made.keyPem)
    writeFileSync(join(directory, 'more.pem'), middle.pem + root.pem)
    const pack = (...more: string[]): string => {
      const out = join(directory, 'out.p12')
      execFileSync(
        'openssl',
        [
          'pkcs12',
          '-export',
          '-in',
          join(directory, 'cert.pem'),
          '-inkey',
          join(directory, 'key.pem'),
          '-certfile',
          join(directory, 'more.pem'),
          '-out',
          out,
          ...more,
        ],
        { stdio: 'ignore' },
      )
      return readFileSync(out).toString('base64')
    }
    const pkcs12 = pack('-passout', 'pass:geheim')
    const result = await read({ pkcs12, passphrase: 'geheim' })
    t.true(result.ok, JSON.stringify(result))
    t.deepEqual(subjects(result), ['CN=p12', 'CN=Middle'])
    t.true(
      result.ok &&
        result.value.kind === 'key-pair' &&
        result.value.key === made.keyPem &&
        result.value.chain === made.pem + middle.pem,
    )
    refused(t, await read({ pkcs12, passphrase: 'wrong' }), '/passphrase', /does not decrypt/)
    refused(t, await read({ pkcs12 }), '/passphrase', /does not decrypt/)
    t.true((await read({ pkcs12: pack('-passout', 'pass:') })).ok, 'an empty passphrase')
    t.true(
      (
        await read({
          pkcs12: pack(
            '-passout',
            'pass:x',
            '-certpbe',
            'PBE-SHA1-3DES',
            '-keypbe',
            'PBE-SHA1-3DES',
            '-macalg',
            'sha1',
          ),
          passphrase: 'x',
        })
      ).ok,
      'as older programs write it',
    )
  })
}

test('an invalid PKCS#12 file is refused', async (t) => {
  refused(t, await read({ pkcs12: '***' }), '/pkcs12', /not base64/)
  refused(t, await read({ pkcs12: Buffer.from('hello').toString('base64') }), '/pkcs12', /is not a PKCS#12 file/)
  refused(t, await read({ pkcs12: Buffer.from(leaf.certificate.rawData).toString('base64') }), '/pkcs12', /./)
  refused(t, await read({ pkcs12: 'AAAA', certificate: leaf.pem }), '/pkcs12', /cannot be given together/)
})

test('parsing in a worker thread gives the same result', async (t) => {
  const input = {
    kind: 'key-pair',
    certificate: leaf.pem + middle.pem,
    key: leaf.keyPem,
    nowEpochMs: Date.now(),
  } as const
  t.deepEqual(await importCertificate(input), await readCertificate(input))
  refused(t, await importCertificate({ ...input, key: root.keyPem }), '/key', /does not belong/)
  const many = await Promise.allSettled(Array.from({ length: 9 }, () => importCertificate(input)))
  t.true(many.some(({ status }) => status === 'fulfilled'))
  t.true(
    many.some((one) => one.status === 'rejected' && (one.reason as { statusCode: number }).statusCode === 429),
    'a crowd is refused',
  )
})

test.serial('bug: a timed-out parser thread counts against the limit until it exits', async (t) => {
  // Takes about a second inside OpenSSL, and cannot be interrupted.
  const slow = {
    kind: 'key-pair',
    certificate: leaf.pem,
    key: lockedKey('scrypt', 1024, 8, 256),
    passphrase: 'x',
    nowEpochMs: Date.now(),
  } as const
  const free = async (): Promise<ReadResult | undefined> =>
    importCertificate({ ...slow, key: leaf.keyPem }).catch(() => undefined)
  // Serial tests run first, so all four slots are free.
  const reading = Array.from({ length: 4 }, () => importCertificate(slow, 50))
  // Block until every limit is over. All four then expire in one turn of the event loop, before any thread can exit.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60)
  const late = await Promise.all(reading)
  for (const one of late) refused(t, one, '/certificate', /within 0.05 s/)
  t.is(await free(), undefined, 'they are still at it')
  await until('a thread is free', async () => (await free()) !== undefined)
  t.pass()
})

test.serial('consecutive uploads share one thread', async (t) => {
  let started = 0
  const count = (): number => started++
  process.on('worker', count)
  const input = { kind: 'key-pair', certificate: leaf.pem, key: leaf.keyPem, nowEpochMs: Date.now() } as const
  for (let upload = 0; upload < 5; upload++) t.true((await importCertificate(input)).ok)
  process.off('worker', count)
  t.true(started <= 1)
})
