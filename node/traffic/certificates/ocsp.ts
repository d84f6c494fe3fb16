/** The OCSP facts that each start reads for every certificate. The library of `ocsp-messages.ts` is too slow for that. */
import type { X509Certificate } from 'node:crypto'
import { inside, readDer, readTime, tags } from '../../base/x509/der.ts'

export interface OcspFacts {
  readonly thisUpdateEpochMs: number
  /** Undefined: newer information is available all the time. */
  readonly nextUpdateEpochMs: number | undefined
}

/** The responder's URL from the Authority Information Access extension. Only plain HTTP, which responders use. */
export function responderOf(certificate: X509Certificate): string | undefined {
  return /^OCSP - URI:"?(http:\/\/[^\s"]+)/m.exec(certificate.infoAccess ?? '')?.[1]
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
