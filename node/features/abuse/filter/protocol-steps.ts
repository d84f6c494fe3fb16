/** Recognizes error responses that a legitimate client gets as a normal step of its protocol. */
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import type { Filter, FilterExchange, ObservedExchange } from '../../../traffic/proxy/http/filter.ts'
import { hasOnlyUserName } from '../../../traffic/proxy/http/message/authorization.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { Method, type Head } from '../../../traffic/proxy/http/message/head.ts'
import type { KeyHash } from '../../../traffic/proxy/shared/rate-table.ts'
import type { AuthAllowance } from './auth-allowance.ts'
import type { Client } from './clients.ts'
import { inputHash, noInput, registryPing, targetHash } from './request-hashes.ts'

/** Where a request may carry credentials. `other-post`: a POST whose body is not declared as a form. */
type Credentials = 'header' | 'form' | 'other-post' | 'none'

const credentials = new ExchangeSlot<Credentials>()
/** A Basic user name without a password asks for a challenge, but some members accept a token in that form. */
const isUserName = new ExchangeSlot<boolean>()
const targets = new ExchangeSlot<number>()
const inputs = new ExchangeSlot<number>()
const challenger = new ExchangeSlot<'member' | 'haechi' | 'login'>()
/** A 401 without a challenge. */
const isUnexplained = new ExchangeSlot<boolean>()
const isFromRegistry = new ExchangeSlot<boolean>()

const keyHeaders = ['x-api-key', 'x-auth-token'].map(ascii)
const credentialHeaders = [ascii('authorization'), ...keyHeaders]
const contentType = ascii('content-type')
const wwwAuthenticate = ascii('www-authenticate')
const registryVersion = ascii('docker-distribution-api-version')

const formType = /urlencoded|form-data|[/+]json/i
/** JSON that git and registry clients send before their credentials. */
const transferType = /^application\/vnd\.(?:git-lfs|(?:docker|oci)\.[\w.]+)\+json(?:; ?charset=utf-8)?$/i
/** Clients of these schemes often send credentials only after a challenge. */
const reactiveScheme = /(?:^|,)\s*(?:basic|digest|ntlm|negotiate)\b/i
/** With these schemes, a signed-in browser also sends a form without credentials first. */
const connectionScheme = /(?:^|,)\s*(?:ntlm|negotiate)\s*(?:,|$)/i
/** Haechi's OIDC login has found no valid session. Its cookies are sealed, so the request cannot have been a guess. */
const sessionScheme = /^\s*cookie realm=/i
/** A rejected token (RFC 6750 §3.1), which may have come in a cookie or in the query. */
const rejectedToken = /[ ,]error="?invalid_/i
/** The credentials were right, but need a new nonce (RFC 7616 §3.3) or a wider scope (RFC 6750 §3.1). */
const renewal = /[ ,](?:stale="?true|error="?insufficient_scope)/i
const handshakeToken = /(?:^|,)\s*(?:ntlm|negotiate) +([a-z\d+/]{12,24})/i
const ntlmChallenge = Buffer.from('NTLMSSP\0\x02', 'latin1')
/** The `negState` accept-incomplete or request-mic in DER (RFC 4178 §4.2.2). A rejection can have a token too. */
const spnegoIncomplete = [1, 3].map((state) => Buffer.from([0xa0, 0x03, 0x0a, 0x01, state]))

/** Call for each request of a filter that has `protocolStepHooks`. */
export function noteCredentials(exchange: FilterExchange, head: Head, hash: KeyHash): void {
  const isName = hasOnlyUserName(head)
  isUserName.set(exchange, isName)
  credentials.set(exchange, credentialsOf(head, exchange.hasBody, isName ? keyHeaders : credentialHeaders))
  targets.set(exchange, targetHash(head, hash))
  inputs.set(exchange, inputHash(head, hash))
}

/** Whether an error response is a protocol step within the client's allowance, which it then uses. */
export function isForgiven(exchange: ObservedExchange, client: Client, allowance: AuthAllowance): boolean {
  // A push asks the registry for each layer before it uploads it.
  if (exchange.status === 404) return exchange.method === Method.head && isFromRegistry.get(exchange) === true
  const from = challenger.get(exchange)
  if (exchange.status !== 401) return false
  if (from === 'login') return true
  if (from === undefined) return isExpiredPoll(exchange, client, allowance)
  const input = exchange.hasBody && from === 'member' ? undefined : inputs.get(exchange)
  return allowance.forgives(client, targets.get(exchange)!, input, performance.now())
}

