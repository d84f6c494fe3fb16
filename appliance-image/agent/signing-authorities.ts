/**
 * Images of release b4c5c4df trusted the CAs in `signing.crt` for RAUC's default purpose, S/MIME, so their owners could
 * change keys without visiting a machine. That stays possible for exactly those certificates.
 */
import { X509Certificate } from 'node:crypto'

const emailProtection: string = '1.3.6.1.5.5.7.3.4'

/** Node.js calls the extended key usage `keyUsage`. Without the extension, a certificate has every purpose. */
const hasDefaultPurpose = ({ keyUsage }: X509Certificate): boolean => keyUsage?.includes(emailProtection) ?? true

/** The trusted CAs of a PEM file that has a signer's certificate and its chain. A chain without a root has none. */
export function authoritiesIn(pem: string): X509Certificate[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []
  const chain = blocks.map((block) => new X509Certificate(block))
  const isTrusted = chain.every(hasDefaultPurpose) && chain.some((one) => one.ca && one.checkIssued(one))
  return isTrusted ? chain.filter(({ ca }) => ca) : []
}

/** A CA is no signer: in RAUC's keyring, it would admit certificates of any purpose. */
export const isSignerOf = (authorities: readonly X509Certificate[], signer: X509Certificate): boolean =>
  !signer.ca &&
  hasDefaultPurpose(signer) &&
  authorities.some((authority) => signer.checkIssued(authority) && signer.verify(authority.publicKey))
