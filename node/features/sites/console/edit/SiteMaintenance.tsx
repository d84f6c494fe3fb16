/** Starts, changes and ends the maintenance of a site. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Switch, Textarea } from '@mantine/core'
import { RoleButton, GrantedContext } from '../../../../../webui/src/display/Allowed.tsx'
import { LiteralInput } from '../../../../../webui/src/display/Form.tsx'
import { wordsIn } from '../data/lists.ts'
import { sitePath } from '../data/queries.ts'
import { ChangeDialog, type DialogProps, type SiteProps, useChange } from './change.tsx'
import { useGranted } from '../../../../../webui/src/api/grants.ts'

export function SiteMaintenance(props: SiteProps) {
  const { t } = useTranslation('sites')
  const isGranted = useGranted('maintenance', { site: props.host })
  const [isOpen, setOpen] = useState(false)
  return (
    <GrantedContext value={isGranted}>
      <RoleButton variant="default" onClick={() => setOpen(true)} testId="site-maintenance">
        {t(props.settings.maintenance.enabled ? 'edit.endMaintenance' : 'edit.startMaintenance')}
      </RoleButton>
      {isOpen && <MaintenanceDialog {...props} close={() => setOpen(false)} />}
    </GrantedContext>
  )
}

function MaintenanceDialog({ host, settings: { maintenance, revision }, close }: DialogProps) {
  const { t } = useTranslation('sites', { keyPrefix: 'edit' })
  const [enabled, setEnabled] = useState(!maintenance.enabled)
  const [allow, setAllow] = useState(maintenance.allow.join(' '))
  const [body, setBody] = useState(maintenance.body)
  const label = t(enabled === maintenance.enabled ? 'apply' : enabled ? 'startMaintenance' : 'endMaintenance')
  const title = t('maintenanceTitle', { host })
  const change = useChange(
    {
      method: 'PUT',
      path: `${sitePath(host)}/maintenance`,
      body: { enabled, allow: wordsIn(allow), body },
      baseRevision: revision,
      query: { comment: `${host}: ${t(enabled ? 'startMaintenance' : 'endMaintenance')}` },
    },
    close,
  )
  return (
    <ChangeDialog title={title} label={label} change={change} close={close}>
      <Switch
        label={t('inMaintenance')}
        description={t('maintenanceHint')}
        checked={enabled}
        onChange={(event) => setEnabled(event.currentTarget.checked)}
      />
      <LiteralInput
        label={t('allow')}
        description={t('allowHint')}
        placeholder="203.0.113.7 10.0.0.0/8"
        value={allow}
        onChange={setAllow}
        data-autofocus
        data-testid="site-allow"
      />
      <Textarea
        label={t('body')}
        description={t('bodyHint')}
        rows={3}
        value={body}
        onChange={(event) => setBody(event.currentTarget.value)}
      />
    </ChangeDialog>
  )
}
