/**
 * Compresses the long lists of resource names in lease requests and replies, which must fit one datagram. A node sends
 * the same list with every heartbeat, so both directions are cached.
 */
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib'
import { maxNames } from '../core/validate.ts'

/** Lists up to this length stay plain. Versions that read only plain lists never have more resources than this. */
const maxPlainNames = 256
const maxUnpackedBytes = 512 * 1024
const maxCachedLists = 16
/** Each name starts with one character, from this code on, that counts the characters shared with the previous name. */
const countBase = 33
const maxShared = 90

const packed = new WeakMap<readonly string[], string>()
const unpacked = new Map<string, readonly string[]>()

/** Returns a short list as it is, and a long one as text. Names have no spaces. */
export function packNames(names: readonly string[]): readonly string[] | string {
  if (names.length <= maxPlainNames) return names
  const known = packed.get(names)
  if (known !== undefined) return known
  const suffixes = names.map((name, index) => {
    const previous = names[index - 1] ?? ''
    let shared = 0
    while (shared < Math.min(maxShared, name.length) && name[shared] === previous[shared]) shared++
    return String.fromCodePoint(countBase + shared) + name.slice(shared)
  })
  const text = deflateRawSync(suffixes.join(' '), { level: constants.Z_BEST_SPEED }).toString('base64')
  packed.set(names, text)
  return text
}

/** Reverses `packNames`. @throws Error if the text is malformed or unpacks to too much */
export function unpackNames(list: readonly string[] | string): readonly string[] {
  if (typeof list !== 'string') return list
  const known = unpacked.get(list)
  if (known !== undefined) return known
  const text = inflateRawSync(Buffer.from(list, 'base64'), { maxOutputLength: maxUnpackedBytes }).toString()
  let previous = ''
  const names = text
    .split(' ', maxNames + 1)
    .map(
      (suffix) =>
        (previous = previous.slice(0, Math.min(maxShared, suffix.codePointAt(0)! - countBase)) + suffix.slice(1)),
    )
  if (unpacked.size >= maxCachedLists) unpacked.clear()
  unpacked.set(list, names)
  return names
}
