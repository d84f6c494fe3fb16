/** The source addresses of a pool. */
import { useTranslation } from 'react-i18next'
import type { Pool } from '../../../api/contract/types.ts'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { ListField } from '../../../../webui/src/draft/Fields.tsx'
import { FoldingPanel } from '../../../../webui/src/draft/Fold.tsx'
import { setPoolField } from '../../../../webui/src/draft/model/operations.ts'
import { SchemaField } from '../../../../webui/src/draft/SchemaField.tsx'

export function PoolSources({ pool, pointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation('snat')
  const { edit } = useEditing()
  const at = `${pointer}/sourceAddresses`
  const selectionAt = `${pointer}/sourceAddressSelection`
  const addresses = pool.sourceAddresses ?? []
  const put = (values: string[]) =>
    edit(at, setPoolField(pool.name, 'sourceAddresses', values.length === 0 ? undefined : values))
  return (
    <FoldingPanel
      title={t('title')}
      note={t('note')}
      testId="pool-snat"
      pointers={[at, selectionAt]}
      optional
      holds={[...addresses.slice(0, 2), addresses.length > 2 && `+${addresses.length - 2}`]}
    >
      <ListField pointer={at} textKey="snat:addresses" placeholder="10.0.0.50" values={addresses} onChange={put} />
      {(addresses.length > 0 || pool.sourceAddressSelection !== undefined) && (
        <SchemaField
          pointer={selectionAt}
          textKey="snat:selection"
          value={pool.sourceAddressSelection}
          labelOf={(value) => t(`selections.${value}`)}
          onChange={(value) => edit(selectionAt, setPoolField(pool.name, 'sourceAddressSelection', value))}
        />
      )}
    </FoldingPanel>
  )
}
