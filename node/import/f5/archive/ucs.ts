/** Reads what an import needs from a UCS archive, which is a tar file with gzip. Nothing is written to disk. */
import { pipeline } from 'node:stream/promises'
import { createGunzip } from 'node:zlib'
import { ucsMessages } from '../../../../messages/en/ucs.ts'
import { MessageError } from '../../../../messages/message.ts'
import { decodeImported } from '../../draft/text.ts'
import { FileStore, isStoredFile } from './file-store.ts'

const mebibyte = 2 ** 20

export const ucsLimits = {
  /** Archives of APM installations hold gigabytes of client software. */
  unpackedBytes: 4096 * mebibyte,
  entries: 200_000,
  /** Of one used file, and of all configuration files together. */
  fileBytes: 32 * mebibyte,
  usedBytes: 128 * mebibyte,
}

export interface Ucs {
  /** The content of config/bigip.conf. */
  readonly text: string
  /** The base configuration and the partitions' files. */
  readonly moreFiles: readonly { readonly name: string; readonly text: string }[]
  readonly store: FileStore
}

type Chunks = Iterable<Uint8Array> | AsyncIterable<Uint8Array>

const mainFile = 'config/bigip.conf'
/** Only what a BIG-IP loads: archives also have backup copies of these files. */
const configurationFile = /^config\/(?:partitions\/[^/]{1,255}\/)?bigip(?:_base)?\.conf$/

/** Whether a file with these first 32 bytes is an archive. Throws `MessageError` for an encrypted one. */
export function isUcs(head: Uint8Array): boolean {
  // An OpenPGP message for a passphrase starts with a version 4 packet of type 3 (RFC 4880, 5.3).
  const isPacket = (head[0] === 0x8c || head[0] === 0xc3) && head[2] === 4
  if (isPacket || Buffer.from(head.subarray(0, 32)).includes('-----BEGIN PGP MESSAGE'))
    throw new MessageError(ucsMessages.encryptedArchive())
  return head[0] === 0x1f && head[1] === 0x8b
}

/** Throws `MessageError`. */
export async function readUcs(packed: Chunks, limits = ucsLimits): Promise<Ucs> {
  const entries = await usedEntries(packed, limits)
  const names = [...entries.keys()].filter((name) => configurationFile.test(name)).sort()
  if (names.reduce((sum, name) => sum + entries.get(name)!.length, 0) > limits.fileBytes)
    throw new MessageError(ucsMessages.fileTooLarge({ file: 'config/', max: limits.fileBytes / mebibyte }))
  const files = names.map((name) => ({ name, text: configurationText(name, entries.get(name)!) }))
  const main = files.find(({ name }) => name === mainFile)
  if (main === undefined) throw new MessageError(ucsMessages.noConfiguration())
  const texts = files.map(({ text }) => text)
  return { text: main.text, moreFiles: files.filter((file) => file !== main), store: new FileStore(entries, texts) }
}

/** Throws `MessageError` for a file that is too large or in no known encoding. */
export function configurationText(file: string, bytes: Uint8Array): string {
  if (bytes.length > ucsLimits.fileBytes)
    throw new MessageError(ucsMessages.fileTooLarge({ file, max: ucsLimits.fileBytes / mebibyte }))
  const decoded = decodeImported(bytes)
  if (!decoded.ok) throw new MessageError(ucsMessages.badEncoding({ file, line: decoded.line }))
  return decoded.text
}

async function usedEntries(packed: Chunks, limits: typeof ucsLimits): Promise<Map<string, Buffer>> {
  const { extract } = await import('tar-stream')
  const reader = extract()
  const entries = new Map<string, Buffer>()
  const collect = async (): Promise<void> => {
    let count = 0
    let usedBytes = 0
    for await (const entry of reader) {
      if (++count > limits.entries) throw new MessageError(ucsMessages.tooManyEntries({ max: limits.entries }))
      const { name, type, size = 0 } = entry.header
      const file = name.replace(/^\.?\//, '')
      if (type !== 'file' || !(configurationFile.test(file) || isStoredFile(file, size))) {
        entry.resume()
        continue
      }
      if (size > limits.fileBytes)
        throw new MessageError(ucsMessages.fileTooLarge({ file, max: limits.fileBytes / mebibyte }))
      if ((usedBytes += size + file.length) > limits.usedBytes)
        throw new MessageError(ucsMessages.tooMuchUsed({ max: limits.usedBytes / mebibyte }))
      const parts: Buffer[] = []
      for await (const part of entry) parts.push(part as Buffer)
      entries.set(file, Buffer.concat(parts))
    }
  }
  async function* bounded(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    let bytes = 0
    for await (const chunk of chunks) {
      if ((bytes += chunk.length) > limits.unpackedBytes)
        throw new MessageError(ucsMessages.tooLarge({ max: limits.unpackedBytes / mebibyte }))
      yield chunk
    }
  }
  const unpacking = pipeline(packed, createGunzip({ chunkSize: 256 * 1024 }), bounded, reader)
  // A failure of one side also ends the other, with an error that does not name the cause.
  const results = await Promise.allSettled([unpacking, collect()])
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as Error] : []))
  if (errors.length === 0) return entries
  throw (
    errors.find((error) => error instanceof MessageError) ??
    new MessageError(ucsMessages.damaged({ cause: errors[0]!.message }))
  )
}
