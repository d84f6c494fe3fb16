/** Validates queues, rate limits, access lists, request ids and trace headers, beyond what the schema checks. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { checkNetwork } from '../values/cidr.ts'
import type { ProblemList } from '../schema/complete.ts'
import { limitsOfLimits, type RateLimit } from '../schema/base/limits.ts'
import type { HeaderEdits } from '../schema/base/headers.ts'
import type { ExpandedDocument, Listener } from '../schema/document.ts'
import { checkConcurrencyLimits } from './concurrency-limit.ts'
import { proxyRequestHeaders } from './route.ts'
import { unknownName } from './wording.ts'
import { addressMessages } from '../../../messages/en/address.ts'
import { routesToCheck } from './changed-routes.ts'
import { perPart } from '../values/per-part.ts'
import { sitePartsWith } from '../schema/site-parts.ts'

/** Headers that already have a meaning, and therefore cannot carry the request id. */
const reserved: ReadonlySet<string> = new Set([
  ...proxyRequestHeaders,
  'via',
  'x-haechi-error',
  'cookie',
  'set-cookie',
  'authorization',
  'traceparent',
  'tracestate',
  'content-type',
  'date',
  'location',
])

/** The protocols whose listeners do not parse HTTP. */
const layer4: ReadonlySet<string> = new Set(['tcp', 'udp', 'tls-passthrough'])

const countRouteLimits = perPart(
  ({ routes }: Listener) => routes.filter(({ rateLimit }) => rateLimit !== undefined).length,
)

export function checkLimits(document: ExpandedDocument, out: ProblemList): void {
  checkQueues(document, out)
  checkConcurrencyLimits(document, out)
  const lists = new Set(document.accessLists?.map(({ name }) => name))
  let rateLimits = sitePartsWith(document, 'rateLimit').length
  for (const [index, listener] of document.listeners.entries()) {
    const field = `/listeners/${index}`
    checkListener(listener, lists, field, out)
    if (listener.connectionRateLimit !== undefined) rateLimits++
    if (listener.rateLimit !== undefined) {
      rateLimits++
      checkRateLimit(listener.rateLimit, `${field}/rateLimit`, !layer4.has(listener.protocol), out)
    }
    rateLimits += countRouteLimits(listener)
    for (const [position, route] of routesToCheck(listener, out)) {
      if (route.rateLimit === undefined) continue
      checkRateLimit(route.rateLimit, `${field}/routes/${position}/rateLimit`, !layer4.has(listener.protocol), out)
    }
  }
  if (rateLimits > limitsOfLimits.rateLimits) {
    out.add('/listeners', rulesMessages.tooManyRateLimits({ max: limitsOfLimits.rateLimits, count: rateLimits }))
  }
}

export function* checkAccessLists(document: ExpandedDocument, out: ProblemList): Steps {
  const seen = new Map<string, number>()
  let prefixes = 0
  for (const [index, list] of (document.accessLists ?? []).entries()) {
    const field = `/accessLists/${index}`
    const first = seen.get(list.name)
    if (first === undefined) seen.set(list.name, index)
    else
      out.add(
        `${field}/name`,
        rulesMessages.kindNameTaken({
          kind: rulesMessages.accessList(),
          name: list.name,
          field: `/accessLists/${first}`,
        }),
      )
    prefixes += list.prefixes.length
    if (out.unchanged.has(list)) continue
    for (let i = 0; i < list.prefixes.length && !out.full; i++) {
      if (i % 256 === 0) yield
      checkNetwork(list.prefixes[i]!, `${field}/prefixes/${i}`, out)
    }
  }
  if (prefixes > limitsOfLimits.prefixes) {
    out.add('/accessLists', rulesMessages.tooManyPrefixes({ max: limitsOfLimits.prefixes, count: prefixes }))
  }
}

/** Refuses a queue in a pool without any connection limit, because no request would ever wait in it. */
function checkQueues({ pools }: ExpandedDocument, out: ProblemList): void {
  for (const [index, { queue, maxConnections, members, discover = [] }] of pools.entries()) {
    if (
      queue === undefined ||
      maxConnections !== undefined ||
      members.length + discover.length === 0 ||
      [...members, ...discover].some((member) => (member.maxConnections ?? 0) > 0)
    )
      continue
    out.add(`/pools/${index}/queue`, rulesMessages.queueNeedsLimit())
  }
}

