/** The code of all filters. `filter-order.ts` has their order. */
import type { ChainEntry } from '../traffic/proxy/http/filter.ts'
import type { ConnectionFilter } from '../traffic/proxy/runtime/connection-filter.ts'
import type { Preload } from '../traffic/proxy/runtime/preload.ts'
import { bannedClients } from './abuse/filter/ban-list.ts'
import { ban } from './abuse/filter/ban.ts'
import { challenge } from './abuse/filter/challenge.ts'
import { access } from './access/filter/access.ts'
import { altSvc } from '../traffic/proxy/filters/alt-svc.ts'
import { auth } from './auth/filter/auth.ts'
import { cors } from './cors/filter/cors.ts'
import { directoryPassword } from './auth/filter/directory-password.ts'
import { forgedHeaders } from './auth/filter/forged-headers.ts'
import { identityHeaders } from './auth/filter/identity-headers.ts'
import { cache } from './cache/filter/cache.ts'
import { cacheWarming } from './cache/filter/warming/warming.ts'
import { checkedHeaders } from '../traffic/proxy/filters/checked-headers.ts'
import { compression } from './compression/filter/compression.ts'
import { restoreEntityTags } from './compression/filter/entity-tags.ts'
import { geo } from './geo/filter/geo.ts'
import { loginEndpoints } from './login/filter/endpoints.ts'
import { loginGuards } from './login/filter/guards.ts'
import { maintenance } from './sites/filter/maintenance.ts'
import { poolMap } from './maps/filter/pool-map.ts'
import { waf } from './waf/filter/waf.ts'
import { webdav } from '../traffic/proxy/filters/webdav/webdav.ts'
import { removeHeaders, responseHeaderValues, setHeaders } from '../traffic/proxy/filters/header-edits.ts'
import { logRequestFields, logResponseFields } from '../traffic/proxy/filters/log-fields.ts'
import { mirror } from '../traffic/proxy/filters/mirror.ts'
import { rateLimit } from '../traffic/proxy/filters/rate-limit.ts'
import { redirect, redirectAfterRules, respond } from '../traffic/proxy/filters/redirect.ts'
import {
  listenerRuleRedirect,
  listenerRuleResponse,
  routeRules,
  ruleHeaders,
} from '../traffic/proxy/filters/request-rules.ts'
import { replace } from './replace/filter/replace.ts'
import { requestBuffering } from './buffering/filter/buffering.ts'
import { responseRate } from './bandwidth/filter/response-rate.ts'
import { requestId } from '../traffic/proxy/filters/request-id.ts'
import { responseRules } from '../traffic/proxy/filters/response-rules.ts'
import { rewriteResponse } from '../traffic/proxy/filters/response-rewrite.ts'
import { rewrite } from '../traffic/proxy/filters/rewrite.ts'
import { rewriteLast } from '../traffic/proxy/filters/rewrite-last.ts'
import { preloadScriptEngine, scriptResponses, scripts } from './scripts/filter/scripts.ts'
import { spans } from './tracing/filter/spans.ts'
import { spiffe, spiffeHeaders, spiffeSessions } from './spiffe/filter/spiffe.ts'
import { fallbackCaching } from './static/filter/fallback.ts'
import { staticFiles } from './static/filter/static.ts'
import { stickyCookie } from '../traffic/proxy/filters/sticky-cookie.ts'
import { deny } from '../traffic/proxy/filters/deny.ts'
import { perOwner } from '../traffic/proxy/filters/core/layers.ts'
import { filterOrder, type ChainPosition } from './filter-order.ts'

export const connectionFilters: readonly ConnectionFilter[] = [bannedClients, spiffeSessions]

export const preloads: readonly Preload[] = [preloadScriptEngine]

/** `perOwner` makes a guard once for each of its settings. The other guards combine their settings themselves. */
export const filtersByName = {
  access: perOwner('access', access),
  altSvc,
  auth: auth(loginGuards),
  ban,
  cache,
  cacheWarming,
  challenge: perOwner('challenge', challenge),
  checkedHeaders,
  compression,
  cors,
  deny: perOwner('deny', deny),
  directoryPassword,
  forgedHeaders,
  fallbackCaching,
  geo: perOwner('geo', geo),
  identityHeaders,
  listenerRuleRedirect,
  listenerRuleResponse,
  loginEndpoints,
  logRequestFields,
  logResponseFields,
  maintenance: perOwner('maintenance', maintenance),
  mirror,
  poolMap,
  rateLimit,
  redirect,
  redirectAfterRules,
  removeHeaders,
  replace,
  requestBuffering,
  requestId,
  respond,
  responseHeaderValues,
  responseRate,
  responseRules,
  restoreEntityTags,
  rewrite,
  rewriteLast,
  rewriteResponse,
  routeRules,
  ruleHeaders,
  scriptResponses,
  scripts,
  setHeaders,
  spans,
  spiffe: perOwner('spiffe', spiffe),
  spiffeHeaders,
  static: staticFiles,
  stickyCookie,
  waf,
  webdav,
} satisfies Record<ChainPosition, ChainEntry>

export const filters: readonly ChainEntry[] = filterOrder.map((name) => filtersByName[name])
