/** An object's form, built from the field metadata: a grid of values, and a table for each list of objects. */
import { useTranslation } from 'react-i18next'
import { Group, Stack, Text } from '@mantine/core'
import { IconPlus } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import { DataTable, type Column } from '../../../display/DataTable.tsx'
import { FieldGrid } from '../../../display/Panel.tsx'
import { RowButton } from '../../../display/Allowed.tsx'
import { Hint } from '../../../display/Text.tsx'
import { useEditing, useProblem } from '../../../draft/document.tsx'
import { FoldingPart } from '../../../draft/Fold.tsx'
import { RemoveButton } from '../../../draft/Fields.tsx'
import { sameValue } from '../../../draft/model/difference.ts'
import { blankAt, pathOf, unlessBlank, type Settings } from '../../../draft/model/filters.ts'
import { metadataAt, propertiesOf } from '../../../draft/model/metadata.ts'
import { withOptional } from '../../../draft/model/operations.ts'
import type { Edited } from '../../../features/feature.ts'
import { ownerOf, useFieldTexts } from './forms.ts'
import { ValueField } from './ValueField.tsx'

/** The caller has its own controls for `enabled` and `name`. */
const namesAt = (pointer: string): string[] =>
  propertiesOf(pathOf(pointer))
    .filter(({ name }) => name !== 'managedBy')
    .map(({ name }) => name)
    .filter((name) => name !== 'enabled' && name !== 'name')

/** Those of `names` that differ from their default. */
const changedFields = (pointer: string, value: Settings, names: readonly string[]): string[] =>
  names.filter((name) => !sameValue(value[name], metadataAt(`${pointer}/${name}`)?.default))

/** `main`: the fields always shown, by default all; the others are collapsed. `lead`: the grid's first control. */
export function SettingsForm({
  main,
  omit,
  lead,
  ...props
}: Edited<Settings> & {
  readonly main?: readonly string[]
  /** A field that the caller shows itself. */
  readonly omit?: string
  readonly lead?: ReactNode
}) {
  const { t } = useTranslation('filterForms')
  const textsOf = useFieldTexts()
  const { pointer, value } = props
  const all = namesAt(pointer).filter((name) => name !== omit)
  const others = main === undefined ? [] : all.filter((name) => !main.includes(name))
  return (
    <>
      <Fields {...props} names={main ?? all} lead={lead} />
      {others.length > 0 && (
        <div className="h-more-settings">
          <FoldingPart
            title={t('more')}
            pointers={others.map((name) => `${pointer}/${name}`)}
            holds={changedFields(pointer, value, others).map((name) => textsOf(`${pointer}/${name}`).label)}
          >
            <Fields {...props} names={others} />
          </FoldingPart>
        </div>
      )}
    </>
  )
}

function Fields({
  pointer,
  value,
  onChange,
  names,
  lead,
}: Edited<Settings> & { readonly names: readonly string[]; readonly lead?: ReactNode }) {
  const put = (name: string) => (field: string, next: unknown) => onChange(field, withOptional(value, name, next))
  const isObject = (path: string) => metadataAt(`${pointer}/${path}`)?.type === 'object'
  const objects = names.filter((name) => isObject(name))
  const tables = names.filter((name) => isObject(`${name}/0`))
  const values = names.filter((name) => !objects.includes(name) && !tables.includes(name))
  return (
    <Stack gap="sm">
      {(lead !== undefined || values.length > 0) && (
        <FieldGrid columns={4}>
          {lead}
          {values.map((name) => (
            <ValueField
              key={name}
              pointer={`${pointer}/${name}`}
              value={value[name]}
              onChange={(next) => put(name)(`${pointer}/${name}`, next)}
            />
          ))}
        </FieldGrid>
      )}
      {objects.map((name) => (
        <OptionalObject
          key={name}
          pointer={`${pointer}/${name}`}
          value={value[name] as Settings}
          onChange={put(name)}
        />
      ))}
      {tables.map((name) => (
        <Rows key={name} pointer={`${pointer}/${name}`} value={value[name] as Settings[]} onChange={put(name)} />
      ))}
    </Stack>
  )
}

