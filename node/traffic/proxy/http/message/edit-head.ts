/**
 * Edits the bytes of a request head that owns its buffer, such as a copy from `Head.retain`. Unlike the overlay, the
 * result is what routes, guards and the cache read. Callers make sure that names and values are valid.
 */
import { move, wordBuffer } from '../../../../base/bytes/words.ts'
import { ascii, copy } from './bytes.ts'
import { FieldKind, fieldStride, type Head } from './head.ts'

const hostName = ascii('Host')
/** Up to here a loop is cheaper than a native call. */
const maxLoopBytes = 64

/** The first `length` of `bytes`. */
export interface ByteText {
  readonly bytes: Buffer
  length: number
}

function write(buffer: Buffer, at: number, text: string | ByteText): number {
  if (typeof text !== 'string') return copy(buffer, at, text.bytes, 0, text.length)
  if (text.length > maxLoopBytes) buffer.write(text, at, 'latin1')
  else for (let i = 0; i < text.length; i++) buffer[at + i] = text.charCodeAt(i)
  return at + text.length
}

function reserve(head: Head, bytes: number): Buffer {
  if (head.end + bytes <= head.buffer.length) return head.buffer
  const larger = wordBuffer(head.end + bytes + 1024)
  head.buffer.copy(larger, 0, 0, head.end)
  return (head.buffer = larger)
}

/** Replaces `[start, end)`, and moves the fields from `nextField` on. */
function splice(head: Head, start: number, end: number, text: string | ByteText, nextField: number): void {
  const shift = text.length - (end - start)
  const buffer = reserve(head, shift)
  move(buffer, end + shift, end, head.end)
  write(buffer, start, text)
  const { fields, count } = head
  for (let i = nextField * fieldStride; i < count * fieldStride; i++) fields[i]! += shift
  head.end += shift
  if (head.hostStart < end) return
  head.hostStart += shift
  head.hostEnd += shift
}

/** Replaces `[start, end)` of the target. */
export function replaceInTarget(head: Head, start: number, end: number, text: string | ByteText): void {
  head.originalTarget ??=
    (head.targetEmpty ? '/' : '') + head.buffer.toString('latin1', head.targetStart, head.targetEnd)
  splice(head, start, end, text, 0)
  head.targetEnd += text.length - (end - start)
  head.targetEmpty &&= head.buffer[head.targetStart] !== 0x2f
}

export function replaceValue(head: Head, field: number, value: string): void {
  const start = head.valueStart(field)
  splice(head, start, head.valueEnd(field), value, field + 1)
  head.fields[field * fieldStride + 3] = start + value.length
}

export function setHost(head: Head, host: string): void {
  head.originalHost ??= head.buffer.toString('latin1', head.hostStart, head.hostEnd)
  if (head.hostField >= 0) replaceValue(head, head.hostField, host)
  else head.hostField = appendField(head, hostName, host, FieldKind.host)
  head.hostStart = head.valueStart(head.hostField)
  head.hostEnd = head.valueEnd(head.hostField)
}

/** @param kind one of `FieldKind`. @returns the index of the new field */
export function appendField(
  head: Head,
  name: Uint8Array,
  value: string | ByteText,
  kind: number = FieldKind.keep,
): number {
  if (head.count === head.kinds.length) growFields(head)
  const buffer = reserve(head, name.length + value.length + 4)
  const { fields } = head
  const field = head.count++
  const base = field * fieldStride
  fields[base] = head.end - 2
  const nameEnd = (fields[base + 1] = copy(buffer, head.end - 2, name, 0, name.length))
  buffer[nameEnd] = 0x3a
  buffer[nameEnd + 1] = 0x20
  fields[base + 2] = nameEnd + 2
  const end = (fields[base + 3] = write(buffer, nameEnd + 2, value))
  buffer[end] = buffer[end + 2] = 0x0d
  buffer[end + 1] = buffer[end + 3] = 0x0a
  head.end = end + 4
  head.kinds[field] = kind
  head.ownFrom = Math.min(head.ownFrom, field)
  return field
}

function growFields(head: Head): void {
  const { fields, kinds } = head
  head.kinds = new Uint8Array(2 * kinds.length + 1)
  head.fields = new Int32Array(head.kinds.length * fieldStride)
  head.kinds.set(kinds)
  head.fields.set(fields)
}

/** Not for Host. The later fields move down by one. */
export function deleteField(head: Head, field: number): void {
  const { fields, kinds, count } = head
  const next = field + 1
  splice(head, fields[field * fieldStride]!, next < count ? fields[next * fieldStride]! : head.end - 2, '', next)
  for (let i = next * fieldStride; i < count * fieldStride; i++) fields[i - fieldStride] = fields[i]!
  for (let i = next; i < count; i++) kinds[i - 1] = kinds[i]!
  head.count--
  if (head.hostField > field) head.hostField--
  if (head.ownFrom > field) head.ownFrom--
  if (head.question >= field) head.question = head.question === field ? -1 : head.question - 1
}

/** Deletes the fields of a name, and the client's other spellings of it. @param name in lower case */
export function deleteFields(head: Head, name: Uint8Array): void {
  for (let field = head.findAnySpelling(name); field >= 0; field = head.findAnySpelling(name, field)) {
    if (field < head.ownFrom || head.find(name, field) === field) deleteField(head, field)
    else field++
  }
}

/** Appends a field of that `FieldKind` for each line of the overlay with this name. @param name in lower case */
export function copyAdded(head: Head, name: Uint8Array, kind: number): void {
  const { added } = head
  for (let at = head.findAdded(name); at >= 0; at = head.findAdded(name, head.addedLineEnd(at)))
    appendField(head, name, added.toString('latin1', at + name.length + 2, head.addedLineEnd(at) - 2), kind)
}
