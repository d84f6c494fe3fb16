/** The SPIFFE ids that a pool accepts of its members. */
import { useTranslation } from 'react-i18next'
import type { Pool } from '../../../api/contract/types.ts'
import { bindEdited } from '../../../../webui/src/draft/bind.ts'
import { ListField } from '../../../../webui/src/draft/Fields.tsx'
import type { Edited } from '../../../../webui/src/features/feature.ts'

export function MemberIds(tls: Edited<NonNullable<Pool['tls']>>) {
  const { t } = useTranslation('spiffe')
  return (
    <div style={{ gridColumn: '1 / -1' }}>
      <ListField
        {...bindEdited(tls).list('spiffeIds')}
        label={t('memberIds')}
        hint={t('memberIdsHint')}
        placeholder="spiffe://example.org/web"
      />
    </div>
  )
}
