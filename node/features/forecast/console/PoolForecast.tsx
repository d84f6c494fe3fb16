/** The settings of a pool's forecast metrics and recommended member count. */
import { useTranslation } from 'react-i18next'
import { Stack } from '@mantine/core'
import type { Pool } from '../../../api/contract/types.ts'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { SwitchField } from '../../../../webui/src/draft/Fields.tsx'
import { FoldingPanel, setting } from '../../../../webui/src/draft/Fold.tsx'
import { setPoolField } from '../../../../webui/src/draft/model/operations.ts'
import { SchemaField } from '../../../../webui/src/draft/SchemaField.tsx'
import { FieldGrid } from '../../../../webui/src/display/Panel.tsx'
import { bindEdited } from '../../../../webui/src/draft/bind.ts'

type Settings = NonNullable<Pool['forecast']>

const defaults: Settings = { headroomPercent: 20, leadTime: '30m', minMembers: 1 }
const fields = ['requestsPerSecondPerMember', 'headroomPercent', 'leadTime', 'minMembers', 'maxMembers'] as const

export function PoolForecast({ pool, pointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation('forecast')
  const { edit } = useEditing()
  const at = `${pointer}/forecast`
  const settings = pool.forecast && { ...defaults, ...pool.forecast }
  const put = (changed: string, next: Settings | undefined) => edit(changed, setPoolField(pool.name, 'forecast', next))
  return (
    <FoldingPanel
      title={t('settings')}
      note={t('settingsNote')}
      testId="pool-forecast"
      pointers={[at]}
      holds={[settings !== undefined && t('enabled'), setting(t('headroomPercent'), settings?.headroomPercent, ' %')]}
      optional
    >
      <Stack gap="sm">
        <SwitchField
          pointer={at}
          label={t('enabled')}
          value={settings !== undefined}
          onChange={(isOn) => put(at, isOn ? defaults : undefined)}
        />
        {settings !== undefined && (
          <FieldGrid columns={2}>
            {fields.map((field) => (
              <SchemaField
                key={field}
                {...bindEdited({ pointer: at, value: settings, onChange: put }).field(field)}
                textKey={`forecast:${field}`}
              />
            ))}
          </FieldGrid>
        )}
      </Stack>
    </FoldingPanel>
  )
}
