/** Signing keys for tests, made with OpenSSL as a company's CA would. Each is a folder like HAECHI_IMAGE_KEYS. */
import { execFileSync } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { raucConfiguration } from '../../build/rauc.ts'
import { fingerprintOf } from '../signing-key.ts'

export interface TestSigner {
  readonly key: string
  /** The certificate, followed by its chain. */
  readonly certificate: string
  readonly fingerprint: string
}

export const codeSigning = [
  'basicConstraints=CA:FALSE',
  'keyUsage=digitalSignature',
  'extendedKeyUsage=critical,codeSigning',
]

/** Without `issuer` it is self-signed. With `renews` it has that signer's key. */
export function makeSigner(folder: string, extensions: string[], issuer?: TestSigner, renews?: TestSigner): TestSigner {
  mkdirSync(folder, { recursive: true })
  const [key, certificate] = [join(folder, 'signing.key'), join(folder, 'signing.crt')]
  const args = [
    ['req', '-x509', '-nodes', '-subj', `/CN=${basename(folder)}`, '-keyout', key, '-out', certificate],
    renews === undefined ? ['-newkey', 'rsa:2048'] : ['-key', renews.key],
    issuer === undefined ? [] : ['-CA', issuer.certificate, '-CAkey', issuer.key],
    extensions.flatMap((extension) => ['-addext', extension]),
  ]
  execFileSync('openssl', args.flat(), { stdio: 'pipe' })
  if (issuer !== undefined) appendFileSync(certificate, readFileSync(issuer.certificate))
  return { key, certificate, fingerprint: fingerprintOf(new X509Certificate(readFileSync(certificate))) }
}

/** An intermediate CA below a root. */
export const makeIssuer = (folder: string): TestSigner =>
  makeSigner(join(folder, 'issuer'), [], makeSigner(join(folder, 'root'), []))

/** Copies a bundle with a new signature, which also carries the certificates of `others`. */
export function resign(from: string, to: string, { certificate, key }: TestSigner, others: TestSigner[] = []): void {
  // RAUC verifies the new signature, and by default rejects a code-signing certificate.
  writeFileSync(`${to}.conf`, raucConfiguration)
  const options = [`--conf=${to}.conf`, `--keyring=${certificate}`, `--cert=${certificate}`, `--key=${key}`]
  const carried = others.map((other) => `--intermediate=${other.certificate}`)
  execFileSync('rauc', ['resign', '--no-verify', ...options, ...carried, from, to], { stdio: 'pipe' })
}
