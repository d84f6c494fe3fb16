/** The sticky clients that draining members wait for. */
import { useTranslation } from 'react-i18next'
import { Text } from '@mantine/core'
import type { MemberView } from '../../../node/api/contract/types.ts'
import { useFormat } from '../display/format.ts'

export function StickyClients({ of }: { readonly of: readonly MemberView[] }) {
  const { t } = useTranslation()
  const format = useFormat()
  const sticky = of.flatMap((member) => member.sticky ?? [])
  if (sticky.length === 0) return null
  // One client may use several pools of a server.
  const count = Math.max(...sticky.map(({ clients }) => clients))
  const time = format.clock(Math.max(...sticky.map(({ quietAtEpochMs }) => quietAtEpochMs)))
  return (
    <Text fz="xs" c="dimmed" data-testid="sticky-clients">
      {count > 0 && `${t('drain.sticky', { count })} `}
      {t('drain.quietAt', { time })}
    </Text>
  )
}
