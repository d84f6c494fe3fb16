/** Applies the translated guards to the routes and pools of an Ingress. Pure. */
import { rulesMessages } from '../../../../../messages/en/rules.ts'
import type { Message } from '../../../../../messages/message.ts'
import { idleFieldsOf } from '../../../../config/rules/route-fields.ts'
import type { Route } from '../../../../config/schema/document.ts'
import { translateGuards, type Guards } from '../guards/guards.ts'
import type { Form, Translation } from '../model/candidate.ts'
import type { Ingress } from '../model/objects.ts'
import { Annotations, hasNginxAnnotations } from '../nginx/reader.ts'
import { hostsOf } from './blocking.ts'
import type { IngressObjects } from './ingress.ts'
import { hostOf } from './rule.ts'
import { mergeEdits } from '../../headers.ts'

export interface Guarding {
  readonly guards?: Guards | undefined
  /** The Ingress without the annotations that were read. */
  readonly rest: Ingress
  readonly warnings: readonly Message[]
}

/** @throws MessageError */
export function guardingOf(ingress: Ingress, owner: string, { input, targets, services }: Translation): Guarding {
  if (!hasNginxAnnotations(ingress)) return { rest: ingress, warnings: [] }
  const annotations = new Annotations(ingress)
  const { warnings } = annotations
  const guards = translateGuards({ input, targets, services, ingress, owner, annotations, warnings }, hostsOf(ingress))
  return { guards, rest: annotations.rest(), warnings }
}

export function withGuards(objects: IngressObjects, guards: Guards | undefined): IngressObjects {
  if (guards === undefined) return objects
  const routes = objects.routes.map((draft) => {
    const route = draft as Route
    const { maxRequestBodyBytes, ...fields }: Partial<Route> = guards.fieldsOf(hostOf(route))
    const path = route.paths[0] ?? route.match?.pathsExact?.[0] ?? '/'
    return {
      ...draft,
      ...fields,
      ...(route.pool !== undefined && maxRequestBodyBytes !== undefined && { maxRequestBodyBytes }),
      ...(route.pool !== undefined &&
        guards.hidesPassword && { headers: mergeEdits(route.headers, { removeRequest: ['Authorization'] }) }),
      // Otherwise /ADMIN would reach the route for /, whose pods may read it as /admin.
      ...(guards.isRestricted && path !== '/' && { match: { ...route.match, ignoreCase: true } }),
    }
  })
  const { poolTls: tls } = guards
  const pools = objects.pools.map((pool) => (tls === undefined || pool['tls'] === undefined ? pool : { ...pool, tls }))
  const skipped = new Set((routes as Route[]).flatMap((route) => (route.redirect ? idleFieldsOf(route) : [])))
  const warnings = [...objects.warnings, ...[...skipped].map((field) => rulesMessages.redirectComesFirst({ field }))]
  return { routes, pools: [...pools, ...guards.pools], warnings }
}

/** Whether the form in the document may be served in place of a new one with these guards. */
export function mayFallBack(form: Form | undefined, guards: Guards | undefined): boolean {
  if (guards === undefined) return true
  const { cors, maxRequestBodyBytes }: Partial<Route> = guards.fieldsOf('')
  if (guards.isRestricted || (guards.poolTls ?? cors) !== undefined || form === undefined) return false
  return form.routes.every((route) => route.pool === undefined || route.maxRequestBodyBytes === maxRequestBodyBytes)
}
