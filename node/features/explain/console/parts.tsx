/** What the list and the explanation share. Clients control most of these values, so they are only ever text. */
import { useTranslation } from 'react-i18next'
import { revealSection } from '../../../../webui/src/shell/reveal-section.ts'
import type { RefusalsView } from '../api-schemas.ts'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { policyHref, type SitePolicy } from '../../../../webui/src/draft/model/sites.ts'
import { PageLink } from '../../../../webui/src/display/Text.tsx'

export type Refusal = RefusalsView['refusals'][number]

const wraps = { overflowWrap: 'anywhere' } as const

/** The section of a listener's, site's or pool's page that has the field. */
const sections: Readonly<Record<string, string>> = {
  'listeners/routes': 'route-editor',
  'listeners/rules': 'listener-rules',
  'listeners/responseRules': 'listener-rules',
  'listeners/rateLimit': 'listener-access',
  'listeners/tls': 'listener-tls',
  'listeners/normalizePath': 'listener-requests',
  'listeners/maxRequestBodyBytes': 'listener-requests',
  'listeners/requestHeadTimeout': 'listener-limits',
  'listeners/clientIdleTimeout': 'listener-limits',
  'sites/paths': 'site-access',
  'sites/access': 'site-access',
  'sites/maintenance': 'site-in-maintenance',
  'sites/maxRequestBodyBytes': 'site-settings/filter-maxRequestBodyBytes',
  'pools/healthCheck': 'health-check',
  'pools/connectTimeout': 'pool-connections',
  'pools/serverIdleTimeout': 'pool-connections',
  'pools/tls': 'pool-tls',
  'pools/maxConnections': 'pool-queue',
  'pools/maintenance': 'maintenance',
  'pools/circuitBreaker': 'pool-traffic',
  'pools/queue': 'pool-queue',
  'pools/concurrencyLimit': 'pool-concurrency',
}

function hrefOf(setting: string, sites: readonly SitePolicy[] = []): string {
  const [list, name, field, route, routeField] = setting.split('/').map(encodeURIComponent)
  if (list === 'sites') {
    const site = sites.find((one) => one.name === name)
    const section = sections[`sites/${field}`] ?? `site-settings/filter-${field}`
    return site === undefined ? '/sites' : `${policyHref(site)}#${section}`
  }
  const page = `/${list}/${name}`
  const ofRoute = routeField === 'rules' || routeField === 'responseRules' ? 'route-editor/route-rules' : 'route-editor'
  if (field === 'routes' && route !== undefined) return `${page}?search=${route}&route=${route}#${ofRoute}`
  const section = sections[`${list}/${field}`]
  if (section !== undefined) return `${page}#${section}`
  return list === 'listeners' && field !== undefined ? `${page}#listener-filters/filter-${field}` : page
}

export function SettingLink({ setting, label = setting }: { readonly setting: string; readonly label?: string }) {
  const [href, section] = hrefOf(setting, useEditing().document?.sites).split('#')
  // The link navigates after its click handler has run.
  const reveal = () => setTimeout(() => void revealSection(section?.split('/') ?? []))
  return (
    <PageLink href={href!} underline="always" onClick={reveal} className="h-mono" style={wraps}>
      {label}
    </PageLink>
  )
}

export function RequestText({ of: { method, host, path } }: { readonly of: Refusal }) {
  const { t } = useTranslation('explain')
  if (method === '') return t('unparsed')
  return <span className="h-mono" style={wraps}>{`${method} ${host}${path}`}</span>
}

/** An error code in words. */
export function useCauseText(): (cause: string) => string {
  const { t, i18n } = useTranslation(['console', 'explain'])
  return (cause) => {
    if (cause === 'fixed-response') return t('explain:fixedResponse')
    if (cause === 'member-response') return t('explain:memberResponse')
    return i18n.exists(`trafficError.${cause}`) ? t(`trafficError.${cause as 'no-route'}`) : cause
  }
}
