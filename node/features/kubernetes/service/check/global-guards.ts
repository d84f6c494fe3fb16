/** Reports the guards in the ConfigMap of ingress-nginx, which apply to all its Ingresses and which no object shows. */
import type { ListenerPolicy } from '../../schema.ts'
import { keyOf, type Secret } from '../model/objects.ts'

/** The Helm chart and the project's manifests give the ConfigMap this label. */
export const nginxLabel = ['app.kubernetes.io/name', 'ingress-nginx'] as const

/** Each key, with the field of the policy that replaces it, if there is one. */
const guards: Readonly<Record<string, keyof ListenerPolicy | undefined>> = {
  'whitelist-source-range': 'allow',
  'denylist-source-range': 'deny',
  'block-cidrs': 'deny',
  'enable-modsecurity': 'waf',
  'global-auth-url': undefined,
  'block-user-agents': undefined,
  'block-referers': undefined,
  'server-snippet': undefined,
  'location-snippet': undefined,
}

export function lostGlobalGuards(configMaps: readonly Secret[], policy: ListenerPolicy | undefined): string[] {
  const isSet = (value: unknown): boolean => value !== undefined && !(Array.isArray(value) && value.length === 0)
  return configMaps
    .filter(({ metadata }) => metadata.labels?.[nginxLabel[0]] === nginxLabel[1])
    .flatMap((configMap) =>
      Object.entries(guards)
        .filter(([key]) => !/^\s*(false)?\s*$/i.test(configMap.data?.[key] ?? ''))
        .filter(([, field]) => field === undefined || !isSet(policy?.[field]))
        .map(([key, field]) => {
          const remedy = field === undefined ? '' : `; set \`${field}\` in the controller's policy`
          return `\`${key}\` of the ConfigMap ${keyOf(configMap)} no longer protects it${remedy}`
        }),
    )
}
