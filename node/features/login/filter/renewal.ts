/** Puts the cookies of a refreshed session on the response to the request that caused the refresh. */
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import type { FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { Session, Sessions } from './sessions.ts'

interface Renewal {
  readonly sessions: Sessions
  readonly session: Session
  /** Set-Cookie lines. */
  readonly cookies: string
}

/** At most one for each provider. */
export const renewals = new ExchangeSlot<readonly Renewal[]>()

export function renewedSession(exchange: FilterExchange, sessions: Sessions): Session | undefined {
  const all = renewals.get(exchange)
  if (all !== undefined) for (const renewal of all) if (renewal.sessions === sessions) return renewal.session
  return undefined
}

/** A CDN that knows one of these ignores Cache-Control (RFC 9213 §2.2). */
const targetedFields = ['cdn-cache-control', 'surrogate-control'].map(ascii)

export function addCookiesToReply(exchange: FilterExchange, head: Head): void {
  const all = renewals.get(exchange)
  if (all !== undefined) for (const renewal of all) addCookies(head, renewal)
}

function addCookies(head: Head, { sessions, session, cookies }: Renewal): void {
  // A slow response must not replace the cookies of a later refresh or login.
  if (Date.now() >= session.dueEpochMs || sessions.hasEnded(session)) return
  // Every OIDC guard that the request has passed calls this.
  if (head.added.subarray(0, head.addedLength).includes(cookies)) return
  // A shared cache would give the session to other users.
  head.addLines(ascii(`${cookies}Cache-Control: private\r\n`))
}

export function addCookiesToResponse(exchange: FilterExchange, head: Head): void {
  if (renewals.get(exchange) === undefined) return
  for (const name of targetedFields)
    for (let field = head.find(name); field >= 0; field = head.find(name, field + 1)) head.remove(field)
  addCookiesToReply(exchange, head)
}
