/** Sets and removes the headers that a listener, site or route names. Values are prepared when the table is applied. */
import type { Regex } from '../../../config/values/regex.ts'
import { ExchangeSlot } from '../http/exchange-slot.ts'
import { Verdict, type FilterContext, type FilterExchange, type FilterFactory } from '../http/filter.ts'
import { ascii, headerNameMatches } from '../http/message/bytes.ts'
import { FieldKind, fieldStride, type Head } from '../http/message/head.ts'
import { AddedFields, EvaluatedFields, needsEvaluation, type Field } from './core/added-fields.ts'
import { compileNamePatterns, matchesName } from './core/name-patterns.ts'
import { removeTrailers } from './core/trailers.ts'
import { nestedHeaderEdits } from './core/settings.ts'

/** The evaluated response fields. The request's head is gone when the response arrives. */
const responseLines = new ExchangeSlot<readonly string[]>()

/** Fields that error responses have already (`../http/message/errors.ts`). */
const ownErrorFields = ['content-type', 'x-haechi-error', 'x-haechi-reference', 'cache-control', 'retry-after']
/** With the last two, a CDN would ignore the error's `no-store`. */
const errorFields = [...ownErrorFields, 'cdn-cache-control', 'surrogate-control']

/** Refuses a request whose response would lack its evaluated fields. It runs before any filter that responds. */
export const responseHeaderValues: FilterFactory = (context) => {
  if (!responseFields(context).some(needsEvaluation)) return undefined
  return {
    onRequestHead(exchange) {
      if (responseLines.get(exchange) !== undefined) return Verdict.continue
      exchange.fail('bad-request')
      return Verdict.replied
    },
  }
}

/** Evaluates the response fields again, after the route's rules. The function returns false if that fails. */
export function responseValuesUpdate(
  context: FilterContext,
): ((exchange: FilterExchange, head: Head) => boolean) | undefined {
  const values = new EvaluatedFields(responseFields(context))
  if (values.fields.length === 0) return undefined
  return (exchange, head) => {
    const lines = values.linesOf(exchange, head)
    responseLines.set(exchange, lines)
    return lines !== undefined
  }
}

export const setHeaders: FilterFactory = (context) => {
  const { set: ofRequest } = editsOf(context, 'Request')
  const ofResponse = responseFields(context)
  if (ofRequest.length + ofResponse.length === 0) return undefined
  const requestValues = new EvaluatedFields(ofRequest)
  const responseValues = new EvaluatedFields(ofResponse)
  const evaluatesRequest = requestValues.fields.length > 0
  const evaluatesResponse = responseValues.fields.length > 0
  const except = (names: readonly string[]) =>
    byStatus(
      context,
      'local',
      ({ set }) =>
        new AddedFields(
          set.filter(({ name }) => !names.includes(name.toLowerCase())),
          responseValues,
        ),
    )
  const request = new AddedFields(ofRequest, requestValues)
  const response = byStatus(context, 'member', ({ set }) => new AddedFields(set, responseValues))
  const error = except(errorFields)
  const redirects = context.listener.plan.redirectToHttps > 0 || context.route?.redirect !== undefined
  const reply = except([redirects ? 'location' : 'content-type'])
  // A trusted proxy's https passes `redirectToHttps`.
  const secureReply =
    redirects && context.route?.redirect === undefined && context.listener.plan.tls === undefined
      ? except(['content-type'])
      : reply
  const onRequestHead = (exchange: FilterExchange, head: Head): number => {
    const lines = evaluatesRequest ? requestValues.linesOf(exchange, head) : undefined
    if (evaluatesRequest && lines === undefined) {
      exchange.fail('bad-request')
      return Verdict.replied
    }
    request.addTo(head, exchange, lines)
    return Verdict.continue
  }
  return {
    usesVariables: [...ofRequest, ...ofResponse].some(({ variables }) => variables === true),
    ...(evaluatesResponse && {
      onArrival: (exchange, head) => responseLines.set(exchange, responseValues.linesOf(exchange, head)),
    }),
    ...(ofRequest.length > 0 && { onRequestHead }),
    ...(ofResponse.length > 0 && {
      onResponseHead: (exchange, head) => response(head.status).addTo(head, exchange, responseLines.get(exchange)),
      onLocalReply: (exchange, head, failed) =>
        (failed ? error : exchange.client.secure ? secureReply : reply)(head.status).addTo(
          head,
          exchange,
          responseLines.get(exchange),
        ),
    }),
  }
}

