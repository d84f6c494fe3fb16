/** The text of a map file, as editors and spreadsheets save it. */
import { isAscii, isUtf8 } from 'node:buffer'
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import { decoderOf } from '../../base/encodings/decoder.ts'
import { problemLines, textOf } from '../../cli/core/config-files.ts'
import { exit, Failure, printable } from '../../cli/core/terminal.ts'
import { decodeText } from '../../config/values/text.ts'

const encodingHint =
  'Excel saves CSV in the code page of Windows: use --encoding cp949 or --encoding windows-1252, for example.'

/** With LF line ends. Throws `Failure`. @param encoding left out: UTF-8 or UTF-16 */
export async function mapText(file: string, bytes: Buffer, encoding?: string): Promise<string> {
  const format = binaryFormatOf(bytes)
  if (format !== undefined)
    throw new Failure(
      `${file} is ${format}, not a text file`,
      exit.error,
      'Save the sheet as "CSV UTF-8", and load that file.',
    )
  if (encoding === undefined) {
    const decoded = decodeText(bytes)
    if (!decoded.ok) throw new Failure(problemLines([{ ...decoded, file, field: '' }]), exit.error, encodingHint)
    return decoded.text
  }
  const decode = await decoderOf(encoding)
  if (decode === undefined) throw new Failure(`--encoding: ${printable(encoding)} is unknown`, exit.usage, encodingHint)
  if (!/^utf/i.test(encoding) && isUnicode(bytes, encoding))
    throw new Failure(`${file} is in UTF-8 or UTF-16, not ${encoding}; leave out --encoding`)
  const text = textOf(file, Buffer.from(decode(bytes)))
  const line = text.split('\n').findIndex((one) => one.includes('\ufffd')) + 1
  if (line > 0) throw new Failure(`${file}:${line}: the text is not valid ${encoding}`)
  return text
}

function isUnicode(bytes: Buffer, encoding: string): boolean {
  if (getBOMEncoding(bytes) !== null) return true
  if (isAscii(bytes) || !isUtf8(bytes)) return false
  // In a double-byte encoding such as CP949, a short text can consist of valid two-byte sequences of UTF-8.
  return /125\d|8859|latin/i.test(encoding) || /[\u0800-\uffff]/.test(bytes.toString())
}

function binaryFormatOf(bytes: Buffer): string | undefined {
  const magic = bytes.toString('hex', 0, 4)
  if (magic === 'd0cf11e0') return 'an Excel workbook (.xls, or .xlsx with a password)'
  if (magic !== '504b0304') return undefined
  if (bytes.includes('xl/workbook')) return 'an Excel workbook (.xlsx)'
  return bytes.includes('opendocument.spreadsheet')
    ? 'an OpenDocument spreadsheet (.ods)'
    : 'a ZIP archive or an Office document such as .xlsx'
}
