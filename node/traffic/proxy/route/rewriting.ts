/** The target that a route's `rewrite` and the listener's path normalization give to a request. */
import { regexOf, type Regex } from '../../../config/values/regex.ts'
import { ascii } from '../http/message/bytes.ts'
import { maxTargetBytes, type Head } from '../http/message/head.ts'
import type { Matcher } from './matcher.ts'
import { isNormal, normalize, type PathMode } from './path.ts'
import type { RewritePlan } from './plan.ts'
import { hasNamedVariables } from '../../../config/values/variables.ts'
import type { Scope } from '../variables/scope.ts'
import { TextTemplate } from '../variables/template.ts'
import { targetOf, withoutEmptyQuery } from '../variables/url.ts'

const slash = 0x2f

/** A piece of a replacement: text, or the number of a group. */
type Piece = Uint8Array | number

/** Whether a rewrite can change the target, and not only the host. */
export function rewritesTarget({ prefix, regex, target, decodeSlashes }: RewritePlan): boolean {
  return prefix !== undefined || regex !== '' || target !== undefined || decodeSlashes === true
}

/** Whether the result of a rewrite depends on more than the request's URL. */
export function rewritesWithVariables({ target, replacement, host }: RewritePlan): boolean {
  return hasNamedVariables(`${target ?? ''} ${replacement} ${host}`)
}

/** Rewrites the targets of one route. The result of `target` is valid until the next call. */
export class Rewriting {
  readonly #prefix: Uint8Array | undefined
  readonly #regex: Regex | undefined
  readonly #pieces: readonly Piece[]
  readonly #groups: Int32Array
  readonly #refusesDotSegments: boolean
  /** The template of `target`, or of a replacement that uses variables besides capture groups. */
  readonly #template: TextTemplate | undefined
  readonly #replacesWholePath: boolean
  readonly #decodesSlashes: boolean
  #out: Buffer = Buffer.alloc(0)

  constructor(plan: RewritePlan, mode: PathMode) {
    this.#refusesDotSegments = plan.regex !== '' && mode !== 'off' && !/\/\.\.?\//.test(plan.replacement)
    this.#prefix = plan.prefix === undefined ? undefined : ascii(plan.prefix)
    this.#regex = plan.regex === '' ? undefined : regexOf(plan.regex)
    const text = plan.target ?? (hasNamedVariables(plan.replacement) ? plan.replacement : undefined)
    this.#template = text === undefined ? undefined : new TextTemplate(text)
    this.#replacesWholePath = plan.target !== undefined
    this.#decodesSlashes = plan.decodeSlashes === true
    this.#pieces = piecesOf(plan.replacement)
    this.#groups = new Int32Array(2 * ((this.#regex?.groups ?? 0) + 1))
  }

