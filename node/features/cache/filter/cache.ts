/** The cache filter: decides for each request whether it is served, waits for another request, or goes to a member. */
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import { Verdict, type Filter, type FilterExchange, type FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { isNodeTest } from '../../../traffic/proxy/http/member-question.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { Method, type Head } from '../../../traffic/proxy/http/message/head.ts'
import type { Peer } from '../../../traffic/proxy/http/stream.ts'
import { ruleOf } from '../../../traffic/proxy/filters/core/rule.ts'
import { settingsOf } from '../../../traffic/proxy/filters/core/settings.ts'
import { chooseFromSplit } from '../../../traffic/proxy/filters/sticky-cookie.ts'
import { forwardedStatus, servedStatus } from './cache-status.ts'
import { chooseEncoded } from './compressed-variants.ts'
import { lookUpOnDisk, OnDisk, type Retry } from './disk-lookup.ts'
import { DiskResponse } from './disk-response.ts'
import { Fill, type Origin } from './fill.ts'
import { Follower, mayFollow } from './follower.ts'
import { Miss, type Participation } from './forwarded.ts'
import { additionsOf, identifiedClients } from './identity.ts'
import { Invalidation, isUnsafe, urlFormsOf } from './invalidation.ts'
import { parseCacheControl } from './policy/directives.ts'
import { refresh } from './refresh.ts'
import { countForRoute } from './route-counts.ts'
import { rulesOf, type CacheRules } from './rules.ts'
import { Counter } from './store/blocks.ts'
import { Time } from './store/entries.ts'
import { waitLimitMs, type Waited } from './wait-limit.ts'
import { holderOf, type WorkerCache } from './worker-cache.ts'
import { asArrived } from '../../../traffic/proxy/http/message/retarget.ts'
import { ownRuleEffects, ruleEffectsOf } from './rule-effects.ts'

const slot = new ExchangeSlot<Participation>()
const bypassed: Participation = { onResponseHead: (head) => head.addLines(forwardedStatus.bypass) }
const busy: Participation = { onResponseHead: (head) => head.addLines(forwardedStatus.busy) }
const otherMethod: Participation = { onResponseHead: (head) => head.addLines(forwardedStatus.method) }

const authorization = ascii('authorization')
const cacheControl = ascii('cache-control')
/** Conditions that only a member can evaluate, and fields that may override the method or URL of a GET. */
const bypassNames = [
  'if-match',
  'if-unmodified-since',
  'x-http-method-override',
  'x-http-method',
  'x-method-override',
  'x-original-url',
  'x-rewrite-url',
].map(ascii)

const responseHooks: Filter = {
  replaceResponse: (exchange, head) => slot.get(exchange)?.replaceResponse?.(head),
  replaceFailure: (exchange) => slot.get(exchange)?.replaceFailure?.(),
  onResponseHead: (exchange, head) => slot.get(exchange)?.onResponseHead?.(head),
  responseBody: (exchange, _head, next) => slot.get(exchange)?.responseBody?.(next),
}

export const cache: FilterFactory = (context) => {
  const forms = urlFormsOf(context.listener.plan)
  if (forms.length === 0 || (context.pools.length === 0 && context.hasOtherPools !== true)) return undefined
  const holder = holderOf(context.runtime)
  const settings = settingsOf(context, 'cache')
  const rules = settings === undefined ? undefined : rulesOf(context, settings)
  const effects = ownRuleEffects(context)
  const keyedRequest = (exchange: FilterExchange, head: Head): Head =>
    ruleEffectsOf(exchange, effects)?.changesUrl === true ? asArrived(head) : head
  const onRequestHead = (exchange: FilterExchange, head: Head): number => {
    const { current } = holder
    if (current === undefined) return Verdict.continue
    const isRead = head.method === Method.get || head.method === Method.head
    if (isUnsafe(head.method) && !head.grpc)
      slot.set(
        exchange,
        new Invalidation(current, keyedRequest(exchange, head), forms, rules && forwardedStatus.method),
      )
    else if (rules !== undefined && isRead && mayUseCache(exchange, head, rules))
      return lookUp(exchange, head, current, rules, undefined)
    else if (rules !== undefined) slot.set(exchange, isRead ? bypassed : otherMethod)
    if (rules !== undefined) current.store.blocks.count(Counter.bypasses)
    return Verdict.continue
  }
  if (rules === undefined) return { onRequestHead, onResponseHead: responseHooks.onResponseHead! }
  return {
    rules: [ruleOf(context, 'cache')],
    onRequestHead,
    ...responseHooks,
    onFinish(exchange, code) {
      const participation = slot.get(exchange)
      participation?.onFinish?.(code)
      countForRoute(context, exchange, code, participation instanceof Miss)
    },
  }
}

function isAuthenticated({ client, earlierRoutes }: FilterExchange, head: Head, rules: CacheRules): boolean {
  for (const route of earlierRoutes) if (identifiedClients(rules.context.listener.plan, route)) return true
  if (client.certificateFields !== undefined || client.connection.tls?.clientCertificate !== undefined) return true
  return rules.authenticates || head.find(authorization) >= 0
}

function mayUseCache(exchange: FilterExchange, head: Head, rules: CacheRules): boolean {
  if (exchange.hasBody || head.upgrade || head.grpc || head.signsIn) return false
  if (!rules.allowAuthenticated && isAuthenticated(exchange, head, rules)) return false
  // After an NTLM handshake, requests are authenticated by their connection alone.
  for (const pool of rules.context.pools) if (exchange.pinnedMember(pool) >= 0) return false
  if (
    exchange.chosenPool !== undefined &&
    (exchange.chosenMember >= 0 || exchange.pinnedMember(exchange.chosenPool) >= 0)
  )
    return false
  for (const name of bypassNames) if (head.findAnySpelling(name) >= 0) return false
  return !isNodeTest(head, rules.context.runtime)
}

/** @param waited undefined: the request has not waited. @returns one of `Verdict` */
function lookUp(
  exchange: FilterExchange,
  head: Head,
  cache: WorkerCache,
  rules: CacheRules,
  waited: Waited | undefined,
): number {
  const { store, key } = cache
  // The pools of a split may run different versions, so the choice comes first and is a part of the key.
  if (exchange.action.split !== undefined && exchange.chosenPool === undefined) chooseFromSplit(exchange, head)
  if (!key.build(head, exchange.client, rules, exchange.chosenPool?.plan.name, additionsOf(exchange, rules)))
    return bypass(exchange, cache, bypassed)
  const nowMs = store.nowMs()
  if (!store.lookup(key, nowMs, head.method === Method.get))
    return store.isBusy ? bypass(exchange, cache, busy) : onMiss(exchange, head, cache, rules, waited)
  store.blocks.count(Counter.hits)
  const isCollapsed = waited !== undefined && waited.onlyForDisk !== true
  if (isCollapsed) store.blocks.count(Counter.collapsed)
  if (cache.observer !== undefined && nowMs >= cache.observer.dueMs && !isAuthenticated(exchange, head, rules))
    cache.observer.sample(exchange, head, cache, rules)
  const { compressor } = rules
  const entry =
    compressor === undefined ? store.stored : chooseEncoded(exchange, cache, compressor, store.stored, nowMs)
  exchange.serve(cache.responses.open(entry, head, isCollapsed ? servedStatus.collapsed : servedStatus.hit, nowMs))
  return Verdict.replied
}

const lookUpAgain: Retry = (exchange, id, cache, rules, waited) => {
  const head = exchange.pausedHead(id)
  if (head !== undefined && lookUp(exchange, head, cache, rules, waited) === Verdict.continue) exchange.resume(id)
}

function bypass(exchange: FilterExchange, { store }: WorkerCache, participation: Participation): number {
  slot.set(exchange, participation)
  store.blocks.count(Counter.bypasses)
  return Verdict.continue
}

/** Goes on from the results of `Store.lookup`. */
function onMiss(
  exchange: FilterExchange,
  head: Head,
  cache: WorkerCache,
  rules: CacheRules,
  waited: Waited | undefined,
): number {
  const { store, disk } = cache
  const { pending, passes, entries } = store
  let { stored } = store
  let staleStore = store
  if (disk !== undefined && stored === 0 && (pending === 0 || !entries.hasHead(pending))) {
    stored = lookUpOnDisk(exchange, head, cache, rules, waited, lookUpAgain)
    if (stored === OnDisk.served) return Verdict.replied
    if (stored === OnDisk.paused) return Verdict.pause
    staleStore = disk.index
  }
  const nowMs = store.nowMs()
  if (additionsOf(exchange, rules)?.wholeQuery !== true) rules.query?.removeUnlisted(head)
  let { claim } = store
  if (claim !== 0 && forbidsStoring(head)) {
    store.discard(claim)
    claim = 0
  }
  const origin: Origin = {
    cache,
    rules,
    client: snapshotOf(exchange.client),
    pool: (exchange.chosenPool ?? rules.context.pools[0])?.plan.name ?? '',
    authenticated: isAuthenticated(exchange, head, rules),
  }

  if (stored !== 0 && staleStore.nowMs() < staleStore.entries.time(stored, Time.revalidateUntil)) {
    store.release(pending)
    if (claim !== 0) refresh(exchange, new Fill(origin, head, staleStore.pin(stored), claim, staleStore))
    store.blocks.count(Counter.stale)
    exchange.serve(
      staleStore === store
        ? cache.responses.open(stored, head, servedStatus.hit, nowMs)
        : new DiskResponse(exchange, rules, disk!, stored, head, servedStatus.diskHit),
    )
    return Verdict.replied
  }

  if (pending !== 0 && !passes && rules.lockMs > 0) {
    if (mayFollow(store, pending, head, nowMs)) {
      staleStore.release(stored)
      store.blocks.count(Counter.hits)
      store.blocks.count(Counter.collapsed)
      exchange.serve(new Follower(exchange, origin, head, pending))
      return Verdict.replied
    }
    if (waited?.timedOut !== true) entries.countArrival(pending)
    const limitMs = waitLimitMs(origin, head, staleStore.entries, stored, pending, waited)
    if (limitMs > 0) {
      staleStore.release(stored)
      wait(exchange, origin, pending, waited?.sinceMs ?? performance.now(), limitMs)
      return Verdict.pause
    }
  }

  store.release(pending)
  const fill = new Fill(origin, head, stored, claim, staleStore)
  // Where nothing is likely to be stored, the client keeps its chance of a 304 from the member.
  if (stored !== 0 || (claim !== 0 && !passes)) fill.setConditions(head)
  slot.set(exchange, new Miss(exchange, fill))
  return Verdict.continue
}

/** A refresh outlives its request, and the next request on a proxy's connection may be from another client. */
function snapshotOf({ connection, address, forwarded, port, secure, certificateFields, replaceForwarded }: Peer): Peer {
  return { connection, address, forwarded, port, secure, certificateFields, replaceForwarded }
}

function wait(
  exchange: FilterExchange,
  { cache, rules }: Origin,
  pending: number,
  sinceMs: number,
  limitMs: number,
): void {
  const { id } = exchange
  const onFinish = cache.waiting.add(pending, performance.now() + limitMs, (timedOut) =>
    lookUpAgain(exchange, id, cache, rules, { sinceMs, timedOut }),
  )
  slot.set(exchange, { onFinish })
}

/** RFC 9111 §5.2.1.5. The other request directives are ignored, so that clients cannot force load onto the members. */
function forbidsStoring(head: Head): boolean {
  for (let field = head.find(cacheControl); field >= 0; field = head.find(cacheControl, field + 1))
    if (parseCacheControl(head.valueAt(field)).has('no-store')) return true
  return false
}
