/**
 * Entity tags of compressed responses. A member's `"a"` becomes `W/"a-haechi"`, and conditions get `"a"` back. The
 * suffix tells it from a tag that the member itself made weak, which must never satisfy If-Match.
 */
import { Verdict, type Filter, type FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { ascii, copy, equalsIgnoreCase, find, put } from '../../../traffic/proxy/http/message/bytes.ts'
import { FieldKind, fieldStride, type Head } from '../../../traffic/proxy/http/message/head.ts'
import type { ListenerPlan } from '../../../traffic/proxy/route/table.ts'
import { elementsOf } from './fields.ts'

const [QUOTE, COMMA, OPEN, CLOSE] = [0x22, 0x2c, 0x5b, 0x5d]
const suffix = ascii('-haechi')
const etag = ascii('etag')
const weakPrefix = ascii('w/')
const weakEtagStart = ascii('ETag: W/')
const crlf = ascii('\r\n')
/** If-Range is not among them: the bytes of a compressed body cannot be continued with the member's. */
const conditions = ['if-match', 'if-none-match', 'if'].map(ascii)

/** Where the suffix is in the tag `[start, end)`; -1: it has none. */
export function suffixStart(bytes: Buffer, start: number, end: number): number {
  const to = bytes[end - 1] === QUOTE ? end - 1 : end
  return to - suffix.length >= start && equalsIgnoreCase(bytes, to - suffix.length, to, suffix)
    ? to - suffix.length
    : -1
}

/**
 * A strong tag promises the same bytes (RFC 9110 §8.8.1).
 * @param addsSuffix false: the client holds the tag without it
 * @returns whether there was a strong tag
 */
export function weakenEtag(head: Head, addsSuffix: boolean): boolean {
  const tag = elementsOf(head, etag)
  if (!tag.next() || tag.startsWith(weakPrefix)) return false
  const { bytes, start, parametersEnd: end } = tag
  const closing = bytes[end - 1] === QUOTE ? end - 1 : end
  // The tag may be in the overlay, which is about to move.
  const line = Buffer.allocUnsafe(weakEtagStart.length + end - start + (addsSuffix ? suffix.length : 0) + crlf.length)
  const at = copy(line, put(line, 0, weakEtagStart), bytes, start, closing)
  put(line, copy(line, addsSuffix ? put(line, at, suffix) : at, bytes, closing, end), crlf)
  head.removeAll(etag)
  head.removeAdded(etag)
  head.addLines(line)
  return true
}

const restoring: Filter = {
  onRequestHead(_exchange, head) {
    for (const name of conditions)
      for (let field = head.find(name); field >= 0; field = head.find(name, field + 1)) restoreField(head, field)
    return Verdict.continue
  },
}
const compresses = new WeakMap<ListenerPlan, boolean>()

/** On every route of a listener that compresses, because a write may take another route than the read before it. */
export const restoreEntityTags: FilterFactory = ({ listener: { plan } }) => {
  if (!compresses.has(plan))
    compresses.set(
      plan,
      plan.siteNeeds?.filters.includes('compression') === true ||
        [plan, ...plan.routes].some(({ settings: { compression } }) => compression && compression.enabled !== false),
    )
  return compresses.get(plan) === true ? restoring : undefined
}

function restoreField(head: Head, field: number): void {
  const { buffer } = head
  const end = head.valueEnd(field)
  let at = head.valueStart(field)
  if (head.kinds[field] !== FieldKind.keep || find(buffer, suffix, at, end) < 0) return
  if (head.namedByConnection(buffer, field)) return
  let copied = head.fields[field * fieldStride]!
  const added = head.reserve(end - copied + crlf.length)
  let length = head.addedLength
  for (; at < end; at++) {
    const start = at
    for (let quoted = false; at < end && (quoted || !endsTag(buffer[at]!)); at++)
      if (buffer[at] === QUOTE) quoted = !quoted
    const cut = suffixStart(buffer, start, at)
    if (cut < 0) continue
    length = copy(added, length, buffer, copied, start)
    // Some clients drop the `W/` themselves.
    length = copy(
      added,
      length,
      buffer,
      equalsIgnoreCase(buffer, start, start + 2, weakPrefix) ? start + 2 : start,
      cut,
    )
    copied = cut + suffix.length
  }
  head.addedLength = put(added, copy(added, length, buffer, copied, end), crlf)
  head.remove(field)
}

/** WebDAV's If has its tags in brackets (RFC 4918 §10.4). */
function endsTag(byte: number): boolean {
  return byte <= 0x20 || byte === COMMA || byte === OPEN || byte === CLOSE
}
