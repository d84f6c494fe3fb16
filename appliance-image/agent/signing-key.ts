/** The key whose releases this machine installs: the image's, unless another was trusted at the menu. */
import { createHash, X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceFile } from '../../consensus/storage/durable-file.ts'
import { authoritiesIn, isSignerOf } from './signing-authorities.ts'

const file = 'signing-key'
const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex')

/** The SHA-256 of the public key (SubjectPublicKeyInfo), in hex. It survives a renewal of the certificate. */
export const fingerprintOf = ({ publicKey }: X509Certificate): string =>
  sha256(publicKey.export({ type: 'spki', format: 'der' }))

/** Also accepts the fingerprint of the whole certificate, which is the one that most tools show. */
export const hasFingerprint = (certificate: X509Certificate, fingerprint: string): boolean =>
  fingerprint === fingerprintOf(certificate) || fingerprint === sha256(certificate.raw)

export class SigningKey {
  readonly #directory: string
  readonly #image: X509Certificate
  readonly #authorities: readonly X509Certificate[]

  /** `directory` is on the data partition. `imageCertificate` is PEM. */
  constructor(directory: string, imageCertificate: string) {
    this.#directory = directory
    this.#image = new X509Certificate(imageCertificate)
    this.#authorities = authoritiesIn(imageCertificate)
  }

  /** The image's CAs, whose signers are trusted too until a key is chosen. */
  get authorities(): readonly X509Certificate[] {
    return existsSync(join(this.#directory, file)) ? [] : this.#authorities
  }

  /** Empty if the stored choice is unreadable: a replaced key must not become trusted again. */
  async fingerprint(): Promise<string> {
    try {
      return (await readFile(join(this.#directory, file), 'utf8')).trim()
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'ENOENT' ? fingerprintOf(this.#image) : ''
    }
  }

  /** Stores the trusted key, so that it still applies after a rollback. A key from a trusted CA needs no entry. */
  async keep(): Promise<void> {
    if (!isSignerOf(this.authorities, this.#image)) await this.trust(await this.fingerprint())
  }

  /** The choice applies to both slots, until a factory reset. */
  trust(fingerprint: string): Promise<void> {
    return replaceFile(this.#directory, file, `${fingerprint}\n`, 0o600)
  }
}
