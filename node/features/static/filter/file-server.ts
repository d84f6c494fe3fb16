/** Finds the file for each request of one route, and responds. A request waits only while an entry is loaded. */
import { extname } from 'node:path/posix'
import type { Message } from '../../../../messages/message.ts'
import { fieldRule } from '../../../traffic/proxy/filters/core/rule.ts'
import { Verdict, type FilterContext, type FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { localReply, type LocalReply } from '../../../traffic/proxy/http/message/errors.ts'
import { Method, type Head } from '../../../traffic/proxy/http/message/head.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import type { FilterRule } from '../../../traffic/proxy/telemetry/refusal-record.ts'
import { staticFilesMessages } from '../messages/en.ts'
import type { StaticSettings } from '../values.ts'
import { Result } from './channel.ts'
import { asksForPage, servesFallback } from './fallback.ts'
import { FileResponse, type Presentation } from './file-response.ts'
import { builtInTypes } from '../../../config/values/mime-types.ts'
import { OtherRoutes, type Access } from './other-routes.ts'
import {
  arrivedPathOf,
  directoryUrlOf,
  directPathOf,
  encodePath,
  filePathOf,
  hasDotFile,
  otherFormsOf,
  requestPathOf,
} from './paths.ts'
import { StaticFile, type Entry, type Root } from './root.ts'
import { pathOfStep, stepsOf, type Step } from './steps.ts'
import { GuardedPaths } from '../../../traffic/proxy/filters/core/guarded-paths.ts'
import { errorPagesOf } from '../../../traffic/proxy/http/error-pages.ts'
import { staticFile } from '../../../traffic/proxy/filters/response-rules.ts'

const moved = localReply(301, '', '')
const allowLine = ascii('Allow: GET, HEAD\r\n')
const noStore = 'Cache-Control: no-store\r\n'

/** The progress of one request. The paths are decoded; undefined: the request names no file. */
interface Search {
  readonly requestPath: string | undefined
  readonly filePath: string | undefined
  step: number
  foundDirectory: boolean
}

export class FileServer {
  readonly rule: FilterRule
  readonly #context: FilterContext
  readonly #settings: StaticSettings
  readonly #root: Root
  readonly #counters: Float64Array
  readonly #steps: readonly Step[]
  readonly #types: ReadonlyMap<string, string>
  readonly #otherRoutes: OtherRoutes
  readonly #guardedPaths: GuardedPaths | undefined
  readonly #asFile: Presentation
  readonly #asFallback: Presentation
  readonly #asMaintenance: Presentation
  readonly #hasPool: boolean
  /** A directory without an index file gets 403, unless the default lookups have somewhere else to go. */
  readonly #needsIndex: boolean
  /** The fallback is an HTML page, and not a stand-in such as a default image. */
  readonly #hasFallbackPage: boolean
  #notFound: LocalReply | undefined

  constructor(context: FilterContext, settings: StaticSettings, root: Root, counters: Float64Array) {
    const { archive, mimeTypes, maintenance, status = maintenance ? 503 : 200 } = settings
    this.rule = fieldRule(
      context,
      'route',
      'static',
      archive ? `archive: ${archive}` : `directory: ${settings.directory}`,
    )
    this.#context = context
    this.#settings = settings
    this.#root = root
    this.#counters = counters
    this.#steps = stepsOf(settings)
    this.#types = mimeTypes
      ? new Map([...builtInTypes, ...mimeTypes.map(({ extension, type }) => [extension, type] as const)])
      : builtInTypes
    const fallbackType = this.#types.get(
      extname(settings.fallback ?? '')
        .slice(1)
        .toLowerCase(),
    )
    this.#hasFallbackPage = fallbackType?.startsWith('text/html') === true
    this.#otherRoutes = new OtherRoutes(context)
    this.#guardedPaths = GuardedPaths.of(context)
    this.#hasPool = context.pools.length > 0 || Boolean(context.route!.poolMap)
    this.#needsIndex = settings.tryFiles !== undefined || (!this.#hasPool && settings.fallback === undefined)
    const retryAfter = context.pools[0]?.plan.health.maintenance?.retryAfter
    // The assets of a maintenance page have URLs of the application, so clients must not keep them.
    this.#asFile = { status: 200, lines: maintenance ? ascii(noStore) : undefined }
    const lines = ascii(retryAfter ? `${noStore}Retry-After: ${retryAfter}\r\n` : noStore)
    this.#asFallback = { status, lines: maintenance || status >= 500 ? lines : undefined }
    this.#asMaintenance = {
      status,
      lines: Buffer.concat([lines, ascii('X-Haechi-Error: maintenance\r\n')]),
      code: 'maintenance',
    }
  }

  /** @returns one of `Verdict` */
  onRequest(exchange: FilterExchange, head: Head): number {
    let filePath = filePathOf(head)
    let requestPath = filePath
    if (this.#context.route!.rewrite !== undefined) {
      requestPath = requestPathOf(exchange.action.matcher)
      // Routes read `;` and `\` in several ways, and a rewrite could combine two readings that no route has seen.
      if (requestPath === undefined || /[;\\]/.test(requestPath)) filePath = undefined
    }
    if (filePath !== undefined && !this.#settings.dotFiles && hasDotFile(filePath)) filePath = undefined
    return this.#search(exchange, head, { requestPath, filePath, step: 0, foundDirectory: false }, undefined)
  }

  /** @param loaded the entry for the current step, after a pause */
  #search(exchange: FilterExchange, head: Head, search: Search, loaded: Entry | undefined): number {
    for (; search.step < this.#steps.length; search.step++, loaded = undefined) {
      const step = this.#steps[search.step]!
      if (step.kind === 'index' && !search.foundDirectory) continue
      if (step.kind !== 'index' && search.foundDirectory && this.#needsIndex) break
      // With status 200, a client would take the page for the file that it has asked for.
      const isPage = step.kind === 'fallback' && this.#hasFallbackPage && this.#asFallback.status === 200
      if (isPage && !asksForPage(search.requestPath, head)) break
      const path = pathOfStep(step, search.filePath)
      if (path === undefined) continue
      const entry = loaded ?? this.#root.find(path)
      if (entry === undefined) return this.#wait(exchange, search, path)
      const verdict = this.#onEntry(exchange, head, search, entry)
      if (verdict !== undefined) return verdict
    }
    if (search.foundDirectory && this.#needsIndex)
      return this.#refuse(exchange, 'file-forbidden', staticFilesMessages.noIndex)
    if (this.#hasPool) {
      this.#counters[Result.pool]!++
      return Verdict.continue
    }
    this.#notFound ??= errorPagesOf(this.#context).withStatus('file-not-found', this.#settings.status ?? 404)
    return this.#refuse(exchange, 'file-not-found', staticFilesMessages.notFound, this.#notFound)
  }

  #wait(exchange: FilterExchange, search: Search, path: string): number {
    const { id } = exchange
    this.#root.load(path, (entry) => {
      const head = exchange.pausedHead(id)
      if (head !== undefined && this.#search(exchange, head, search, entry) === Verdict.continue) exchange.resume(id)
    })
    return Verdict.pause
  }

  /** @returns a verdict; undefined: the search continues */
  #onEntry(exchange: FilterExchange, head: Head, search: Search, entry: Entry): number | undefined {
    const step = this.#steps[search.step]!
    if (entry instanceof StaticFile)
      return step.kind === 'directory' ? undefined : this.#onFile(exchange, head, search, entry)
    if (entry instanceof Error)
      return this.#refuse(exchange, 'file-unavailable', () => staticFilesMessages.unavailable({ cause: entry.message }))
    if (entry === 'forbidden') return this.#refuse(exchange, 'file-forbidden', staticFilesMessages.unreadable)
    if (entry === 'missing' || step.kind !== 'directory') return undefined
    search.foundDirectory = true
    const rewriteAddsSlash = search.filePath!.endsWith('/') && this.#context.route!.rewrite?.prefix === undefined
    if (search.requestPath!.endsWith('/') || rewriteAddsSlash) return undefined
    this.#counters[Result.redirect]!++
    exchange.reply(moved, '', Buffer.from(`Location: ${directoryUrlOf(head, search.requestPath!)}\r\n`, 'latin1'))
    return Verdict.replied
  }

  #onFile(exchange: FilterExchange, head: Head, search: Search, file: StaticFile): number | undefined {
    const { kind, prefix, suffix } = this.#steps[search.step]!
    if (
      suffix !== undefined &&
      (suffix !== '' || file.hasOtherForms || file.facts.realPath !== prefix + search.filePath!)
    ) {
      const access = this.#isGuardedByRules(file, exchange, head, search)
        ? 'guarded'
        : this.#accessTo(file, exchange, head, search)
      if (access === 'guarded') return this.#refuse(exchange, 'file-forbidden', staticFilesMessages.guarded)
      if (access === 'hidden') return undefined
    }
    if (suffix !== undefined && prefix !== '' && this.#isGuardedBelow(prefix, file, exchange, head, search))
      return this.#refuse(exchange, 'file-forbidden', staticFilesMessages.guarded)
    if (this.#guardedPaths !== undefined && this.#isGuardedBySite(this.#guardedPaths, file, exchange, head, search))
      return this.#refuse(exchange, 'file-forbidden', staticFilesMessages.guarded)
    const presentation = kind === 'fallback' ? this.#fallbackPresentation() : this.#asFile
    if (presentation.status === 200 && head.method !== Method.get && head.method !== Method.head)
      return this.#settings.maintenance
        ? undefined
        : this.#refuse(exchange, 'method-not-allowed', staticFilesMessages.method)
    this.#counters[kind === 'fallback' ? Result.fallback : Result.file]!++
    if (kind === 'fallback' && this.#hasFallbackPage) servesFallback.set(exchange, true)
    const type = this.#types.get(file.extension) ?? this.#settings.defaultType
    const { route, listener } = this.#context
    if ((route!.responseRules ?? listener.plan.responseRules) !== undefined)
      staticFile.set(exchange, pathOfStep(this.#steps[search.step]!, search.filePath))
    exchange.serve(new FileResponse(exchange, head, file, type, presentation))
    return Verdict.replied
  }

  /** The same page is an error while the pool is merely down. */
  #fallbackPresentation(): Presentation {
    const isPlanned = this.#context.pools[0]?.current.plan.health.maintenance?.enabled === true
    return isPlanned ? this.#asMaintenance : this.#asFallback
  }

  /** Checks the name under which the file was found, and the name that links lead to, in each Unicode form. */
  #accessTo(file: StaticFile, exchange: FilterExchange, head: Head, search: Search): Access {
    const step = this.#steps[search.step]!
    const found = pathOfStep(step, search.filePath)!
    for (const name of new Set([found, file.facts.realPath])) {
      const path = directPathOf(name, search.requestPath!, step.prefix + search.filePath!)
      if (path === undefined) continue
      const isRespelled = name !== found && name.normalize() === found.normalize()
      for (const form of [path, ...otherFormsOf(path)]) {
        const access =
          isRespelled || form !== path
            ? this.#otherRoutes.accessToSpelling(form, exchange, head)
            : this.#otherRoutes.accessTo(form, exchange, head)
        if (access !== 'open') return access
      }
    }
    return 'open'
  }

  /** Whether the client would meet a guard if it asked for the file by name, before rules changed its request. */
  #isGuardedByRules(file: StaticFile, exchange: FilterExchange, head: Head, search: Search): boolean {
    if (head.beforeRules === undefined) return false
    const step = this.#steps[search.step]!
    const found = pathOfStep(step, search.filePath)!
    const known = head.originalTarget === undefined ? search.requestPath : arrivedPathOf(head)
    // Without the client's path, the name that it would use for a suffix or link cannot be checked.
    const asked = step.prefix + search.filePath!
    if (known === undefined && (found !== file.facts.realPath || (found !== asked && found.startsWith(asked))))
      return true
    const arrived = known ?? search.requestPath!
    return [...new Set([found, file.facts.realPath])]
      .flatMap((name) => directPathOf(name, arrived, asked) ?? [])
      .flatMap((path) => [path, ...otherFormsOf(path)])
      .some(
        (path) =>
          this.#otherRoutes.isGuardedByRules(path, exchange, head) ||
          (arrived !== search.requestPath &&
            this.#guardedPaths?.isGuarded(head, exchange.client, ascii(encodePath(path))) === true),
      )
  }

  /** An index name, a suffix or a fallback counts as a rewrite. A link does not keep the request's exceptions. */
  #isGuardedBySite(
    paths: GuardedPaths,
    file: StaticFile,
    { client }: FilterExchange,
    head: Head,
    { step, requestPath, filePath }: Search,
  ): boolean {
    const found = pathOfStep(this.#steps[step]!, filePath)!
    const { realPath } = file.facts
    if (found === filePath && realPath === found && !file.hasOtherForms) return false
    const isGuarded = (path: string | undefined, isLink: boolean): boolean =>
      path !== undefined &&
      [path, ...otherFormsOf(path)].some((form) =>
        paths.isGuarded(head, client, ascii(encodePath(form)), !isLink || form !== path),
      )
    return [...new Set([found, realPath])].some((name) => {
      const direct = filePath && requestPath && directPathOf(name, requestPath, filePath)
      return isGuarded(direct, name.normalize() !== found.normalize()) || (name !== direct && isGuarded(name, false))
    })
  }

  /** For a candidate such as `/cache$path`. A guard on all of `/cache` does not count: the candidate is meant to lead there. */
  #isGuardedBelow(prefix: string, file: StaticFile, exchange: FilterExchange, head: Head, search: Search): boolean {
    const isGuarded = (name: string): boolean => {
      const path = directPathOf(name, search.requestPath!, search.filePath!)
      return path !== undefined && this.#otherRoutes.accessTo(path, exchange, head) === 'guarded'
    }
    const name = pathOfStep(this.#steps[search.step]!, search.filePath)!
    return (
      [...new Set([name, file.facts.realPath].flatMap((one) => [one, ...otherFormsOf(one)]))].some(isGuarded) &&
      !isGuarded(`${prefix}/`)
    )
  }

  #refuse(exchange: FilterExchange, code: ErrorCode, detail: () => Message, reply?: LocalReply): number {
    this.#counters[code === 'file-unavailable' ? Result.failed : Result.refused]!++
    exchange.trail.explain(this.rule, detail)
    const lines = code === 'method-not-allowed' ? allowLine : undefined
    exchange.reply(reply ?? errorPagesOf(this.#context).responseFor(code)!, code, lines)
    return Verdict.replied
  }
}