function checkListener(listener: Listener, lists: ReadonlySet<string>, field: string, out: ProblemList): void {
  for (const which of ['allow', 'deny'] as const) {
    for (const [position, name] of (listener[which] ?? []).entries()) {
      if (lists.has(name)) continue
      out.add(`${field}/${which}/${position}`, unknownName(rulesMessages.accessList(), name, lists))
    }
  }
  checkClientAddress(listener, lists, `${field}/clientAddress`, out)
  const http = !layer4.has(listener.protocol)
  for (const which of ['requestId', 'trace'] as const) {
    if (listener[which] !== undefined && !http)
      out.add(`${field}/${which}`, rulesMessages.headersNeedHttp({ protocol: listener.protocol }))
  }
  if (listener.requestId !== undefined && reserved.has(listener.requestId.header.toLowerCase())) {
    out.add(`${field}/requestId/header`, rulesMessages.requestIdReserved({ name: listener.requestId.header }))
  }
  if (!http) return
  if (listener.headers !== undefined) checkRequestIdEdits(listener, listener.headers, `${field}/headers`, out)
  for (const [index, { headers }] of routesToCheck(listener, out))
    if (headers !== undefined) checkRequestIdEdits(listener, headers, `${field}/routes/${index}/headers`, out)
}

function checkClientAddress(
  { clientAddress }: Listener,
  lists: ReadonlySet<string>,
  field: string,
  out: ProblemList,
): void {
  if (clientAddress === undefined) return
  const { trusted, trustedLists } = clientAddress
  if (trusted.length + trustedLists.length === 0) out.add(`${field}/trusted`, addressMessages.noTrustedProxies())
  for (const [index, prefix] of trusted.entries()) checkNetwork(prefix, `${field}/trusted/${index}`, out)
  for (const [index, name] of trustedLists.entries())
    if (!lists.has(name))
      out.add(`${field}/trustedLists/${index}`, unknownName(rulesMessages.accessList(), name, lists))
}

/** Refuses edits of the request id and trace headers, which would be duplicated or differ from the access log. */
export function checkRequestIdEdits(
  { requestId, trace }: Listener,
  edits: HeaderEdits,
  field: string,
  out: ProblemList,
): void {
  const check = (
    names: readonly string[],
    part: string,
    inner: string,
    written: string | undefined,
    by: string,
  ): void => {
    if (written === undefined) return
    for (const [index, name] of names.entries()) {
      if (plainName(name) === plainName(written))
        out.add(`${field}/${part}/${index}${inner}`, rulesMessages.headerSetByListener({ name, field: by }))
    }
  }
  const requestNames = edits.setRequest.map(({ name }) => name)
  for (const [written, by] of [
    [requestId?.header, 'requestId'],
    [trace === undefined ? undefined : 'traceparent', 'trace'],
  ] as const) {
    check(requestNames, 'setRequest', '/name', written, by)
    check(edits.removeRequest, 'removeRequest', '', written, by)
  }
  const answered = requestId?.respond === true ? requestId.header : undefined
  check(
    edits.setResponse.map(({ name }) => name),
    'setResponse',
    '/name',
    answered,
    'requestId',
  )
  check(edits.removeResponse, 'removeResponse', '', answered, 'requestId')
}

/** Treats `_` as `-`, as the proxy does when it replaces headers. */
function plainName(name: string): string {
  return name.toLowerCase().replaceAll('_', '-')
}

export function checkRateLimit(limit: RateLimit, field: string, http: boolean, out: ProblemList): void {
  if (limit.key !== 'source' && !http) out.add(`${field}/key`, rulesMessages.rateKeyNeedsHttp())
  const { delayAfter, burst = limit.requests } = limit
  if (delayAfter !== undefined && !http) out.add(`${field}/delayAfter`, rulesMessages.rateDelayNeedsHttp())
  else if (delayAfter !== undefined && delayAfter >= burst)
    out.add(`${field}/delayAfter`, rulesMessages.rateDelayUnused({ burst }))
  if (limit.key === 'header' && limit.header === undefined)
    out.add(`${field}/header`, rulesMessages.rateHeaderMissing())
  if (limit.key === 'value' && limit.value === undefined) out.add(`${field}/value`, rulesMessages.keyValueMissing())
  if (limit.key !== 'value' && limit.value !== undefined)
    out.add(`${field}/value`, rulesMessages.needsField({ field: 'key: value' }))
  if (limit.key === 'value' && limit.header !== undefined)
    out.add(`${field}/header`, rulesMessages.needsField({ field: 'key: header' }))
  if (limit.key === 'source' && limit.header !== undefined) out.add(`${field}/header`, rulesMessages.rateHeaderUnused())
}
