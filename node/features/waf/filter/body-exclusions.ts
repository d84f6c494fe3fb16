/** The exclusions that a worker applies itself, because they decide how much of a body it buffers. */
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import { builtInAllowances, requestMatcher, type RequestMatcher, type RequestSummary } from '../allowances.ts'
import type { WafExclusion } from '../schema.ts'

const contentType = ascii('content-type')
const space = 0x20

/** The methods take the head of a request with a body. */
export class BodyExclusions {
  readonly #files: readonly RequestMatcher[]
  /** The highest comes first. */
  readonly #limits: readonly { readonly bytes: number; readonly matches: RequestMatcher }[]
  readonly #usualLimit: number

  constructor(exclusions: readonly WafExclusion[], usualLimit: number) {
    this.#files = exclusions.flatMap((exclusion) =>
      (builtInAllowances(exclusion) ?? []).filter(({ isFile }) => isFile).map((one) => requestMatcher(exclusion, one)),
    )
    this.#limits = exclusions
      .filter(({ maxInspectedBytes = 0 }) => maxInspectedBytes > usualLimit)
      .map((one) => ({ bytes: one.maxInspectedBytes!, matches: requestMatcher(one, {}) }))
      .sort((a, b) => b.bytes - a.bytes)
    this.#usualLimit = usualLimit
  }

  /** Whether the body is a file, by `files: true` or a profile. Such a body is not buffered. */
  isFile(head: Head): boolean {
    const request = this.#files.length === 0 ? undefined : summaryOf(head)
    return request !== undefined && this.#files.some((matches) => matches(request))
  }

  limitOf(head: Head): number {
    const request = this.#limits.length === 0 ? undefined : summaryOf(head)
    return (request && this.#limits.find(({ matches }) => matches(request))?.bytes) ?? this.#usualLimit
  }
}

/** @returns undefined if the request has two types */
function summaryOf(head: Head): RequestSummary | undefined {
  const { buffer, start } = head
  const field = head.find(contentType)
  if (field >= 0 && head.find(contentType, field + 1) >= 0) return undefined
  const target = (head.targetEmpty ? '/' : '') + buffer.toString('latin1', head.targetStart, head.targetEnd)
  const mark = target.indexOf('?')
  return {
    method: buffer.toString('latin1', start, buffer.indexOf(space, start)),
    host: buffer.toString('latin1', head.hostStart, head.hostEnd),
    path: mark < 0 ? target : target.slice(0, mark),
    query: mark < 0 ? '' : target.slice(mark + 1),
    type: field < 0 ? '' : head.valueAt(field),
    hasBody: true,
  }
}
