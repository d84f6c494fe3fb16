/** The difference between two texts as one replaced range. */

/** Builds a text from the previous one: its first `keepStart` characters, `insert`, its last `keepEnd` characters. */
export interface Splice {
  readonly keepStart: number
  readonly keepEnd: number
  readonly insert: string
}

/** Texts are compared in blocks of these lengths first, which is many times faster than character by character. */
const blockLengths: readonly number[] = [4096, 128]

/** How many characters from `a[aStart]` on equal those from `b[bStart]` on, up to `limit`. */
export function commonLength(a: string, aStart: number, b: string, bStart: number, limit: number): number {
  let length = 0
  for (const block of blockLengths) {
    const next = (text: string, start: number): string => text.slice(start + length, start + length + block)
    while (length + block <= limit && next(a, aStart) === next(b, bStart)) length += block
  }
  while (length < limit && a.charCodeAt(aStart + length) === b.charCodeAt(bStart + length)) length++
  return length
}

/** Like `commonLength`, for the characters before `a[aEnd]` and `b[bEnd]`. */
export function commonLengthBefore(a: string, aEnd: number, b: string, bEnd: number, limit: number): number {
  let length = 0
  for (const block of blockLengths) {
    const next = (text: string, end: number): string => text.slice(end - length - block, end - length)
    while (length + block <= limit && next(a, aEnd) === next(b, bEnd)) length += block
  }
  while (length < limit && a.charCodeAt(aEnd - length - 1) === b.charCodeAt(bEnd - length - 1)) length++
  return length
}

/** What two texts share at their start and end. It never splits a surrogate pair, whose halves could not be encoded. */
export function commonEnds(before: string, after: string): Omit<Splice, 'insert'> {
  const limit = Math.min(before.length, after.length)
  let keepStart = commonLength(before, 0, after, 0, limit)
  if (keepStart > 0 && isHighSurrogate(before.charCodeAt(keepStart - 1))) keepStart--
  let keepEnd = commonLengthBefore(before, before.length, after, after.length, limit - keepStart)
  if (keepEnd > 0 && isLowSurrogate(before.charCodeAt(before.length - keepEnd))) keepEnd--
  return { keepStart, keepEnd }
}

export function spliceBetween(before: string, after: string): Splice {
  const { keepStart, keepEnd } = commonEnds(before, after)
  return { keepStart, keepEnd, insert: copied(after.slice(keepStart, after.length - keepEnd)) }
}

export function applySplice(text: string, { keepStart, keepEnd, insert }: Splice): string {
  return text.slice(0, keepStart) + insert + text.slice(text.length - keepEnd)
}

export const isHighSurrogate = (unit: number): boolean => unit >= 0xd800 && unit <= 0xdbff
export const isLowSurrogate = (unit: number): boolean => unit >= 0xdc00 && unit <= 0xdfff

/** In V8, a slice of a string keeps the whole string in memory. A copy does not. */
export function copied(text: string): string {
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(new TextEncoder().encode(text))
}
