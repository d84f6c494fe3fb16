/** Whether a pool is served over xDS, and with which routes. */
import { useTranslation } from 'react-i18next'
import { Stack } from '@mantine/core'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { ChoiceField, SwitchField } from '../../../../webui/src/draft/Fields.tsx'
import { FoldingPanel } from '../../../../webui/src/draft/Fold.tsx'
import { setPoolField, withOptional } from '../../../../webui/src/draft/model/operations.ts'
import { SchemaField } from '../../../../webui/src/draft/SchemaField.tsx'
import { revealSection } from '../../../../webui/src/shell/reveal-section.ts'
import type { Pool } from '../../../api/contract/types.ts'
import { FieldGrid } from '../../../../webui/src/display/Panel.tsx'
import { PageLink } from '../../../../webui/src/display/Text.tsx'

export function PoolXds({ pool: { name, xds }, pointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation('xds')
  const { document, edit } = useEditing()
  const at = `${pointer}/xds`
  const isOn = xds !== undefined && xds.enabled !== false
  const put = (field: string, next: Pool['xds']) => edit(field, setPoolField(name, 'xds', next))
  const listeners = (document?.listeners ?? [])
    .filter(({ protocol, managedBy }) => protocol.startsWith('http') && managedBy === undefined)
    .map((one) => ({ value: one.name, label: one.name }))
  return (
    <FoldingPanel
      title={t('poolTitle')}
      note={t('poolNote')}
      testId="pool-xds"
      pointers={[at]}
      optional
      holds={[isOn && `xds:///${name}`]}
    >
      <Stack gap="sm">
        <SwitchField
          pointer={at}
          label={t('served')}
          hint={t('servedHint', { pool: name })}
          value={isOn}
          onChange={(on) => put(at, on ? withOptional({ ...xds }, 'enabled', undefined) : undefined)}
          testId="pool-xds-on"
        />
        {isOn && (
          <FieldGrid columns={2}>
            <ChoiceField
              pointer={`${at}/listener`}
              textKey="xds:listener"
              value={xds.listener ?? ''}
              choices={[{ value: '', label: t('noListener') }, ...listeners]}
              onChange={(listener) => put(`${at}/listener`, listener === '' ? {} : { ...xds, listener })}
            />
            {xds.listener !== undefined && (
              <SchemaField
                pointer={`${at}/host`}
                textKey="xds:host"
                value={xds.host}
                onChange={(host) => put(`${at}/host`, withOptional(xds, 'host', host))}
              />
            )}
          </FieldGrid>
        )}
        <PageLink href="/listeners" onClick={() => setTimeout(() => void revealSection(['xds']))}>
          {t('openServer')}
        </PageLink>
      </Stack>
    </FoldingPanel>
  )
}
