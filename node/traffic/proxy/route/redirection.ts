/** The Location of a redirect (RFC 9110 §15.4). Pure. */
import { maxTargetBytes, type Head } from '../http/message/head.ts'
import type { Piece, Scope } from '../variables/scope.ts'
import { TextTemplate } from '../variables/template.ts'
import { locationOf } from '../variables/url.ts'
import { nameEnd, type Matcher } from './matcher.ts'
import { pathEndOf } from './path.ts'
import type { RedirectPlan } from './plan.ts'

const slash = 0x2f

type MatchedPath = Pick<Matcher, 'path' | 'pathStart' | 'pathEnd' | 'prefixLength'>

export class Redirection {
  readonly status: number
  readonly #plan: RedirectPlan
  readonly #secure: boolean
  readonly #template: TextTemplate | undefined

  /** @param secure clients came over https */
  constructor(plan: RedirectPlan, secure: boolean) {
    this.#plan = plan
    this.#template = plan.location === undefined ? undefined : new TextTemplate(plan.location)
    this.status = plan.status
    this.#secure = secure
  }

  /** The Location for a request that `matcher` has just matched; undefined: its values make no safe one. */
  location(head: Head, matcher: MatchedPath, scope: Scope): string | undefined {
    if (this.#template === undefined) return this.#fromParts(head, matcher)
    const pieces = this.#template.pieces(scope)
    let location = locationOf(pieces)
    if (this.#plan.keepQuery && location !== undefined && !pieces!.some(beginsQuery))
      location = withQuery(location, head)
    return location !== undefined && location.length <= maxTargetBytes ? location : undefined
  }

  #fromParts(head: Head, matcher: MatchedPath): string {
    const { buffer } = head
    const { scheme, host, port, path, prefix, keepQuery } = this.#plan
    const pathEnd = pathEndOf(buffer, head.targetStart, head.targetEnd)
    let newPath = path ?? buffer.toString('latin1', head.targetStart, pathEnd)
    if (path === undefined && (head.targetEmpty || newPath === '*')) newPath = '/'
    if (prefix !== undefined) {
      const rest =
        matcher.path[matcher.pathStart] === slash
          ? latin1(matcher.path, matcher.pathStart + matcher.prefixLength, matcher.pathEnd)
          : ''
      newPath = `${prefix}${rest}`
      // The remainder may begin with `;x` or `%2F`, which would otherwise become part of the host.
      if (!newPath.startsWith('/')) newPath = `/${newPath}`
    }
    if (keepQuery) newPath += buffer.toString('latin1', pathEnd, head.targetEnd)
    const secure = scheme === undefined ? this.#secure : scheme === 'https'
    const asked = buffer.toString('latin1', head.hostStart, head.hostEnd)
    const name = host ?? buffer.toString('latin1', head.hostStart, nameEnd(buffer, head.hostStart, head.hostEnd))
    // Without a host, the location is only a path. `//x` would be read as a host, and so would `/\x` in browsers.
    if (name === '') return newPath.replace(/^[/\\]+/, '/')
    let place = name
    if (port !== undefined) place = `${name}${port === (secure ? 443 : 80) ? '' : `:${port}`}`
    else if (host === undefined && secure === this.#secure) place = asked
    return `${secure ? 'https' : 'http'}://${place}${newPath}`
  }
}

const beginsQuery = ({ kind, text }: Piece): boolean => (kind === 'literal' || kind === 'target') && text.includes('?')

/** Inserts the request's query before the fragment. */
function withQuery(location: string, { buffer, targetStart, targetEnd }: Head): string {
  return location.replace(/(?=#)|$/, () =>
    buffer.toString('latin1', pathEndOf(buffer, targetStart, targetEnd), targetEnd),
  )
}

function latin1(bytes: Uint8Array, start: number, end: number): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1')
}
