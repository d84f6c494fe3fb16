/** Schemas of stored certificates as the API reports them. */
import { Type } from 'typebox'
import { CodedMessage, EpochMs, List, Nullable, OneOf, type Shape } from '../../observe/schema-kit.ts'

export const CertificateFacts = Type.Object({
  /** `CN=www.example.org, O=Example`. Without a CN, it starts with the first name, or is an SVID's SPIFFE id. */
  subject: Type.String(),
  issuer: Type.String(),
  /** DNS names and addresses of the subjectAltName: what clients compare. */
  names: List(Type.String()),
  /** Milliseconds since the epoch. */
  notBeforeEpochMs: EpochMs,
  notAfterEpochMs: EpochMs,
  fingerprint: Type.String({ description: 'SHA-256, hexadecimal.' }),
  /** Hexadecimal. */
  serialNumber: Type.String(),
  /** `RSA 2048`, `EC P-256`, `Ed25519`. */
  keyType: Type.String(),
})
export type CertificateFacts = Shape<typeof CertificateFacts>

const certificateVersion = {
  version: Type.Integer({ description: 'Rises with every replacement; the entity tag.' }),
  updatedEpochMs: EpochMs,
  /** `soon`, `urgent`: expires within the warning times. */
  state: OneOf(['ok', 'soon', 'urgent', 'expired', 'not-yet-valid']),
  /** The earliest expiry in a chain, or the latest among several authorities. */
  notAfterEpochMs: EpochMs,
  /** The certificate then its intermediates, or all authorities. */
  certificates: List(CertificateFacts),
}
const certificateFields = {
  name: Type.String(),
  kind: OneOf(['key-pair', 'authority']),
  ...certificateVersion,
  revocationLists: Type.Integer(),
  /** When the oldest revocation list has to be replaced. */
  revocationsNextUpdateEpochMs: Nullable(EpochMs),
  /** key-pair: fresh OCSP responses are fetched from the responder that the certificate names. */
  ocspFetch: Type.Boolean(),
  /** The stapled OCSP response. `nextUpdateEpochMs` is null if the response omits it. */
  ocsp: Nullable(Type.Object({ thisUpdateEpochMs: EpochMs, nextUpdateEpochMs: Nullable(EpochMs) })),
  usedBy: List(
    Type.String({
      description:
        'JSON pointer of a field of the active configuration; `/provider/authority`: of the identity provider.',
    }),
  ),
}
export const CertificateView = Type.Object(certificateFields)
export type CertificateView = Shape<typeof CertificateView>

export const CertificateDetail = Type.Object({
  ...certificateFields,
  pem: Type.String({ description: 'PEM: the chain, or the authorities. Never a key.' }),
  revocations: Type.String({ description: 'PEM: revocation lists.' }),
  replaced: Nullable(
    Type.Object(certificateVersion, {
      description: 'The version that this one has replaced: it is kept with its key and can be put back. Null: none.',
    }),
  ),
  warnings: Type.Optional(List(Type.String({ description: 'A current problem, such as a missing root.' }))),
  warningsCoded: Type.Optional(List(CodedMessage)),
})
export type CertificateDetail = Shape<typeof CertificateDetail>
/** The fields that differ between versions of a stored certificate. */
export type CertificateVersion = NonNullable<CertificateDetail['replaced']>

export const SigningRequest = Type.Object({
  name: Type.String({ description: 'The name that the certificate gets in the store.' }),
  hosts: List(Type.String()),
  subject: Type.String(),
  keyType: Type.String(),
  createdEpochMs: EpochMs,
  pem: Type.String({ description: 'The request (PKCS#10) to send to the CA.' }),
})
export type SigningRequest = Shape<typeof SigningRequest>
