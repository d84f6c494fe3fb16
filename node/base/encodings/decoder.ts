/** Decodes legacy character encodings. `TextDecoder` is not used, because it misreads a part of CP949. */
import { disk } from '../disk/disk.ts'

const importIconv = disk.lazy(() => import('iconv-lite'))
const importWebEncodings = disk.lazy(() => import('@exodus/bytes/encoding.js'))

/** Invalid bytes become U+FFFD. */
export type Decoder = (bytes: Buffer) => string

/** The library also knows these, which are not character encodings. */
const transferEncodings = /base.?64|hex/i

/** Undefined: the encoding is unknown. */
export async function decoderOf(encoding: string): Promise<Decoder | undefined> {
  const { default: iconv } = await importIconv()
  const name = encoding.replace(/^(ms949|uhc)$/i, 'cp949')
  if (transferEncodings.test(name) || !iconv.encodingExists(name)) return undefined
  return (bytes) => iconv.decode(bytes, name)
}

/** Decodes a web page as a browser does: by its byte order mark, else by `charset`. An unknown one is read as UTF-8. */
export async function decodePage(bytes: Buffer, charset: string): Promise<string> {
  const { legacyHookDecode, normalizeEncoding } = await importWebEncodings()
  // The Encoding Standard lacks these two names, which Java servers send. Its EUC-KR is CP949.
  return legacyHookDecode(bytes, normalizeEncoding(charset.replace(/^(cp|ms)949$/i, 'euc-kr')) ?? 'utf-8')
}
