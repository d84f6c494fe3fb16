/**
 * Applies the operator's policy to the listeners of Ingresses and Gateways. It is the last step before validation, so
 * it also covers last good forms. Pure.
 */
import type { Message } from '../../../../../messages/message.ts'
import type { Listener, Route } from '../../../../config/schema/document.ts'
import { kubernetesPolicyMessages } from '../../messages/policy-en.ts'
import type { ListenerPolicy } from '../../schema.ts'
import { mergeEdits, withoutOverridden } from '../../headers.ts'
import { redirectFields } from './redirect.ts'

/** A listener that may lack its defaults. */
type ListenerDraft = Pick<Listener, 'name'> & Partial<Listener>

/** @param part the objects that Ingresses or Gateways add to the document */
export function withPolicy<Part extends { readonly listeners?: readonly { readonly name: string }[] }>(
  part: Part,
  policy: ListenerPolicy | undefined,
): Part {
  if (policy === undefined) return part
  const listeners: readonly ListenerDraft[] = part.listeners ?? []
  const httpsPorts = new Map<string | undefined, number | undefined>()
  for (const { protocol, vip, port } of listeners)
    if (protocol === 'https' && (port === 443 || !httpsPorts.has(vip))) httpsPorts.set(vip, port)
  return { ...part, listeners: listeners.map((one) => listenerWith(one, policy, httpsPorts.get(one.vip) ?? 443)) }
}

function listenerWith(listener: ListenerDraft, policy: ListenerPolicy, httpsPort: number): ListenerDraft {
  const { redirectToHttps, http3, tls, waf, maxRequestBodyBytes, rateLimit, connectionRateLimit, ...rest } = policy
  const { headers, clientAddress, proxyProtocol, trustedSources, exemptServices: _exempt, ...common } = rest
  const { protocol = 'http', routes = [] } = listener
  const isHttp = protocol === 'http' || protocol === 'https'
  const result: ListenerDraft = { ...listener, ...common }
  if (tls !== undefined && listener.tls !== undefined) result.tls = { ...listener.tls, ...tls }
  if (connectionRateLimit !== undefined && protocol !== 'udp') result.connectionRateLimit = connectionRateLimit
  if (proxyProtocol !== undefined && protocol !== 'udp') result.proxyProtocol = proxyProtocol
  if (trustedSources !== undefined && protocol !== 'udp') result.trustedSources = trustedSources
  if (rateLimit !== undefined) {
    const { header: _header, value: _value, delayAfter: _delayAfter, ...counts } = rateLimit
    result.rateLimit = isHttp ? rateLimit : { ...counts, key: 'source' }
  }
  if (!isHttp) return result
  if (headers !== undefined) result.headers = mergeEdits(headers, listener.headers)
  if (clientAddress !== undefined) result.clientAddress = clientAddress
  if (http3 === true && protocol === 'https') result.http3 = true
  if (waf !== undefined) result.waf = waf
  if (maxRequestBodyBytes !== undefined) result.maxRequestBodyBytes = maxRequestBodyBytes
  const own = routes.map((route) => routeWith(route, policy))
  return {
    ...result,
    ...(redirectToHttps === true && protocol === 'http' ? redirectFields(own, httpsPort) : { routes: own }),
  }
}

const isOn = (waf: Route['waf']): waf is NonNullable<Route['waf']> => waf !== undefined && waf.enabled !== false

/** On a route, 0 means no limit. */
const raisesBodyLimit = ({ maxRequestBodyBytes: own }: Route, { maxRequestBodyBytes: max }: ListenerPolicy): boolean =>
  own !== undefined && max !== undefined && (own === 0 || own > max)

const countOf = (edits: object): number => Object.values(edits).flat().length

const overridesHeaders = ({ headers: own }: Route, { headers }: ListenerPolicy): boolean =>
  own !== undefined && headers !== undefined && countOf(withoutOverridden(own, headers)) < countOf(own)

/** A route's WAF, body limit and headers override its listener's, whereas its rate limit and lists apply in addition. */
function routeWith(route: Route, policy: ListenerPolicy): Route {
  const { waf, maxRequestBodyBytes } = policy
  let result = route
  if (raisesBodyLimit(route, policy)) result = { ...result, maxRequestBodyBytes: maxRequestBodyBytes! }
  if (overridesHeaders(route, policy))
    result = { ...result, headers: withoutOverridden(route.headers!, policy.headers!) }
  if (isOn(waf) && route.waf !== undefined) {
    const { waf: own, ...rest } = result
    result = isOn(own) ? { ...rest, waf: { mode: own.mode === 'detect' ? waf.mode : 'block' } } : rest
  }
  return result
}

/** Tells an object which of its settings the policy overrides. */
export function policyWarnings(routes: readonly Route[], policy: ListenerPolicy | undefined): Message[] {
  if (policy === undefined) return []
  const weakensWaf = ({ waf }: Route): boolean =>
    waf !== undefined &&
    isOn(policy.waf) &&
    (!isOn(waf) || Boolean(waf.exclusions?.length) || (waf.mode === 'detect' && policy.waf.mode === 'block'))
  return [
    ...(routes.some(weakensWaf) ? ['waf'] : []),
    ...(routes.some((route) => raisesBodyLimit(route, policy)) ? ['maxRequestBodyBytes'] : []),
    ...(routes.some((route) => overridesHeaders(route, policy)) ? ['headers'] : []),
  ].map((field) => kubernetesPolicyMessages.overridden({ field }))
}