/** Removes the fields that arrived under a name that is removed or set. */
export const removeHeaders: FilterFactory = (context) => {
  const { remove: listed } = editsOf(context, 'Request')
  const ofRequest = listed.filter((name) => name.toString() !== 'upgrade')
  const removesUpgrade = ofRequest.length < listed.length
  const { remove: ofResponse } = editsOf(context, 'Response')
  const requestPatterns = patternsOf(context, 'Request')
  const responsePatterns = patternsOf(context, 'Response')
  const editsRequest = ofRequest.length + requestPatterns.length > 0
  const editsResponse = ofResponse.length + responsePatterns.length > 0
  if (!editsRequest && !editsResponse && !removesUpgrade) return undefined
  const namesFor = byStatus(context, 'member', ({ remove }) => remove)
  const onRequestHead = (_exchange: FilterExchange, head: Head): number => {
    // The codecs then leave the header out, and the exchange accepts no 101.
    if (removesUpgrade) head.upgrade = false
    return editsRequest ? removeFields(head, ofRequest, requestPatterns) : Verdict.continue
  }
  return {
    ...((editsRequest || removesUpgrade) && { onRequestHead }),
    ...(editsRequest && { requestBody: removeTrailers(ofRequest, requestPatterns) }),
    ...(editsResponse && {
      onResponseHead: (_exchange, head) => removeFields(head, namesFor(head.status), responsePatterns),
    }),
  }
}

function patternsOf(context: FilterContext, side: 'Request' | 'Response'): Regex[] {
  return nestedHeaderEdits(context).flatMap((edits) => compileNamePatterns(edits[`remove${side}Matching`]))
}

function responseFields(context: FilterContext): Field[] {
  return nestedHeaderEdits(context).flatMap((edits) => edits.setResponse ?? [])
}

/** Who made a response. */
type Origin = 'member' | 'local'

/** Prepares the response edits: once, or at the first response of each status if they depend on it. */
function byStatus<T>(
  context: FilterContext,
  origin: Origin,
  prepare: (edits: ReturnType<typeof editsOf>) => T,
): (status: number) => T {
  if (responseFields(context).every(({ statuses }) => statuses === undefined)) {
    const always = prepare(editsOf(context, 'Response', origin))
    return () => always
  }
  const prepared = new Map<number, T>()
  return (status) => {
    if (!prepared.has(status)) prepared.set(status, prepare(editsOf(context, 'Response', origin, String(status))))
    return prepared.get(status)!
  }
}

/** The fields for a status. Of several that replace the same header, the first one counts. */
function forStatus(set: readonly Field[], status: string): Field[] {
  const applying = set.filter(
    ({ statuses = [] }) => statuses.length === 0 || statuses.includes(status) || statuses.includes(`${status[0]}xx`),
  )
  const replaced = applying.map(({ name, append }) => (append === true ? '' : name.toLowerCase()))
  return applying.filter(({ append }, index) => append === true || replaced.indexOf(replaced[index]!) === index)
}

/** A field that an inner level, such as the route, sets or removes is not taken from an outer one. */
function editsOf(
  context: FilterContext,
  side: 'Request' | 'Response',
  origin: Origin = 'member',
  status?: string,
): { set: Field[]; remove: Buffer[] } {
  const levels = nestedHeaderEdits(context).map((edits) => {
    const listed: readonly Field[] = edits[`set${side}`] ?? []
    const all = origin === 'member' ? listed : listed.filter(({ membersOnly }) => membersOnly !== true)
    const set = status === undefined ? all : forStatus(all, status)
    const replaced = set.filter(({ append }) => append !== true)
    const names = [...replaced.map(({ name }) => name), ...(edits[`remove${side}`] ?? [])]
    return { set, names: names.map((name) => name.toLowerCase()) }
  })
  return {
    set: levels.reduce<Field[]>(
      (outer, { set, names }) => [...outer.filter(({ name }) => !names.includes(name.toLowerCase())), ...set],
      [],
    ),
    remove: [...new Set(levels.flatMap(({ names }) => names))].map(ascii),
  }
}

/** Fields for framing and routing are never removed, and patterns spare what rules have set. @param names in lower case */
function removeFields(head: Head, names: readonly Buffer[], patterns: readonly Regex[]): number {
  const { buffer, kinds, fields, count } = head
  for (let i = 0; i < count; i++) {
    if (kinds[i] !== FieldKind.keep && kinds[i] !== FieldKind.forwardedOther && kinds[i] !== FieldKind.via) continue
    const start = fields[i * fieldStride]!
    const end = fields[i * fieldStride + 1]!
    if (i < head.ownFrom && matchesName(patterns, buffer, start, end)) head.remove(i)
    for (let j = 0; j < names.length; j++) if (headerNameMatches(buffer, start, end, names[j]!)) head.remove(i)
  }
  return Verdict.continue
}
