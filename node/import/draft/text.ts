/** The bytes of an imported file as text. Pure. */
import { decodeText, textOfBytes, withLineFeeds, type DecodedText } from '../../config/values/text.ts'

/**
 * As `decodeText`, but comments may be in a legacy encoding: the programs whose files are imported do not decode them,
 * and they do not reach the result.
 */
export function decodeImported(bytes: Uint8Array): DecodedText {
  const decoded = decodeText(bytes)
  if (decoded.ok || bytes.includes(0)) return decoded
  const text = textOfBytes(bytes)
  const place = garbledPlace(text)
  return place === undefined ? { ok: true, text } : { ...decoded, ...place }
}

/** The first U+FFFD outside of comments: a byte that was not UTF-8. Both numbers are 1-based. */
export function garbledPlace(text: string): { readonly line: number; readonly column: number } | undefined {
  if (!text.includes('\ufffd')) return undefined
  for (const [at, line] of withLineFeeds(text).split('\n').entries()) {
    const column = line.indexOf('\ufffd') + 1
    if (column > 0 && !endsInComment(line.slice(0, column))) return { line: at + 1, column }
  }
  return undefined
}

function endsInComment(start: string): boolean {
  const bare = start.replaceAll(/\\.|"[^"]*"|'[^']*'/g, '_')
  return /^\s*!/.test(bare) || /^(?:[^"'#]*[\s;{}])?#/.test(bare)
}
