/** Validates a listener's response rewrites, error pages, templates, rules and port conditions. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../schema/complete.ts'
import { errorStatuses, maxErrorPageBytes, type ErrorPage } from '../schema/http.ts'
import type { Listener, Route } from '../schema/document.ts'
import { hasRequestId, parsePageTemplate, parseTemplate, type Template } from '../values/variables.ts'
import { lastPortOf } from './layer4.ts'
import { checkTemplate, ownTemplates } from './templates.ts'
import { claimName } from './unique-names.ts'
import { routesToCheck } from './changed-routes.ts'
import { checkReplyHeaders } from './reply-headers.ts'
import { matchesOf } from '../schema/rule-parts.ts'
import { checkOrderedRules } from './ordered-rules.ts'
import type { Steps } from '../../base/slices/steps.ts'

export function* checkHttp(listener: Listener, field: string, out: ProblemList): Steps {
  const checkPorts = (owner: Listener | Route, at: string): void => {
    for (const [{ ports = [] }, match] of matchesOf(owner, at))
      for (const [position, port] of ports.entries())
        if (listener.proxyProtocol !== 'accept' && (port < listener.port || port > lastPortOf(listener)))
          out.add(`${match}/ports/${position}`, rulesMessages.portNotOfListener({ port }))
  }
  const hasRequestIds = listener.requestId !== undefined
  checkRewrites(listener, field, hasRequestIds, out)
  if (!out.unchanged.has(listener) && !out.changedRoutes.has(listener)) {
    for (const use of ownTemplates(listener, field)) yield checkTemplate(use, out, hasRequestIds)
    checkPorts(listener, field)
    yield* checkOrderedRules(listener, undefined, field, out)
  }
  for (const [index, route] of routesToCheck(listener, out)) {
    const at = `${field}/routes/${index}`
    checkRewrites(route, at, hasRequestIds, out)
    if (route.rewrite?.decodeSlashes === true && listener.normalizePath === 'off')
      out.add(`${at}/rewrite/decodeSlashes`, rulesMessages.decodingNeedsNormalization())
    for (const use of ownTemplates(route, at)) checkTemplate(use, out, hasRequestIds, route)
    checkPorts(route, at)
    yield* checkOrderedRules(listener, route, at, out)
  }
  checkErrorPages(listener.errorPages ?? [], `${field}/errorPages`, out)
  checkPageVariables(listener.errorPages, `${field}/errorPages`, hasRequestIds, out)
}

export function checkRewrites(
  { rewriteResponse }: Pick<Route, 'rewriteResponse'>,
  field: string,
  hasRequestIds: boolean,
  out: ProblemList,
): void {
  if (rewriteResponse === undefined) return
  const cookies = new Map<string, string>()
  for (const [index, { name }] of rewriteResponse.cookieFlags?.entries() ?? [])
    claimName(cookies, name.toLowerCase(), `${field}/rewriteResponse/cookieFlags/${index}`, out)
  for (const side of ['from', 'to'] as const) {
    for (const [index, rule] of rewriteResponse.location?.entries() ?? [])
      checkParsed(parseTemplate(rule[side]), `${field}/rewriteResponse/location/${index}/${side}`, hasRequestIds, out)
    for (const list of ['cookieDomain', 'cookiePath'] as const) {
      for (const [index, rule] of rewriteResponse[list]?.entries() ?? []) {
        if (rule[side].includes(';'))
          out.add(`${field}/rewriteResponse/${list}/${index}/${side}`, rulesMessages.cookieSemicolon())
      }
    }
  }
}

function checkParsed(template: Template<string>, field: string, hasRequestIds: boolean, out: ProblemList): void {
  if (!template.ok) out.add(field, template.errorCoded)
  else if (!hasRequestIds && hasRequestId(template)) out.add(field, rulesMessages.requestIdVariable())
}

export function checkPageVariables(
  pages: readonly ErrorPage[] | undefined,
  field: string,
  hasRequestIds: boolean,
  out: ProblemList,
): void {
  for (const [index, { body, variables }] of pages?.entries() ?? [])
    if (variables === true) checkParsed(parsePageTemplate(body), `${field}/${index}/body`, hasRequestIds, out)
}

export function checkErrorPages(pages: readonly ErrorPage[], field: string, out: ProblemList): void {
  const seen = new Set<number>()
  for (const [index, { statuses, body, headers }] of pages.entries()) {
    checkReplyHeaders(headers, `${field}/${index}/headers`, out)
    if (statuses.length === 0) out.add(`${field}/${index}/statuses`, rulesMessages.errorPageStatuses())
    for (const [position, status] of statuses.entries()) {
      const at = `${field}/${index}/statuses/${position}`
      if (!errorStatuses.some((known) => known === status))
        out.add(at, rulesMessages.errorPageStatus({ status, statuses: errorStatuses }))
      else if (seen.has(status)) out.add(at, rulesMessages.errorPageTwice({ status }))
      seen.add(status)
    }
    const bytes = new TextEncoder().encode(body).length
    if (bytes > maxErrorPageBytes)
      out.add(`${field}/${index}/body`, rulesMessages.errorPageTooLarge({ count: bytes, max: maxErrorPageBytes }))
  }
}
