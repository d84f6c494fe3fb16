/**
 * Parses LevelDB's three file formats: write-ahead files (`*.log`), tables (`*.ldb`) and the manifest. LevelDB itself
 * opens a database only by writing to it, verifies no table checksums, and skips damaged writes without an error.
 * Malformed data throws a `RangeError`. The parsers yield to the event loop, which also renews the lease.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'

/** `value` is undefined for a deletion. Of two rows with one key, the higher `version` counts. Copy what you keep. */
export type RowVisitor = (key: Buffer, value: Buffer | undefined, version: number) => void

export interface Manifest {
  /** Number of the oldest write-ahead file whose rows are in no table. */
  readonly firstLog: number
  /** The size of each table, by file number. */
  readonly tables: ReadonlyMap<number, number>
}

const logBlockBytes: number = 32 * 1024
const fragmentHeadBytes: number = 7
const footerBytes: number = 48
const tableMagic: bigint = 0xdb47_7524_8b80_fb57n
const sliceBytes: number = 64 * 1024

const castagnoli: Int32Array = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte
  for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f6_3b78 : 0)
  return crc
})

function extendCrc(crc: number, data: Buffer, start: number, end: number): number {
  for (let at = start; at < end; at += 1) crc = castagnoli[(crc ^ data[at]!) & 0xff]! ^ (crc >>> 8)
  return crc
}

/** Whether the masked CRC-32C at `storedAt` is that of the range. Yields at every multiple of `sliceBytes`. */
async function hasChecksum(data: Buffer, start: number, end: number, storedAt: number): Promise<boolean> {
  if (end > data.length) return false
  let crc = -1
  for (let at = start; at < end;) {
    const next = Math.min(end, at - (at % sliceBytes) + sliceBytes)
    crc = extendCrc(crc, data, at, next)
    at = next
    if (at % sliceBytes === 0) await nextTurn()
  }
  return (((~crc >>> 15) | (~crc << 17)) + 0xa282_ead8) >>> 0 === data.readUInt32LE(storedAt)
}

class Cursor {
  readonly #data: Buffer
  #at = 0

  constructor(data: Buffer) {
    this.#data = data
  }

  get hasMore(): boolean {
    return this.#at < this.#data.length
  }

  varint(): number {
    for (let value = 0, weight = 1; ; weight *= 128) {
      const byte = this.#data.readUInt8(this.#at++)
      value += (byte & 127) * weight
      if (byte < 128) return value
    }
  }

  bytes(length: number = this.varint()): Buffer {
    if (!(this.#at + length <= this.#data.length)) throw new RangeError('a field is cut off')
    return this.#data.subarray(this.#at, (this.#at += length))
  }
}

/** Visits the records up to the first that is incomplete, as after a power cut. Joins their fragments inside `data`. */
async function eachRecord(data: Buffer, visit: (record: Cursor) => void): Promise<void> {
  let joined = 0
  for (let at = 0; at + fragmentHeadBytes <= data.length;) {
    const start = at + fragmentHeadBytes
    const end = start + data.readUInt16LE(at + 4)
    // 1: a whole record; 2, 3, 4: its first, a middle and its last fragment.
    const type = data[start - 1]!
    if (!(await hasChecksum(data, start - 1, end, at))) return
    if (type <= 2) joined = 0
    joined += data.copy(data, joined, start, end)
    if (type === 1 || type === 4) visit(new Cursor(data.subarray(0, joined)))
    const left = logBlockBytes - (end % logBlockBytes)
    at = left < fragmentHeadBytes ? end + left : end
  }
}

/** Overwrites `data`. */
export function parseWriteAhead(data: Buffer, visit: RowVisitor): Promise<void> {
  return eachRecord(data, (batch) => {
    for (let version = batch.bytes(12).readUIntLE(0, 6); batch.hasMore; version += 1) {
      const isPut = batch.varint() === 1
      visit(batch.bytes(), isPut ? batch.bytes() : undefined, version)
    }
  })
}

/** Overwrites `data`. */
export async function parseManifest(data: Buffer): Promise<Manifest> {
  const tag = { comparator: 1, log: 2, compactionPoint: 5, removedTable: 6, addedTable: 7 }
  const tables = new Map<number, number>()
  let firstLog: number | undefined
  await eachRecord(data, (edit) => {
    while (edit.hasMore) {
      const field = edit.varint()
      // A length, a counter, or the level of a table.
      const number = edit.varint()
      if (field === tag.comparator) edit.bytes(number)
      else if (field === tag.log) firstLog = number
      else if (field === tag.compactionPoint) edit.bytes()
      else if (field === tag.removedTable) tables.delete(edit.varint())
      else if (field === tag.addedTable) {
        tables.set(edit.varint(), edit.varint())
        // Its first and last key.
        edit.bytes()
        edit.bytes()
      }
    }
  })
  if (firstLog === undefined) throw new RangeError('it is incomplete')
  return { firstLog, tables }
}

/** Returns false if it skipped compressed blocks. Only another program that opens the database writes those. */
export async function parseTable(data: Buffer, visit: RowVisitor): Promise<boolean> {
  if (data.length < footerBytes || data.readBigUInt64LE(data.length - 8) !== tableMagic)
    throw new RangeError('it has no valid end')
  let isComplete = true
  const readBlock = async (handle: Cursor): Promise<[key: Buffer, value: Buffer][]> => {
    const start = handle.varint()
    const end = start + handle.varint()
    if (!(await hasChecksum(data, start, end + 1, end + 1))) throw new RangeError('checksum mismatch')
    if (data[end] === 0) return rowsOfBlock(data.subarray(start, end))
    isComplete = false
    return []
  }
  const footer = new Cursor(data.subarray(-footerBytes))
  // A damaged Bloom filter would hide rows.
  for (const [, filter] of await readBlock(footer)) {
    const handle = new Cursor(filter)
    const start = handle.varint()
    const end = start + handle.varint() + 1
    if (!(await hasChecksum(data, start, end, end))) throw new RangeError('checksum mismatch')
  }
  for (const [, handle] of await readBlock(footer)) {
    for (const [key, value] of await readBlock(new Cursor(handle))) {
      const suffix = key.length - 8
      visit(key.subarray(0, suffix), key[suffix] === 1 ? value : undefined, key.readUIntLE(suffix + 1, 6))
    }
  }
  return isComplete
}

function rowsOfBlock(block: Buffer): [key: Buffer, value: Buffer][] {
  const restarts = block.readUInt32LE(block.length - 4)
  const cursor = new Cursor(block.subarray(0, -4 * (restarts + 1)))
  const rows: [Buffer, Buffer][] = []
  for (let key = Buffer.alloc(0); cursor.hasMore;) {
    const sharedBytes = cursor.varint()
    const ownBytes = cursor.varint()
    const valueBytes = cursor.varint()
    key = Buffer.concat([key.subarray(0, sharedBytes), cursor.bytes(ownBytes)])
    rows.push([key, cursor.bytes(valueBytes)])
  }
  return rows
}
