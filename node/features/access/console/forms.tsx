/** The form of client restrictions. */
import { useCommandLevel } from '../../../../webui/src/api/queries.ts'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { ListField, namesOf } from '../../../../webui/src/draft/Fields.tsx'
import type { ControlProps, FilterForms } from '../../../../webui/src/features/feature.ts'

/** The command level from which `access` can name lists. */
const listsLevel = 9

function ListsField(props: ControlProps) {
  const lists = useEditing().document?.accessLists ?? []
  const level = useCommandLevel() ?? 0
  if (level < listsLevel && props.value === undefined) return null
  return (
    <ListField
      {...props}
      suggestions={namesOf(lists)}
      values={(props.value ?? []) as readonly string[]}
      onChange={(names) => props.onChange(names.length === 0 ? undefined : names)}
    />
  )
}

export const forms: FilterForms = {
  filters: { access: { order: 25, main: ['allowSources', 'allowLists', 'denySources', 'denyLists'] } },
  controls: { allowLists: ListsField, denyLists: ListsField },
}
