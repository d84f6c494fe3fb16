/** Former holders of a VIP that still serve established connections. */
import { useTranslation } from 'react-i18next'
import type { VipView } from '../../../../node/api/contract/types.ts'

export function VipDrains({ draining = [] }: { readonly draining: VipView['draining'] }) {
  const { t } = useTranslation()
  return draining.map(({ node, connections, remainingMs, unlimited }) => (
    <div key={node} className="h-dim" data-testid="vip-draining">
      {unlimited === true
        ? t('taking.drainingAfterPause', { node, connections })
        : t('taking.draining', { node, connections, seconds: Math.ceil(remainingMs / 1000) })}
    </div>
  ))
}
