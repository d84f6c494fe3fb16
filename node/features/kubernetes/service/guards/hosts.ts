/** What the guards need once the routes of all Ingresses are merged. Pure. */
import type { Route } from '../../../../config/schema/document.ts'
import { mergeEdits, withoutOverridden } from '../../headers.ts'
import type { Form } from '../model/candidate.ts'

/** Applications behind ingress-nginx trust these headers. */
const setRequest = [
  { name: 'ssl-client-verify', value: '$client_cert_verified', variables: true },
  { name: 'ssl-client-subject-dn', value: '$client_cert_subject', variables: true, omitEmpty: true },
]
const removeRequest = ['ssl-client-cert', 'ssl-client-issuer-dn']
export const certificateHeaders: readonly string[] = [...setRequest.map(({ name }) => name), ...removeRequest]

/**
 * A client certificate is required for a whole host, whichever Ingress a path comes from.
 * @param owned the routes of the hosts' owners, including those that lost a conflict
 */
export function withClientCertificates(
  routes: readonly Route[],
  owned: readonly { readonly route: Route }[],
): readonly Route[] {
  const byHost = new Map<string | undefined, NonNullable<Route['access']>>()
  for (const { route } of owned)
    if (route.access?.clientAuthority !== undefined && byHost.get(route.hosts[0])?.certificateOptional !== false)
      byHost.set(route.hosts[0], route.access)
  if (byHost.size === 0) return routes
  return routes.map((route) => {
    const source = byHost.get(route.hosts[0])
    if (source === undefined) return route
    const { clientAuthority, certificateOptional, subjectRegex, maxIntermediates } = source
    const access = {
      clientAuthority,
      ...(subjectRegex !== undefined && { subjectRegex }),
      ...(maxIntermediates !== undefined && { maxIntermediates }),
      ...route.access,
      certificateOptional,
    }
    if (route.pool === undefined && route.pools === undefined) return { ...route, access } as Route
    const own = withoutOverridden(route.headers ?? {}, { setRequest, removeRequest })
    const headers = mergeEdits(own, { setRequest, removeRequest })
    return { ...route, access, headers } as Route
  })
}

/** The authentication providers of these forms that the routes use. */
export function usedProviders(
  routes: readonly Route[],
  forms: readonly Form[],
): Required<Pick<Form, 'basic' | 'forward'>> {
  const used = new Set(routes.map(({ auth }) => auth?.provider))
  return {
    basic: forms.flatMap(({ basic = [] }) => basic).filter(({ name }) => used.has(name)),
    forward: forms.flatMap(({ forward = [] }) => forward).filter(({ name }) => used.has(name)),
  }
}
