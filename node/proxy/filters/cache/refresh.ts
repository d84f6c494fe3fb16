/** Fetches a response in the background: for `stale-while-revalidate`, and for the whole body after a range request. */
import type { Exchange } from '../../http/exchange.ts'
import { Subrequest } from '../../http/subrequest.ts'
import type { Fill } from './fill.ts'
import { conditionNames } from './policy/conditions.ts'
import { isServerFailure } from './policy/freshness.ts'

/** Per worker. */
const maxRefreshes = 64
const timeoutMs = 60_000

/** Takes over the fill, and closes it. */
export function refresh(exchange: Exchange, fill: Fill): void {
  const { cache, rules, client } = fill.origin
  const pool = cache.refreshes < maxRefreshes ? exchange.action.choose(client.address, exchange) : undefined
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
      if (!last && !fill.isStoring) stop()
    },
    onData(bytes, start, to) {
      if (!fill.append(bytes, start, to)) stop()
    },
    onEnd(code, hadTrailers) {
      if (code === '' && hadTrailers !== true) fill.commit()
      else fill.pass(code !== '')
      end()
    },
  })
  const head = fill.request.retain()
  head.removeAll(conditionNames.range)
  head.removeAll(conditionNames.ifRange)
  fill.setConditions(head)
  if (rules.context.listener.plan.via) head.via = rules.context.runtime.viaFor(head)
  cache.refreshes++
  if (subrequest.send(pool, head, { timeoutMs }) !== '') end()
  head.release()
}
