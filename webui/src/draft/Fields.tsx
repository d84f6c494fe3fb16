/** Form fields bound to the draft: each shows its draft value, its problem and what the draft changed. */
import { useState, type ClipboardEventHandler, type ComponentProps } from 'react'
import type { FlatNamespace, ParseKeys } from 'i18next'
import { useTranslation } from 'react-i18next'
import { NumberInput, Select, Switch, Textarea, TextInput } from '@mantine/core'
import { IconTrash } from '@tabler/icons-react'
import { useEditing, useProblem } from './document.tsx'
import { useFeatureText } from '../features/installed.ts'
import { metadataAt } from './model/metadata.ts'
import { useLongChoices } from '../display/long-choices.ts'
import { IconButton } from '../display/IconButton.tsx'
import { ListInput } from '../display/ListInput.tsx'

/** A catalog key that has a hint: `probe.rise` for `probe.rise` and `probe.riseHint`. */
type Hinted<Key> = Key extends `${infer Label}Hint` ? Label : never
/** The same in another catalog, such as `xds:host`. */
type PrefixedKey<Name> = Name extends FlatNamespace ? `${Name}:${Hinted<ParseKeys<Name>>}` : never
type TextKey = Extract<Hinted<ParseKeys>, ParseKeys> | PrefixedKey<Exclude<FlatNamespace, 'console'>>

/** Label and hint: by their catalog key, or as finished texts. */
type Texts = { readonly textKey: TextKey } | { readonly label: string; readonly hint?: string }

export type Bound = Texts & {
  /** JSON pointer of the field, for its problems; also the key for undo. */
  readonly pointer: string
  /** In a table the column header names the field, so the label is for screen readers only. */
  readonly inTable?: boolean
  readonly testId?: string
}

function useBound(props: Bound) {
  const problem = useProblem()(props.pointer)
  const { mayEdit, touch } = useEditing()
  const t = useFeatureText()
  const { label, hint } = 'textKey' in props ? { label: t(props.textKey), hint: t(`${props.textKey}Hint`) } : props
  return {
    ...(props.inTable === true ? { 'aria-label': label, size: 'xs' as const } : { label, description: hint }),
    error: problem,
    onInput: () => touch([props.pointer]),
    readOnly: !mayEdit,
    'data-testid': props.testId,
  }
}

export function TextField(
  props: Bound & {
    readonly value: string
    readonly onChange: (value: string) => void
    readonly placeholder?: string
    readonly mono?: boolean
    /** Masks the input. */ readonly secret?: boolean
    /** The id of a `datalist` with suggestions. */ readonly list?: string
    readonly onPaste?: ClipboardEventHandler<HTMLInputElement>
  },
) {
  return (
    <TextInput
      list={props.list}
      onPaste={props.onPaste}
      {...useBound(props)}
      {...(props.placeholder === undefined ? {} : { placeholder: props.placeholder })}
      classNames={props.mono === true ? { input: 'h-mono' } : {}}
      spellCheck={false}
      {...(props.secret === true ? { type: 'password', autoComplete: 'new-password' } : { autoComplete: 'off' })}
      value={props.value}
      onChange={(event) => props.onChange(event.currentTarget.value)}
    />
  )
}

/** Text of several lines. */
export function LongTextField(
  props: Bound & {
    readonly value: string
    readonly onChange: (value: string) => void
    readonly rows: number
    readonly mono?: boolean
    /** Adds a top margin, for use below a grid. */ readonly apart?: boolean
  },
) {
  return (
    <Textarea
      {...useBound(props)}
      classNames={props.mono === true ? { input: 'h-mono' } : {}}
      {...(props.apart === true ? { mt: 'sm' } : {})}
      rows={props.rows}
      spellCheck={false}
      value={props.value}
      onChange={(event) => props.onChange(event.currentTarget.value)}
    />
  )
}

