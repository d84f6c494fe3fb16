/** Below the list of sites: the policies of wildcards and other names that no route lists. */
import { useMemo } from 'react'
import { useTranslation } from 'react-i18next'
import { byName, DataTable } from '../../../../../webui/src/display/DataTable.tsx'
import { Panel } from '../../../../../webui/src/display/Panel.tsx'
import { PageLink } from '../../../../../webui/src/display/Text.tsx'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { policyHref } from '../../../../../webui/src/draft/model/sites.ts'
import { Names } from '../../../../../webui/src/pages/certificates/Names.tsx'
import { unroutedPolicies } from './entry.ts'

export function UnroutedPolicies() {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const document = useEditing().current?.document
  const policies = useMemo(() => (document === undefined ? [] : unroutedPolicies(document)), [document])
  if (policies.length === 0) return null
  return (
    <Panel title={t('unrouted')} note={t('unroutedNote')} flush testId="site-policies">
      <DataTable
        caption={t('unrouted')}
        rows={policies}
        rowKey={byName}
        columns={[
          { title: t('name'), cell: (site) => <PageLink href={policyHref(site)}>{site.name}</PageLink> },
          { title: t('hosts'), cell: ({ hosts }) => <Names names={hosts} /> },
        ]}
      />
    </Panel>
  )
}
