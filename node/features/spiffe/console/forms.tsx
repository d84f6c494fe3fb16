/** The form of the `spiffe` filter. */
import type { ControlProps, FilterForms } from '../../../../webui/src/features/feature.ts'
import { ValuesField } from '../../../../webui/src/pages/listeners/filters/ValueField.tsx'

/** It takes a whole row, because ids differ at their ends, which a narrow field cuts off. */
function AllowedIds(props: ControlProps) {
  return (
    <div style={{ gridColumn: '1 / -1' }}>
      <ValuesField {...props} />
    </div>
  )
}

export const forms: FilterForms = {
  filters: { spiffe: { order: 27, main: ['header', 'allow'] } },
  controls: { allow: AllowedIds },
}
