/** Reads a ZIP archive in memory. `yauzl` reads the structure; the limits and checksums are checked here. */
import { promisify } from 'node:util'
import { crc32, inflateRaw } from 'node:zlib'
import type { Entry } from 'yauzl'
import { filesMessages } from '../../../messages/en/files.ts'
import { MessageError } from '../../../messages/message.ts'
import { disk } from '../../base/disk/disk.ts'
import type { RawEntry } from './tar.ts'

const importYauzl = disk.lazy(() => import('yauzl'))

/** Twice the limit of a site, because macOS adds an entry for each file. */
const maxEntries = 20_000
const utf8Flag = 0x800
const unicodePathId = 0x7075
const hosts = { dos: 0, unix: 3 }

export const isZip = (bytes: Buffer): boolean => ['PK\x03\x04', 'PK\x05\x06'].includes(bytes.toString('latin1', 0, 4))

/** Throws `MessageError`. @param maxBytes for all files together, unpacked */
export async function readZip(
  zip: Buffer,
  maxBytes: number,
): Promise<{ readonly entries: RawEntry[]; readonly isFromWindows: boolean }> {
  const { fromBufferPromise } = await importYauzl()
  try {
    const archive = await fromBufferPromise(withoutPadding(zip), { decodeStrings: false })
    if (archive.entryCount > maxEntries) throw new MessageError(filesMessages.zipEntries({ max: maxEntries }))
    const entries: RawEntry[] = []
    let [bytes, packedBytes, isFromWindows] = [0, 0, true]
    for await (const entry of archive.eachEntry()) {
      if (entry.isEncrypted()) throw new MessageError(filesMessages.zipEncrypted())
      if (!entry.canDecodeFileData()) throw new MessageError(filesMessages.zipMethod())
      if ((bytes += entry.uncompressedSize) > maxBytes)
        throw new MessageError(filesMessages.tooLarge({ maxMiB: maxBytes / 2 ** 20 }))
      if ((packedBytes += entry.compressedSize) > zip.length) throw new Error('entries overlap')
      isFromWindows &&= entry.versionMadeBy >> 8 === hosts.dos
      const { fileDataStart: start } = await archive.readLocalFileHeaderPromise(entry, { minimal: true })
      const content = await contentOf(entry, zip.subarray(start, start + entry.compressedSize))
      entries.push({ name: nameOf(entry), type: typeOf(entry), linkname: '', content })
    }
    return { entries, isFromWindows }
  } catch (error) {
    if (error instanceof MessageError) throw error
    const cause = error instanceof RangeError ? 'a size or an offset is wrong' : (error as Error).message
    // The library refuses this kind of encryption before it returns the entry.
    if (cause.startsWith('strong encryption')) throw new MessageError(filesMessages.zipEncrypted())
    throw new MessageError(filesMessages.damagedArchive({ cause }))
  }
}

/** The library refuses bytes after the end record and its comment, but bsdtar pads what it writes to a pipe. */
function withoutPadding(zip: Buffer): Buffer {
  const end = zip.lastIndexOf('PK\x05\x06', -22, 'latin1')
  if (end < 0) throw new Error('unexpected end of file')
  return zip.subarray(0, end + 22 + zip.readUInt16LE(end + 20))
}

/** A name in an unknown encoding stays bytes. The library would read it as CP437. */
function nameOf({ fileNameRaw, generalPurposeBitFlag, extraFields }: Entry): string | Buffer {
  if (generalPurposeBitFlag & utf8Flag) return fileNameRaw.toString()
  const unicode = extraFields.find(({ id, data }) => id === unicodePathId && data.length > 5)?.data
  return unicode?.readUInt32LE(1) === crc32(fileNameRaw) ? unicode.toString('utf8', 5) : fileNameRaw
}

function typeOf({ versionMadeBy, externalFileAttributes, uncompressedSize, fileNameRaw }: Entry): RawEntry['type'] {
  if (versionMadeBy >> 8 === hosts.unix && ((externalFileAttributes >>> 16) & 0o170000) === 0o120000) return 'symlink'
  return uncompressedSize === 0 && /[/\\]$/.test(fileNameRaw.toString('latin1')) ? 'directory' : 'file'
}

async function contentOf(entry: Entry, packed: Buffer): Promise<Buffer> {
  const size = entry.uncompressedSize
  // The result keeps its whole chunk in memory, so the chunk has the size of the file.
  const limits = { maxOutputLength: size + 1, chunkSize: size + 64 }
  const content = entry.isCompressed() && packed.length > 0 ? await promisify(inflateRaw)(packed, limits) : packed
  if (content.length !== size || crc32(content) !== entry.crc32) throw new Error('a file has a wrong checksum')
  return content
}
