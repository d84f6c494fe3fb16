/** An exchange as the host of its scripts. */
import type { FilterContext, FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { PoolRuntime } from '../../../traffic/proxy/pool/pool.ts'
import { isNormal, normalize, pathEndOf } from '../../../traffic/proxy/route/path.ts'
import { mapsOf } from '../../../traffic/proxy/runtime/maps.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import type { ScriptHost, ScriptResponse, ScriptSubrequest } from '../engine/host.ts'
import { scriptLimits } from '../limits.ts'
import { addToCounter } from './channel.ts'
import { sendSubrequest } from './fetch.ts'
import { HeadFields } from './head-fields.ts'
import { RequestText } from './request-text.ts'
import type { WorkerScripts } from './worker-scripts.ts'

export class ExchangeHost implements ScriptHost {
  context: FilterContext
  readonly requestHeaders: HeadFields
  /** Set before `onResponse`. */
  responseHeaders!: HeadFields
  /** The request has caused an exception. If the script then fails, the client gets this error and no alarm is raised. */
  clientError: ErrorCode | undefined = undefined
  /** Set once a script asks for the request body. */
  body: RequestText | undefined = undefined
  readonly #exchange: FilterExchange
  readonly #worker: WorkerScripts
  #newPath: string | undefined
  #newSearch: string | undefined
  #newAuthority: string | undefined

  constructor(context: FilterContext, worker: WorkerScripts, exchange: FilterExchange, head: Head) {
    this.context = context
    this.#worker = worker
    this.#exchange = exchange
    this.requestHeaders = new HeadFields(head, exchange.client, context.listener.plan.spiffeHeaders)
  }

  chargeTime(elapsedMs: number): void {
    this.#worker.cpu.charge(this.#exchange.client, elapsedMs)
  }

  get method(): string {
    const { buffer, start, methodEnd } = this.requestHeaders.head
    return buffer.toString('latin1', start, methodEnd)
  }
  get scheme(): string {
    return this.#exchange.client.secure ? 'https' : 'http'
  }
  get clientAddress(): string {
    return String.fromCharCode(...this.#exchange.client.address)
  }
  get clientPort(): number {
    return this.#exchange.client.connection.endpoints.sourcePort
  }
  get tlsVersion(): string {
    return this.#exchange.client.connection.tls?.version ?? ''
  }
  get listener(): string {
    return this.context.listener.plan.name
  }
  get route(): string {
    return this.context.route?.name ?? ''
  }
  get status(): number {
    return this.responseHeaders.head.status
  }
  set status(status: number) {
    this.responseHeaders.head.setStatus(status)
  }

  get authority(): string {
    const { buffer, hostStart, hostEnd } = this.requestHeaders.head
    return this.#newAuthority ?? buffer.toString('latin1', hostStart, hostEnd)
  }
  set authority(authority: string) {
    if (authority !== this.authority) this.#newAuthority = authority
  }

  get query(): string {
    this.requestHeaders.use.usesQuery = true
    return this.#search().slice(1)
  }
  set query(query: string) {
    if (query !== this.query) this.#newSearch = query && `?${query}`
  }

  /** The query with its question mark. */
  #search(): string {
    const { buffer, targetStart, targetEnd } = this.requestHeaders.head
    return this.#newSearch ?? buffer.toString('latin1', pathEndOf(buffer, targetStart, targetEnd), targetEnd)
  }

  get path(): string {
    const raw = this.#rawPath()
    const mode = this.context.listener.plan.normalizePath
    if (mode === 'off' || isNormal(raw, 0, raw.length)) return raw.toString('latin1')
    const normal = Buffer.allocUnsafe(raw.length)
    const length = normalize(raw, 0, raw.length, normal, mode === 'forward')
    if (length >= 0) return normal.toString('latin1', 0, length)
    this.clientError = 'bad-request'
    throw new Error('the path is ambiguous')
  }
  set path(path: string) {
    if (path !== this.#rawPath().toString('latin1')) this.#newPath = path
  }

  get target(): string {
    this.requestHeaders.use.usesQuery = true
    return this.#rawPath().toString('latin1') + this.#search()
  }
  set target(target: string) {
    this.requestHeaders.use.usesQuery = true
    const end = target.includes('?') ? target.indexOf('?') : target.length
    this.path = target.slice(0, end)
    if (target.slice(end) !== this.#search()) this.#newSearch = target.slice(end)
  }

  #rawPath(): Buffer {
    const { buffer, targetStart, targetEnd, targetEmpty } = this.requestHeaders.head
    if (this.#newPath !== undefined || targetEmpty) return ascii(this.#newPath ?? '/')
    return buffer.subarray(targetStart, pathEndOf(buffer, targetStart, targetEnd))
  }

  /** Where scripts have sent the request. Undefined: they have changed nothing. */
  newTarget(): { target: Buffer; host: Buffer | undefined } | undefined {
    if ((this.#newPath ?? this.#newSearch ?? this.#newAuthority) === undefined) return undefined
    const target = Buffer.concat([this.#rawPath(), ascii(this.#search())])
    const host = this.#newAuthority === undefined ? undefined : ascii(this.#newAuthority)
    return { target, host }
  }

  forgetNewTarget(): void {
    this.#newPath = this.#newSearch = this.#newAuthority = undefined
  }

  #pool(name: string): PoolRuntime {
    const pool = this.context.listener.pools.named(name)
    if (pool === undefined) throw new Error(`there is no pool named "${name}"`)
    return pool
  }

  usePool(name: string, member: string): void {
    const pool = this.#pool(name)
    const index = member === '' ? -1 : pool.plan.members.findIndex((one) => one.name === member)
    if (member !== '' && index < 0) throw new Error(`pool ${name} has no member named "${member}"`)
    this.#exchange.usePool(pool, index)
  }

  setPersistenceKey(key: string): void {
    this.#exchange.persistenceKey = key === '' ? undefined : Buffer.from(key)
  }

  members(name: string): { name: string; healthy: boolean }[] {
    const pool = this.#pool(name)
    const { shared } = this.context.runtime
    return pool.plan.members.map((member, index) => ({
      name: member.name,
      healthy: pool.keeps(index) && shared.health(member.slot) !== 'draining',
    }))
  }

  lookup(name: string, key: string): string | undefined {
    const map = mapsOf(this.context.runtime.channels).get(name)
    if (map === undefined) throw new Error(`there is no map named "${name}"`)
    return map.lookupText(key)
  }

  log(script: string, level: 'info' | 'warn' | 'error', text: string): void {
    const report = this.#worker.reportOf(script)
    if (report.logs.length < scriptLimits.logLinesPerSecond) report.logs.push({ level, text })
    else report.droppedLogs++
  }

  count(script: string, name: string, amount: number): void {
    addToCounter(this.#worker.reportOf(script).counters, name, amount)
  }

  readBody(maxBytes: number, done: (result: string | Error) => void): void {
    if (this.#exchange.isGrpc) throw new Error('the body of a gRPC call cannot be read')
    this.body ??= new RequestText(this.#exchange, this.#worker)
    this.body.read(maxBytes, (result) => {
      if (result instanceof RangeError) this.clientError = 'body-too-large'
      done(result)
    })
  }

  fetch(request: ScriptSubrequest, done: (result: ScriptResponse | Error) => void): void {
    sendSubrequest(this.context, this.#exchange, this.#pool(request.pool), request, done)
  }
}
