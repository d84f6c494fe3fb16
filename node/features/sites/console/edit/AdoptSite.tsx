/** Offers to turn the routes of a site and their guards into its entry, with a preview. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group, Text } from '@mantine/core'
import { call } from '../../../../../webui/src/api/client.ts'
import { PanelAction } from '../../../../../webui/src/display/Allowed.tsx'
import { Callout } from '../../../../../webui/src/display/Status.tsx'
import type { AdoptionPreview } from '../../api-schemas.ts'
import { sitePath } from '../data/queries.ts'
import { ChangeDialog, type DialogProps, type SiteProps, useChange } from './change.tsx'

export function AdoptSite(props: SiteProps) {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const [isOpen, setOpen] = useState(false)
  const {
    isInRoutes,
    settings: { adoptable },
  } = props
  return (
    <>
      {(isInRoutes || adoptable > 0) && (
        <Callout kind="info" role="note" mb="sm">
          <Group justify="space-between" gap="xs">
            {isInRoutes && t('inRoutes')} {adoptable > 0 && t('adoptable', { guards: adoptable })}
            <PanelAction onClick={() => setOpen(true)} testId="site-adopt">
              {t('adopt')}
            </PanelAction>
          </Group>
        </Callout>
      )}
      {isOpen && <AdoptDialog {...props} close={() => setOpen(false)} />}
    </>
  )
}

function AdoptDialog({ host, settings, close }: DialogProps) {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const [path, title] = [sitePath(host), t('adoptTitle', { host })]
  const change = useChange(
    { method: 'POST', path: `${path}/adopt`, baseRevision: settings.revision, query: { comment: title } },
    close,
    async () => ({ ...(await call<AdoptionPreview>('GET', `${path}/adoption`)), host }),
  )
  return (
    <ChangeDialog title={title} label={t('adopt')} change={change} close={close}>
      <Text>{t('adoptNote')}</Text>
    </ChangeDialog>
  )
}