/** An object that is in the document only while it differs from its defaults. */
export function OptionalObject({ pointer, value, onChange }: Edited<Settings | undefined>) {
  const path = pathOf(pointer)
  return (
    <>
      <Fields
        pointer={pointer}
        names={namesAt(pointer)}
        value={value ?? blankAt(path)}
        onChange={(field, next) => onChange(field, unlessBlank(path, next))}
      />
      <Problem pointer={pointer} />
    </>
  )
}

/** The problem of an object or list as a whole, which no single control shows. */
export function Problem({ pointer, prefix }: { readonly pointer: string; readonly prefix?: string }) {
  const problem = useProblem()(pointer)
  if (problem === undefined) return null
  return (
    <Text c="red" fz="xs">
      {prefix === undefined ? problem : `${prefix}: ${problem}`}
    </Text>
  )
}

/** A list of objects, as a table. */
export function Rows({ pointer, value, onChange }: Edited<readonly Settings[] | undefined>) {
  const { t } = useTranslation('filterForms')
  const { mayEdit } = useEditing()
  const textsOf = useFieldTexts()
  const { label, hint } = textsOf(pointer)
  const path = `${pathOf(pointer)}/[]`
  const list = value ?? []
  const rowLabel = (at: number) => `${label} ${at + 1}`
  const put = (field: string, next: readonly Settings[]) =>
    onChange(field, next.length === 0 && metadataAt(pointer)?.optional === true ? undefined : next)
  const change = (at: number, name: string, next: unknown) => {
    const other = ownerOf(pointer)?.content.alternatives?.[name]
    const row = other === undefined ? list[at]! : withOptional(list[at]!, other, undefined)
    put(`${pointer}/${at}/${name}`, list.with(at, withOptional(row, name, next)))
  }
  const titleOf = (name: string) => textsOf(`${pointer}/${name}`).label
  const control = (at: number, name: string) => (
    <ValueField
      row={rowLabel(at)}
      pointer={`${pointer}/${at}/${name}`}
      value={list[at]![name]}
      onChange={(next) => change(at, name, next)}
    />
  )
  const entryFields = ownerOf(pointer)?.content.entryFields
  const grid = (at: number) => (
    <FieldGrid columns={4}>
      {entryFields!(list[at]!).map((name) => (
        <Stack key={name} gap={2} py={4}>
          <Hint>{titleOf(name)}</Hint>
          {control(at, name)}
        </Stack>
      ))}
    </FieldGrid>
  )
  const columns: Column<number>[] =
    entryFields === undefined
      ? propertiesOf(path).map(({ name }) => ({ title: titleOf(name), cell: (at) => control(at, name) }))
      : [{ title: <span className="h-hidden">{label}</span>, cell: grid }]
  const remove: Column<number> = {
    title: <span className="h-hidden">{t('actions')}</span>,
    width: 48,
    cell: (at) => (
      <RemoveButton label={t('remove', { name: rowLabel(at) })} onClick={() => put('', list.toSpliced(at, 1))} />
    ),
  }
  return (
    <Stack gap={4}>
      <Group gap="xs">
        <Text fw={500}>{label}</Text>
        {mayEdit && (
          <RowButton
            leftSection={<IconPlus size={12} aria-hidden />}
            aria-label={t('addTo', { name: label })}
            onClick={() => put('', [...list, blankAt(path)])}
          >
            {t('add')}
          </RowButton>
        )}
      </Group>
      <Hint>{hint}</Hint>
      {list.length > 0 && (
        <DataTable
          caption={label}
          columns={mayEdit ? [...columns, remove] : columns}
          rows={[...list.keys()]}
          rowKey={String}
          minWidth={560}
        />
      )}
      <Problem pointer={pointer} />
      {list.map((_, at) => (
        <Problem key={at} pointer={`${pointer}/${at}`} prefix={rowLabel(at)} />
      ))}
    </Stack>
  )
}
