/**
 * OCSP (RFC 6960, in the profile of RFC 5019): builds the request for one certificate, and verifies the response before
 * it is stapled. No I/O; `ocsp-fetch.ts` sends the request. Import it lazily: the library takes memory.
 */
import { createHash, X509Certificate } from 'node:crypto'
import * as ocsp from '@peculiar/asn1-ocsp'
import { AsnConvert, OctetString } from '@peculiar/asn1-schema'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { coded, type Coded, type Message } from '../../../messages/message.ts'
import { inside, readDer, tags, type DerValue } from '../../base/x509/der.ts'
import { hashOf, isSignedWith, type Signed } from '../../base/x509/signature.ts'
import { ocspFactsOf, type OcspFacts } from './ocsp.ts'

export type OcspCheck =
  | { readonly ok: true; readonly facts: OcspFacts }
  /** `revoked`: the response is authentic, reports a revocation, and has this `thisUpdate`. */
  | ({ readonly ok: false; readonly revoked?: { readonly thisUpdateEpochMs: number } } & Coded<'message'>)

/** How far a responder's clock may be ahead. */
const skewMs = 5 * 60_000
const oidSha1 = '1.3.14.3.2.26'
const oidOcspSigning = '1.3.6.1.5.5.7.3.9'

/** A request about one certificate, with SHA-1 in its id as RFC 5019 §2.1.1 wants it. */
export function ocspRequest(certificate: X509Certificate, issuer: X509Certificate): Uint8Array {
  const reqCert = new ocsp.CertID(idOf(certificate, issuer, 'sha1'))
  Object.assign(reqCert.hashAlgorithm, { algorithm: oidSha1, parameters: null })
  const tbsRequest = new ocsp.TBSRequest({ requestList: [new ocsp.Request({ reqCert })] })
  return new Uint8Array(AsnConvert.serialize(new ocsp.OCSPRequest({ tbsRequest })))
}

/**
 * Whether `response` (DER) has an authorized signer and says that the certificate is good at this time. `chain`: at
 * least the certificate and its issuer.
 */
export function checkOcspResponse(
  response: Uint8Array,
  chain: readonly X509Certificate[],
  nowEpochMs: number,
): OcspCheck {
  const [leaf, issuer] = chain
  if (leaf === undefined || issuer === undefined) return no(certificatesMessages.ocspNoIssuer())
  try {
    const { responseStatus: status, responseBytes } = AsnConvert.parse(response, ocsp.OCSPResponse)
    if (status !== ocsp.OCSPResponseStatus.successful) return no(certificatesMessages.ocspError({ status }))
    if (responseBytes?.responseType !== ocsp.id_pkix_ocsp_basic) return no(certificatesMessages.ocspType())
    // Signatures cover the bytes as they were sent, which the library does not keep.
    const [data, algorithm, signature, certificates] = partsOf(responseBytes.response.buffer)
    // The library also accepts BER, whose times could not be read later.
    if (!data || !algorithm || !signature || !ocspFactsOf(response)) return no(certificatesMessages.notOcsp())
    if (!signedBy({ data, algorithm, signature, certificates }, issuer, nowEpochMs))
      return no(certificatesMessages.ocspSigner())
    const { responses } = AsnConvert.parse(data.whole, ocsp.ResponseData)
    const single = responses.find(({ certID }) => isAbout(certID, leaf, issuer))
    return single === undefined ? no(certificatesMessages.ocspOtherCertificate()) : judge(single, nowEpochMs)
  } catch {
    return no(certificatesMessages.notOcsp())
  }
}

function judge({ certStatus, thisUpdate, nextUpdate }: ocsp.SingleResponse, nowEpochMs: number): OcspCheck {
  const [thisUpdateEpochMs, nextUpdateEpochMs] = [thisUpdate.getTime(), nextUpdate?.getTime()]
  if (certStatus.revoked !== undefined)
    return { ok: false, ...coded('message', certificatesMessages.ocspRevoked()), revoked: { thisUpdateEpochMs } }
  if (certStatus.good === undefined) return no(certificatesMessages.ocspUnknown())
  if (thisUpdateEpochMs > nowEpochMs + skewMs) return no(certificatesMessages.ocspFuture())
  if (nextUpdateEpochMs !== undefined && nextUpdateEpochMs < nowEpochMs)
    return no(certificatesMessages.ocspExpired({ time: new Date(nextUpdateEpochMs).toISOString() }))
  return { ok: true, facts: { thisUpdateEpochMs, nextUpdateEpochMs } }
}

function isAbout(id: ocsp.CertID, leaf: X509Certificate, issuer: X509Certificate): boolean {
  const { hashAlgorithm } = id
  const hash = hashOf(readDer(encoded(hashAlgorithm))?.[0])
  return (
    hash !== undefined && encoded(id).equals(encoded(new ocsp.CertID({ hashAlgorithm, ...idOf(leaf, issuer, hash) })))
  )
}

interface SignedData extends Signed {
  readonly certificates: DerValue | undefined
}

/** Whether the issuer signed the response, or a delegated signer whose certificate is attached (RFC 6960 §4.2.2.2). */
function signedBy({ certificates, ...signed }: SignedData, issuer: X509Certificate, nowEpochMs: number): boolean {
  const candidates = [issuer]
  for (const { whole } of (inside(inside(certificates, 0xa0)?.[0], tags.sequence) ?? []).slice(0, 5)) {
    try {
      const responder = new X509Certificate(whole)
      const current =
        responder.validFromDate.getTime() <= nowEpochMs + skewMs && responder.validToDate.getTime() >= nowEpochMs
      if (
        current &&
        (responder.keyUsage ?? []).includes(oidOcspSigning) &&
        responder.checkIssued(issuer) &&
        responder.verify(issuer.publicKey)
      )
        candidates.push(responder)
    } catch {
      continue
    }
  }
  return candidates.some(({ publicKey }) => isSignedWith(signed, publicKey))
}

/** The hashes of the issuer's name and public key, and the serial number (RFC 6960 §4.1.1). */
function idOf(certificate: X509Certificate, issuer: X509Certificate, hash: string): Partial<ocsp.CertID> {
  // Field [0], the version, is optional.
  const fieldsOf = ({ raw }: X509Certificate): DerValue[] =>
    inside(partsOf(raw)[0], tags.sequence)!.filter(({ tag }) => tag !== 0xa0)
  const digest = (bytes: Uint8Array): OctetString => new OctetString(createHash(hash).update(bytes).digest())
  const [name, key] = fieldsOf(issuer).slice(4)
  return {
    issuerNameHash: digest(name!.whole),
    issuerKeyHash: digest(inside(key, tags.sequence)![1]!.content.subarray(1)),
    serialNumber: Uint8Array.from(fieldsOf(certificate)[0]!.content).buffer,
  }
}

const partsOf = (der: ArrayBuffer | Uint8Array): DerValue[] =>
  inside(readDer(new Uint8Array(der))?.[0], tags.sequence) ?? []
const encoded = (value: object): Buffer => Buffer.from(AsnConvert.serialize(value))

function no(message: Message): OcspCheck {
  return { ok: false, ...coded('message', message) }
}
