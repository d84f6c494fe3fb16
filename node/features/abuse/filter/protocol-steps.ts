/** Recognizes error responses that a legitimate client gets as a normal step of its protocol. Bans do not count them. */
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import type { Filter, FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { Method, type Head } from '../../../traffic/proxy/http/message/head.ts'

/** Where a request may carry credentials. `other-post`: a POST whose body is not declared as a form. */
type Credentials = 'header' | 'form' | 'other-post' | 'none'

const credentials = new ExchangeSlot<Credentials>()
const isStep = new ExchangeSlot<boolean>()

const credentialHeaders = ['authorization', 'x-api-key', 'x-auth-token'].map(ascii)
const contentType = ascii('content-type')
const wwwAuthenticate = ascii('www-authenticate')
const registryVersion = ascii('docker-distribution-api-version')

const formType = /urlencoded|form-data|[/+]json/i
/** JSON that git and registry clients send before their credentials. */
const transferType = /^application\/vnd\.(?:git-lfs|(?:docker|oci)\.[\w.]+)\+json(?:; ?charset=utf-8)?$/i
/** Clients of these schemes often send credentials only after a challenge. */
const reactiveScheme = /(?:^|,)\s*(?:basic|digest|ntlm|negotiate)\b/i
/** RFC 6750 §3.1. The token may have come in a cookie or in the query. */
const rejectedToken = /[ ,]error="?invalid_/i
/** The credentials were right, but need a new nonce (RFC 7616 §3.3) or a wider scope (RFC 6750 §3.1). */
const renewal = /[ ,](?:stale="?true|error="?insufficient_scope)/i
const handshakeToken = /(?:^|,)\s*(?:ntlm|negotiate) +([a-z\d+/]{12,24})/i
const ntlmChallenge = Buffer.from('NTLMSSP\0\x02', 'latin1')
/** The `negState` accept-incomplete or request-mic in DER (RFC 4178 §4.2.2). A rejection can have a token too. */
const spnegoIncomplete = [1, 3].map((state) => Buffer.from([0xa0, 0x03, 0x0a, 0x01, state]))

/** Call for each request of a filter that has `protocolStepHooks`. */
export function noteCredentials(exchange: FilterExchange, head: Head): void {
  credentials.set(exchange, credentialsOf(head, exchange.hasBody))
}

export const isProtocolStep = (exchange: FilterExchange): boolean => isStep.get(exchange) === true

export const protocolStepHooks: Pick<Filter, 'onResponseHead' | 'onLocalReply'> = {
  onResponseHead(exchange, head) {
    if (head.status === 401) isStep.set(exchange, isExpected(challengesOf(head), credentials.get(exchange)))
    // A push asks the registry for each layer before it uploads it.
    else if (head.status === 404 && exchange.method === Method.head)
      isStep.set(exchange, head.find(registryVersion) >= 0)
  },
  onLocalReply(exchange, head, _failed, { status, fields }) {
    if (status !== 401) return
    const lines = fields.toString('latin1') + head.added.toString('latin1', 0, head.addedLength)
    const challenges = lines.match(/(?<=^www-authenticate:).*/gim)?.join() ?? ''
    // Haechi's authentication reads no credentials from a body.
    isStep.set(exchange, isExpected(challenges, credentials.get(exchange) === 'header' ? 'header' : 'none'))
  },
}

function credentialsOf(head: Head, hasBody: boolean): Credentials {
  for (const name of credentialHeaders) if (head.findAnySpelling(name) >= 0) return 'header'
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
  if (challenges === '' || rejectedToken.test(challenges)) return false
  if (sent === 'header') return renewal.test(challenges) || continuesHandshake(challenges)
  return sent === 'none' || (sent === 'other-post' && reactiveScheme.test(challenges))
}

function continuesHandshake(challenges: string): boolean {
  const start = Buffer.from(handshakeToken.exec(challenges)?.[1] ?? '', 'base64')
  return start.includes(ntlmChallenge) || spnegoIncomplete.some((state) => start.includes(state))
}
