/** One site: what is wrong and what can be done, then its members, routes, traffic and filters. */
import { useMemo } from 'react'
import { useTranslation } from 'react-i18next'
import { Button } from '@mantine/core'
import { Link, useParams } from 'wouter'
import { EmptyState, FailureNote, PageHead, Panel, Waiting } from '../../../../webui/src/display/Panel.tsx'
import { Callout } from '../../../../webui/src/display/Status.tsx'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { Slot } from '../../../../webui/src/features/Slot.tsx'
import { routesOf } from './page/model.ts'
import { inheritedRoutes, switchedRoutes } from './page/shared-routes.ts'
import { SiteCertificates } from './page/SiteCertificates.tsx'
import { SiteFilters } from './page/SiteFilters.tsx'
import { SitePools, SiteRoutes } from './page/SiteRoutes.tsx'
import { SiteTraffic } from './page/SiteTraffic.tsx'
import { sitePath, useSiteSettings } from './data/queries.ts'
import { SiteTest } from './SiteTest.tsx'
import { EditSite } from './edit/EditSite.tsx'
import { RemoveSite } from './edit/RemoveSite.tsx'
import { ShareTable, SiteCanary } from './edit/SiteCanary.tsx'
import { SiteMaintenance } from './edit/SiteMaintenance.tsx'
import { SiteState } from './page/SiteState.tsx'
import './page/site.css'

const maxAliases = 5

export function SitePage() {
  const { t } = useTranslation('sites')
  // The router leaves the colons of an IPv6 address encoded.
  const host = useParams<{ name: string }>().name.toLowerCase().replaceAll('%3a', ':')
  const { document, current, failure, retry } = useEditing()
  const routes = useMemo(() => document && routesOf(document, host), [document, host])
  const applied = useMemo(() => (current === undefined ? [] : routesOf(current.document, host)), [current, host])
  const isApplied = applied.length > 0
  const settings = useSiteSettings(host, isApplied ? current?.revision : undefined)
  if (document === undefined || routes === undefined)
    return failure === null ? <Waiting /> : <FailureNote error={failure} retry={retry} />
  const site = settings && { host, settings }
  const shared = settings?.inherited ?? []
  const inherited = inheritedRoutes(document, shared, t('edit.defaultPool'))
  const all = [...routes, ...inherited.filter(({ id }) => !routes.some((one) => one.id === id))].sort((a, b) =>
    a.pointer.localeCompare(b.pointer, 'en', { numeric: true }),
  )
  const uncopied = shared.filter(({ copies }) => copies === undefined)
  const unfiltered = inheritedRoutes(document, uncopied, t('edit.defaultPool'))
    .filter(({ route }) => (route.redirect ?? route.respond) === undefined)
    .map(({ id }) => id)
  const isEditable = site !== undefined && routes.every(({ listener }) => listener.managedBy === undefined)
  const hasSplit = site !== undefined && site.settings.shares.length > 1
  const others = settings?.hosts.filter((name) => name !== host) ?? []
  const aliases = others.slice(0, maxAliases).join(', ') + (others.length > maxAliases ? ', …' : '')
  return (
    <div key={host}>
      <PageHead
        title={host}
        note={aliases === '' ? undefined : t('edit.alsoNamed', { hosts: aliases })}
        crumbs={[{ label: t('title'), href: '/sites' }]}
      >
        {isEditable && <EditSite {...site} />}
        {isEditable && <SiteMaintenance {...site} />}
        {isEditable && !hasSplit && <SiteCanary {...site} />}
        {isApplied && !host.startsWith('*') && (
          <Button component={Link} href={`/explain?host=${encodeURIComponent(host)}`} variant="default">
            {t('page.refusals')}
          </Button>
        )}
        {isEditable && <RemoveSite {...site} />}
      </PageHead>
      {site && <SiteState {...site} routes={all} />}
      {hasSplit && (
        <Panel title={t('edit.canary')} actions={isEditable && <SiteCanary {...site} />} flush testId="site-shares">
          <ShareTable shares={site.settings.shares} />
        </Panel>
      )}
      {routes.length === 0 ? (
        <Panel>
          <EmptyState title={t(isApplied ? 'page.removed' : 'page.unknown')} next={t('page.unknownNext')} />
        </Panel>
      ) : (
        <>
          <SitePools routes={all} />
          <SiteRoutes routes={all} />
        </>
      )}
      {isApplied && (
        <>
          <SiteCertificates path={sitePath(host)} />
          <SiteTest host={host} />
          <Slot name="site" host={host} />
          <SiteTraffic path={sitePath(host)} routes={applied} />
        </>
      )}
      {unfiltered.length > 0 && (
        <Callout kind="info" mb="sm">
          {t('edit.inheritedFilters', { routes: unfiltered.join(', ') })}
        </Callout>
      )}
      {routes.length > 0 && (settings !== undefined || !isApplied) && (
        <SiteFilters routes={switchedRoutes(document, routes, shared, host)} />
      )}
    </div>
  )
}
