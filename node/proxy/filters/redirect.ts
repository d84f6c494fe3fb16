/** Answers that a route gives itself: redirects (RFC 9110 §15.4), whose place depends on the request, and fixed responses. */
import { nameEnd, type Matcher } from '../route/matcher.ts'
import { pathEndOf } from '../route/path.ts'
import type { RedirectPlan, RespondPlan } from '../route/plan.ts'
import { ascii } from '../http/message/bytes.ts'
import type { Answer } from '../http/message/errors.ts'
import type { Head } from '../http/message/head.ts'
import { reasonPhrase } from '../http/message/reason-phrases.ts'

const slash = 0x2f

/** A redirect in force. */
export class Redirection {
  readonly status: number
  readonly #plan: RedirectPlan
  readonly #secure: boolean

  /** @param secure clients came over https */
  constructor(plan: RedirectPlan, secure: boolean) {
    this.#plan = plan
    this.status = plan.status
    this.#secure = secure
  }

  /** The whole answer to a request, which is nothing but a head. `matcher` has just matched it. */
  answer(head: Head, buffer: Buffer, matcher: Matcher, close: boolean): Buffer {
    const reason = reasonPhrase(this.status)
    const location = this.#location(head, buffer, matcher)
    return ascii(
      `HTTP/1.1 ${this.status} ${reason}\r\nLocation: ${location}\r\nContent-Length: 0\r\n${close ? 'Connection: close\r\n' : ''}\r\n`,
    )
  }

  #location(head: Head, buffer: Buffer, matcher: Matcher): string {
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
      // What is left may begin with `;x` or `%2F`: behind a host it would be part of that.
      if (!newPath.startsWith('/')) newPath = `/${newPath}`
    }
    if (keepQuery) newPath += buffer.toString('latin1', pathEnd, head.targetEnd)
    const secure = scheme === undefined ? this.#secure : scheme === 'https'
    const asked = buffer.toString('latin1', head.hostStart, head.hostEnd)
    const name = host ?? buffer.toString('latin1', head.hostStart, nameEnd(buffer, head.hostStart, head.hostEnd))
    // Without a name there is only the path; `//x` would be a host, and to browsers `/\x` too.
    if (name === '') return newPath.replace(/^[/\\]+/, '/')
    let place = name
    if (port !== undefined) place = `${name}${port === (secure ? 443 : 80) ? '' : `:${port}`}`
    else if (host === undefined && secure === this.#secure) place = asked
    return `${secure ? 'https' : 'http'}://${place}${newPath}`
  }
}

function latin1(bytes: Uint8Array, start: number, end: number): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1')
}

/** A fixed response, whole. */
export function fixedAnswer({ status, contentType, body }: RespondPlan): Answer {
  const content = Buffer.from(body, 'utf8')
  // Those have no body, and no length of one (RFC 9110 §8.6).
  const bodiless = status === 204 || status === 304
  const make = (connection: string, withBody: boolean): Buffer => {
    const type = content.length === 0 ? '' : `Content-Type: ${contentType}\r\n`
    const head = ascii(
      `HTTP/1.1 ${status} ${reasonPhrase(status)}\r\n${bodiless ? '' : `${type}Content-Length: ${content.length}\r\n`}${connection}\r\n`,
    )
    return withBody && !bodiless ? Buffer.concat([head, content]) : head
  }
  const close = 'Connection: close\r\n'
  return {
    status,
    keep: make('', true),
    close: make(close, true),
    keepHead: make('', false),
    closeHead: make(close, false),
  }
}
