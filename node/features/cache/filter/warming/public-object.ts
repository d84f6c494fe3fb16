/**
 * Describes a cache hit as a request that has nothing of its client. An object is public if that request has the same
 * key and variant as the client's.
 */
import { variablesIn } from '../../../../config/values/variables.ts'
import type { FilterExchange } from '../../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../../traffic/proxy/http/message/bytes.ts'
import { FieldKind, fieldStride, Head, maxFields } from '../../../../traffic/proxy/http/message/head.ts'
import type { Peer } from '../../../../traffic/proxy/http/stream.ts'
import { hasDerivedUrl } from '../identity.ts'
import { RequestKey } from '../policy/key.ts'
import type { CacheRules } from '../rules.ts'
import { Field } from '../store/entries.ts'
import type { WorkerCache } from '../worker-cache.ts'
import { nestedHeaderEdits } from '../../../../traffic/proxy/filters/core/settings.ts'

export interface PublicObject {
  readonly listener: string
  /** Empty: the listener's default. */
  readonly route: string
  /** `KeyRules.scope` in base64. A node with other settings skips the object. */
  readonly scope: string
  /** Chosen by a split, a map or a script. */
  readonly pool: string | undefined
  readonly port: number
  readonly secure: boolean
  readonly replaceForwarded: boolean
  /** The request head before rewrites, and the overlay of the route. */
  readonly head: string
  readonly added: string
  readonly target: string | undefined
  readonly host: string | undefined
  /** A response with another status is not stored: the member may refuse requests without cookies. */
  readonly status: number
}

/** The IPv4 dummy address (RFC 7600). Members may trust a loopback address or the node's own. */
const dummyAddress = '192.0.0.8'
/** The only client headers that are passed on, if the key or Vary names them. Any other may be a credential. */
const negotiationHeader =
  /^(accept(-encoding|-language)?|origin|user-agent|save-data|x-requested-with|sec-(ch|fetch)-.*)$/
const forwardedUrlHeader = /^x-forwarded-(proto|host|port)$/
/** `client_ip` is replaced with the dummy address. */
const publicVariables = new Set(['host', 'http_host', 'scheme', 'port', 'server_ip', 'path', 'client_ip'])

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1')
const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1')

export const scopeOf = (rules: CacheRules): string => Buffer.from(rules.scope).toString('base64')

/** The request for a public object. It is valid until the next `load` or `describe`. */
export class AnonymousRequest {
  readonly head = new Head()
  readonly key = new RequestKey()
  client!: Peer

  /** @returns false: the object is no valid request */
  load(object: PublicObject, rules: CacheRules): boolean {
    const { head } = this
    const bytes = bytesOf(object.head)
    if (head.parseRequest(bytes, 0, bytes.length, maxFields) !== 0) return false
    head.addLines(bytesOf(object.added))
    if (object.target !== undefined) head.target = bytesOf(object.target)
    if (object.host !== undefined) head.replaceHost(bytesOf(object.host))
    this.client = anonymousClient(object)
    return this.key.build(head, this.client, rules, object.pool)
  }

  /** For the fresh entry that `cache.key` has just found. @returns undefined: it is not public */
  describe(exchange: FilterExchange, head: Head, cache: WorkerCache, rules: CacheRules): PublicObject | undefined {
    const { store } = cache
    const { entries, stored } = store
    const { client } = exchange
    // Variables in a rewrite may hold a cookie.
    if (rules.includesRewrite === true || hasDerivedUrl(exchange)) return undefined
    // The anonymous request would lack the headers that rules have added.
    if (head.ownFrom < head.count) return undefined
    const key = cache.key.key.subarray(0, cache.key.keyBytes)
    const variant = store.copyOf(stored, key.length, entries.get(stored, Field.variantBytes))
    const names = variant.subarray(0, entries.get(stored, Field.namesBytes))
    const fields = clientLines(head, client, [...textOf(names).split('\n'), ...rules.headers.map(textOf)])
    const object: PublicObject = {
      listener: rules.context.listener.plan.name,
      route: rules.context.route?.name ?? '',
      scope: scopeOf(rules),
      pool: exchange.chosenPool?.plan.name,
      port: client.port,
      secure: client.secure,
      replaceForwarded: client.replaceForwarded,
      head: `GET ${keyedTarget(head.buffer.subarray(head.targetStart, head.targetEnd), rules)} HTTP/1.1\r\n${fields}\r\n`,
      added: routeLines(head, client.addressText, rules),
      target: head.target && keyedTarget(head.target, rules),
      host: head.host && textOf(head.host),
      status: store.copyOf(stored, entries.headOffset(stored), 2).readUInt16LE(),
    }
    if (!this.load(object, rules) || !key.equals(this.key.key.subarray(0, this.key.keyBytes))) return undefined
    const variantBytes = this.key.selectVariant(names.copy(this.key.variant))
    return variant.equals(this.key.variant.subarray(0, variantBytes)) ? object : undefined
  }
}

function anonymousClient({ port, secure, replaceForwarded }: PublicObject): Peer {
  const endpoints = { source: dummyAddress, sourcePort: port, destination: dummyAddress, destinationPort: port }
  return {
    connection: { remoteAddress: dummyAddress, endpoints, tls: undefined },
    address: ascii(dummyAddress),
    forwarded: undefined,
    port,
    secure,
    certificateFields: undefined,
    replaceForwarded,
  }
}

/** Without the query parameters that the key ignores. */
function keyedTarget(target: Uint8Array, { query }: CacheRules): string {
  const kept = Buffer.from(target)
  return kept.toString('latin1', 0, query?.write(kept, 0, Buffer.from(target), 0, target.length))
}

/** In lower case and sorted by name, so that all clients of an object give the same text. */
function clientLines(head: Head, client: Peer, keyed: readonly string[]): string {
  const { buffer, fields, kinds } = head
  const lines: [name: string, value: string][] = []
  for (let i = 0; i < head.count; i++) {
    const name = buffer.toString('latin1', fields[i * fieldStride], fields[i * fieldStride + 1]).toLowerCase()
    const selectsObject =
      (keyed.includes(name) && negotiationHeader.test(name)) ||
      (!client.replaceForwarded && forwardedUrlHeader.test(name))
    if (name === 'host' || (selectsObject && kinds[i] !== FieldKind.hopByHop)) lines.push([name, head.valueAt(i)])
  }
  return lines
    .sort(([a], [b]) => Number(a > b) - Number(a < b))
    .map(([name, value]) => `${name}: ${value}\r\n`)
    .join('')
}

/** The headers that the route has added, except those with values from the client. */
function routeLines(head: Head, clientAddress: string, { context }: CacheRules): string {
  const edits = nestedHeaderEdits(context).flatMap((level) => level.setRequest ?? [])
  let lines = ''
  for (const line of head.added.toString('latin1', 0, head.addedLength).split('\r\n').slice(0, -1)) {
    const name = line.slice(0, line.indexOf(':')).toLowerCase()
    const sources = edits.filter((edit) => edit.name.toLowerCase() === name)
    const variables = sources
      .flatMap((edit) => (edit.variables === true ? variablesIn(edit.value) : []))
      .map(({ variable }) => variable)
    if (sources.length === 0 && !negotiationHeader.test(name)) continue
    if (variables.every((variable) => publicVariables.has(variable)))
      lines += `${variables.includes('client_ip') ? line.replaceAll(clientAddress, dummyAddress) : line}\r\n`
  }
  return lines
}
