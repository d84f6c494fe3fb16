/** The Sites page: the list, the form at `?publish`, and the result at `?published=HOST`. */
import { useTranslation } from 'react-i18next'
import { Button } from '@mantine/core'
import { Link, useSearch } from 'wouter'
import { PageHead, Panel } from '../../../../webui/src/display/Panel.tsx'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { ReadOnlyNote, WithDocument } from '../../../../webui/src/draft/ObjectPage.tsx'
import { PublishButton } from '../../../../webui/src/overview/PublishButton.tsx'
import { SetupButton } from '../../../../webui/src/overview/SetupButton.tsx'
import { Publish } from './Publish.tsx'
import { sitePath } from './data/queries.ts'
import { SiteList } from './SiteList.tsx'
import { SiteTest } from './SiteTest.tsx'
import { UnroutedPolicies } from './policy/UnroutedPolicies.tsx'

export function Sites() {
  const { t } = useTranslation('sites')
  const { current } = useEditing()
  const query = new URLSearchParams(useSearch())
  const host = query.get('published')
  const crumbs = [{ label: t('title'), href: '/sites' }]
  if (query.has('publish')) {
    return (
      <WithDocument title={t('publish.title')}>
        {() => (
          <>
            <PageHead title={t('publish.title')} crumbs={crumbs} />
            <ReadOnlyNote />
            {current !== undefined && <Publish document={current.document} />}
          </>
        )}
      </WithDocument>
    )
  }
  if (host !== null) {
    return (
      <>
        <PageHead title={host} note={t('publish.done')} crumbs={crumbs}>
          <Button component={Link} href={sitePath(host)} variant="default">
            {t('publish.openPage')}
          </Button>
          <PublishButton />
        </PageHead>
        <SiteTest key={host} host={host} listener={query.get('listener')} isNew />
      </>
    )
  }
  return (
    <>
      <PageHead title={t('title')} note={t('list.note')}>
        <SetupButton />
        <PublishButton />
      </PageHead>
      <Panel flush>
        <SiteList />
      </Panel>
      <UnroutedPolicies />
    </>
  )
}
