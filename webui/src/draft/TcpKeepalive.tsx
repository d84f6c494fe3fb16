/** The `tcpKeepalive` settings of a listener or a pool. */
import { useTranslation } from 'react-i18next'
import type { Pool } from '../../../node/api/contract/types.ts'
import { bindFields } from './bind.ts'
import { FoldingPanel, setting } from './Fold.tsx'
import { withOptional } from './model/operations.ts'
import { SchemaField } from './SchemaField.tsx'

type Settings = NonNullable<Pool['tcpKeepalive']>

const numbers = ['idle', 'interval', 'count'] as const

export function TcpKeepalive({
  pointer,
  value = {},
  onChange,
}: {
  readonly pointer: string
  readonly value: Settings | undefined
  readonly onChange: (value: Settings | undefined) => void
}) {
  const { t } = useTranslation()
  const bind = bindFields(pointer, value, (key, changed) => {
    const next = withOptional(value, key, changed)
    onChange(Object.keys(next).length === 0 ? undefined : next)
  })
  return (
    <FoldingPanel
      title={t('tcpKeepalive.title')}
      testId="tcp-keepalive"
      pointers={[pointer]}
      holds={[
        value.enabled === false && t('tcpKeepalive.off'),
        ...numbers.map((field) => setting(t(`tcpKeepalive.${field}`), value[field])),
      ]}
      columns={2}
    >
      <SchemaField {...bind.field('enabled')} textKey="tcpKeepalive.enabled" />
      {numbers.map((field) => (
        <SchemaField key={field} {...bind.field(field)} textKey={`tcpKeepalive.${field}`} />
      ))}
    </FoldingPanel>
  )
}
