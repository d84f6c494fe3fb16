/** Counts hits, misses and saved bytes for the route of a finished request. */
import { Saving } from '../../../observe/traffic/route-totals.ts'
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import type { FilterContext, ObservedExchange } from '../../../traffic/proxy/http/filter.ts'
import { Method } from '../../../traffic/proxy/http/message/head.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'

/** By how many bytes the compressed form that is served is smaller than its source. */
export const savedByVariant = new ExchangeSlot<number>()

/** @param wasForwarded the cache had no fresh response, but may have served a stale or revalidated one */
export function countForRoute(
  { route, runtime }: FilterContext,
  exchange: ObservedExchange,
  code: ErrorCode | '',
  wasForwarded: boolean,
): void {
  if (route === undefined) return
  const { traffic } = runtime.shared
  if (!exchange.served) {
    if (wasForwarded) traffic.addSaving(route.slot, Saving.cacheMisses, 1)
    return
  }
  traffic.addSaving(route.slot, Saving.cacheHits, 1)
  traffic.addSaving(route.slot, Saving.cacheBytes, exchange.bytesOut)
  const savedBytes = savedByVariant.get(exchange) ?? 0
  const hasSentBody = code === '' && exchange.method === Method.get && exchange.status !== 304
  if (savedBytes > 0 && hasSentBody) traffic.addSaving(route.slot, Saving.compressionBytes, savedBytes)
}
