/**
 * The key that signs updates and checksums, and its certificate, which every machine keeps to check them with.
 * `keys` makes one for development; a release is built with a folder of its own in HAECHI_IMAGE_KEYS.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { authoritiesIn } from '../agent/signing-authorities.ts'
import { keyFolder } from './places.ts'
import { BuildFailure, run } from './programs.ts'

export const keyFile = join(keyFolder, 'signing.key')
export const certificateFile = join(keyFolder, 'signing.crt')

const hasKeys = (): boolean => existsSync(keyFile) || existsSync(certificateFile)

/** Makes a key for development. Refuses to replace one: machines that trust the old one would take no more updates. */
export async function makeKeys(): Promise<void> {
  if (hasKeys())
    throw new BuildFailure(
      `There is a key or a certificate already in ${keyFolder}. Machines built with it take updates from it alone; delete it only when there are none.`,
    )
  await mkdir(keyFolder, { recursive: true, mode: 0o700 })
  await run('openssl', [
    'req',
    '-x509',
    '-newkey',
    'rsa:3072',
    '-nodes',
    '-keyout',
    keyFile,
    '-out',
    certificateFile,
    '-days',
    '10950',
    '-sha256',
    '-subj',
    '/O=Haechi/CN=Haechi development updates',
    '-addext',
    'basicConstraints=critical,CA:FALSE',
    '-addext',
    'keyUsage=critical,digitalSignature',
  ])
}

/** The certificate of the build's key. Only a new image may get a new key: no machine would accept a bundle of it. */
export async function signingCertificate(mayCreate: boolean): Promise<X509Certificate> {
  if (!hasKeys()) {
    if (!mayCreate)
      throw new BuildFailure(
        `There is no signing key in ${keyFolder}. Set HAECHI_IMAGE_KEYS to the folder with the key that your appliances trust. If that key is lost, see docs/install/signing-keys.md.`,
      )
    await makeKeys()
    process.stderr.write(`  Made a key for development: ${keyFile}\n`)
  }
  return readSigner(keyFolder)
}

/** The first certificate of `signing.crt` in `folder`. Rejects unless it is valid now and belongs to `signing.key`. */
export async function readSigner(folder: string): Promise<X509Certificate> {
  try {
    const key = await readFile(join(folder, 'signing.key'), 'utf8')
    if (key.includes('ENCRYPTED')) throw new Error('signing.key has a passphrase; use a decrypted copy')
    const certificate = new X509Certificate(await readFile(join(folder, 'signing.crt'), 'utf8'))
    if (!certificate.checkPrivateKey(createPrivateKey(key)))
      throw new Error('signing.key does not match the first certificate in signing.crt')
    const { validFrom, validTo } = certificate
    if (Date.now() < Date.parse(validFrom) || Date.now() > Date.parse(validTo))
      throw new Error(`signing.crt is valid only from ${validFrom} to ${validTo}; renew it with the same key`)
    return certificate
  } catch (error) {
    throw new BuildFailure(`The signing key in ${folder} cannot be used: ${(error as Error).message}`)
  }
}

/** An image's keyring as PEM: the signer, and those CAs of its chain that the image trusts. */
export async function keyringOf(signer: X509Certificate): Promise<string> {
  const authorities = authoritiesIn(await readFile(certificateFile, 'utf8'))
  return [...new Set([signer, ...authorities].map(String))].join('')
}

/** A warning if the keyring lets others than the holder of the signer's key sign updates. */
export function keyringWarning(keyring: string, signer: X509Certificate): string | undefined {
  const others = authoritiesIn(keyring).filter(({ raw }) => !raw.equals(signer.raw))
  if (others.length === 0) return undefined
  const names = others.map(({ subject }) => subject.replaceAll('\n', ', ')).join('; ')
  return `Warning: this image accepts updates signed with any S/MIME or general-purpose certificate from ${names}. To trust only your key, remove the chain from signing.crt.`
}

/** Writes `FILE.sig`, to be checked with `openssl dgst -sha256 -verify`. */
export async function sign(file: string): Promise<void> {
  await run('openssl', ['dgst', '-sha256', '-sign', keyFile, '-out', `${file}.sig`, file])
}
