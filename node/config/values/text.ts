/** From the bytes of a file, as editors and shells save it, to text with LF line ends. Pure. */
import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { configMessages } from '../../../messages/en/config.ts'
import { coded, type Coded, type Message } from '../../../messages/message.ts'

export type DecodedText =
  | { readonly ok: true; readonly text: string }
  /** `line` and `column` are 1-based and name the first character that cannot be read. */
  | ({ readonly ok: false; readonly line: number; readonly column: number } & Coded<'message'>)

/** The encoding of a file without a byte order mark, as YAML 1.2 §5.2 defines it. */
const defaultEncoding = ([first, second]: Uint8Array): string =>
  first === 0 ? 'utf-16be' : second === 0 ? 'utf-16le' : 'utf-8'

/** Decodes UTF-8 or UTF-16, and turns CRLF and CR into LF. Bytes of another encoding become U+FFFD. */
export const textOfBytes = (bytes: Uint8Array): string => withLineFeeds(legacyHookDecode(bytes, defaultEncoding(bytes)))

/** As `textOfBytes`, but other encodings are refused: they cannot be told from each other. Never throws. */
export function decodeText(bytes: Uint8Array): DecodedText {
  const text = textOfBytes(bytes)
  const encoding = getBOMEncoding(bytes) ?? defaultEncoding(bytes)
  // A valid file can contain U+FFFD too.
  const valid = text.includes('\ufffd') ? withLineFeeds(validStart(bytes, encoding)) : text
  if (valid !== text)
    return refusedAfter(valid, encoding === 'utf-8' ? configMessages.notUtf8() : configMessages.damagedUtf16())
  const zero = text.indexOf('\0')
  return zero < 0 ? { ok: true, text } : refusedAfter(text.slice(0, zero), configMessages.nulByte())
}

/** Turns CRLF and CR into LF, and drops byte order marks at the start of lines, where joined files have them. */
export function withLineFeeds(text: string): string {
  if (!text.includes('\r') && !text.includes('\ufeff')) return text
  return text.replaceAll(/\r\n?/g, '\n').replaceAll(/^\ufeff+/gm, '')
}

/** The text before the first invalid sequence. */
function validStart(bytes: Uint8Array, encoding: string): string {
  let text = ''
  let valid = 0
  for (let end = bytes.length, invalid = end + 1; end > valid; end = (valid + invalid) >>> 1) {
    try {
      text = new TextDecoder(encoding, { fatal: true }).decode(bytes.subarray(0, end), { stream: true })
      valid = end
    } catch {
      invalid = end
    }
  }
  return text
}

function refusedAfter(before: string, message: Message): DecodedText {
  let line = 1
  for (let at = before.indexOf('\n'); at >= 0; at = before.indexOf('\n', at + 1)) line++
  return { ok: false, line, column: before.length - before.lastIndexOf('\n'), ...coded('message', message) }
}
