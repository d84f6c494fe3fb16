/** Gateway API objects for tests, and views of their plan. */
import { explainRoute } from '../../../../../traffic/proxy/control/explain.ts'
import type { ApiObject } from '../../model/objects.ts'
import type { Plan, PlanInput } from '../../model/plan.ts'
import { backends, metadataOf, plan } from '../../plan/testing/plans.ts'
import type { Condition } from '../conditions.ts'
import { gatewayGroup } from '../objects.ts'
import { revisionOf } from '../../../../../config/testing/revisions.ts'

type Manifest = ApiObject & { readonly kind: string }

export const manifest = (kind: string, key: string, spec: object, day = 1): Manifest => ({
  kind,
  metadata: metadataOf(key, day),
  spec,
})

/** `shop/edge`. A listener is HTTP on port 80 by default, and is named after its position. */
export const gateway = (listeners: readonly object[], spec: object = {}): Manifest =>
  manifest('Gateway', 'shop/edge', {
    gatewayClassName: 'haechi',
    listeners: listeners.map((one, at) => ({ name: `l${at}`, protocol: 'HTTP', port: 80, ...one })),
    ...spec,
  })

/** A route of `shop/edge` to one Service, given as `namespace/name`. */
export function route(
  kind: string,
  key: string,
  service: string,
  { parent, day, ...spec }: { parent?: object; day?: number; hostnames?: string[]; rules?: object[] } = {},
): Manifest {
  const [namespace, name] = service.split('/')
  const rules = [{ backendRefs: [{ namespace, name, port: 80 }] }]
  return manifest(kind, key, { parentRefs: [{ namespace: 'shop', name: 'edge', ...parent }], rules, ...spec }, day)
}

/** Lets `shop` refer to `blog`. */
export const grant = (fromKind: string, kind: string, name?: string): Manifest =>
  manifest('ReferenceGrant', 'blog/grant', {
    from: [{ group: gatewayGroup, kind: fromKind, namespace: 'shop' }],
    to: [{ group: '', kind, name }],
  })

export function planOf(objects: readonly Manifest[], input: Partial<PlanInput> = {}): Promise<Plan> {
  const GatewayClass = [{ metadata: { name: 'haechi' }, spec: { controllerName: 'haechi.io/haechi' } }]
  const gatewayApi = { GatewayClass, ...Object.groupBy(objects, ({ kind }) => kind) }
  const secrets = new Map(['shop/tls', 'blog/tls'].map((key) => [key, { isUsable: true }]))
  return plan({ services: backends, secrets, gatewayApi, ...input })
}

/** The reasons of an object's false conditions: its own, then those of each listener or parent. */
export function faultsOf({ outcomes }: Plan, name: string): string[] {
  type Part = { conditions?: Condition[]; listeners?: Part[]; parents?: Part[] }
  const status: Part = outcomes.find(({ object }) => object.metadata.name === name)!.status!
  return (status.parents ?? [status, ...(status.listeners ?? [])]).map(({ conditions = [] }) =>
    conditions
      .filter((one) => one.status === 'False' && one.type !== 'Conflicted')
      .map(({ reason }) => reason)
      .join(' '),
  )
}

/** Where the first listener sends each host: the Service as `namespace/name`, or the status (0 at layer 4). */
export function targetsOf({ document }: Plan, ...hosts: readonly string[]): string[] {
  return hosts.map((host) => {
    const { pools, status } = explainRoute(revisionOf(document), document.listeners[0]!, {
      method: 'GET',
      host,
      target: '/',
      headers: [],
      source: '198.51.100.1',
    })
    const source = document.pools.find(({ name }) => name === pools[0]?.pool)?.discover?.[0]
    return source === undefined ? String(status) : `${source.namespace}/${source.service}`
  })
}

/** A rule with another implementation's authentication filter. */
export const unknownGuard = {
  filters: [{ type: 'ExtensionRef', extensionRef: { group: 'other.test', kind: 'Auth', name: 'login' } }],
}
