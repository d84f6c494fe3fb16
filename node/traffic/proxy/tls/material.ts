/** The certificates and keys that the configuration only names. Plain data to post to workers. Never logged. */
import type { Authority } from '../../../base/x509/revocation-check.ts'

/** A certificate with its private key, for listeners and for Haechi as a TLS client of members. */
export interface KeyPairMaterial {
  /** The name by which the document refers to it. */
  readonly name: string
  /** PEM: the certificate, then its intermediates. */
  readonly chain: string
  /** PEM, PKCS#8, not encrypted. */
  readonly key: string
  /** DER of a fresh OCSP response to staple; absent: none. */
  readonly ocspResponse?: Uint8Array
  /** Of the ACME CA that has issued it; absent: it was uploaded. */
  readonly directory?: string
}

/** Certificate authorities to verify peers with. */
export interface AuthorityMaterial extends Authority {
  readonly name: string
}

export interface TlsMaterial {
  readonly keyPairs: readonly KeyPairMaterial[]
  readonly authorities: readonly AuthorityMaterial[]
  /** 48 bytes (ticket key name, HMAC and AES keys), the same on all nodes. Undefined: each process makes its own. */
  readonly ticketKeys: Uint8Array | undefined
}

export type Certificates = Pick<TlsMaterial, 'keyPairs' | 'authorities'>

/** `material` with more certificates, which replace any of the same name. */
export function withCertificates(material: TlsMaterial, more: Certificates): TlsMaterial {
  const merged = <Entry extends { readonly name: string }>(entries: readonly Entry[]): Entry[] => [
    ...new Map(entries.map((entry) => [entry.name, entry])).values(),
  ]
  return {
    ...material,
    keyPairs: merged([...material.keyPairs, ...more.keyPairs]),
    authorities: merged([...material.authorities, ...more.authorities]),
  }
}

export const noMaterial: TlsMaterial = { keyPairs: [], authorities: [], ticketKeys: undefined }
