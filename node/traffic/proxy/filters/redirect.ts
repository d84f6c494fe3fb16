/** Routes that reply themselves: redirects (RFC 9110 §15.4) and fixed responses. */
import { refusalMessages } from '../../../../messages/en/refusal.ts'
import { Verdict, type FilterFactory } from '../http/filter.ts'
import { ascii } from '../http/message/bytes.ts'
import { localReply, withHeaders } from '../http/message/errors.ts'
import { maxTargetBytes, type Head } from '../http/message/head.ts'
import { nameEnd, type Matcher } from '../route/matcher.ts'
import { pathEndOf } from '../route/path.ts'
import type { RedirectPlan, RoutePlan } from '../route/plan.ts'
import { fieldRule } from './core/rule.ts'
import { bodyTemplateOf } from '../../../config/values/variables.ts'
import { scopeOf } from '../http/variables.ts'
import { bodyEscapeFor, bodyOf } from '../variables/escape.ts'
import type { Piece, Scope } from '../variables/scope.ts'
import { maxTemplateBytes, TextTemplate } from '../variables/template.ts'
import { locationOf } from '../variables/url.ts'

const slash = 0x2f

export const redirect: FilterFactory = ({ listener: { plan, matcher }, route }) => {
  const direct = redirectionOf(plan, route)
  if (direct === undefined) return undefined
  const forwarded =
    plan.filters.clientAddress === undefined ? direct : redirectionOf(plan, route, plan.tls === undefined)
  const directReply = localReply(direct.status, '', '')
  const forwardedReply =
    forwarded === undefined || forwarded.status === direct.status ? directReply : localReply(forwarded.status, '', '')
  return {
    usesVariables: route?.redirect?.location !== undefined,
    onRequestHead(exchange, head) {
      // A trusted proxy can report another scheme than the listener's.
      const redirection = exchange.client.secure === (plan.tls !== undefined) ? direct : forwarded
      if (redirection === undefined) return Verdict.continue
      const reply = redirection === direct ? directReply : forwardedReply
      const location = redirection.location(head, matcher, scopeOf(exchange, head))
      if (location === undefined) exchange.fail('bad-request')
      else exchange.reply({ ...reply, fields: ascii(`Location: ${location}\r\nContent-Length: 0\r\n`) })
      return Verdict.replied
    },
  }
}

export const respond: FilterFactory = (context) => {
  const { route } = context
  if (route?.respond === undefined) return undefined
  const { status, contentType, body, variables, close, headers } = route.respond
  const template = variables === true && body !== '' ? new TextTemplate(bodyTemplateOf(body)) : undefined
  const escape = bodyEscapeFor(contentType)
  const reply = withHeaders(localReply(status, body === '' ? '' : contentType, body), headers)
  const rule = fieldRule(context, 'route', 'respond', `status: ${status}`)
  return {
    rules: [rule],
    usesVariables: template !== undefined,
    onRequestHead(exchange, head) {
      exchange.trail.explain(rule, refusalMessages.fixedResponse)
      const pieces = template?.pieces(scopeOf(exchange, head))
      const text = pieces && bodyOf(pieces, escape)
      if (close === true) exchange.closeWithoutReply(status)
      else if (template === undefined) exchange.reply(reply)
      else if (text === undefined || Buffer.byteLength(text) > maxTemplateBytes) exchange.fail('bad-request')
      else exchange.reply(withHeaders(localReply(status, contentType, text), headers))
      return Verdict.replied
    },
  }
}

/** The listener's `redirectToHttps`, else the route's redirect. @param secure the client's scheme is https */
export function redirectionOf(
  listener: { readonly tls?: object | undefined; readonly redirectToHttps: number },
  route: RoutePlan | undefined,
  secure = listener.tls !== undefined,
): Redirection | undefined {
  const port = secure && listener.tls === undefined ? 0 : listener.redirectToHttps
  const unchanged = { host: undefined, path: undefined, prefix: undefined, keepQuery: true }
  if (port > 0) return new Redirection({ ...unchanged, status: 308, scheme: 'https', port }, secure)
  return route?.redirect === undefined ? undefined : new Redirection(route.redirect, secure)
}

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
  location(head: Head, matcher: Matcher, scope: Scope): string | undefined {
    if (this.#template === undefined) return this.#fromParts(head, matcher)
    const pieces = this.#template.pieces(scope)
    let location = locationOf(pieces)
    if (this.#plan.keepQuery && location !== undefined && !pieces!.some(beginsQuery))
      location = withQuery(location, head)
    return location !== undefined && location.length <= maxTargetBytes ? location : undefined
  }

  #fromParts(head: Head, matcher: Matcher): string {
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
