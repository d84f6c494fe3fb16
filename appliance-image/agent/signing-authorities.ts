/**
 * Images of release 0.4.0 trusted the CAs in `signing.crt` for RAUC's default purpose, S/MIME, so their owners could
 * change keys without visiting a machine. That stays possible for exactly those certificates.
 */
import { X509Certificate } from 'node:crypto'
import { inside, readDer, tags, walk } from '../../node/base/x509/der.ts'

const emailProtection: string = '1.3.6.1.5.5.7.3.4'
/** The OID 2.5.29.15 in DER, and its bits digitalSignature and nonRepudiation (RFC 5280 §4.2.1.3). */
const keyUsageId: Buffer = Buffer.from([6, 3, 0x55, 0x1d, 0x0f])
const signingBits: number = 0xc0

/** Node.js calls the extended key usage `keyUsage`. Without the extension, a certificate has every purpose. */
const hasDefaultPurpose = ({ keyUsage }: X509Certificate): boolean => keyUsage?.includes(emailProtection) ?? true

/** The trusted CAs of a PEM file that has a signer's certificate and its chain. A chain without a root has none. */
export function authoritiesIn(pem: string): X509Certificate[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []
  const chain = blocks.map((block) => new X509Certificate(block))
  const isTrusted = chain.every(hasDefaultPurpose) && chain.some((one) => one.ca && one.checkIssued(one))
  return isTrusted ? chain.filter(({ ca }) => ca) : []
}

function maySign({ raw }: X509Certificate): boolean {
  let bits = signingBits
  walk(raw, (value) => {
    const [id, ...rest] = inside(value, tags.sequence) ?? []
    if (id !== undefined && rest.length > 0 && keyUsageId.equals(id.whole))
      bits &= readDer(rest.at(-1)!.content)?.[0]?.content[1] ?? 0
  })
  return bits !== 0
}

/**
 * Whether one of the CAs issued `signer` for signing. A CA certificate is refused: in RAUC's keyring, it would admit
 * certificates of any purpose.
 */
export const isSignerOf = (authorities: readonly X509Certificate[], signer: X509Certificate): boolean =>
  !signer.ca &&
  hasDefaultPurpose(signer) &&
  maySign(signer) &&
  authorities.some((authority) => signer.checkIssued(authority) && signer.verify(authority.publicKey))
