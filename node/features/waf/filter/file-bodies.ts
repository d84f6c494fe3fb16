/** Recognizes the requests whose bodies are files, by `files: true` or a profile. Such a body is not buffered. */
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import { builtInAllowances, requestMatcher, type RequestMatcher } from '../allowances.ts'
import type { WafExclusion } from '../schema.ts'

const contentType = ascii('content-type')
const space = 0x20

export function fileMatchers(exclusions: readonly WafExclusion[]): RequestMatcher[] {
  return exclusions.flatMap((exclusion) =>
    (builtInAllowances(exclusion) ?? []).filter(({ isFile }) => isFile).map((one) => requestMatcher(exclusion, one)),
  )
}

/** @param head the head of a request with a body */
export function hasFileBody(head: Head, matchers: readonly RequestMatcher[]): boolean {
  if (matchers.length === 0) return false
  const { buffer, start } = head
  const field = head.find(contentType)
  if (field >= 0 && head.find(contentType, field + 1) >= 0) return false
  const target = (head.targetEmpty ? '/' : '') + buffer.toString('latin1', head.targetStart, head.targetEnd)
  const mark = target.indexOf('?')
  const request = {
    method: buffer.toString('latin1', start, buffer.indexOf(space, start)),
    host: buffer.toString('latin1', head.hostStart, head.hostEnd),
    path: mark < 0 ? target : target.slice(0, mark),
    query: mark < 0 ? '' : target.slice(mark + 1),
    type: field < 0 ? '' : head.valueAt(field),
    hasBody: true,
  }
  return matchers.some((matches) => matches(request))
}
