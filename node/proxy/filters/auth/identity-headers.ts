/**
 * Removes what clients send under the names of identity headers, on every route of a listener. Guards add theirs to the
 * overlay of the head, which neither this filter nor a `Connection` header affects.
 */
import { Verdict, type BodyFilter, type FilterFactory } from '../../http/filter.ts'
import { ascii, headerNameMatches } from '../../http/message/bytes.ts'
import { fieldStride } from '../../http/message/head.ts'
import type { BodyStream } from '../../http/stream.ts'

type NameTest = (bytes: Buffer, start: number, end: number) => boolean

/** Some servers merge trailers into the headers of a request. */
class TrailerFilter implements BodyFilter {
  readonly keepsLength = true
  readonly #next: BodyStream
  readonly #isIdentity: NameTest

  constructor(next: BodyStream, isIdentity: NameTest) {
    this.#next = next
    this.#isIdentity = isIdentity
  }

  data(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    return this.#next.data(bytes, start, end, last)
  }

  trailers(fields: Buffer): void {
    const kept: Buffer[] = []
    for (let at = 0; at < fields.length;) {
      const end = fields.indexOf(0x0a, at) + 1 || fields.length
      if (!this.#isIdentity(fields, at, fields.indexOf(0x3a, at))) kept.push(fields.subarray(at, end))
      at = end
    }
    if (kept.length > 0) this.#next.trailers(Buffer.concat(kept))
    else this.#next.data(fields, 0, 0, true)
  }
}

export const identityHeaders: FilterFactory = ({ listener }) => {
  const names = listener.plan.auth?.identityHeaders.map(ascii) ?? []
  if (names.length === 0) return undefined
  const isIdentity = (bytes: Buffer, start: number, end: number): boolean => {
    for (let i = 0; i < names.length; i++) if (headerNameMatches(bytes, start, end, names[i]!)) return true
    return false
  }
  return {
    onRequestHead(_exchange, head) {
      const { buffer, fields, count } = head
      for (let i = 0; i < count; i++)
        if (isIdentity(buffer, fields[i * fieldStride]!, fields[i * fieldStride + 1]!)) head.remove(i)
      return Verdict.continue
    },
    // In HTTP/1.1 only a chunked body has trailers.
    requestBody: (_exchange, head, next) =>
      head.chunked || head.major !== 1 ? new TrailerFilter(next, isIdentity) : undefined,
  }
}
