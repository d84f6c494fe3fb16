/** Links from a finding or alarm to its object and to the sites that it affects. */
import { Fragment } from 'react'
import { useTranslation } from 'react-i18next'
import { useLocation } from 'wouter'
import type { Affected, FindingView } from '../../../node/api/contract/types.ts'
import { PageLink } from '../display/Text.tsx'

/** A path that ends with a slash takes the object's name. */
const pages: Readonly<Record<FindingView['kind'], string>> = {
  cluster: '/nodes',
  node: '/nodes',
  vip: '/vips/',
  listener: '/listeners/',
  pool: '/pools/',
  member: '/pools/',
  server: '/servers',
  network: '/servers',
  certificate: '/certificates',
  monitor: '/monitors',
  script: '/scripts',
  kubernetes: '/kubernetes',
  backup: '/backup',
  syslog: '/logs',
  destination: '/alarms',
  dependency: '/expiry',
  change: '/revisions',
}

export function ObjectLink({ kind, object }: Pick<FindingView, 'kind' | 'object'>) {
  const { t } = useTranslation()
  const page = pages[kind]
  const [location] = useLocation()
  if (location === page) return null
  return (
    <PageLink href={page.endsWith('/') ? page + encodeURIComponent(object.split('/')[0]!) : page} size="sm">
      {t('attention.open')}
    </PageLink>
  )
}

/** The title of a pool's finding does not say which machines to check. */
export function AffectedServers({ affects }: { readonly affects: Affected }) {
  const { t } = useTranslation()
  if (affects.servers.length === 0) return null
  return (
    <div>
      <span className="h-dim">{t('attention.servers')}</span> {affects.servers.join(', ')}
      {affects.truncated.includes('servers') && ', …'}
    </div>
  )
}

/** Services without a host name are named by their listeners. */
export function AffectedSites({ affects }: { readonly affects: Affected }) {
  const { t } = useTranslation()
  const kind = affects.sites.length > 0 ? 'sites' : 'listeners'
  if (affects[kind].length === 0) return null
  return (
    <div data-testid="affected">
      <span className="h-dim">{t(`attention.${kind}`)}</span>
      {affects[kind].map((name, at) => (
        <Fragment key={name}>
          {at === 0 ? ' ' : ', '}
          <PageLink href={`/${kind}/${encodeURIComponent(name)}`} underline="always" inherit>
            {name}
          </PageLink>
        </Fragment>
      ))}
      {affects.truncated.includes(kind) && ', …'}
    </div>
  )
}
