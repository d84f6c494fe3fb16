/** The form of client restrictions. */
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { ListField, namesOf } from '../../../../webui/src/draft/Fields.tsx'
import type { ControlProps, FilterForms } from '../../../../webui/src/features/feature.ts'

function ListsField(props: ControlProps) {
  const lists = useEditing().document?.accessLists ?? []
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
