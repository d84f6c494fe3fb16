/**
 * Stores a response in the background: for `stale-while-revalidate`, for the whole body after a range request, and for
 * the requests that follow an entry whose own client has left.
 */
import type { FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { Upstream } from '../../../traffic/proxy/http/stream.ts'
import { Subrequest } from '../../../traffic/proxy/http/subrequest.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import type { Fill } from './fill.ts'
import { memberKeyOf } from './member-key.ts'
import { conditionNames } from './policy/conditions.ts'
import { isServerFailure } from './policy/freshness.ts'

/** Per worker. */
const maxRefreshes = 64
const timeoutsMs = { memory: 60_000, disk: 3_600_000 }

/** Takes over the fill, and closes it. */
export function refresh(exchange: FilterExchange, fill: Fill): void {
  const { cache, rules, client } = fill.origin
  const pool = cache.refreshes < maxRefreshes ? exchange.choosePool(fill.request) : undefined
  if (pool === undefined) return fill.close()
  const end = (): void => {
    cache.refreshes--
    fill.close()
  }
  const stop = (): void => {
    subrequest.cancel()
    end()
  }
  const subrequest = new Subrequest(rules.context, client, {
    onHead(head, last) {
      if (head.status === 304 && fill.revalidates) fill.renew(head)
      else if (isServerFailure(head.status)) fill.pass(true)
      else fill.begin(head)
      if (!last && !fill.wantsBody) stop()
    },
    onData(bytes, start, to) {
      if (fill.append(bytes, start, to)) return
      fill.releaseEntry()
      if (!fill.wantsBody) stop()
      else if (fill.onDisk!.waitForDisk(() => subrequest.resume())) subrequest.pause()
    },
    onEnd(code, hadTrailers) {
      endBody(fill, code, hadTrailers)
      end()
    },
  })
  const head = fill.request.retain()
  head.removeAll(conditionNames.range)
  head.removeAll(conditionNames.ifRange)
  fill.setConditions(head)
  if (rules.context.listener.plan.via) head.via = rules.context.runtime.viaFor(head)
  cache.refreshes++
  const timeoutMs = cache.disk === undefined ? timeoutsMs.memory : timeoutsMs.disk
  if (subrequest.send(pool, head, { timeoutMs, key: memberKeyOf(exchange, pool, head) }) !== '') end()
  head.release()
}

/** Reads the rest of a response for as long as the entry is followed. @returns whether it took over the fill */
export function adopt(exchange: FilterExchange, upstream: Upstream, fill: Fill): boolean {
  const subrequest = new Subrequest(fill.origin.rules.context, exchange.client, {
    onData(bytes, start, end) {
      if (fill.isFollowed && fill.append(bytes, start, end)) return
      subrequest.cancel()
      fill.close()
    },
    onEnd(code, hadTrailers) {
      endBody(fill, code, hadTrailers)
      fill.close()
    },
  })
  return subrequest.adopt(upstream, exchange.attempts, exchange.action.serverIdleMs)
}

function endBody(fill: Fill, code: ErrorCode | '', hadTrailers = false): void {
  if (code !== '') fill.pass(true)
  else if (hadTrailers) fill.endWithTrailers()
  else fill.commit()
}
