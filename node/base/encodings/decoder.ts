/** Decodes legacy character encodings. `TextDecoder` is not used, because it misreads a part of CP949. */
import { disk } from '../disk/disk.ts'

const importIconv = disk.lazy(() => import('iconv-lite'))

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
