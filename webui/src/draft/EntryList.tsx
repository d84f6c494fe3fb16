/** Edits a list of objects: one grid of fields per entry. */
import type { ReactNode } from 'react'
import { itemOf } from './bind.ts'
import { RemoveButton } from './Fields.tsx'
import { Group } from '@mantine/core'
import { AddButton } from '../display/Allowed.tsx'
import { FieldGrid } from '../display/Panel.tsx'
import type { Edited } from '../features/feature.ts'

interface Props<Entry> extends Edited<Entry[]> {
  readonly columns: number
  readonly create: () => NoInfer<Entry>
  readonly addLabel: string
  readonly addTestId: string
  /** Left out: administrator. */
  readonly addRole?: 'operator'
  readonly removeLabel: (entry: Entry) => string
  readonly children: (entry: Edited<Entry>, at: number) => ReactNode
}

export function EntryList<Entry>(props: Props<Entry>) {
  const { pointer, value: entries, onChange } = props
  const add = () => onChange(pointer, [...entries, props.create()])
  return (
    <>
      {entries.map((entry, at) => (
        <FieldGrid key={at} columns={props.columns}>
          {props.children(itemOf(props, at), at)}
          <Group align="flex-end">
            <RemoveButton
              label={props.removeLabel(entry)}
              onClick={() => onChange(pointer, entries.toSpliced(at, 1))}
            />
          </Group>
        </FieldGrid>
      ))}
      <Group>
        <AddButton compact role={props.addRole ?? 'administrator'} onClick={add} testId={props.addTestId}>
          {props.addLabel}
        </AddButton>
      </Group>
    </>
  )
}
