/** Plans with a TLS Secret for `a.test`, and a Secret `guard` in every namespace. */
import type { Route } from '../../../../../config/schema/document.ts'
import { explainRoute } from '../../../../../traffic/proxy/control/explain.ts'
import type { Ingress, Secret } from '../../model/objects.ts'
import type { Plan } from '../../model/plan.ts'
import { backends, documentOf, plan } from './plans.ts'
import { revisionOf } from '../../../../../config/testing/revisions.ts'

export const tls = { tls: [{ hosts: ['a.test'], secretName: 'tls' }] }
export const basic = { 'auth-type': 'basic', 'auth-secret': 'guard' }

const pem = btoa('-----BEGIN CERTIFICATE-----')
const data = { auth: btoa(`kim:{SHA}${'A'.repeat(27)}=`), 'ca.crt': pem, 'tls.crt': pem, 'tls.key': pem }
const referenced = (_kind: string, name: string): Secret | undefined =>
  name.endsWith('/guard') ? { metadata: { name }, data } : undefined
const secrets = new Map([['shop/tls', { isUsable: true, names: ['a.test'] }]])

export function planSite(controller: object, ingresses: readonly Ingress[], before?: Plan): Promise<Plan> {
  const { discovery: _discovery, ...rest } = before?.document ?? {}
  return plan({ document: documentOf(controller, rest), services: backends, secrets, referenced, ingresses })
}

/** The route that the proxy's matcher selects. @param text relative to `http://a.test` */
export function routeFor({ document }: Plan, text: string, method = 'GET'): Route {
  const { protocol, host, pathname, search } = new URL(text, 'http://a.test')
  const listener = document.listeners.find((one) => `${one.protocol}:` === protocol)!
  const { route } = explainRoute(revisionOf(document), listener, {
    method,
    host,
    target: pathname + search,
    headers: [],
    source: '10.0.0.1',
  })
  return listener.routes.find(({ name }) => name === route)!
}
