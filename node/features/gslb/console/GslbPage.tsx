/** The GSLB page: the state of sites and balanced names, or their settings. The view is in the URL. */
import { useTranslation } from 'react-i18next'
import { Button, SegmentedControl, Text } from '@mantine/core'
import { Link, useLocation } from 'wouter'
import type { ExpandedDocument } from '../../../api/contract/types.ts'
import type { GslbView } from '../api-schemas.ts'
import { useGet } from '../../../../webui/src/api/queries.ts'
import { EmptyState, FailureNote, PageHead, Panel, Waiting } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { useUrlFilter } from '../../../../webui/src/display/url-filter.ts'
import { PageLink } from '../../../../webui/src/display/Text.tsx'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { gslbOf, withGslb, type Gslb } from './model.ts'
import { describePointer } from '../../../../webui/src/words/field-names.ts'
import { ReadOnlyNote, WithDocument } from '../../../../webui/src/draft/ObjectPage.tsx'
import { Resolve } from './Resolve.tsx'
import { SiteEditor } from './SiteEditor.tsx'
import { SiteStatus } from './SiteStatus.tsx'
import { ListenerStatus, NameStatus } from './StatusTables.tsx'
import { ZoneEditor } from './ZoneEditor.tsx'

const refreshMs = 2000
const maxProblemsShown = 5

export function GslbPage() {
  const { t } = useTranslation(['console', 'gslb'])
  const [, navigate] = useLocation()
  const view = useUrlFilter(['view'])[0].view === 'settings' ? 'settings' : 'status'
  return (
    <WithDocument title="GSLB">
      {(document) => (
        <>
          <PageHead title="GSLB" note={t('gslb:note')}>
            <SegmentedControl
              aria-label={t('gslb:view')}
              value={view}
              onChange={(next) => navigate(`/gslb?view=${next}`)}
              data={(['status', 'settings'] as const).map((value) => ({ value, label: t(`gslb:views.${value}`) }))}
              data-testid="gslb-view"
            />
          </PageHead>
          <MissingListener document={document} />
          {view === 'status' ? <GslbStatus /> : <GslbSettings document={document} />}
        </>
      )}
    </WithDocument>
  )
}

function MissingListener({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation('gslb')
  if (gslbOf(document).zones.length === 0 || document.listeners.some(({ protocol }) => protocol === 'dns')) return null
  return (
    <Text mb="sm" data-testid="gslb-no-listener">
      <Status kind="warn">
        {t('noListener')}{' '}
        <PageLink href="/listeners" underline="always">
          {t('openListeners')}
        </PageLink>
      </Status>
    </Text>
  )
}

function GslbStatus() {
  const { t } = useTranslation('gslb')
  const applied = useEditing().current?.document.gslb
  const { data, error, refetch } = useGet<GslbView>(['gslb'], '/gslb', {
    refetchInterval: refreshMs,
    enabled: applied !== undefined,
  })
  if (applied === undefined)
    return (
      <Panel>
        <EmptyState title={t('off')} next={t('offNext')}>
          <Button component={Link} href="/gslb?view=settings">
            {t('openSettings')}
          </Button>
        </EmptyState>
      </Panel>
    )
  if (error !== null) return <FailureNote error={error} retry={() => void refetch()} />
  if (data === undefined) return <Waiting />
  return (
    <>
      {data.sites.length > 0 && <SiteStatus view={data} />}
      {data.names.length > 0 && <NameStatus names={data.names} />}
      <Resolve names={data.names.map(({ name }) => name)} />
      {data.listeners.length > 0 && <ListenerStatus listeners={data.listeners} />}
    </>
  )
}

function GslbSettings({ document }: { readonly document: ExpandedDocument }) {
  const { edit, problems } = useEditing()
  const onChange = (field: string, next: Gslb) => edit(field, (old) => withGslb(old, next))
  const editor = { pointer: '/gslb', value: gslbOf(document), onChange }
  // Only one zone and one name are open, and some problems belong to no single field.
  const own = problems.filter(({ field }) => field.startsWith('/gslb')).slice(0, maxProblemsShown)
  return (
    <>
      <ReadOnlyNote />
      <SiteEditor {...editor} />
      <ZoneEditor {...editor} />
      {own.map(({ field, text }) => (
        <Text key={field} data-testid="gslb-problem">
          <Status kind="bad">{`${describePointer(field, document)}: ${text}`}</Status>
        </Text>
      ))}
    </>
  )
}
