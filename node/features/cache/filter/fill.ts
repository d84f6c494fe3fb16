/** Stores the response to one request, for a client or in the background. Only a complete body becomes an entry. */
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { Head, maxFields } from '../../../traffic/proxy/http/message/head.ts'
import { packHead, unpackHead } from '../../../traffic/proxy/http/message/packed-head.ts'
import type { Peer } from '../../../traffic/proxy/http/stream.ts'
import { poolTag } from '../values.ts'
import { DiskFill } from './disk/disk-fill.ts'
import { conditionNames, removeValidators } from './policy/conditions.ts'
import { fieldsOf, updated, valueOf, type FieldLine } from './policy/fields.ts'
import { lifetimeOf } from './policy/freshness.ts'
import type { CacheRules } from './rules.ts'
import { Cursor } from './store/blocks.ts'
import { Field, Progress } from './store/entries.ts'
import { headOf } from './store/metadata.ts'
import { pieceBytes } from './store/pin-limits.ts'
import { maxNamesBytes, type Lifetime, type Lookup, type Metadata, type Store } from './store/store.ts'
import type { WorkerCache } from './worker-cache.ts'

/** How long requests for a URL do not wait for each other after a response that was not stored, and after an error. */
const passMs = 3_600_000
const errorPassMs = 1000

const ifNoneMatch = ascii('If-None-Match')
const ifModifiedSince = ascii('If-Modified-Since')
const scratchHead = new Head()

/** The request of a fill. */
export interface Origin {
  readonly cache: WorkerCache
  readonly rules: CacheRules
  readonly client: Peer
  /** The name of the pool that the request goes to. */
  readonly pool: string
  readonly authenticated: boolean
}

export class Fill {
  readonly origin: Origin
  /** A copy of the request as it reached the cache. */
  readonly request: Head
  /** The expired entry; 0: none. The fill has a pin on it, on `claim` and on `entry`. */
  stale: number
  /** Where `stale` is: the memory, or the disk's index. */
  readonly staleStore: Store
  /** Gets the same body as `entry`, and also one that is too large for the memory. */
  readonly onDisk: DiskFill | undefined
  /** 0: the response is not stored. */
  claim: number
  /** Of the new response, once its head has arrived. */
  entry = 0
  /** The request carries the validators of `stale`. */
  revalidates = false
  readonly #store: Store
  readonly #requestMs: number
  /** Nothing is stored for the key, and the member has not responded yet. */
  #mayBeLongPoll: boolean
  readonly #cursor = new Cursor()
  #expectedBytes = -1

  constructor(origin: Origin, request: Head, stale: number, claim: number, staleStore = origin.cache.store) {
    this.origin = origin
    this.#store = origin.cache.store
    this.#requestMs = this.#store.nowMs()
    this.request = request.retain()
    this.#mayBeLongPoll = stale === 0
    this.stale = stale
    this.claim = claim
    this.staleStore = staleStore
    this.onDisk = origin.cache.disk && new DiskFill(origin.cache.disk)
  }

  /** The memory or the disk takes the body. */
  get wantsBody(): boolean {
    return this.isStoring || this.onDisk?.isStoring === true
  }

  /** In memory. */
  get isStoring(): boolean {
    return this.claim !== 0 && this.entry !== 0
  }

  /** Other requests read the entry while it is being stored. */
  get isFollowed(): boolean {
    return this.isStoring && this.#store.isFollowed(this.entry)
  }

