/**
 * DNS messages on the wire (RFC 1035 §4, SRV: RFC 2782, EDNS: RFC 6891), as far as a stub resolver needs them.
 * `node:dns` is not used because it does not report the TTL of SRV records. Pure.
 */

export const recordTypes = { A: 1, CNAME: 5, AAAA: 28, SRV: 33 } as const
export type QueryType = 'A' | 'AAAA' | 'SRV'

export const responseCodes = { ok: 0, formatError: 1, serverFailure: 2, noSuchName: 3, refused: 5 } as const

export interface Question {
  readonly id: number
  /** Lower case, without the final dot. */
  readonly name: string
  readonly type: QueryType
}

export interface DnsRecord {
  /** A, AAAA: the address, not yet canonical. SRV: the target; empty for the root. */
  readonly value: string
  /** SRV only; else 0. */
  readonly priority: number
  readonly weight: number
  readonly port: number
}

export interface DnsResponse {
  readonly code: number
  readonly isTruncated: boolean
  /** The records of the requested type at the end of the CNAME chain. */
  readonly records: readonly DnsRecord[]
  /** The lowest TTL of these records and of the chain; Infinity without any. */
  readonly ttlSeconds: number
}

const headerBytes = 12
const classInternet = 1
const maxAliases = 16
/** The OPT record that announces 1232 bytes, which pass every IPv6 path unfragmented. */
const optRecord = [0, 0, 41, 1232 >> 8, 1232 & 0xff, 0, 0, 0, 0, 0, 0]

/** A query with recursion desired. The labels of the name must have 1 to 63 ASCII characters. */
export function encodeQuery({ id, name, type }: Question, edns: boolean): Uint8Array {
  const labels = name.split('.').flatMap((label) => [label.length, ...new TextEncoder().encode(label)])
  const header = [id >> 8, id & 0xff, 1, 0, 0, 1, 0, 0, 0, 0, 0, edns ? 1 : 0]
  return Uint8Array.from([...header, ...labels, 0, 0, recordTypes[type], 0, classInternet, ...(edns ? optRecord : [])])
}

/** Undefined: the bytes are malformed, or not a response to this question. Never throws. */
export function decodeResponse(bytes: Uint8Array, question: Question): DnsResponse | undefined {
  try {
    return readResponse(new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength), question)
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
}

interface ResourceRecord {
  readonly owner: string
  readonly type: number
  readonly ttlSeconds: number
  readonly start: number
  readonly length: number
}

function readResponse(view: DataView, question: Question): DnsResponse | undefined {
  const flags = view.getUint16(2)
  // A response (QR) to a standard query (opcode 0).
  if (view.getUint16(0) !== question.id || (flags & 0xf800) !== 0x8000) return undefined
  const empty = { code: flags & 0xf, isTruncated: (flags & 0x200) !== 0, records: [], ttlSeconds: Infinity }
  const questions = view.getUint16(4)
  // A server that rejects a query may leave the question out.
  const isRejected = empty.code !== responseCodes.ok && empty.code !== responseCodes.noSuchName
  if (questions === 0 && isRejected) return empty
  if (questions !== 1) return undefined
  const asked = readName(view, headerBytes)
  if (asked.name !== question.name || view.getUint16(asked.end) !== recordTypes[question.type]) return undefined
  if (empty.isTruncated || empty.code !== responseCodes.ok) return empty

  const answers: ResourceRecord[] = []
  for (let left = view.getUint16(6), at = asked.end + 4; left > 0; left--) {
    const { name: owner, end } = readName(view, at)
    const [start, length] = [end + 10, view.getUint16(end + 8)]
    at = start + length
    if (at > view.byteLength) return undefined
    // RFC 2181 §8: a TTL with the top bit set counts as zero.
    const ttlSeconds = Math.max(0, view.getInt32(end + 4))
    if (view.getUint16(end + 2) !== classInternet) continue
    answers.push({ owner, type: view.getUint16(end), ttlSeconds, start, length })
  }

  let name = question.name
  let ttlSeconds = Infinity
  for (let aliases = 0; aliases <= maxAliases; aliases++) {
    const own = answers.filter(({ owner }) => owner === name)
    const alias = own.find(({ type }) => type === recordTypes.CNAME)
    const found = alias === undefined ? own.filter(({ type }) => type === recordTypes[question.type]) : [alias]
    for (const record of found) ttlSeconds = Math.min(ttlSeconds, record.ttlSeconds)
    if (alias === undefined) return { ...empty, ttlSeconds, records: found.map((record) => readData(view, record)) }
    name = readName(view, alias.start).name
  }
  return undefined
}

function readData(view: DataView, { type, start, length }: ResourceRecord): DnsRecord {
  if (type === recordTypes.SRV) {
    const { name: value, end } = readName(view, start + 6)
    if (end !== start + length) throw new RangeError('SRV record of the wrong length')
    const port = view.getUint16(start + 4)
    return { value, priority: view.getUint16(start), weight: view.getUint16(start + 2), port }
  }
  if (length !== (type === recordTypes.A ? 4 : 16)) throw new RangeError('address record of the wrong length')
  const value =
    type === recordTypes.A
      ? Array.from({ length: 4 }, (_, index) => view.getUint8(start + index)).join('.')
      : Array.from({ length: 8 }, (_, index) => view.getUint16(start + 2 * index).toString(16)).join(':')
  return { value, priority: 0, weight: 0, port: 0 }
}

/** The name in lower case, and the offset behind it. Bytes that no host name has become `?`. */
function readName(view: DataView, start: number): { readonly name: string; readonly end: number } {
  const labels: string[] = []
  let end: number | undefined
  let bytes = 1
  // Every pointer must lead to an earlier place than the last one did, so there can be no loop.
  for (let at = start, limit = start; ;) {
    const length = view.getUint8(at)
    if (length === 0) return { name: labels.join('.'), end: end ?? at + 1 }
    if (length >= 0xc0) {
      end ??= at + 2
      at = view.getUint16(at) & 0x3fff
      if (at >= limit) throw new RangeError('compression pointer that does not lead backwards')
      limit = at
      continue
    }
    bytes += length + 1
    if (length > 63 || bytes > 255) throw new RangeError('name too long')
    let label = ''
    for (let index = 1; index <= length; index++) label += String.fromCharCode(view.getUint8(at + index))
    labels.push(label.replaceAll(/[^\w-]/g, '?').toLowerCase())
    at += length + 1
  }
}
