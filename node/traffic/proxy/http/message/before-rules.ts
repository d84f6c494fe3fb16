/** Restores a request that rules have edited. Pure. */
import { ascii } from './bytes.ts'
import { Head } from './head.ts'

/** @param head has `beforeRules`. @returns undefined: that text cannot be parsed */
export function headBeforeRules(head: Head): Head | undefined {
  const bytes = ascii(head.beforeRules!)
  const lines = bytes.reduce((count, byte) => (byte === 0x0a ? count + 1 : count), 0)
  const before = new Head(lines)
  if (before.parseRequest(bytes, 0, bytes.length, lines) !== 0) return undefined
  before.major = head.major
  return before
}
