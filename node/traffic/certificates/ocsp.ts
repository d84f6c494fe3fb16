/**
 * OCSP (RFC 6960, in the profile of RFC 5019): builds the request for one certificate, and verifies the response before
 * it is stapled. No I/O; `ocsp-fetch.ts` sends the request.
 */
import { createHash, X509Certificate } from 'node:crypto'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { coded, type Coded, type Message } from '../../../messages/message.ts'
import { hexOf, inside, readDer, readTime, tags, writeDer as der, type DerValue } from '../../base/x509/der.ts'
import { hashOf, isSignedWith, type Signed } from '../../base/x509/signature.ts'

export interface OcspFacts {
  readonly thisUpdateEpochMs: number
  /** Undefined: newer information is available all the time. */
  readonly nextUpdateEpochMs: number | undefined
}

export type OcspCheck =
  | { readonly ok: true; readonly facts: OcspFacts }
  /** `revoked`: the response is authentic, reports a revocation, and has this `thisUpdate`. */
  | ({ readonly ok: false; readonly revoked?: { readonly thisUpdateEpochMs: number } } & Coded<'message'>)

/** How far a responder's clock may be ahead. */
const skewMs = 5 * 60_000
const oidOcspBasic = '2b0601050507300101'
const oidOcspSigning = '1.3.6.1.5.5.7.3.9'

/** The responder's URL from the Authority Information Access extension. Only plain HTTP, which responders use. */
export function responderOf(certificate: X509Certificate): string | undefined {
  return /^OCSP - URI:"?(http:\/\/[^\s"]+)/m.exec(certificate.infoAccess ?? '')?.[1]
}

/** A request about one certificate, with SHA-1 in its id as RFC 5019 §2.1.1 wants it. */
export function ocspRequest(certificate: X509Certificate, issuer: X509Certificate): Uint8Array {
  const { name, key } = hashesOf(issuer, 'sha1')
  const serial = Buffer.from(
    certificate.serialNumber.padStart(certificate.serialNumber.length + (certificate.serialNumber.length % 2), '0'),
    'hex',
  )
  const algorithm = der(tags.sequence, Buffer.from('06052b0e03021a0500', 'hex'))
  const id = der(
    tags.sequence,
    algorithm,
    der(tags.octetString, name),
    der(tags.octetString, key),
    der(tags.integer, (serial[0] ?? 0) & 0x80 ? Buffer.concat([Buffer.of(0), serial]) : serial),
  )
  return new Uint8Array(der(tags.sequence, der(tags.sequence, der(tags.sequence, der(tags.sequence, id)))))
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
  const outer = inside(readDer(response)?.[0], tags.sequence)
  if (outer?.[0]?.tag !== tags.enumerated) return no(certificatesMessages.notOcsp())
  if (outer[0].content.length !== 1 || outer[0].content[0] !== 0)
    return no(certificatesMessages.ocspError({ status: outer[0].content[0] ?? '?' }))
  const bytes = inside(inside(outer[1], 0xa0)?.[0], tags.sequence)
  if (bytes?.[0]?.tag !== tags.oid || hexOf(bytes[0]) !== oidOcspBasic || bytes[1]?.tag !== tags.octetString)
    return no(certificatesMessages.ocspType())
  const basic = inside(readDer(bytes[1].content)?.[0], tags.sequence)
  const [data, algorithm, signature, certificates] = basic ?? []
  if (data === undefined || algorithm === undefined || signature === undefined)
    return no(certificatesMessages.notOcsp())
  const signed = signedBy({ data, algorithm, signature, certificates }, issuer, nowEpochMs)
  if (!signed) return no(certificatesMessages.ocspSigner())
  const parts = inside(data, tags.sequence) ?? []
  // version [0] and responseExtensions [1] are optional: the responses are the SEQUENCE after producedAt.
  const at = parts.findIndex(({ tag }) => tag === tags.generalizedTime)
  const responses = inside(parts[at + 1], tags.sequence) ?? []
  for (const one of responses) {
    const fields = inside(one, tags.sequence)
    if (fields === undefined || !isAbout(fields[0], leaf, issuer)) continue
    return judge(fields, nowEpochMs)
  }
  return no(certificatesMessages.ocspOtherCertificate())
}

/** The update times of a response that was verified earlier. Undefined if it cannot be parsed. */
export function ocspFactsOf(response: Uint8Array): OcspFacts | undefined {
  const bytes = inside(inside(inside(readDer(response)?.[0], tags.sequence)?.[1], 0xa0)?.[0], tags.sequence)
  const data =
    bytes?.[1] === undefined
      ? undefined
      : inside(inside(readDer(bytes[1].content)?.[0], tags.sequence)?.[0], tags.sequence)
  const at = data?.findIndex(({ tag }) => tag === tags.generalizedTime) ?? -1
  const fields = inside(inside(data?.[at + 1], tags.sequence)?.[0], tags.sequence)
  const thisUpdateEpochMs = readTime(fields?.[2])
  return thisUpdateEpochMs === undefined
    ? undefined
    : { thisUpdateEpochMs, nextUpdateEpochMs: readTime(inside(fields?.[3], 0xa0)?.[0]) }
}

function judge(fields: readonly DerValue[], nowEpochMs: number): OcspCheck {
  const status = fields[1]?.tag
  const thisUpdateEpochMs = readTime(fields[2])
  if (thisUpdateEpochMs === undefined) return no(certificatesMessages.notOcsp())
  if (status === 0xa1) {
    return { ok: false, ...coded('message', certificatesMessages.ocspRevoked()), revoked: { thisUpdateEpochMs } }
  }
  if (status !== 0x80) return no(certificatesMessages.ocspUnknown())
  const nextUpdateEpochMs = readTime(inside(fields[3], 0xa0)?.[0])
  if (thisUpdateEpochMs > nowEpochMs + skewMs) return no(certificatesMessages.ocspFuture())
  if (nextUpdateEpochMs !== undefined && nextUpdateEpochMs < nowEpochMs)
    return no(certificatesMessages.ocspExpired({ time: new Date(nextUpdateEpochMs).toISOString() }))
  return { ok: true, facts: { thisUpdateEpochMs, nextUpdateEpochMs } }
}

function isAbout(id: DerValue | undefined, leaf: X509Certificate, issuer: X509Certificate): boolean {
  const [algorithm, name, key, serial] = inside(id, tags.sequence) ?? []
  const hash = hashOf(algorithm)
  if (hash === undefined || name === undefined || key === undefined || serial === undefined) return false
  const own = hashesOf(issuer, hash)
  return (
    own.name.equals(name.content) &&
    own.key.equals(key.content) &&
    hexOf(serial) === leaf.serialNumber.toLowerCase().replace(/^(00)+(?=..)/, '')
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

/** Hashes of the issuer's name and public key (RFC 6960 §4.1.1). */
function hashesOf(issuer: X509Certificate, algorithm: string): { readonly name: Buffer; readonly key: Buffer } {
  const parts = inside(inside(readDer(issuer.raw)?.[0], tags.sequence)?.[0], tags.sequence) ?? []
  const first = parts[0]?.tag === 0xa0 ? 1 : 0
  const name = parts[first + 4]?.whole ?? new Uint8Array()
  const key = inside(parts[first + 5], tags.sequence)?.[1]?.content.subarray(1) ?? new Uint8Array()
  return { name: createHash(algorithm).update(name).digest(), key: createHash(algorithm).update(key).digest() }
}

function no(message: Message): OcspCheck {
  return { ok: false, ...coded('message', message) }
}
