/**
 * The canonical text of a document, which is stored, hashed and compared: JSON without white space, keys in schema
 * order, all defaults present, numbers and strings as in ECMAScript (RFC 8785, except for the order).
 */
import type { Steps } from '../../base/slices/steps.ts'
import type { ConfigurationDocument } from './document.ts'
import { isFields } from '../values/fields.ts'
import { sha256Hex } from '../values/sha256.ts'
import { same } from '../values/same.ts'

/** The lists of a document and of a listener whose entries revisions share (`../parts.ts`). */
export const partLists: readonly string[] = ['pools', 'listeners', 'accessLists', 'maps', 'sites', 'routes']

/** The texts of frozen parts, which cannot change. */
const partTexts = new WeakMap<object, string>()

/** The canonical text of a pool, listener, route, access list or map. */
export function partText(part: unknown): string {
  if (!isFields(part)) return JSON.stringify(part)
  let text = partTexts.get(part)
  if (text !== undefined) return text
  text = 'routes' in part ? piecesOf(part).join('') : JSON.stringify(part)
  if (Object.isFrozen(part)) partTexts.set(part, text)
  return text
}

const entriesPerStep = 2000

/** `partText` in steps, for a frozen map. `entries` is its last field. */
export function* cacheMapText(map: { readonly entries: readonly unknown[] }): Steps<string> {
  if (partTexts.has(map)) return partTexts.get(map)!
  const pieces: string[] = []
  for (let start = 0; start < map.entries.length; start += entriesPerStep) {
    pieces.push(JSON.stringify(map.entries.slice(start, start + entriesPerStep)).slice(1, -1))
    yield
  }
  const text = `${JSON.stringify({ ...map, entries: [] }).slice(0, -']}'.length)}${pieces.join()}]}`
  partTexts.set(map, text)
  return text
}

/** The result of `JSON.stringify` in pieces, among them the texts of the parts. */
function piecesOf(owner: object): string[] {
  const pieces = ['{']
  for (const [key, value] of Object.entries(owner)) {
    if (value === undefined) continue
    pieces.push(`${pieces.length === 1 ? '' : ','}${JSON.stringify(key)}:`)
    if (partLists.includes(key) && Array.isArray(value) && value.length > 0) {
      value.forEach((part, index) => pieces.push(index === 0 ? '[' : ',', partText(part)))
      pieces.push(']')
    } else pieces.push(JSON.stringify(value))
  }
  pieces.push('}')
  return pieces
}

/** The last long text. One change asks for it several times, and each copy would be megabytes of garbage. */
const latest = { pieces: [] as readonly string[], text: '' }
const minKeptLength = 64 * 1024

function keep(pieces: readonly string[], text: string): string {
  if (text.length >= minKeptLength) Object.assign(latest, { pieces, text })
  return text
}

/** `canonicalText(document) === text`, without building a second text. */
export function hasCanonicalText(document: ConfigurationDocument, text: string): boolean {
  const pieces = piecesOf(document)
  let end = 0
  if (!pieces.every((piece) => text.slice(end, (end += piece.length)) === piece) || end !== text.length) return false
  keep(pieces, text)
  return true
}

/** Only for documents from `validateDocument` (ordered, with defaults). ASCII, except for bodies and descriptions. */
export function canonicalText(document: ConfigurationDocument): string {
  const pieces = piecesOf(document)
  return same(pieces, latest.pieces) ? latest.text : keep(pieces, pieces.join(''))
}

export function canonicalBytes(document: ConfigurationDocument): Uint8Array {
  return new TextEncoder().encode(canonicalText(document))
}

/** SHA-256 of the canonical text, 64 hex digits. Another implementation may be passed in (`node:crypto` is faster). */
export function documentHash(
  document: ConfigurationDocument,
  sha256: (data: Uint8Array) => string = sha256Hex,
): string {
  return sha256(canonicalBytes(document))
}
