/** Bundles and keys with the real RAUC and veritysetup, under the image's settings. */
import { spawnSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import test from 'ava'
import { findProgram } from '../../testing/find-program.ts'
import { readSigner } from '../build/keys.ts'
import { raucConfiguration } from '../build/rauc.ts'
import { writeBundle } from '../build/update-bundle.ts'
import { type Run, run } from './program.ts'
import type { Refusal } from './refusal.ts'
import { SigningKey } from './signing-key.ts'
import { codeSigning, makeIssuer, makeSigner, resign, type TestSigner } from './testing/signers.ts'
import { verifyBundle } from './verify-bundle.ts'

const missing = ['rauc', 'mksquashfs', 'veritysetup'].filter((name) => findProgram(name) === undefined)
const withRauc = missing.length === 0 ? test.serial : test.serial.skip
const needs = missing.length === 0 ? '' : ` (needs ${missing.join(', ')})`

const folder = mkdtempSync(join(tmpdir(), 'haechi-bundles-'))
const at = (name: string): string => join(folder, name)
test.after.always(() => rmSync(folder, { recursive: true, force: true }))
writeFileSync(at('system.conf'), raucConfiguration)
const issuer = makeIssuer(folder)
const company = makeSigner(at('company'), codeSigning, issuer)

const withSettings: Run = (command, args) =>
  run(command, command.endsWith('/rauc') ? [`--conf=${at('system.conf')}`, ...args] : args)

async function signedBy(signer: TestSigner): Promise<Buffer> {
  const release = { version: '1.2.3+deb.1', built: new Date(0).toISOString(), revision: 'none' }
  await writeBundle(at('signed.raucb'), release, undefined, signer)
  return readFileSync(at('signed.raucb'))
}

/** The version, or the message of the refusal. */
function verdict(bundle: Buffer, fingerprint = company.fingerprint, authorities = []): Promise<string> {
  writeFileSync(at('upload'), bundle)
  const options = { run: withSettings, fingerprint, authorities, keyring: at('keyring.pem') }
  return verifyBundle(at('upload'), options).catch(({ message }: Refusal) => message)
}

withRauc(`self-signed and code-signing certificates are accepted, with or without a chain${needs}`, async (t) => {
  for (const signer of [company, makeSigner(at('plain'), []), makeSigner(at('self-signed'), codeSigning)])
    t.is(await verdict(await signedBy(signer), signer.fingerprint), '1.2.3+deb.1')
  const { fingerprint256 } = new X509Certificate(readFileSync(company.certificate))
  t.is(await verdict(await signedBy(company), fingerprint256.replaceAll(':', '').toLowerCase()), '1.2.3+deb.1')
})

withRauc(`a renewed certificate is accepted, and another key of the same CA is not${needs}`, async (t) => {
  t.is(await verdict(await signedBy(makeSigner(at('renewed'), codeSigning, issuer, company))), '1.2.3+deb.1')
  const other = makeSigner(at('other'), codeSigning, issuer)
  t.regex(
    await verdict(await signedBy(other)),
    new RegExp(`not signed with.*${other.fingerprint}.*${company.fingerprint}`),
  )
  // The trusted certificate is in the signature, but its key has not signed.
  resign(at('signed.raucb'), at('mixed.raucb'), other, [company, issuer])
  t.regex(await verdict(readFileSync(at('mixed.raucb'))), /not signed with the key/)
})

withRauc(`a CA that 0.4.0 trusted can issue a new signer, until a key is chosen${needs}`, async (t) => {
  const leaf = ['basicConstraints=CA:FALSE']
  const first = makeSigner(at('first'), leaf, issuer)
  const key = new SigningKey(folder, readFileSync(first.certificate, 'utf8'))
  const judged = (bundle: Buffer) => verdict(bundle, first.fingerprint, key.authorities)
  const next = await signedBy(makeSigner(at('next'), [...leaf, 'keyUsage=critical,digitalSignature'], issuer))
  t.is(await judged(next), '1.2.3+deb.1')
  const server = makeSigner(at('server'), [...leaf, 'extendedKeyUsage=serverAuth'], issuer)
  const encrypting = makeSigner(at('encrypting'), [...leaf, 'keyUsage=keyEncipherment'], issuer)
  for (const signer of [server, encrypting, makeSigner(at('foreign'), leaf, makeIssuer(at('elsewhere')))])
    t.regex(await judged(await signedBy(signer)), /not signed with/)
  resign(at('signed.raucb'), at('with-ca.raucb'), server, [issuer])
  t.regex(await judged(readFileSync(at('with-ca.raucb'))), /not signed with/)
  t.deepEqual(new SigningKey(folder, readFileSync(company.certificate, 'utf8')).authorities, [])
  await key.trust(first.fingerprint)
  t.regex(await judged(next), /not signed with/)
})

withRauc(`damage to the payload, hash tree, manifest or signature is named as damage${needs}`, async (t) => {
  const bundle = await signedBy(company)
  const signatureAt = bundle.length - 8 - Number(bundle.readBigUInt64BE(bundle.length - 8))
  const manifestAt = bundle.lastIndexOf('description=')
  for (const place of [100, 40_000, signatureAt - 4090, signatureAt - 1, signatureAt, manifestAt, bundle.length - 20]) {
    const damaged = Buffer.from(bundle)
    damaged[place]! ^= 1
    t.regex(await verdict(damaged), /it is damaged/, `byte ${place} of ${bundle.length}`)
  }
  for (const lost of [1, 4096])
    t.regex(await verdict(Buffer.concat([bundle.subarray(0, 100), bundle.subarray(100 + lost)])), /it is damaged/)
})

withRauc(`a truncated file is named as incomplete, and another kind of file as no release${needs}`, async (t) => {
  const bundle = await signedBy(company)
  for (const length of [
    5,
    4096,
    40_000,
    bundle.length - 3000,
    bundle.length - 100,
    bundle.length - 2,
    bundle.length - 1,
  ])
    t.regex(await verdict(bundle.subarray(0, length)), new RegExp(`incomplete: it ends after ${length} bytes`))
  t.regex(await verdict(Buffer.from('<html>Not found</html>')), /not a Haechi release/)
})

test.serial('the build refuses an expired certificate, and one of another key', async (t) => {
  const { certificate } = makeSigner(at('build'), codeSigning, issuer)
  t.is((await readSigner(at('build'))).subject, 'CN=build')
  const later = Date.now() + 31 * 86_400_000
  const clock = mock.method(Date, 'now', () => later)
  await t.throwsAsync(readSigner(at('build')), { message: /valid only from/ })
  clock.mock.restore()
  copyFileSync(issuer.certificate, certificate)
  await t.throwsAsync(readSigner(at('build')), { message: /does not match the first certificate/ })
})

test.serial('`image bundle` without a key refuses, and creates none', (t) => {
  const env = { ...process.env, HAECHI_IMAGE_KEYS: at('none'), HAECHI_IMAGE_OUTPUT: at('none') }
  const { status, stderr } = spawnSync(process.execPath, [join(import.meta.dirname, '../main.ts'), 'bundle'], { env })
  t.is(status, 1)
  t.regex(String(stderr), /There is no signing key in .*none/)
  t.false(existsSync(at('none')))
})
