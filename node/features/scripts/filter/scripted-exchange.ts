/** Takes one exchange through its scripts, and applies their outcome. It lasts when the route is selected again. */
import { removeTrailers } from '../../../traffic/proxy/filters/core/trailers.ts'
import {
  Verdict,
  type BodyFilter,
  type FilterContext,
  type FilterExchange,
} from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { localReply, type LocalReply } from '../../../traffic/proxy/http/message/errors.ts'
import { Method, type Head } from '../../../traffic/proxy/http/message/head.ts'
import type { BodyStream } from '../../../traffic/proxy/http/stream.ts'
import type { WorkTicket } from '../../../traffic/proxy/runtime/work-queue.ts'
import type { FilterRule } from '../../../traffic/proxy/telemetry/refusal-record.ts'
import type { ScriptFailure, ScriptResponse } from '../engine/host.ts'
import { ScriptRun } from '../engine/run.ts'
import { failureMessage } from './channel.ts'
import { ExchangeHost } from './exchange-host.ts'
import { scriptUse } from './exports.ts'
import { HeadFields, linesOf } from './head-fields.ts'
import { HeldBody } from './held-body.ts'
import { ResponseText } from './response-text.ts'
import type { WorkerScripts } from './worker-scripts.ts'
import { errorPagesOf } from '../../../traffic/proxy/http/error-pages.ts'

/** The scripts of one route, in order. */
export interface RouteScripts {
  readonly context: FilterContext
  readonly worker: WorkerScripts
  readonly names: readonly string[]
  /** One for each name. */
  readonly rules: readonly FilterRule[]
}

export class ScriptedExchange {
  /** Set if a script transforms the response body. */
  responseText: ResponseText | undefined = undefined
  readonly #exchange: FilterExchange
  readonly #host: ExchangeHost
  readonly #runs: ScriptRun[] = []
  readonly #rules: FilterRule[] = []
  #route: RouteScripts
  /** The next head has the target that scripts have set. */
  #isMoved = false
  /** A copy of the request head, for `onResponse`. */
  #retained: Head | undefined
  /** Set while the request waits for its client's turn. */
  #ticket: WorkTicket | undefined

  constructor(route: RouteScripts, exchange: FilterExchange, head: Head) {
    this.#route = route
    this.#exchange = exchange
    this.#host = new ExchangeHost(route.context, route.worker, exchange, head)
  }

