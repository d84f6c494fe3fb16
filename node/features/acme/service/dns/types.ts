/** Publishing the TXT records of DNS-01 challenges (RFC 8555 §8.4). */
import type { Message } from '../../../../../messages/message.ts'
import type { ResponderRule } from '../../../../base/http-client/responder-address.ts'
import type { DnsServer } from '../../../../base/dns/exchange.ts'

/** One value of a TXT record. A wildcard and its base name have the same `name` and different values. */
export interface TxtRecord {
  /** Lower case, without the final dot. */
  readonly name: string
  readonly value: string
}

export type TsigAlgorithm = 'hmac-sha1' | 'hmac-sha224' | 'hmac-sha256' | 'hmac-sha384' | 'hmac-sha512'

export interface Rfc2136Settings {
  readonly type: 'rfc2136'
  /** An IP address or a host name. */
  readonly server: string
  /** Left out: 53. */
  readonly port?: number | undefined
  /** Left out: the server is asked for the SOA record. */
  readonly zone?: string | undefined
  readonly keyName: string
  /** Left out: `hmac-sha256`. */
  readonly algorithm?: TsigAlgorithm | undefined
  /** Base64, not sealed. */
  readonly secret: string
}

export interface WebhookSettings {
  readonly type: 'webhook'
  readonly url: string
  /** Not sealed. Left out: requests are not signed. */
  readonly secret?: string | undefined
  /** PEM of the authorities that sign the endpoint's certificate. Left out: the public ones. */
  readonly authorities?: string | undefined
}

export type ProviderSettings = Rfc2136Settings | WebhookSettings

export interface DnsNetwork {
  /** Recursive resolvers, for CNAME and NS records. With none, only an RFC 2136 server is asked. */
  readonly resolvers: readonly DnsServer[]
  /** The addresses that may be called, other than the resolvers. */
  readonly allowed: ResponderRule
  /** For each request. Left out: 5 s for DNS, 30 s for a webhook. */
  readonly timeoutMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

export interface DnsFailure {
  readonly ok: false
  readonly reason: Message
  /** The provider refused the credential: for any name, or perhaps only for this one. */
  readonly refused?: 'credential' | 'name'
  readonly retryAfterMs?: number | undefined
}

export type DnsResult = { readonly ok: true } | DnsFailure

/** `pending`: an authoritative server lacks the value. `unknown`: the servers could not be found or asked. */
export type Propagation =
  | { readonly state: 'visible' }
  | { readonly state: 'pending' | 'unknown'; readonly reason: Message }

/** No method rejects, and each is safe to repeat. */
export interface DnsProvider {
  /** `_acme-challenge.HOST`, or the end of its CNAME chain. Store it: `remove` needs the same name. */
  recordName(host: string): Promise<string>
  /** Adds one value and keeps the record's other values. */
  add(record: TxtRecord): Promise<DnsResult>
  /** Removes one value and keeps the record's other values. */
  remove(record: TxtRecord): Promise<DnsResult>
  /** Asks each authoritative server of the zone once. */
  propagation(record: TxtRecord): Promise<Propagation>
}
