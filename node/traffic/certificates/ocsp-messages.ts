/**
 * OCSP (RFC 6960, in the profile of RFC 5019): builds the request for one certificate, and verifies the response before
 * it is stapled. No I/O; `ocsp-fetch.ts` sends the request. Import it lazily: the library takes memory.
 */
import { createHash, X509Certificate } from 'node:crypto'
import * as pki from 'pkijs'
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
/** The algorithm identifier of SHA-1, with NULL parameters. */
const sha1 = new Uint8Array(Buffer.from('300906052b0e03021a0500', 'hex'))
/** By their tag number. */
const certStatuses = ['good', 'revoked', 'unknown']
const oidOcspSigning = '1.3.6.1.5.5.7.3.9'

/** A request about one certificate, with SHA-1 in its id as RFC 5019 §2.1.1 wants it. */
export function ocspRequest(certificate: X509Certificate, issuer: X509Certificate): Uint8Array {
  const reqCert = idOf(certificate, issuer, pki.AlgorithmIdentifier.fromBER(sha1))!
  const tbsRequest = new pki.TBSRequest({ requestList: [new pki.Request({ reqCert })] })
  return new Uint8Array(new pki.OCSPRequest({ tbsRequest }).toSchema(true).toBER())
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
    const { responseStatus, responseBytes } = pki.OCSPResponse.fromBER(new Uint8Array(response))
    const status = responseStatus.valueBlock.valueDec
    if (status !== 0) return no(certificatesMessages.ocspError({ status }))
    if (responseBytes?.responseType !== pki.id_PKIX_OCSP_Basic) return no(certificatesMessages.ocspType())
    // Node verifies the signature, over the bytes as they were sent.
    const [data, algorithm, signature, certificates] = partsOf(responseBytes.response.valueBlock.valueHexView)
    // The library also accepts BER, whose times could not be read later.
    if (!data || !algorithm || !signature || !ocspFactsOf(response)) return no(certificatesMessages.notOcsp())
    if (!signedBy({ data, algorithm, signature, certificates }, issuer, nowEpochMs))
      return no(certificatesMessages.ocspSigner())
    const { responses } = pki.ResponseData.fromBER(new Uint8Array(data.whole))
    const single = responses.find(({ certID }) => idOf(leaf, issuer, certID.hashAlgorithm)?.isEqual(certID))
    return single === undefined ? no(certificatesMessages.ocspOtherCertificate()) : judge(single, nowEpochMs)
  } catch {
    return no(certificatesMessages.notOcsp())
  }
}

function judge({ certStatus, thisUpdate, nextUpdate }: pki.SingleResponse, nowEpochMs: number): OcspCheck {
  const [thisUpdateEpochMs, nextUpdateEpochMs] = [thisUpdate.getTime(), nextUpdate?.getTime()]
  const status = certStatuses[certStatus.idBlock.tagNumber]
  if (status === 'revoked')
    return { ok: false, ...coded('message', certificatesMessages.ocspRevoked()), revoked: { thisUpdateEpochMs } }
  if (status !== 'good') return no(certificatesMessages.ocspUnknown())
  if (thisUpdateEpochMs > nowEpochMs + skewMs) return no(certificatesMessages.ocspFuture())
  if (nextUpdateEpochMs !== undefined && nextUpdateEpochMs < nowEpochMs)
    return no(certificatesMessages.ocspExpired({ time: new Date(nextUpdateEpochMs).toISOString() }))
  return { ok: true, facts: { thisUpdateEpochMs, nextUpdateEpochMs } }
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

/** The hashes of the issuer's name and public key, and the serial number (RFC 6960 §4.1.1). Undefined: an unknown hash. */
function idOf(
  certificate: X509Certificate,
  issuer: X509Certificate,
  hashAlgorithm: pki.AlgorithmIdentifier,
): pki.CertID | undefined {
  const hash = hashOf(readDer(new Uint8Array(hashAlgorithm.toSchema().toBER()))?.[0])
  if (hash === undefined) return undefined
  // Field [0], the version, is optional.
  const fieldsOf = ({ raw }: X509Certificate): DerValue[] =>
    inside(partsOf(raw)[0], tags.sequence)!.filter(({ tag }) => tag !== 0xa0)
  const digest = (bytes: Uint8Array): Uint8Array<ArrayBuffer> => new Uint8Array(createHash(hash).update(bytes).digest())
  const [name, key] = fieldsOf(issuer).slice(4)
  const id = new pki.CertID({ hashAlgorithm })
  id.issuerNameHash.valueBlock.valueHexView = digest(name!.whole)
  id.issuerKeyHash.valueBlock.valueHexView = digest(inside(key, tags.sequence)![1]!.content.subarray(1))
  id.serialNumber.valueBlock.valueHexView = new Uint8Array(fieldsOf(certificate)[0]!.content)
  return id
}

const partsOf = (der: Uint8Array): DerValue[] => inside(readDer(der)?.[0], tags.sequence) ?? []

function no(message: Message): OcspCheck {
  return { ok: false, ...coded('message', message) }
}
