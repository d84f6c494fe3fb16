/** Reads and checks a member's certificates and keys, which may be damaged. Nothing here throws. */
import { createPrivateKey, sign, verify, X509Certificate } from 'node:crypto'
import { join } from 'node:path'
import { readPlainFile } from '../storage/durable-file.ts'
import { commonNameOf } from '../transport/trust.ts'

/** Tests a signature, because a damaged key file can still parse and contain the right public key. */
export function isKeyOf(certificatePem: string, keyPem: string): boolean {
  const data = Buffer.from('key check')
  const matches = attempt(() => {
    const [certificate, key] = [new X509Certificate(certificatePem), createPrivateKey(keyPem)]
    return certificate.checkPrivateKey(key) && verify('sha256', data, certificate.publicKey, sign('sha256', data, key))
  })
  return matches === true
}

/** Whether the issuer has signed this certificate for the common name `name`. */
export function isSigned(certificatePem: string, issuerPem: string, name: string): boolean {
  const matches = attempt(() => {
    const certificate = new X509Certificate(certificatePem)
    return commonNameOf(certificate) === name && certificate.verify(new X509Certificate(issuerPem).publicKey)
  })
  return matches === true
}

/** Undefined if the file is missing or unreadable. */
export function textOf(place: string, name: string): string | undefined {
  return attempt(() => readPlainFile(join(place, name)))
}

/** Undefined if `read` throws. */
export function attempt<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
