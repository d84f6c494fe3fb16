/** The editor of a path: its target, clients, body limit, timeout and filters, applied as one change. */
import { useMemo, useState, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Checkbox, Group, NativeSelect, Select, Stack } from '@mantine/core'
import { useDebouncedValue } from '@mantine/hooks'
import { RowButton } from '../../../../../webui/src/display/Allowed.tsx'
import { LiteralInput } from '../../../../../webui/src/display/Form.tsx'
import { useLongChoices } from '../../../../../webui/src/display/long-choices.ts'
import { FieldGrid } from '../../../../../webui/src/display/Panel.tsx'
import { Hint } from '../../../../../webui/src/display/Text.tsx'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { namesOf } from '../../../../../webui/src/draft/Fields.tsx'
import type { SitePath, SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import type { SiteSettings } from '../../api-schemas.ts'
import { wordsIn } from '../data/lists.ts'
import { isNetwork, prefixOf } from './clients.ts'
import type { Surroundings } from './filters.ts'
import {
  bytesOf,
  changeOf,
  durationOf,
  forwards,
  keyOf,
  outerPathOf,
  type PathValues,
  selectorOf,
  valuesOf,
} from './path-form.ts'
import { targetKinds } from './path-target.ts'
import { PathFilters } from './PathFilters.tsx'
import { EntryDialog } from './PolicyDialog.tsx'
import { without } from '../../../../config/values/fields.ts'
import { conditionTexts, pathKey } from '../../../../config/values/site-path.ts'

export interface PathsProps {
  readonly site: SitePolicy
  readonly hosts: readonly string[]
  /** Undefined: only the policy of this entry can be edited. */
  readonly settings: SiteSettings | undefined
  readonly around: Surroundings
  /** Notes on what the entry covers. */
  readonly scope: ReactNode
}

type TextName = 'path' | 'methods' | 'target' | 'body' | 'prefix' | 'allow' | 'deny' | 'limit' | 'timeout'

interface Form {
  readonly values: PathValues
  readonly set: (fields: Partial<PathValues>) => void
  /** The props of a text input. */
  readonly bind: (name: TextName) => {
    readonly value: string
    readonly onChange: (text: string) => void
    readonly error: string | undefined
    readonly readOnly: boolean
  }
}

const maxListsOffered = 8
/** An error waits for a pause in typing. */
const pauseMs = 700
const examples = {
  servers: '10.0.0.31:8080',
  redirect: '/new',
  files: 'www',
  respond: '200',
  map: 'tenants',
  status: '403',
} as const

/** An exact path keeps its final slash. Only an exact path, or one with conditions, can be the root. */
function typedPath({ path, exact, methods }: PathValues): string | undefined {
  const prefix = path.trim() === '' ? undefined : prefixOf(path)
  if (prefix === undefined || (!exact && methods.trim() === '')) return prefix
  return exact && path.trim().endsWith('/') ? `${prefix}/` : prefix || '/'
}

/** Those that the editor has no field for. */
const otherConditions = (row: SitePath): string[] => conditionTexts(row).filter((text) => !text.startsWith('methods='))

/** Without `row`, it adds a path. */
export function PathDialog(props: PathsProps & { readonly row?: SitePath | undefined; readonly close: () => void }) {
  const { hosts, around, scope, close } = props
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const { current, mayEdit } = useEditing()
  const isNew = props.row === undefined
  const isWhole = props.row?.path === ''
  // The change replaces what the user saw, so a later change by someone else must conflict.
  const [{ site, row, old }] = useState(() => {
    const own = props.row ?? { path: '' }
    return { site: props.site, row: own, old: valuesOf(own) }
  })
  const hasTargets = props.settings?.isEntry === true
  const [values, setValues] = useState(old)
  const [edited, setEdited] = useState(row)
  const [paused] = useDebouncedValue(values, pauseMs)
  const path = isNew ? typedPath(values) : row.path
  const part = useMemo(
    () => (isNew ? { ...edited, ...selectorOf(path ?? '', values) } : edited),
    [isNew, edited, path, values],
  )
  const lists = namesOf(current?.document.accessLists ?? [])
  const faultOf = (name: TextName): string | undefined => {
    const text = values[name].trim()
    if (text === '' || values[name] === old[name]) return undefined
    if (name === 'path' && !path) return t('badPath')
    if (name === 'path' && site.paths?.some((one) => keyOf(one) === keyOf(part))) return t('pathExists')
    if (name === 'methods' && !/^[a-z\s,]+$/i.test(text)) return t('badMethods')
    if (name === 'limit' && forwards(values) && bytesOf(text) === undefined) return t('badLimit')
    if (name === 'timeout' && forwards(values) && durationOf(text) === undefined) return t('badTimeout')
    const isClients = name === 'allow' || name === 'deny'
    const client = isClients ? wordsIn(text).find((one) => !isNetwork(one) && !lists.includes(one)) : undefined
    return client && t('unknownClient', { client })
  }
  const isComplete =
    (isWhole || Boolean(path)) &&
    (values.kind === 'inherited' || values.target.trim() !== '') &&
    (['path', 'methods', 'allow', 'deny', 'limit', 'timeout'] as const).every((name) => faultOf(name) === undefined)
  const { entry, targets } = useMemo(
    () => changeOf({ site, part, old, values, hasTargets }),
    [site, part, old, values, hasTargets],
  )
  const set = (fields: Partial<PathValues>): void => setValues((now) => ({ ...now, ...fields }))
  const form: Form = {
    values,
    set,
    bind: (name) => ({
      value: values[name],
      onChange: (text) => set({ [name]: text }),
      error: paused[name] === values[name] ? faultOf(name) : undefined,
      readOnly: !mayEdit,
      autoCapitalize: 'none',
      'data-testid': `path-${name}`,
    }),
  }
  const title = isNew ? t('addPath') : isWhole ? t('restrict') : t('editPath', { path: pathKey(row) })
  const at = isNew ? (site.paths?.length ?? 0) : site.paths?.indexOf(row)
  return (
    <EntryDialog {...{ title, entry, targets, hosts, scope, close, isComplete }} name={site.name} isWide>
      {(pointer) => (
        <Stack gap="sm">
          {!isWhole && (
            <TargetFields
              {...form}
              isNew={isNew}
              hasTargets={hasTargets}
              outer={outerPathOf(site, part)}
              conditions={otherConditions(row)}
            />
          )}
          {!isWhole && forwards(values) && (
            <FieldGrid columns={2}>
              <LiteralInput {...form.bind('limit')} label={t('limit')} description={t('limitHint')} />
              {hasTargets && (
                <LiteralInput {...form.bind('timeout')} label={t('timeout')} description={t('timeoutHint')} />
              )}
            </FieldGrid>
          )}
          <FieldGrid columns={2}>
            <ClientsField {...form} name="allow" lists={lists} />
            <ClientsField {...form} name="deny" lists={lists} />
          </FieldGrid>
          {!isWhole && (
            <PathFilters
              site={site}
              around={around}
              pointer={`${pointer}/paths/${at}`}
              value={part}
              onChange={(_field, next) => setEdited(isNew ? without(next, 'exact', 'match') : next)}
              hasOwnLimit={old.limit + values.limit !== ''}
            />
          )}
        </Stack>
      )}
    </EntryDialog>
  )
}

/** `outer`: the longest path above that has a target of its own. */
function TargetFields(
  props: Form & {
    readonly isNew: boolean
    readonly hasTargets: boolean
    readonly outer: string | undefined
    readonly conditions: readonly string[]
  },
) {
  const { values, set, bind, isNew, hasTargets, outer, conditions } = props
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const { current, mayEdit } = useEditing()
  const longChoices = useLongChoices()
  const pools = namesOf(current?.document.pools ?? [])
  const { kind } = values
  const labelOf = (one: PathValues['kind']): string =>
    one === 'inherited' && outer !== undefined ? t('sameAs', { path: outer }) : t(`kinds.${one}`)
  const option = (name: 'permanent' | 'keepPath') => (
    <Checkbox
      label={t(name)}
      description={t(`${name}Hint`)}
      checked={values[name]}
      disabled={!mayEdit}
      onChange={(event) => set({ [name]: event.currentTarget.checked })}
    />
  )
  return (
    <FieldGrid columns={2}>
      <LiteralInput
        mono
        {...bind('path')}
        label={t('path')}
        description={t(values.exact ? 'exactHint' : 'pathHint')}
        placeholder="/api"
        {...(isNew ? { 'data-autofocus': true } : { disabled: true })}
      />
      <LiteralInput mono {...bind('methods')} label={t('methods')} description={t('methodsHint')} disabled={!isNew} />
      <Checkbox
        label={t('exact')}
        description={t('exactHint')}
        checked={values.exact}
        disabled={!mayEdit || !isNew}
        onChange={(event) => set({ exact: event.currentTarget.checked })}
        data-testid="path-exact"
      />
      <div>{conditions.length > 0 && <Hint>{t('otherConditions', { conditions: conditions.join(' ') })}</Hint>}</div>
      <NativeSelect
        label={t('target')}
        description={t('targetHint')}
        value={kind}
        disabled={!mayEdit}
        data={targetKinds
          .filter((one) => (hasTargets && (one !== 'map' || kind === one)) || one === 'inherited' || one === 'status')
          .map((value) => ({ value, label: labelOf(value) }))}
        onChange={({ currentTarget: { value } }) =>
          set({
            kind: value as PathValues['kind'],
            target: value === 'status' || value === 'respond' ? examples[value] : '',
          })
        }
        data-testid="path-kind"
      />
      {kind === 'pool' && (
        <Select
          {...longChoices(pools.length)}
          label={t('targets.pool')}
          description={t('targetHints.pool')}
          data={pools}
          value={values.target}
          disabled={!mayEdit}
          onChange={(target) => set({ target: target ?? '' })}
          data-testid="path-pool"
        />
      )}
      {kind !== 'pool' && kind !== 'inherited' && (
        <LiteralInput
          {...bind('target')}
          label={t(`targets.${kind}`)}
          description={t(`targetHints.${kind}`)}
          placeholder={examples[kind]}
        />
      )}
      {(kind === 'pool' || kind === 'servers' || kind === 'files') && (
        <LiteralInput mono {...bind('prefix')} label={t('prefix')} description={t('prefixHint')} />
      )}
      {kind === 'respond' && <LiteralInput {...bind('body')} label={t('body')} description={t('bodyHint')} />}
      {kind === 'redirect' && (
        <Stack gap="xs">
          {option('permanent')}
          {option('keepPath')}
        </Stack>
      )}
    </FieldGrid>
  )
}

function ClientsField(props: Form & { readonly name: 'allow' | 'deny'; readonly lists: readonly string[] }) {
  const { name, lists, values, set, bind } = props
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const { mayEdit } = useEditing()
  return (
    <Stack gap={4}>
      <LiteralInput {...bind(name)} label={t(name)} description={t(`${name}Hint`)} />
      {mayEdit && lists.length > 0 && (
        <Group gap={6}>
          <Hint>{t('lists')}</Hint>
          {lists.slice(0, maxListsOffered).map((list) => (
            <RowButton
              key={list}
              aria-label={`${t(name)}: ${list}`}
              onClick={() => set({ [name]: [...new Set([...wordsIn(values[name]), list])].join(' ') })}
            >
              {list}
            </RowButton>
          ))}
        </Group>
      )}
    </Stack>
  )
}
