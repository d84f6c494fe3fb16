/** Finds a serial number in a revocation list. The index is one array of offsets, whatever the number of entries. */
import { hexOf, inside, readDer, tags } from './der.ts'

/** `released`: a delta list has lifted a hold (removeFromCRL, RFC 5280 §5.3.1). */
export type EntryStatus = 'revoked' | 'released' | undefined

const oidReasonCode = '551d15'
const removeFromCrl = 8
/** A serial number of one byte, a UTCTime, and their headers. */
const minEntryBytes = 20

/** @param entries the content of `revokedCertificates`. Undefined: it is malformed. */
export function indexEntries(entries: Uint8Array): ((serial: Uint8Array) => EntryStatus) | undefined {
  const { contentAt, endOf } = offsetsIn(entries)
  // Open addressing, at most two thirds full. A slot holds an entry's offset plus one.
  const slots = new Uint32Array(Math.ceil((1.5 * entries.length) / minEntryBytes) + 1)
  const next = (slot: number): number => (slot + 1) % slots.length
  for (let at = 0, end; at < entries.length; at = end) {
    end = endOf(at)
    const serial = contentAt(at)
    const serialEnd = endOf(serial)
    const isSound = entries[at] === tags.sequence && entries[serial] === tags.integer && serialEnd <= end
    if (!(isSound && end <= entries.length && end - at >= minEntryBytes)) return undefined
    let slot = hashOf(entries, contentAt(serial), serialEnd) % slots.length
    while (slots[slot] !== 0) slot = next(slot)
    slots[slot] = at + 1
  }
  return (wanted) => {
    for (let slot = hashOf(wanted, 0, wanted.length) % slots.length; slots[slot] !== 0; slot = next(slot)) {
      const at = slots[slot]! - 1
      const serial = contentAt(at)
      if (Buffer.compare(entries.subarray(contentAt(serial), endOf(serial)), wanted) === 0)
        return isReleased(entries.subarray(serial, endOf(at))) ? 'released' : 'revoked'
    }
    return undefined
  }
}

/** The serial numbers of entries that `indexEntries` has accepted. */
export function* serialsOf(entries: Uint8Array): Generator<Uint8Array> {
  const { contentAt, endOf } = offsetsIn(entries)
  for (let at = 0; at < entries.length; at = endOf(at))
    yield entries.subarray(contentAt(contentAt(at)), endOf(contentAt(at)))
}

/** Where the content of the DER value at an offset starts and ends. */
function offsetsIn(entries: Uint8Array): Record<'contentAt' | 'endOf', (at: number) => number> {
  const contentAt = (at: number): number => at + 2 + (entries[at + 1]! > 0x80 ? entries[at + 1]! & 0x7f : 0)
  const endOf = (at: number): number => {
    const start = contentAt(at)
    let length = start === at + 2 ? entries[at + 1]! : 0
    for (let octet = at + 2; octet < start; octet++) length = length * 256 + entries[octet]!
    return start + length
  }
  return { contentAt, endOf }
}

/** FNV-1a, cut to a small integer. */
function hashOf(bytes: Uint8Array, start: number, end: number): number {
  let hash = 0x811c9dc5 | 0
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ bytes[at]!, 0x01000193)
  return hash >>> 2
}

function isReleased(entry: Uint8Array): boolean {
  return (inside(readDer(entry)?.[2], tags.sequence) ?? []).some((extension) => {
    const parts = inside(extension, tags.sequence) ?? []
    if (parts[0] === undefined || hexOf(parts[0]) !== oidReasonCode) return false
    return readDer(parts.at(-1)!.content)?.[0]?.content[0] === removeFromCrl
  })
}