  /** The member has held the request for longer than any other request would wait for it. */
  get #isLongPoll(): boolean {
    const { lockMs } = this.origin.rules
    return this.#mayBeLongPoll && lockMs > 0 && this.#store.nowMs() - this.#requestMs >= lockMs
  }

  /** Replaces the client's conditions with those of the cache, in the head that goes to the member. */
  setConditions(head: Head): void {
    const stored = this.stale === 0 ? undefined : this.#storedHead()
    removeValidators(head)
    if (stored === undefined || stored.status >= 300) return
    for (const [validator, condition] of [
      [conditionNames.etag, ifNoneMatch],
      [conditionNames.lastModified, ifModifiedSince],
    ] as const) {
      const field = stored.find(validator)
      if (field < 0) continue
      head.add(condition, stored.buffer, stored.valueStart(field), stored.valueEnd(field))
      this.revalidates = true
    }
  }

  #storedHead(): Head {
    unpackHead(scratchHead, headOf(this.staleStore, this.stale), 0)
    return scratchHead
  }

  lifetimeOf(status: number, fields: readonly FieldLine[]): Lifetime | undefined {
    const { authenticated, rules } = this.origin
    const times = { requestMs: this.#requestMs, responseMs: this.#store.nowMs(), wallMs: Date.now() }
    return lifetimeOf({ status, fields, authenticated, ...times }, rules)
  }

  /** Takes the head of the member's response. Afterwards, `wantsBody` says whether the body is wanted. */
  begin(head: Head): void {
    const { status, contentLength } = head
    if (this.claim === 0) return
    // A body that ends with its connection looks complete even when it is not.
    const isDelimited = contentLength >= 0 || head.chunked || head.major > 1 || status === 204
    const fields = fieldsOf(head)
    const fits = contentLength <= this.origin.cache.maxObjectBytes
    const lifetime = isDelimited && (fits || this.onDisk !== undefined) ? this.lifetimeOf(status, fields) : undefined
    this.#expectedBytes = status === 204 ? 0 : contentLength
    const metadata = lifetime && this.#metadataOf(statusLineOf(head), fields, lifetime)
    const isError = status >= 500 || status === 429 || status === 408
    const replacesStale = !isError && status !== 304
    if (metadata !== undefined || replacesStale) this.#replaceOnDisk(metadata)
    if (metadata !== undefined && fits && this.#open(metadata)) return this.#reserveBody()
    if (this.stale !== 0 && replacesStale) this.staleStore.remove(this.stale)
    if (this.wantsBody) this.#dropClaim()
    else this.pass(isError)
  }

  /** @param metadata undefined: the new response is not stored */
  #replaceOnDisk(metadata: Metadata | undefined): void {
    if (this.onDisk === undefined || this.claim === 0) return
    const key = this.#claimedKey()
    this.onDisk.forget(key)
    if (metadata !== undefined) this.onDisk.begin(key, metadata, this.#store, this.claim)
  }

  #claimedKey(): Lookup {
    const { entries, blocks } = this.#store
    const { key } = this.origin.cache
    key.use(this.request, this.origin.client)
    key.urlBytes = entries.get(this.claim, Field.urlBytes)
    key.keyBytes = entries.get(this.claim, Field.keyBytes)
    blocks.read(entries.seek(new Cursor(), this.claim, 0), key.key, 0, key.keyBytes)
    return key
  }

  /** A body of known length gets all its room or none, so that concurrent fills do not each fail halfway. */
  #reserveBody(): void {
    this.#mayBeLongPoll = false
    this.releaseStale()
    if (this.#expectedBytes <= 0 || this.#store.reserve(this.entry, this.#expectedBytes, true)) return
    this.pass(true)
    this.releaseEntry()
  }

  /**
   * Takes a 304 for `stale`, and stores that response again with the new fields.
   * @returns its packed head for this client, and its lifetime if it may be stored
   */
  renew(notModified: Head): { head: Buffer | undefined; lifetime: Lifetime | undefined } {
    const stored = this.#storedHead()
    const statusLine = statusLineOf(stored)
    const fields = updated(fieldsOf(stored), fieldsOf(notModified))
    const lifetime = this.lifetimeOf(stored.status, fields)
    const isInMemory = this.staleStore === this.#store
    this.#expectedBytes = isInMemory ? this.#store.entries.get(this.stale, Field.bodyBytes) : -1
    if (lifetime === undefined) this.staleStore.remove(this.stale)
    const metadata = lifetime && this.claim !== 0 ? this.#metadataOf(statusLine, fields, lifetime) : undefined
    if (metadata === undefined) this.#replaceOnDisk(undefined)
    else if (!this.#renewOnDisk(metadata) && isInMemory) this.#replaceOnDisk(metadata)
    if (metadata === undefined) this.pass(false)
    else if (!isInMemory) this.#dropClaim()
    else if (this.#open(metadata)) this.#copyBody()
    return {
      head: pack(
        statusLine,
        fields.filter(({ name }) => name !== 'age'),
      ),
      lifetime,
    }
  }

  /** @returns false: the disk lacks the body */
  #renewOnDisk(metadata: Metadata): boolean {
    // A response that is revalidated for each request would be written as often.
    if (this.onDisk === undefined || metadata.lifetime.freshUntil <= this.#store.nowMs()) return true
    return this.onDisk.renew(this.#claimedKey(), headOf(this.staleStore, this.stale), metadata, this.#store, this.claim)
  }

  #copyBody(): void {
    const { entries, blocks } = this.#store
    const { bodyBuffer } = this.origin.cache.responses
    const cursor = entries.seek(new Cursor(), this.stale, entries.bodyOffset(this.stale))
    const bodyBytes = this.#expectedBytes
    if (!this.#store.reserve(this.entry, bodyBytes, false)) this.pass(true)
    for (let rest = bodyBytes; rest > 0 && this.isStoring; rest -= pieceBytes) {
      const length = Math.min(rest, pieceBytes)
      blocks.read(cursor, bodyBuffer, 0, length)
      this.append(bodyBuffer, 0, length)
    }
    this.commit()
    this.releaseEntry()
  }

  /** @returns undefined: the response cannot be stored */
  #metadataOf(statusLine: string, fields: readonly FieldLine[], lifetime: Lifetime): Metadata | undefined {
    const { cache, rules, client } = this.origin
    const varied = new Set(listOf(valueOf(fields, 'vary')?.toLowerCase()))
    const names = ascii(
      [...varied]
        .sort()
        .map((name) => `${name}\n`)
        .join(''),
    )
    if (varied.has('*') || names.length > maxNamesBytes) return undefined
    cache.key.use(this.request, client)
    const variantBytes = cache.key.selectVariant(names.copy(cache.key.variant))
    const head = pack(
      statusLine,
      fields.filter(({ name }) => !rules.unstored.has(name)),
    )
    if (variantBytes < 0 || head === undefined) return undefined
    const ownTags = [...listOf(valueOf(fields, 'cache-tag')), ...listOf(valueOf(fields, 'surrogate-key'))]
    const tags = ascii([...ownTags, poolTag(this.origin.pool)].join('\n'))
    const variant = Buffer.from(cache.key.variant.subarray(0, variantBytes))
    return { namesBytes: names.length, variant, tags, head, lifetime, expectedBytes: this.#expectedBytes }
  }

  /** @returns false: the memory does not take the response */
  #open(metadata: Metadata): boolean {
    this.entry = this.#store.begin(this.claim, metadata, this.#cursor)
    // A purge or a lack of room says nothing about the next response.
    if (this.entry === 0) this.pass(true)
    return this.entry !== 0
  }

  /** @returns false: the bytes are not in the entry, and storing in memory has ended */
  append(bytes: Buffer, start: number, end: number): boolean {
    this.onDisk?.append(bytes, start, end)
    if (!this.isStoring) return false
    const fits = this.bodyBytes + end - start <= this.origin.cache.maxObjectBytes
    // An older, smaller version in memory would hide the one on disk.
    if (!fits && this.onDisk?.isStoring === true) this.#store.forget(this.#claimedKey())
    if (fits && this.#store.append(this.entry, this.#cursor, bytes, start, end)) return true
    this.pass(fits)
    return false
  }

  get bodyBytes(): number {
    return this.#store.entries.get(this.entry, Field.bodyBytes)
  }

  /** The body has ended as it should. */
  commit(): void {
    this.onDisk?.commit()
    if (!this.isStoring) return
    if (this.#expectedBytes >= 0 && this.#expectedBytes !== this.bodyBytes) return this.pass(true)
    this.#store.commit(this.entry)
    this.#dropClaim()
  }

  /** Stores nothing, and sends all waiting requests to the members. @param briefly the cause may soon be over */
  pass(briefly: boolean): void {
    if (this.claim === 0) return
    if (this.entry !== 0) this.#abandonEntry()
    const lasts = !briefly || this.#isLongPoll
    this.#store.markPass(this.claim, this.#store.nowMs() + (lasts ? passMs : errorPassMs), lasts)
    this.claim = 0
  }

  /** Trailers are not stored, so neither is their response. The requests that follow the entry have its whole body. */
  endWithTrailers(): void {
    this.onDisk?.close()
    if (this.isStoring) this.#store.entries.endProgress(this.entry, Progress.complete)
    this.pass(false)
  }

  #abandonEntry(): void {
    this.#store.remove(this.entry)
    this.#store.entries.endProgress(this.entry, Progress.failed)
  }

  #dropClaim(): void {
    this.#store.discard(this.claim)
    this.claim = 0
  }

  /** Once storing has ended, and the client needs nothing more from the new entry. */
  releaseEntry(): void {
    this.#store.release(this.entry)
    this.entry = 0
  }

  /** Once the expired entry can no longer be served for this request. */
  releaseStale(): void {
    this.staleStore.release(this.stale)
    this.stale = 0
  }

  /** Exactly once. If nothing was stored, one of the waiting requests takes over. */
  close(): void {
    this.onDisk?.close()
    if (this.isStoring) this.#abandonEntry()
    else if (this.#isLongPoll) this.pass(false)
    if (this.claim !== 0) this.#dropClaim()
    this.releaseEntry()
    this.releaseStale()
    this.request.release()
  }
}

function statusLineOf({ status, buffer, reasonStart, reasonEnd }: Head): string {
  return `HTTP/1.1 ${status} ${buffer.toString('latin1', reasonStart, reasonEnd)}\r\n`
}

function listOf(value = ''): string[] {
  return value.split(/[ \t,]+/).filter((item) => item !== '')
}

/** A stored response needs a Date (RFC 9110 §6.6.1). @returns undefined: the head is too large */
function pack(statusLine: string, fields: readonly FieldLine[]): Buffer | undefined {
  const date = valueOf(fields, 'date') === undefined ? `Date: ${new Date().toUTCString()}\r\n` : ''
  const text = ascii(`${statusLine}${fields.map(({ line }) => line).join('')}${date}\r\n`)
  return scratchHead.parseResponse(text, 0, text.length, maxFields) === 0 ? packHead(scratchHead) : undefined
}
