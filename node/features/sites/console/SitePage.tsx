/** One site: what is wrong and what can be done, then its members, settings, access rules, routes, exposure and traffic. */
import { useMemo } from 'react'
import { useTranslation } from 'react-i18next'
import { Button } from '@mantine/core'
import { Link, useParams, useSearch } from 'wouter'
import { EmptyState, FailureNote, PageHead, Panel, Waiting } from '../../../../webui/src/display/Panel.tsx'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { Slot } from '../../../../webui/src/features/Slot.tsx'
import { aliasesOf } from '../../../config/sites/reach.ts'
import { routesOf } from './page/model.ts'
import { SiteCertificates } from './page/SiteCertificates.tsx'
import { SiteExposure } from './page/SiteExposure.tsx'
import { covers, policiesOf } from './policy/entry.ts'
import { PolicyEditor } from './policy/PolicyEditor.tsx'
import { AdoptSite } from './edit/AdoptSite.tsx'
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
  const wanted = new URLSearchParams(useSearch()).get('policy')
  const { document, stored, current, failure, retry } = useEditing()
  const routes = useMemo(() => stored && routesOf(stored, host), [stored, host])
  const applied = useMemo(() => (current === undefined ? [] : routesOf(current.stored.document, host)), [current, host])
  const isApplied = applied.length > 0
  const settings = useSiteSettings(host, isApplied ? current?.revision : undefined)
  if (document === undefined || routes === undefined)
    return failure === null ? <Waiting /> : <FailureNote error={failure} retry={retry} />
  const site = settings && {
    host,
    settings,
    isInRoutes: !settings.isEntry && applied.some(({ isWritten }) => isWritten),
  }
  const isEditable = site !== undefined && routes.every(({ listener }) => listener.managedBy === undefined)
  const hasSplit = site !== undefined && site.settings.shares.length > 1
  const others = (settings?.hosts ?? aliasesOf(document, host)).filter((name) => name !== host)
  const aliases = others.slice(0, maxAliases).join(', ') + (others.length > maxAliases ? ', …' : '')
  const hasPolicy = [document, current?.document].some((one) =>
    one?.sites?.some((entry) => entry.name === wanted || covers(entry, host)),
  )
  const status = current !== undefined && (
    <>
      {(isApplied || hasPolicy) && !host.startsWith('[') && <SiteExposure host={host} revision={current.revision} />}
      {isApplied && (
        <>
          <SiteCertificates path={sitePath(host)} />
          <SiteTest host={host} />
          <Slot name="site" host={host} />
          <SiteTraffic path={sitePath(host)} routes={applied} policies={policiesOf(current.document, host, applied)} />
        </>
      )}
    </>
  )
  return (
    <div key={host}>
      <PageHead
        title={host}
        note={aliases === '' ? undefined : t('edit.alsoNamed', { hosts: aliases })}
        crumbs={[{ label: t('title'), href: '/sites' }]}
      >
        {isEditable && <EditSite {...site} />}
        {isEditable && <SiteMaintenance {...site} />}
        {isEditable && !site.isInRoutes && !hasSplit && <SiteCanary {...site} />}
        {isApplied && !host.startsWith('*') && (
          <Button component={Link} href={`/explain?host=${encodeURIComponent(host)}`} variant="default">
            {t('page.refusals')}
          </Button>
        )}
        {isEditable && !site.isInRoutes && <RemoveSite {...site} />}
      </PageHead>
      {site && <SiteState {...site} routes={routes} />}
      {hasSplit && (
        <Panel title={t('edit.canary')} actions={isEditable && <SiteCanary {...site} />} flush testId="site-shares">
          <ShareTable shares={site.settings.shares} />
        </Panel>
      )}
      {routes.length === 0 && (isApplied || !hasPolicy) && (
        <Panel>
          <EmptyState title={t(isApplied ? 'page.removed' : 'page.unknown')} next={t('page.unknownNext')} />
        </Panel>
      )}
      {routes.length > 0 && <SitePools routes={routes} />}
      {isEditable && <AdoptSite {...site} />}
      <PolicyEditor
        key={wanted}
        isShown={(routes.length > 0 || hasPolicy) && (settings !== undefined || !isApplied)}
        document={current?.stored.document ?? stored!}
        site={isEditable ? site : undefined}
        hosts={[host, ...others]}
        routes={routes}
        settings={settings}
        wanted={wanted}
      >
        {routes.length > 0 && <SiteRoutes routes={routes} />}
        {status}
      </PolicyEditor>
    </div>
  )
}
