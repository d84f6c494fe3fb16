/** Sets the persistence cookie on a response, or learns or prefixes the application's. `Attempts` reads requests. */
import { ExchangeSlot } from '../http/exchange-slot.ts'
import type { FilterExchange, FilterFactory } from '../http/filter.ts'
import type { Head } from '../http/message/head.ts'
import { hashValueOf } from '../http/variables.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import { Stick } from '../pool/stick.ts'
import { keepCookiePrivate } from './private-cookie.ts'

/** What `chooseFromSplit` leaves for the response. */
const earlyChoice = new ExchangeSlot<{
  readonly leftPools: number
  readonly needsCookie: boolean
  readonly key: number
  readonly host: string
}>()
const unknownClient = new Stick()
const nobody: readonly number[] = []

/**
 * Fixes the pool of a split for a filter that may serve that pool's response itself. A new client becomes the pool's
 * even then, or it would get a page of one version and the scripts of another.
 */
export function chooseFromSplit(exchange: FilterExchange, head: Head): void {
  const pool = exchange.choosePool(head)
  if (pool === undefined) return
  exchange.usePool(pool)
  const { leftPools, action } = exchange
  const stick = action.split!.newClient
  const key = stick === undefined ? 0 : balancingKey(exchange, pool, head)
  if (stick?.keyed === true && stick.named < 0) {
    const { seeds } = pool.persistence!
    const index = nextMember(pool, seeds === undefined ? key : stick.low, seeds)
    if (index >= 0) pool.persistence!.chosen(stick, index)
  }
  const needsCookie = stick !== undefined && pool.plan.persistence!.type === 'cookie'
  if (needsCookie || leftPools !== 0)
    earlyChoice.set(exchange, { leftPools, needsCookie, key, host: action.split!.host })
}

function balancingKey(exchange: FilterExchange, pool: PoolRuntime, head: Head): number {
  const { persistenceKey, client } = exchange
  if (persistenceKey !== undefined) return pool.keyOfAddress(persistenceKey)
  return hashValueOf(exchange, pool, head) ?? pool.keyOf(head, head.buffer, client.address)
}

/** The member that the pool would give a new client; -1: none. */
function nextMember(pool: PoolRuntime, key: number, seeds?: readonly number[]): number {
  const index = pool.pick(nobody, key, seeds)
  if (index >= 0) pool.release(index)
  return index
}

export const stickyCookie: FilterFactory = ({ pools, hasOtherPools }) => {
  if (hasOtherPools !== true && !pools.some(({ plan }) => plan.persistence?.type.endsWith('cookie'))) return undefined
  return {
    onResponseHead(exchange, head) {
      const { attempts, client, served, member, action } = exchange
      const { addedLength } = head
      const early = earlyChoice.get(exchange)
      const leftPools = early?.leftPools ?? (served ? 0 : exchange.leftPools)
      const host = early?.host ?? attempts.stick?.host ?? ''
      if (leftPools !== 0)
        action.split!.expireCookies(leftPools, attempts.pool ?? exchange.chosenPool!, head, client.secure, host)
      if (!served) attempts.pool!.persistence?.onResponse(attempts.stick!, attempts.index, head, client.secure)
      // The cache serves a revalidated response with the cookies of the member's 304.
      else if (
        member >= 0 &&
        (early?.needsCookie === true || attempts.pool?.plan.persistence?.type === 'prefix-cookie')
      )
        attempts.pool?.persistence?.onResponse(attempts.stick!, member, head, client.secure)
      else if (early?.needsCookie === true) {
        const pool = exchange.chosenPool!
        const index = nextMember(pool, early.key)
        unknownClient.host = host
        if (index >= 0) pool.persistence!.onResponse(unknownClient, index, head, client.secure)
      }
      // A prefixed cookie is the application's, and so is the decision to share it.
      if (head.addedLength > addedLength && attempts.pool?.plan.persistence?.type !== 'prefix-cookie')
        keepCookiePrivate(head)
    },
  }
}