/** An emptied field is `null` in the draft, which the checks and the node refuse until a number is there. */
export function NumberField(
  props: Bound & {
    readonly value: number
    readonly onChange: (value: number) => void
    /** Replaces the unit of the field's metadata. */ readonly unit?: string
  },
) {
  const { t } = useTranslation()
  const known = metadataAt(props.pointer)?.unit
  const unit = props.unit ?? (known && { percent: '%', seconds: 's', bytes: t('unit.bytes') }[known])
  return (
    <NumberInput
      {...useBound(props)}
      value={props.value ?? ''}
      onChange={(value) => {
        const next = typeof value === 'number' ? value : value === '' ? (null as unknown as number) : Number(value)
        if (!Object.is(next, props.value)) props.onChange(next)
      }}
      allowDecimal={false}
      clampBehavior="none"
      {...(unit === undefined
        ? {}
        : { rightSection: <span className="h-unit">{unit}</span>, rightSectionWidth: 16 + unitWidth(unit) })}
    />
  )
}

/** Hangul is wider than Latin; pixels. */
function unitWidth(unit: string): number {
  return [...unit].reduce((width, character) => width + (character >= '\u1100' ? 12 : 7), 0)
}

export function DurationField(props: Bound & { readonly value: string; readonly onChange: (value: string) => void }) {
  const { t } = useTranslation()
  const implied = metadataAt(props.pointer)?.implied as string | undefined
  return <TextField {...props} placeholder={implied ?? t('field.durationExample')} />
}

export function SwitchField(
  props: Bound & { readonly value: boolean; readonly onChange: (value: boolean) => void; readonly disabled?: boolean },
) {
  const { readOnly, ...bound } = useBound(props)
  return (
    <Switch
      {...bound}
      checked={props.value}
      disabled={readOnly || props.disabled === true}
      onChange={(event) => props.onChange(event.currentTarget.checked)}
    />
  )
}

export interface Choice {
  readonly value: string
  readonly label: string
  readonly disabled?: boolean
}

const choicesKept = 20

export function ChoiceField(
  props: Bound & {
    readonly value: string
    /** A plain text is its own label. */
    readonly choices: readonly (Choice | string)[]
    /** The label of the choice `''`. */
    readonly emptyLabel?: string
    readonly onChange: (value: string) => void
    readonly searchable?: boolean
    readonly placeholder?: string
  },
) {
  const { t } = useTranslation()
  const { readOnly, ...bound } = useBound(props)
  const longChoices = useLongChoices()
  const choices = props.choices.map((one) =>
    typeof one === 'string' ? { value: one, label: one || (props.emptyLabel ?? '') } : one,
  )
  // A closed Select still renders its options, so a long list is reduced to the selected one until it opens.
  const [isOpen, setOpen] = useState(false)
  const data = isOpen || choices.length <= choicesKept ? choices : choices.filter(({ value }) => value === props.value)
  return (
    <Select
      {...bound}
      data={data}
      onDropdownOpen={() => setOpen(true)}
      onDropdownClose={() => setOpen(false)}
      value={props.value}
      disabled={readOnly}
      searchable={props.searchable === true}
      {...longChoices(props.choices.length)}
      nothingFoundMessage={t('table.noMatch')}
      {...(props.placeholder === undefined ? {} : { placeholder: props.placeholder })}
      onChange={(value) => value !== null && value !== props.value && props.onChange(value)}
    />
  )
}

export function ListField(
  props: Bound & {
    readonly values: readonly string[]
    readonly onChange: (values: string[]) => void
    readonly placeholder?: string
    /** Entries can contain spaces and commas: only a line break ends one. */ readonly verbatim?: boolean
    readonly suggestions?: readonly string[]
  },
) {
  const bound = useBound(props)
  const problemOf = useProblem()
  const inner = props.values.map((_, at) => problemOf(`${props.pointer}/${at}`)).find((text) => text !== undefined)
  return (
    <ListInput
      {...bound}
      error={bound.error ?? inner}
      value={props.values}
      onChange={props.onChange}
      splitChars={props.verbatim === true ? ['\n'] : [',', ' ', '\t', '\n']}
      {...(props.suggestions === undefined ? {} : { data: [...props.suggestions] })}
      {...(props.values.length === 0 ? { placeholder: props.placeholder } : {})}
    />
  )
}

/** The choices of a field that refers to one of these objects. */
export const namesOf = (objects: readonly { readonly name: string }[]): string[] => objects.map(({ name }) => name)

/** Removes an entry of a list from the draft. Hidden from users who may not edit it. */
export function RemoveButton(props: Omit<ComponentProps<typeof IconButton>, 'icon'>) {
  return useEditing().mayEdit && <IconButton icon={IconTrash} {...props} />
}
