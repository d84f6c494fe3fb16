/** A running member's certificates, and the installation of renewed ones. */
import { X509Certificate } from 'node:crypto'
import type { Credentials, LiveCredentials } from '../contract/consensus.ts'
import { replaceFile } from '../storage/durable-file.ts'
import { certificateFingerprint, loadCredentials } from './identity.ts'
import { isIssuedBy } from '../transport/trust.ts'

export class CredentialStore implements LiveCredentials {
  current: Credentials
  onChange: (() => void) | undefined
  readonly #directory: string
  #isInstalling = false

  /** Throws like `loadCredentials`. */
  constructor(directory: string) {
    this.#directory = directory
    this.current = loadCredentials(directory)
  }

  /**
   * Stores renewed certificates (PEM), then uses them. Returns false if they are in use, or another call is running.
   * Rejects unless they renew the current ones. Keys and subjects do not change, so the files still match after a crash
   * between the two writes.
   */
  async install(ca: string, certificate: string): Promise<boolean> {
    const { current } = this
    if (this.#isInstalling || (ca === current.ca && certificate === current.certificate)) return false
    const authority = new X509Certificate(ca)
    if (certificateFingerprint(ca) !== certificateFingerprint(current.ca) || !authority.verify(authority.publicKey))
      throw new Error("the CA certificate is not a renewal of this cluster's")
    if (
      certificateFingerprint(certificate) !== certificateFingerprint(current.certificate) ||
      !isIssuedBy(new X509Certificate(certificate), authority)
    )
      throw new Error("the certificate is not a renewal of this member's")
    this.#isInstalling = true
    try {
      await replaceFile(this.#directory, 'ca.pem', ca)
      await replaceFile(this.#directory, 'node.pem', certificate)
    } finally {
      this.#isInstalling = false
    }
    this.current = { ...current, ca, certificate }
    this.onChange?.()
    return true
  }
}
