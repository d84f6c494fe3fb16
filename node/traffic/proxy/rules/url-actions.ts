/** The actions of request rules that set the path or the query. Pure. */
import { CanonicalPath } from '../../../config/values/path.ts'
import { ascii } from '../http/message/bytes.ts'
import { replaceInTarget, type ByteText } from '../http/message/edit-head.ts'
import { maxTargetBytes, type Head } from '../http/message/head.ts'
import { capturesOf } from '../route/captures.ts'
import { PathPattern, type RequestPath } from '../route/path-rules.ts'
import { isNormal, pathEndOf } from '../route/path.ts'
import type { RulePlan } from '../route/rule-plan.ts'
import type { Piece } from '../variables/scope.ts'
import { TextTemplate } from '../variables/template.ts'
import { queryOf, targetOf, withoutEmptyQuery } from '../variables/url.ts'
import type { Action, ActionResult } from './actions.ts'
import { PlainTemplate } from './plain-template.ts'
import { otherPaths } from './readings.ts'

/** `OPTIONS *` is about the server: it has no path. */
const isAsterisk = ({ buffer, targetStart }: Head): boolean => buffer[targetStart] === 0x2a

const mergeSlashes = (path: string): string => path.replace(/(?:\/|%2F)+/gi, '/')
const withMergedSlashes = (piece: Piece): Piece =>
  piece.kind === 'path' ? { ...piece, text: mergeSlashes(piece.text) } : piece

export function pathAction({ value, regex, normalize = false }: NonNullable<RulePlan['setPath']>): Action {
  const template = new TextTemplate(value)
  const pattern = regex === undefined ? undefined : new PathPattern(regex, 0)
  const plain = PlainTemplate.forPath(template, pattern !== undefined)
  const positions = pattern && new Int32Array(2 * (pattern.asWritten.groups + 1))
  return (view) => {
    const { head, scope, path } = view
    if (path === undefined) return 'bad-request'
    if (isAsterisk(head)) return false
    if (pattern?.canonical === pattern?.asWritten && view.normalPath !== undefined) {
      if (pattern?.asWritten.exec(path.source, path.start, path.end, positions!) === false) return false
      const text = plain?.write(view, positions)
      if (text !== undefined && text.length > 0 && text.bytes[0] === 0x2f && isNormal(text.bytes, 0, text.length)) {
        view.willChange()
        return replace(head, head.targetStart, head.targetEmpty ? head.targetStart : path.end, text)
      }
    }
    let groups: string[] | undefined
    if (pattern !== undefined) {
      if (!normalize) groups = capturesOf(pattern.asWritten, scope.spelledPath(head)!)
      // Routes match the normal form, so `/%61pi` must not escape a rewrite of `/api`.
      groups ??= normalizedGroups(pattern, path, normalize)
      if (groups === undefined) return !path.isPlain && evades(pattern, head) && 'bad-request'
    }
    const pieces = template.pieces(scope, groups)
    const target = targetOf(normalize ? pieces?.map(withMergedSlashes) : pieces, true)
    if (target === undefined) return 'bad-request'
    view.willChange()
    const { buffer, targetStart, targetEnd } = head
    return target.includes('?')
      ? replace(head, targetStart, targetEnd, withoutEmptyQuery(target))
      : replace(head, targetStart, pathEndOf(buffer, targetStart, targetEnd), target)
  }
}

/** Another reading may have selected the route, and the member would then get a path outside the rewritten ones. */
function evades(pattern: PathPattern, head: Head): boolean {
  return otherPaths(head).some((path) => pattern.canonical.test(ascii(path), 0, path.length))
}

/** The pattern sees decoded characters, but the groups keep their escapes. */
function normalizedGroups(
  pattern: PathPattern,
  { source, start, end }: RequestPath,
  decodesSlashes: boolean,
): string[] | undefined {
  const normal = Buffer.from(source.subarray(start, end)).toString('latin1')
  const text = decodesSlashes ? mergeSlashes(normal) : normal
  if (!text.includes('%')) return capturesOf(pattern.canonical, text)
  const canonical = new CanonicalPath()
  canonical.read(ascii(text), 0, text.length, 0)
  return capturesOf(pattern.canonical, text, canonical) ?? capturesOf(pattern.asWritten, text)
}

export function queryAction({ value }: NonNullable<RulePlan['setQuery']>): Action {
  const template = new TextTemplate(value)
  return ({ head, scope }) => {
    if (isAsterisk(head)) return false
    const pieces = template.pieces(scope)
    if (pieces === undefined) return 'bad-request'
    return replace(head, pathEndOf(head.buffer, head.targetStart, head.targetEnd), head.targetEnd, queryOf(pieces))
  }
}

function replace(head: Head, start: number, end: number, text: string | ByteText): ActionResult {
  if (head.targetEnd - head.targetStart + text.length - (end - start) > maxTargetBytes) return 'target-too-long'
  replaceInTarget(head, start, end, text)
  return true
}
