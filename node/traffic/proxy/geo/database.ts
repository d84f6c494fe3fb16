/**
 * Reads an MMDB database in place (MaxMind DB File Format 2.0), with the decoder and tree reader of `mmdb-lib`. Its
 * `Reader` is not used, because it does not limit the time and memory that a damaged record can take.
 */
import { createRequire } from 'node:module'
import type { Walker } from 'mmdb-lib/lib/reader/walker.js'
import type { AddressWords } from '../../../config/values/address-errors.ts'
import { noRecord, readRecord, type GeoRecord } from './record.ts'

interface Decoded {
  readonly value: unknown
  readonly offset: number
}

// Node and bundlers read the default export of these CommonJS modules differently, and both check this file's types.
const require = createRequire(import.meta.url)
const { default: Decoder } = require('mmdb-lib/lib/decoder.js') as {
  default: new (bytes: Buffer, base: number) => { decode(offset: number): Decoded }
}
const { default: walkerOf } = require('mmdb-lib/lib/reader/walker.js') as {
  default: (bytes: Buffer, recordBits: number) => Walker
}

/** Precedes the metadata, which is within the last 128 KiB. */
const metadataMarker = Buffer.from('\xab\xcd\xefMaxMind.com', 'latin1')
const maxMetadataBytes = 128 * 1024
/** Between the search tree and the data. */
const separatorBytes = 16
/** The most values in one record. City databases have the largest records, with a few hundred. */
const maxValues = 2000
const maxCachedRecords = 4096

/** The offset of the metadata; -1: this is no database. */
export function metadataStart(bytes: Buffer): number {
  const tail = Math.max(0, bytes.length - maxMetadataBytes)
  const at = bytes.subarray(tail).lastIndexOf(metadataMarker)
  return at < 0 ? -1 : tail + at + metadataMarker.length
}

class BoundedDecoder extends Decoder {
  readonly #bytes: Buffer
  #budget = 0

  constructor(bytes: Buffer, base: number) {
    super(bytes, base)
    this.#bytes = bytes
  }

  read(offset: number): unknown {
    this.#budget = maxValues
    return this.decode(offset).value
  }

  /** Called for every nested value and pointer. The library allocates by the declared size, so sizes count too. */
  override decode(offset: number): Decoded {
    const control = this.#bytes.readUInt8(offset)
    const sizeCode = control >> 5 === 1 ? 0 : control & 0x1f
    // Size code 30 is up to 64 KiB, 31 up to 16 MiB.
    this.#budget -= sizeCode === 31 ? Infinity : sizeCode === 30 ? maxValues / 8 : 1
    if (this.#budget < 0) throw new Error('a record is too large')
    return super.decode(offset)
  }
}

export class GeoDatabase {
  /** Such as `GeoLite2-Country`. */
  readonly type: string
  readonly builtEpochMs: number
  /** The prefix length of the network in which the latest `find` ended, with or without a record. */
  prefixLength = 0
  readonly #nodes: number
  readonly #nodeBytes: number
  readonly #dataBytes: number
  readonly #hasIpv6: boolean
  readonly #ipv4Root: number
  readonly #walker: Walker
  readonly #decoder: BoundedDecoder
  readonly #records = new Map<number, GeoRecord>()

