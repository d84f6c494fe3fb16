/**
 * Treats the URLs in WebDAV's Destination and If headers like the request's own: they must pass the routes' guards, and
 * the member gets them with its own scheme, host and path. See docs/filters/webdav.md.
 */
import { Verdict, type FilterContext, type FilterExchange, type FilterFactory } from '../../http/filter.ts'
import { ascii } from '../../http/message/bytes.ts'
import { FieldKind, Method, type Head } from '../../http/message/head.ts'
import type { ErrorCode } from '../../shared/error-codes.ts'
import { OtherPaths } from './other-paths.ts'
import { destinationName, hostNameOf, isCopyOrMove, parseReference, type Reference } from './reference.ts'
import { hasRefusingRule } from '../../route/route-guards.ts'

const ifName = ascii('if')
/** Apache reads it in place of a missing Destination. */
const newUriName = ascii('new-uri')
const hostName = ascii('host')
const forwardedHost = ascii('x-forwarded-host')
const writtenNames = { destination: ascii('Destination'), if: ascii('If') }
/** A list of conditions, in which URLs are lock tokens; or else the URL of a resource (RFC 4918 §10.4.2). */
const ifPart = /\((?:<[^<>]*>|"[^"]*"|[^()<>"])*\)|<([^<>]*)>/g
/** Limited, because each resource costs a route match. */
const maxIfResources = 64

/** Whether a request's host and path decide anything. */
const isRouted = ({ listener: { plan }, policy }: FilterContext): boolean =>
  plan.routes.length > 0 || plan.rules !== undefined || hasRefusingRule(plan.responseRules) || policy !== undefined

export const webdav: FilterFactory = (context) => {
  const { plan } = context.listener
  if (context.pools.length === 0) return undefined
  const hasPlainMembers = context.pools.every((pool) => pool.plan.members[0]?.tls === undefined)
  const isPlain =
    plan.tls === undefined && plan.replaceForwarded && plan.filters.clientAddress === undefined && hasPlainMembers
  if (isPlain && !isRouted(context) && plan.normalizePath !== 'forward') return undefined
  const hasTlsMembers = context.pools.every((pool) => pool.plan.members[0]?.tls !== undefined)
  // The pool is chosen later, so with pools of both kinds the client's scheme stays.
  const scheme = plan.keepDestinationScheme ? '' : hasPlainMembers ? 'http' : hasTlsMembers ? 'https' : ''
  return {
    onRequestHead(exchange, head) {
      if (head.method === Method.get || head.method === Method.head) return Verdict.continue
      if (head.find(newUriName) >= 0 && isCopyOrMove(head)) {
        exchange.fail('bad-request')
        return Verdict.replied
      }
      const hasDestination = head.find(destinationName) >= 0 && isCopyOrMove(head)
      if (!hasDestination && head.find(ifName) < 0) return Verdict.continue
      const translation = new Translation(context, scheme, exchange, head)
      const refusal = (hasDestination ? translation.editDestination() : '') || translation.editIf()
      if (refusal === '') return Verdict.continue
      exchange.fail(refusal)
      return Verdict.replied
    },
  }
}

/** Translates the URLs of one request. */
class Translation {
  readonly #head: Head
  readonly #hasRoutes: boolean
  /** The member's scheme; empty to keep the client's. */
  readonly #scheme: string
  /** The names under which the client knows this server. */
  readonly #hostNames: readonly string[]
  readonly #memberHost: string
  readonly #paths: OtherPaths

  constructor(context: FilterContext, scheme: string, exchange: FilterExchange, head: Head) {
    const { client } = exchange
    const text = (name: Buffer): string => head.firstValue(name) ?? ''
    const host = head.buffer.toString('latin1', head.hostStart, head.hostEnd) || text(hostName)
    this.#head = head
    this.#hasRoutes = isRouted(context)
    this.#scheme = scheme
    this.#hostNames = [host, head.originalHost ?? host, ...(client.replaceForwarded ? [] : [text(forwardedHost)])].map(
      hostNameOf,
    )
    this.#memberHost = head.host === undefined ? host : Buffer.from(head.host).toString('latin1')
    this.#paths = new OtherPaths(context, head, host, exchange)
  }

  editDestination(): ErrorCode | '' {
    const head = this.#head
    const field = head.find(destinationName)
    const reference = parseReference(head.valueAt(field))
    if (reference === undefined || head.find(destinationName, field + 1) >= 0) return 'bad-request'
    const url = this.#translate(reference)
    const current = (head.targetEmpty ? '/' : '') + head.buffer.toString('latin1', head.targetStart, head.targetEnd)
    const source = (head.beforeRules && head.originalTarget) ?? current
    if (url === undefined || !this.#paths.mayTransfer(source, reference.target)) return 'destination-denied'
    if (this.#isForwarded(field)) head.add(writtenNames.destination, ascii(url))
    head.remove(field)
    return ''
  }

  editIf(): ErrorCode | '' {
    const head = this.#head
    const field = head.find(ifName)
    if (field < 0) return ''
    if (head.find(ifName, field + 1) >= 0) return 'bad-request'
    // The field is in the overlay if its entity tags were restored.
    const line = head.findAdded(ifName)
    if (line < 0 && !this.#isForwarded(field)) return ''
    const value =
      line < 0
        ? head.valueAt(field)
        : head.added.toString('latin1', line + ifName.length + 1, head.addedLineEnd(line)).trim()
    let refusal: ErrorCode | '' = ''
    let resources = 0
    const edited = value.replace(ifPart, (part, resource?: string) => {
      if (resource === undefined || refusal !== '') return part
      const reference = ++resources > maxIfResources ? undefined : parseReference(resource)
      const url = reference && this.#translate(reference)
      if (url === undefined) refusal = reference === undefined ? 'bad-request' : 'destination-denied'
      return `<${url}>`
    })
    if (refusal !== '' || edited === value) return refusal
    head.remove(field)
    head.removeAdded(ifName)
    head.add(writtenNames.if, ascii(edited))
    return ''
  }

  #isForwarded(field: number): boolean {
    const head = this.#head
    return head.kinds[field] === FieldKind.keep && !head.namedByConnection(head.buffer, field)
  }

  /** @returns the URL for the member; undefined: it is denied */
  #translate({ scheme, authority, target }: Reference): string | undefined {
    // Apache ignores the host, and would act on the path.
    if (authority !== '' && !this.#hostNames.includes(hostNameOf(authority)))
      return this.#hasRoutes ? undefined : `${scheme}://${authority}${target}`
    const path = this.#paths.translate(target)
    if (path === undefined) return undefined
    if (authority !== '') return `${this.#scheme || scheme}://${this.#memberHost}${path}`
    return path.startsWith('//') ? undefined : path
  }
}
