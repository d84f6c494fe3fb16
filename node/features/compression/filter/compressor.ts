/** A route's compression: which responses get which encoding, and how their heads change. Also used by the cache. */
import type { SettingsOf } from '../../../config/schema/filter-settings.ts'
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import type { FilterContext, FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { BodyStream } from '../../../traffic/proxy/http/stream.ts'
import { nestedHeaderEdits, settingsOf } from '../../../traffic/proxy/filters/core/settings.ts'
import { Capacity } from './capacity.ts'
import type { Encoding } from './counters.ts'
import { suffixStart, weakenEtag } from './entity-tags.ts'
import { acceptEncoding, elementsOf, hasElement, hasField, negotiate, wildcard } from './fields.ts'
import { CompressionStream } from './stream.ts'

/** A field that decides whether a response is compressed, or that compression edits. */
const negotiatedField = /^(content-(type|encoding)|etag|accept-ranges|vary):|^cache-control:.*no-transform/i

const names = {
  acceptRanges: ascii('accept-ranges'),
  cacheControl: ascii('cache-control'),
  contentType: ascii('content-type'),
  ifNoneMatch: ascii('if-none-match'),
  range: ascii('range'),
  vary: ascii('vary'),
}
/** A response with one of these is encoded already, or has a checksum that compression would make wrong. */
const blockingFields = ['content-encoding', 'content-digest', 'repr-digest', 'digest', 'content-md5'].map(ascii)
const contentRange = ascii('content-range')
const noTransform = ascii('no-transform')
const grpcType = ascii('application/grpc')
const eventStreamType = ascii('text/event-stream')
const weakPrefix = ascii('w/')
const varyLine = ascii('Vary: Accept-Encoding\r\n')
const encodingLines = {
  zstd: ascii('Content-Encoding: zstd\r\n'),
  br: ascii('Content-Encoding: br\r\n'),
  gzip: ascii('Content-Encoding: gzip\r\n'),
}

/** Undefined: the request is to get no compressed response. */
const accepted = new ExchangeSlot<Encoding>()
/** The request's If-None-Match has the tag of a compressed response, or else some other weak tag. */
const sentTag = new ExchangeSlot<'compressed' | 'weak'>()

export class Compressor {
  readonly #settings: SettingsOf<'compression'>
  readonly #capacity: Capacity
  /** Without a suffix, the prefix is the whole type. */
  readonly #types: readonly { readonly prefix: Buffer; readonly suffix: Buffer | undefined }[]

  /** @returns undefined: the route does not compress */
  static of(context: FilterContext): Compressor | undefined {
    const settings = settingsOf(context, 'compression')
    return settings === undefined ? undefined : new Compressor(settings, Capacity.of(context.runtime))
  }

  /** The same for the cache; also undefined if the route's header or body edits could affect a stored variant. */
  static forStoredVariants(context: FilterContext): Compressor | undefined {
    const interferes = nestedHeaderEdits(context).some(
      (edits) =>
        (edits.removeResponseMatching?.length ?? 0) > 0 ||
        edits.removeResponse?.some((name) => /^(content-(type|encoding)|vary)$/i.test(name)) ||
        edits.setResponse?.some(({ name, value }) => negotiatedField.test(`${name}:${value}`)),
    )
    const rules = [context.route, context.listener.plan].flatMap((owner) => owner?.responseRules ?? [])
    const hasRule = rules.some(({ setHeader, removeHeader }) =>
      negotiatedField.test(`${setHeader?.name ?? removeHeader}:${setHeader?.value}`),
    )
    return interferes || hasRule || settingsOf(context, 'replace') !== undefined ? undefined : Compressor.of(context)
  }

  private constructor(settings: SettingsOf<'compression'>, capacity: Capacity) {
    this.#settings = settings
    this.#capacity = capacity
    this.#types = settings.types.map((type) => {
      const [prefix, suffix] = type.split('*').map(ascii)
      return { prefix: prefix!, suffix }
    })
  }

  /** For the compression filter, which runs before the cache. */
  readRequest(exchange: FilterExchange, head: Head): void {
    const encoding = negotiate(head, this.#settings.encodings)
    if (encoding === undefined || exchange.isGrpc) return
    if (hasField(head, names.range) || hasElement(head, names.cacheControl, noTransform)) return
    accepted.set(exchange, encoding)
    for (const tags = elementsOf(head, names.ifNoneMatch); tags.next();) {
      if (suffixStart(tags.bytes, tags.start, tags.end) >= 0) return sentTag.set(exchange, 'compressed')
      if (tags.startsWith(weakPrefix)) sentTag.set(exchange, 'weak')
    }
  }

  /** The encoding that this exchange's request gets for such a response; undefined: none. */
  encodingFor(exchange: FilterExchange, response: Head): Encoding | undefined {
    const encoding = accepted.get(exchange)
    return encoding !== undefined && this.#isCompressible(response) ? encoding : undefined
  }

  /** Whether some client would get it compressed. */
  #isCompressible(head: Head): boolean {
    const { status, contentLength } = head
    if (status < 200 || status === 204 || status === 205 || status === 206 || status === 304) return false
    if (contentLength >= 0 && contentLength < this.#settings.minBytes) return false
    return this.#hasListedType(head) && mayTransform(head) && !hasField(head, contentRange)
  }

  #hasListedType(head: Head): boolean {
    const type = elementsOf(head, names.contentType)
    if (!type.next() || type.startsWith(grpcType)) return false
    for (const { prefix, suffix } of this.#types)
      if (suffix === undefined ? type.is(prefix) : type.startsWith(prefix) && type.endsWith(suffix)) return true
    return false
  }

  /** Adds Vary where the encoding depends on the request. @returns as `encodingFor` */
  onResponse(exchange: FilterExchange, head: Head): Encoding | undefined {
    if (this.#isCompressible(head)) {
      addVary(head)
      return accepted.get(exchange)
    }
    if ((head.status !== 304 && head.status !== 206) || !mayTransform(head)) return undefined
    // Both need the Vary of a 200, and a 304 its ETag (RFC 9110 §15.3.7, §15.4.5). A 304 seldom has a type.
    const sent = head.status === 304 ? sentTag.get(exchange) : undefined
    const isConfirmed = sent !== undefined && weakenEtag(head, sent === 'compressed')
    if (isConfirmed || this.#hasListedType(head) || (head.status === 304 && hasField(head, names.vary))) addVary(head)
    return undefined
  }

  /** Edits a head for the compressed response. @param length of the compressed body, if known */
  editHead(head: Head, encoding: Encoding, length?: number): void {
    addVary(head)
    weakenEtag(head, true)
    head.removeAll(names.acceptRanges)
    head.removeAdded(names.acceptRanges)
    head.addLines(encodingLines[encoding])
    if (length === undefined) head.removeLength()
    else head.setLength(length)
  }

  /** The stage for a response's body. @returns undefined: the worker has no capacity for it */
  stageFor(exchange: FilterExchange, head: Head, encoding: Encoding, next: BodyStream): CompressionStream | undefined {
    const isEventStream = hasElement(head, names.contentType, eventStreamType)
    if (!this.#capacity.acquire(isEventStream, this.#settings.backOff)) return undefined
    return new CompressionStream(exchange, next, this.#capacity, encoding, this.#levelOf(encoding), isEventStream)
  }

  /**
   * Compresses a whole body, which is needed only during the call. Up to 64 KiB, `done` is called synchronously; a
   * larger body takes several event loop turns. `done` gets undefined if the worker has no capacity.
   */
  compress(encoding: Encoding, body: Buffer, done: (compressed: Buffer | undefined) => void): void {
    if (!this.#capacity.acquire(false, this.#settings.backOff)) return done(undefined)
    const pieces: Buffer[] = []
    const collector: BodyStream = {
      data(bytes, start, end, last) {
        pieces.push(Buffer.from(bytes.subarray(start, end)))
        if (last) done(Buffer.concat(pieces))
        return true
      },
      trailers: () => undefined,
    }
    const owner = { resumeResponse: () => undefined, fail: () => done(undefined) }
    const stream = new CompressionStream(owner, collector, this.#capacity, encoding, this.#levelOf(encoding), false)
    stream.data(body, 0, body.length, true)
  }

  #levelOf(encoding: Encoding): number {
    const settings = this.#settings
    return encoding === 'gzip' ? settings.gzipLevel : encoding === 'br' ? settings.brotliLevel : settings.zstdLevel
  }
}

function mayTransform(head: Head): boolean {
  for (const name of blockingFields) if (hasField(head, name)) return false
  return !hasElement(head, names.cacheControl, noTransform)
}

function addVary(head: Head): void {
  for (const vary = elementsOf(head, names.vary); vary.next();) if (vary.is(acceptEncoding) || vary.is(wildcard)) return
  head.addLines(varyLine)
}