  /** Throws if the metadata is damaged. */
  constructor(bytes: Buffer) {
    const start = metadataStart(bytes)
    if (start < 0) throw new Error('no metadata')
    const metadata = Object(new BoundedDecoder(bytes, start).read(start)) as Record<string, unknown>
    const recordBits = Number(metadata['record_size'])
    if (metadata['binary_format_major_version'] !== 2 || ![24, 28, 32].includes(recordBits))
      throw new Error('unsupported format version or record size')
    this.#nodes = Number(metadata['node_count'])
    this.#nodeBytes = recordBits / 4
    const dataStart = this.#nodes * this.#nodeBytes + separatorBytes
    this.#dataBytes = start - metadataMarker.length - dataStart
    const fits = Number.isInteger(this.#nodes) && this.#nodes > 0 && this.#dataBytes >= 0
    if (!fits || bytes.subarray(dataStart - separatorBytes, dataStart).some((byte) => byte !== 0))
      throw new Error('the size of the search tree does not match the metadata')
    this.type = String(metadata['database_type'] ?? '').slice(0, 128)
    const builtSeconds = Number(metadata['build_epoch'])
    this.builtEpochMs = builtSeconds > 0 && builtSeconds < 2 ** 32 ? Math.floor(builtSeconds) * 1000 : 0
    this.#hasIpv6 = metadata['ip_version'] === 6
    this.#walker = walkerOf(bytes, recordBits)
    this.#decoder = new BoundedDecoder(bytes, dataStart)
    // IPv4 addresses are under ::/96.
    let root = 0
    for (let bit = 0; this.#hasIpv6 && bit < 96 && root < this.#nodes; bit++) root = this.#child(root, 0)
    this.#ipv4Root = root
  }

  /** Never throws: a damaged record counts as none. */
  find(family: 4 | 6, words: AddressWords): GeoRecord {
    const bits = family === 4 ? 32 : this.#hasIpv6 ? 128 : 0
    let node = family === 4 ? this.#ipv4Root : 0
    let depth = 0
    for (; depth < bits && node < this.#nodes; depth++)
      node = this.#child(node, (words[depth >> 5]! >>> (31 - (depth & 31))) & 1)
    this.prefixLength = depth
    if (node <= this.#nodes) return noRecord
    let record = this.#records.get(node)
    if (record !== undefined) return record
    try {
      record = this.#recordAt(node)
    } catch {
      record = noRecord
    }
    if (this.#records.size >= maxCachedRecords) this.#records.clear()
    this.#records.set(node, record)
    return record
  }

  /** The records of about `count` networks from all over the tree. Throws if one is damaged. */
  *sample(count: number): Generator<GeoRecord> {
    const step = Math.ceil(this.#nodes / count)
    for (let first = 0; first < this.#nodes; first += step) {
      let node = first
      for (let depth = 0; depth < 128 && node < this.#nodes; depth++) {
        const left = this.#child(node, 0)
        node = left === this.#nodes ? this.#child(node, 1) : left
      }
      if (node > this.#nodes) yield this.#recordAt(node)
    }
  }

  /** The first address of each network that has a record. `words` is reused. */
  *networks(): Generator<{ readonly family: 4 | 6; readonly words: AddressWords }> {
    // A damaged tree can have cycles.
    let left = 4 * this.#nodes
    for (const family of this.#hasIpv6 ? ([4, 6] as const) : ([4] as const)) {
      const words = new Uint32Array(4)
      const network = { family, words }
      const stack = [{ node: family === 4 ? this.#ipv4Root : 0, depth: 0, bit: 0 }]
      for (let top; left-- > 0 && (top = stack.pop()) !== undefined;) {
        const { node, depth, bit } = top
        if (depth > 0) {
          const [word, shift] = [(depth - 1) >> 5, 31 - ((depth - 1) & 31)]
          words[word] = (((words[word]! >>> shift) & ~1) | bit) << shift
          words.fill(0, word + 1)
        }
        // The IPv6 tree has the IPv4 networks again, under several prefixes.
        if (family === 6 && node === this.#ipv4Root) continue
        if (node > this.#nodes) yield network
        else if (node < this.#nodes && depth < (family === 4 ? 32 : 128))
          for (const next of [1, 0]) stack.push({ node: this.#child(node, next), depth: depth + 1, bit: next })
      }
    }
  }

  #child(node: number, bit: number): number {
    return bit === 0 ? this.#walker.left(node * this.#nodeBytes) : this.#walker.right(node * this.#nodeBytes)
  }

  #recordAt(pointer: number): GeoRecord {
    const offset = pointer - this.#nodes - separatorBytes
    if (offset < 0 || offset >= this.#dataBytes) throw new Error('the search tree points outside the data')
    return readRecord(this.#decoder.read(this.#nodes * this.#nodeBytes + separatorBytes + offset))
  }
}