  /** Runs a route's scripts when it is the client's turn. @returns one of `Verdict` */
  enterRoute(route: RouteScripts, head: Head): number {
    const { client } = this.#exchange
    if (this.#runs.length > 0 || !route.worker.cpu.mustWait(client)) return this.#onRequest(route, head)
    this.#host.requestHeaders.head = this.#exchange.retainHead(head)
    const { queue } = route.worker.cpu
    const start = (): void => {
      this.#stopWaiting()
      this.#continue()
    }
    this.#ticket = queue.enter({ start, evict: () => this.#exchange.fail('resource-limit') }, client.addressText)
    queue.wait(this.#ticket)
    return Verdict.pause
  }

  #stopWaiting(): void {
    if (this.#ticket !== undefined) this.#route.worker.cpu.queue.leave(this.#ticket)
    this.#ticket = undefined
  }

  /** Runs those of a route's scripts that have not seen the request yet. @returns one of `Verdict` */
  #onRequest(route: RouteScripts, head: Head): number {
    const host = this.#host
    const { names, worker } = (this.#route = route)
    if (this.#isMoved) host.forgetNewTarget()
    this.#isMoved = false
    host.context = route.context
    host.requestHeaders.head = head
    for (let i = 0; i < names.length; i++) {
      const name = names[i]!
      if (this.#runs.length > 0 && this.#runs.some(({ script }) => script.name === name)) continue
      const run = new ScriptRun(worker.get(name), host)
      this.#runs.push(run)
      this.#rules.push(route.rules[i]!)
      worker.reportOf(name).calls++
      if (!run.onRequest(() => this.#resume(run))) {
        host.requestHeaders.head = this.#exchange.retainHead(head)
        return Verdict.pause
      }
      if (this.#endsExchange(run)) return Verdict.replied
    }
    host.body?.release()
    scriptUse.set(this.#exchange, host.requestHeaders.use)
    const moved = host.newTarget()
    if (this.#runs.some(hasOnResponse)) host.requestHeaders.head = this.#retained = head.retain()
    if (moved === undefined) return Verdict.continue
    this.#isMoved = host.requestHeaders.use.changesUrl = true
    return this.#exchange.reroute(head, moved.target, moved.host)
  }

  #resume(run: ScriptRun): void {
    if (!this.#endsExchange(run)) this.#continue()
  }

  #continue(): void {
    const exchange = this.#exchange
    if (this.#onRequest(this.#route, this.#host.requestHeaders.head) === Verdict.continue) exchange.resume(exchange.id)
  }

  /** Removes the client's trailers that have the name of a header which a script has set or deleted. */
  trailerFilter(head: Head, next: BodyStream): BodyFilter | undefined {
    const edited = this.#host.requestHeaders.use.editedHeaders
    return edited && removeTrailers(Array.from(edited, (name) => ascii(name)))(this.#exchange, head, next)
  }

  onResponse(head: Head): void {
    if (this.#retained === undefined) return
    const fields = (this.#host.responseHeaders = new HeadFields(head))
    const runs = this.#runs.filter(hasOnResponse).toReversed()
    for (const run of runs) {
      run.onResponse()
      if (run.failure !== undefined || run.reply !== undefined) return void this.#endsExchange(run)
    }
    const transforming = runs.filter(({ transformLimit }) => transformLimit > 0)
    if (transforming.length > 0 && head.status !== 101) this.#prepareTransform(transforming, fields)
  }

  #prepareTransform(runs: readonly ScriptRun[], fields: HeadFields): void {
    const maxBytes = Math.min(...runs.map(({ transformLimit }) => transformLimit))
    const reset = (run: ScriptRun, failure: ScriptFailure): undefined => {
      this.#record(run, failure)
      this.#exchange.fail('script-failed')
    }
    const held = new HeldBody(this.#route.worker.reservation(this.#exchange), maxBytes)
    this.responseText = new ResponseText(held, maxBytes, {
      fail: (cause) => reset(runs[0]!, { cause, line: 0, column: 0 }),
      transform(text) {
        for (const run of runs) {
          text = run.transformText(text) ?? ''
          if (run.failure !== undefined) return reset(run, run.failure)
        }
        return text
      },
    })
    const cause = this.responseText.prepare(fields)
    if (cause !== '') {
      runs[0]!.finish({ cause, line: 0, column: 0 })
      this.#endsExchange(runs[0]!)
    } else if (this.#exchange.method === Method.head) fields.delete('content-length')
  }

  /** Replies if the script has failed or responded. @returns whether it has */
  #endsExchange(run: ScriptRun): boolean {
    const { failure, reply } = run
    const code = this.#host.clientError ?? 'script-failed'
    this.#host.clientError = undefined
    if (failure === undefined && reply === undefined) return false
    const exchange = this.#exchange
    exchange.trail.explain(
      this.#rules[this.#runs.indexOf(run)]!,
      failure && (() => failureMessage(run.script.name, failure)),
    )
    if (failure === undefined) exchange.reply(localReplyOf(reply!))
    else {
      if (code === 'script-failed') this.#record(run, failure)
      exchange.reply(errorPagesOf(this.#route.context).responseFor(code)!, code)
    }
    return true
  }

  #record({ script }: ScriptRun, failure: ScriptFailure): void {
    const report = this.#route.worker.reportOf(script.name)
    report.failures++
    report.lastFailure = failure
  }

  end(): void {
    this.#stopWaiting()
    for (const run of this.#runs) run.end()
    this.#host.body?.release()
    this.responseText?.held.take()
    this.#retained?.release()
    this.#retained = undefined
  }
}

const hasOnResponse = (run: ScriptRun): boolean => run.hasOnResponse

function localReplyOf({ status, headers, body }: ScriptResponse): LocalReply {
  const needsType = body !== '' && !headers.some(([name]) => name === 'content-type')
  return localReply(status, needsType ? 'text/plain; charset=utf-8' : '', body, linesOf(headers))
}
