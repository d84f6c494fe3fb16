/** What a CA expects to find for each type of challenge (RFC 8555 §8, RFC 8737). */
import { createHash } from 'node:crypto'
import { generateKey } from '../../../../base/x509/keys.ts'
import { thumbprint } from './keys.ts'
import { waitingDisk } from '../../../../base/disk/disk.ts'

const importX509 = waitingDisk.lazy(() => import('./x509.ts'))

const digestOf = (text: string): Buffer => createHash('sha256').update(text).digest()

/** For HTTP-01 this is the body of `/.well-known/acme-challenge/TOKEN`. */
export function keyAuthorization(token: string, accountKeyPem: string): string {
  return `${token}.${thumbprint(accountKeyPem)}`
}

/** The TXT value for DNS-01. */
export function dnsValue(authorization: string): string {
  return digestOf(authorization).toString('base64url')
}

/** The certificate for handshakes with the ALPN protocol `acme-tls/1`, and a new key that serves nothing else. */
export async function alpnCertificate(
  host: string,
  authorization: string,
): Promise<{ readonly certificatePem: string; readonly keyPem: string }> {
  const { validationCertificate } = await importX509()
  const keyPem = await generateKey()
  return { certificatePem: await validationCertificate(host, digestOf(authorization), keyPem), keyPem }
}
