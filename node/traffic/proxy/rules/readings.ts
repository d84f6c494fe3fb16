/** Copies of an ambiguous request, each spelled as one kind of member reads it. Pure. */
import { canonicalPath } from '../../../config/values/path.ts'
import { headBeforeRules } from '../http/message/before-rules.ts'
import { replaceInTarget } from '../http/message/edit-head.ts'
import { maxTargetBytes, type Head } from '../http/message/head.ts'
import { otherReadings } from '../route/path-rules.ts'
import { normalize, pathEndOf } from '../route/path.ts'

/** Each other path that a member may take the request's path for. */
export function otherPaths({ buffer, targetStart, targetEnd }: Head): string[] {
  const end = pathEndOf(buffer, targetStart, targetEnd)
  const spelled = buffer.toString('latin1', targetStart, end)
  const normal = Buffer.allocUnsafe(spelled.length)
  const length = normalize(buffer, targetStart, end, normal, true)
  const path = length < 0 ? spelled : normal.toString('latin1', 0, length)
  const readings = /[;\\]|%(2F|3B|5C)/i.test(path) ? [0, ...otherReadings] : [0]
  return [...new Set(readings.map((reading) => canonicalPath(path, reading)))].filter((other) => other !== spelled)
}

export function copyOf(head: Head): Head {
  const copy = head.retain()
  copy.variables &&= new Map(copy.variables)
  copy.readings = undefined
  return copy
}

/** A copy, as if the request had had this path. @returns undefined: the target would be too long */
export function withPath(head: Head, path: string): Head | undefined {
  const copy = copyOf(head)
  replaceInTarget(copy, copy.targetStart, pathEndOf(copy.buffer, copy.targetStart, copy.targetEnd), path)
  copy.originalTarget = head.originalTarget
  return copy.targetEnd - copy.targetStart > maxTargetBytes ? undefined : copy
}

/** The request before its rules, with this path and with the headers that filters have set. */
export function beforeRulesAt(head: Head, path: string): Head | undefined {
  const before = headBeforeRules(head)
  if (before === undefined) return undefined
  before.addLines(head.added.subarray(0, head.addedLength))
  return withPath(before, path)
}

/** Equal for requests that rules and routes cannot tell apart. */
export function stateOf({ buffer, start, end, originalTarget, variables }: Head): string {
  return buffer.toString('latin1', start, end) + JSON.stringify([originalTarget, ...(variables ?? [])])
}
