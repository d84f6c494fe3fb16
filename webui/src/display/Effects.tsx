/** What a change does to the traffic of this moment, as the node has worked it out from its live counters. */
import { useTranslation } from 'react-i18next'
import { Text } from '@mantine/core'
import type { Effect } from '../../../node/api/contract/types.ts'
import { useFormat } from './format.ts'
import { Status } from './Status.tsx'

const shown = 12

export function EffectList({ effects }: { readonly effects: readonly Effect[] }) {
  const { t } = useTranslation()
  const format = useFormat()
  const text = ({ kind, object, connections, withinMs }: Effect): string =>
    t(`effect.${kind}`, {
      object,
      count: connections,
      connections: t('effect.connections', { count: connections }),
      limit: withinMs === null ? t('effect.asLong') : t('effect.atMost', { span: format.span(withinMs) }),
    })
  return (
    <section aria-label={t('effect.title')} data-testid="effects" data-count={effects.length}>
      <Text fw={600} size="sm">
        {t('effect.title')}
      </Text>
      {effects.length === 0 ? (
        <Status kind="ok">{t('effect.none')}</Status>
      ) : (
        <ul className="h-effects">
          {effects.slice(0, shown).map((effect) => (
            <li key={`${effect.kind} ${effect.object}`}>
              <Status kind={effect.isHard ? 'warn' : 'info'}>{text(effect)}</Status>
            </li>
          ))}
          {effects.length > shown && <li className="h-dim">{t('revision.more', { count: effects.length - shown })}</li>}
        </ul>
      )}
    </section>
  )
}
