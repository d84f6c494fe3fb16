/** Reports the defaults of ingress-nginx that an Ingress loses under a controller without the profile. */
import { hasProfile, profileFields, withoutOverridden } from '../../headers.ts'
import type { KubernetesController } from '../../schema.ts'
import type { Ingress } from '../model/objects.ts'
import { Annotations, hasNginxAnnotations } from '../nginx/reader.ts'
import { classOf } from './adoption.ts'

export const isForNginx = (ingress: Ingress): boolean =>
  hasNginxAnnotations(ingress) || classOf(ingress).includes('nginx')

/** @param ingress with its present class */
export function lostDefaults(ingress: Ingress, settings: KubernetesController): string[] {
  const isAnnotated = hasNginxAnnotations(ingress)
  if (hasProfile(settings) || !isForNginx(ingress)) return []
  const { redirectToHttps, headers: ofPolicy = {} } = settings.policy ?? {}
  const hasTls = (ingress.spec?.tls ?? []).length > 0
  const { requestId, headers } = profileFields({ ...settings, profile: 'ingress-nginx' }, hasTls ? 'https' : 'http')
  const removeRequest = new Annotations(ingress).read('auth-type') === undefined ? [] : ['Authorization']
  const lost = withoutOverridden({ ...headers, removeRequest }, ofPolicy)
  const differences = [
    `pods no longer get ${[requestId!.header, ...lost.setRequest.map(({ name }) => name)].join(', ')}`,
    'chunked request bodies get no Content-Length',
    ...lost.setResponse.map(({ name }) => `clients no longer get ${name}`),
    ...(lost.removeRequest.length > 0 ? ['pods get the Basic password'] : []),
    ...(hasTls && !isAnnotated && redirectToHttps !== true ? ['HTTP is no longer redirected to HTTPS'] : []),
  ]
  return [`without the controller's \`profile: ingress-nginx\`, ${differences.join('; ')}`]
}