  /**
   * The new target of a request that `matcher` has just matched.
   * @returns undefined: it stays as it came; a text: the error for the request
   */
  target(
    head: Head,
    buffer: Buffer,
    matcher: Matcher,
    scope: Scope,
  ): Buffer | undefined | 'target-too-long' | 'bad-request' {
    const target = this.#replace(head, buffer, matcher, scope)
    if (!this.#decodesSlashes || typeof target === 'string' || !hasEncodedSlash(matcher)) return target
    if (this.#regex?.test(matcher.path, matcher.pathStart, matcher.pathEnd) === false) return target
    // Routes have matched this reading too, and its dot segments have been refused.
    const text = (target ?? normalTarget(head, buffer, matcher)).toString('latin1')
    return Buffer.from(
      text.replace(/^[^?]*/, (path) => path.replaceAll(/\/?(?:%2F\/?)+/g, '/')),
      'latin1',
    )
  }

  #replace(head: Head, buffer: Buffer, matcher: Matcher, scope: Scope): ReturnType<Rewriting['target']> {
    const { path, pathStart, pathEnd, queryStart } = matcher
    // `OPTIONS *` is about the server: it has no path.
    if (path[pathStart] !== slash) return undefined
    if (this.#template !== undefined) return this.#evaluate(head, buffer, matcher, scope)
    // Room for the original target and the replacement, each piece of which is at most as long as the path.
    const room = 2 * maxTargetBytes
    if (this.#out.length === 0) this.#out = Buffer.allocUnsafeSlow(room)
    const out = this.#out
    let at = 0
    const put = (bytes: Uint8Array, start: number, end: number): void => {
      const length = Math.min(end - start, room - at)
      for (let i = 0; i < length; i++) out[at + i] = bytes[start + i]!
      at += length
    }
    if (this.#prefix !== undefined) {
      put(this.#prefix, 0, this.#prefix.length)
      put(path, pathStart + matcher.prefixLength, pathEnd)
    } else if (this.#regex !== undefined) {
      const groups = this.#groups
      groups.fill(-1)
      if (!this.#regex.exec(path, pathStart, pathEnd, groups))
        return matcher.pathChanged ? normalTarget(head, buffer, matcher) : undefined
      put(path, pathStart, groups[0]!)
      for (const piece of this.#pieces) {
        if (typeof piece !== 'number') put(piece, 0, piece.length)
        else if (groups[2 * piece]! >= 0) put(path, groups[2 * piece]!, groups[2 * piece + 1]!)
      }
      put(path, groups[1]!, pathEnd)
    } else return matcher.pathChanged ? normalTarget(head, buffer, matcher) : undefined
    if (at === 0 || out[0] !== slash) {
      out.copyWithin(1, 0, Math.min(at, room - 1))
      out[0] = slash
      at++
    }
    const length = at
    put(buffer, queryStart, head.targetEnd)
    if (at > maxTargetBytes) return 'target-too-long'
    // `^/files(.*)` to `/public/$1` would turn `/files../secret` into a path outside `/public`.
    if (
      this.#refusesDotSegments &&
      !isNormal(out, 0, length) &&
      normalize(out, 0, length, out.subarray(maxTargetBytes), false) < 0
    )
      return 'bad-request'
    return out.subarray(0, at)
  }

  #evaluate(head: Head, buffer: Buffer, matcher: Matcher, scope: Scope): ReturnType<Rewriting['target']> {
    const path = Buffer.from(matcher.path.subarray(matcher.pathStart, matcher.pathEnd))
    const groups = this.#groups.fill(-1)
    if (this.#regex?.exec(path, 0, path.length, groups) === false)
      return matcher.pathChanged ? normalTarget(head, buffer, matcher) : undefined
    const captures: string[] = []
    for (let i = 0; i < groups.length; i += 2) captures.push(path.toString('latin1', groups[i], groups[i + 1]))
    const pieces = this.#template!.pieces(scope, this.#regex && captures)
    if (!this.#replacesWholePath) {
      pieces?.unshift({ text: path.toString('latin1', 0, groups[0]), kind: 'path', isMapped: false })
      pieces?.push({ text: path.toString('latin1', groups[1]), kind: 'path', isMapped: false })
    }
    const built = targetOf(pieces)
    if (built === undefined) return 'bad-request'
    const target =
      built.includes('?') || pieces!.some(({ isRaw, kind }) => isRaw && kind === 'target')
        ? withoutEmptyQuery(built)
        : built + buffer.toString('latin1', matcher.queryStart, head.targetEnd)
    return target.length > maxTargetBytes ? 'target-too-long' : ascii(target)
  }
}

/** The target with its path in normal form. */
export function normalTarget(head: Head, buffer: Buffer, matcher: Matcher): Buffer {
  return Buffer.concat([
    matcher.path.subarray(matcher.pathStart, matcher.pathEnd),
    buffer.subarray(matcher.queryStart, head.targetEnd),
  ])
}

/** The escapes of a normalized path are in upper case. */
function hasEncodedSlash({ path, pathStart, pathEnd }: Matcher): boolean {
  for (let at = pathStart; at + 2 < pathEnd; at++)
    if (path[at] === 0x25 && path[at + 1] === 0x32 && path[at + 2] === 0x46) return true
  return false
}

function piecesOf(replacement: string): Piece[] {
  return replacement
    .split(/(\$[0-9$])/)
    .filter((text) => text !== '')
    .map((text) => (/^\$[0-9]$/.test(text) ? Number(text[1]) : ascii(text === '$$' ? '$' : text)))
}
