/** Kubernetes objects for tests, and views of the plan that they lead to. */
import { textOf } from '../../../../../../messages/message.ts'
import type { ConfigurationDocument } from '../../../../../config/schema/document.ts'
import { validateDocument } from '../../../../../config/validate.ts'
import { explainRoute } from '../../../../../traffic/proxy/control/explain.ts'
import { inSlices } from '../../../../../base/slices/slices.ts'
import { commandLevel } from '../../../../../state/level.ts'
import type { Ingress, IngressBackend, Service } from '../../model/objects.ts'
import type { Plan, PlanInput } from '../../model/plan.ts'
import { planDocument } from '../plan.ts'
import { revisionOf } from '../../../../../config/testing/revisions.ts'

export function documentOf(controller: object = {}, rest: object = {}): ConfigurationDocument {
  const settings = { addressPool: ['192.0.2.10-192.0.2.19'], ...controller }
  const kubernetes = [{ name: 'prod', url: 'https://127.0.0.1:6443', controller: settings }]
  const result = validateDocument({ discovery: { kubernetes }, ...rest })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

export function plan({
  document = documentOf(),
  ...input
}: Partial<PlanInput> & { readonly document?: ConfigurationDocument }): Promise<Plan> {
  const settings = document.discovery!.kubernetes[0]!.controller!
  const empty = { services: [], ingresses: [], nodes: [], secrets: new Map(), ownAddresses: [] }
  return inSlices(
    planDocument({
      active: revisionOf(document),
      connection: 'prod',
      settings,
      level: commandLevel,
      ...empty,
      ...input,
    }),
  )
}

/** A lower `day` is older. */
export function metadataOf(key: string, day: number): Service['metadata'] {
  const [namespace, name] = key.split('/') as [string, string]
  return { namespace, name, creationTimestamp: new Date(Date.UTC(2026, 0, day)).toISOString().replace('.000', '') }
}

export const service = (key: string, day: number, spec: Service['spec'] = {}): Service => ({
  metadata: metadataOf(key, day),
  spec: { type: 'LoadBalancer', loadBalancerClass: 'haechi', ports: [{ name: 'http', port: 80 }], ...spec },
})
export const backends = ['shop/web', 'shop/api', 'blog/web'].map((key) => service(key, 1, { type: 'ClusterIP' }))
export const backend = (name: string): IngressBackend => ({ service: { name, port: { number: 80 } } })

/** Each rule is `HOST PATH TYPE SERVICE`, with `-` for no host. */
export function ingress(key: string, day: number, rules: readonly string[], spec: Ingress['spec'] = {}): Ingress {
  const parsed = rules.map((rule) => {
    const [host, path, pathType, name] = rule.split(' ') as [string, string, string, string]
    return { ...(host === '-' ? {} : { host }), http: { paths: [{ path, pathType, backend: backend(name) }] } }
  })
  return { metadata: metadataOf(key, day), spec: { ingressClassName: 'haechi', rules: parsed, ...spec } }
}

export const summary = ({ outcomes }: Plan): string[] =>
  outcomes.map(({ object, state, addresses, reasons }) =>
    [object.metadata.name, state, ...addresses, ...reasons.map(textOf)].join(' '),
  )

export function routesOf({ document }: Plan): string[] {
  const targetOf = (name?: string) => document.pools.find((pool) => pool.name === name)?.discover?.[0]?.service
  return document.listeners[0]!.routes.map(({ hosts, paths, match, pool, respond }) => {
    const path = paths[0] ?? (match?.pathsExact[0] === undefined ? 'default' : `=${match.pathsExact[0]}`)
    return `${hosts[0] ?? match?.hostRegex ?? '-'} ${path} ${targetOf(pool) ?? respond?.status}`
  })
}

/** A name without a prefix gets that of ingress-nginx. */
export function annotated(one: Ingress, values: Readonly<Record<string, string>>): Ingress {
  const keyOf = (name: string): string => (name.includes('/') ? name : `nginx.ingress.kubernetes.io/${name}`)
  const annotations = Object.fromEntries(Object.entries(values).map(([name, value]) => [keyOf(name), value]))
  return { ...one, metadata: { ...one.metadata, annotations } }
}

/** The plan for these Ingresses, on top of an earlier one. */
export const planIngresses = (ingresses: readonly Ingress[], before?: Plan): Promise<Plan> =>
  plan({ services: backends, ingresses, document: before?.document ?? documentOf() })

/** What the proxy's matcher does with each `HOST/PATH`: the Service as `namespace/name`, or the status. */
export function responses({ document }: Plan, ...urls: readonly string[]): string[] {
  return urls.map((url) => {
    const [host, target] = [url.slice(0, url.indexOf('/')), url.slice(url.indexOf('/'))]
    const listener = document.listeners[0]!
    const routes = listener.routes.filter(({ hosts }) => hosts.length === 0 || hosts.includes(host))
    const question = { method: 'GET', host, target, headers: [], source: '198.51.100.1' }
    const { route, status, pools } = explainRoute(revisionOf(document), { ...listener, routes }, question)
    const pool = pools.length === 0 ? undefined : routes.find(({ name }) => name === route)?.pool
    const source = document.pools.find(({ name }) => name === pool)?.discover?.[0]
    return source === undefined ? String(status) : `${source.namespace}/${source.service}`
  })
}