/** A tab whose session has expired keeps sending the same request with the same cookies, which is no new guess. */
function isExpiredPoll(exchange: ObservedExchange, client: Client, allowance: AuthAllowance): boolean {
  const input = inputs.get(exchange) ?? noInput
  if (isUnexplained.get(exchange) !== true || input === noInput) return false
  return allowance.forgivesRepetition(client, targets.get(exchange)!, input, performance.now())
}

/** Whether the request had credentials and got past authentication. An outage must not get its clients banned. */
export function isAuthenticated(exchange: ObservedExchange): boolean {
  const { status } = exchange
  const isUnavailable = status >= 502 && status <= 504
  const hasCredentials = credentials.get(exchange) === 'header' || isUserName.get(exchange) === true
  return hasCredentials && status > 0 && (status < 400 || status === 404 || isUnavailable)
}

/** Call for an exchange that `isAuthenticated`. */
export function confirmChallenge(exchange: FilterExchange, client: Client, allowance: AuthAllowance): void {
  const nowMs = performance.now()
  allowance.confirm(client, targets.get(exchange)!, nowMs)
  if (isFromRegistry.get(exchange) === true) allowance.confirm(client, registryPing, nowMs)
}

export const protocolStepHooks: Pick<Filter, 'onResponseHead' | 'onLocalReply'> = {
  onResponseHead(exchange, head) {
    const sent = credentials.get(exchange)
    if (head.status === 401) {
      const challenges = challengesOf(head)
      challenger.set(exchange, isExpected(challenges, sent) ? 'member' : undefined)
      isUnexplained.set(exchange, challenges === '' && sent === 'none' && !exchange.hasBody)
    } else if (head.status === 404 || sent === 'header') isFromRegistry.set(exchange, head.find(registryVersion) >= 0)
  },
  onLocalReply(exchange, head, _failed, { status, fields }, code) {
    if (status !== 401) return
    const lines = fields.toString('latin1') + head.added.toString('latin1', 0, head.addedLength)
    const challenges = lines.match(/(?<=^www-authenticate:).*/gim)?.join() ?? ''
    // Haechi's authentication reads no credentials from a body.
    const sent = credentials.get(exchange) === 'header' ? 'header' : 'none'
    const isOwn = code === 'auth-required'
    if (isOwn && sessionScheme.test(challenges)) challenger.set(exchange, 'login')
    else challenger.set(exchange, isExpected(challenges, sent) ? 'haechi' : undefined)
    isUnexplained.set(exchange, isOwn && challenges === '' && sent === 'none')
  },
}

function credentialsOf(head: Head, hasBody: boolean, headers: readonly Buffer[]): Credentials {
  for (const name of headers) if (head.findAnySpelling(name) >= 0) return 'header'
  if (!hasBody) return 'none'
  const isPost = head.method === Method.post
  const field = head.find(contentType)
  if (field < 0) return isPost ? 'form' : 'none'
  const type = head.valueAt(field)
  if ((formType.test(type) && !transferType.test(type)) || head.find(contentType, field + 1) >= 0) return 'form'
  return isPost ? 'other-post' : 'none'
}

function challengesOf(head: Head): string {
  let challenges = ''
  for (let field = head.find(wwwAuthenticate); field >= 0; field = head.find(wwwAuthenticate, field + 1))
    challenges += `,${head.valueAt(field)}`
  return challenges
}

/** Whether a 401 asks for credentials, rather than rejects them. */
function isExpected(challenges: string, sent: Credentials | undefined): boolean {
  if (sent === undefined || challenges === '' || rejectedToken.test(challenges)) return false
  if (sent === 'header') return renewal.test(challenges) || continuesHandshake(challenges)
  return sent === 'none' || (sent === 'other-post' ? reactiveScheme : connectionScheme).test(challenges)
}

function continuesHandshake(challenges: string): boolean {
  const start = Buffer.from(handshakeToken.exec(challenges)?.[1] ?? '', 'base64')
  return start.includes(ntlmChallenge) || spnegoIncomplete.some((state) => start.includes(state))
}
