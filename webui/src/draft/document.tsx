/**
 * The editors' context: the draft, or else the current revision, and the validation errors of its fields. Pages read and
 * edit the expanded document, which has the listeners, routes and pools of sites. Only the stored one goes to the node.
 */
import { createContext, useCallback, useContext, useEffect, useMemo, useState, type ReactNode } from 'react'
import { useDebouncedValue, useDisclosure } from '@mantine/hooks'
import { useQuery } from '@tanstack/react-query'
import { useTranslation } from 'react-i18next'
import type {
  AnyDocument,
  Change,
  ConfigurationDocument,
  ConfigView,
  ExpandedDocument,
  UserRole,
  ValidateResult,
} from '../../../node/api/contract/types.ts'
import { BlockedContext } from '../display/Allowed.tsx'
import { ApiFailure, call } from '../api/client.ts'
import { queries, useConfig, useOverviewPart } from '../api/queries.ts'
import { useMay } from '../api/session.ts'
import type { FailedCheck } from './model/checks.ts'
import { loadExpansion, useExpansion, type Expansion } from './load-expansion.ts'
import { differences, type Difference } from './model/difference.ts'
import { edit, useDraft, type Draft } from './model/draft.ts'
import { notify } from '../display/notify.ts'
import { useTellDraft } from './people.ts'
import { isEmptyAt, useTouched } from './unfilled.ts'
import { localize } from '../words/localize.ts'
import { useRights } from '../api/grants.ts'
import { problemText } from '../words/problems.ts'

export interface FieldProblem {
  /** A JSON pointer into the expanded document. */
  readonly field: string
  readonly text: string
  /** The field is empty and the user has not reached it yet. It blocks the apply, but is not shown as an error. */
  readonly isUnfilled: boolean
}

/** `field`: edits of one field in quick succession are one step of undo. */
type Edit = (field: string, change: (document: AnyDocument) => AnyDocument) => void

export interface Applied {
  readonly revision: number
  /** Expanded. */
  readonly document: ExpandedDocument
  readonly stored: ConfigView
}

interface Editing {
  readonly loading: boolean
  readonly failure: Error | null
  readonly retry: () => void
  readonly current: Applied | undefined
  /** Its documents are stored ones. */
  readonly draft: Draft | undefined
  /** Draft or current, expanded; undefined until the configuration has been read. */
  readonly document: ExpandedDocument | undefined
  /** The same as it is stored. Requests and YAML take this one. */
  readonly stored: ConfigurationDocument | undefined
  /** The draft's base, expanded, and how `document` differs from it. */
  readonly changes: { readonly base: ExpandedDocument; readonly list: readonly Difference[] } | undefined
  readonly mayEdit: boolean
  readonly edit: Edit
  /** For a change that also concerns the entries of sites, such as a rename. */
  readonly editStored: Edit
  readonly problems: readonly FieldProblem[]
  /** Shows the problems of these fields even while they are empty. */
  readonly touch: (pointers: readonly string[]) => void
  /** The node's validation result; undefined until it has validated this exact document. */
  readonly validation: ValidateResult | undefined
  readonly validationFailure: Error | null
  /** The newest revision known, which may be newer than the draft's base. */
  readonly newestRevision: number
  /** The state of the review dialog. */
  readonly review: { readonly opened: boolean; readonly open: () => void; readonly close: () => void }
}

export const EditingContext = createContext<Editing | undefined>(undefined)

export const readOnly = { mayEdit: false, edit: () => undefined, editStored: () => undefined } as const

type Check = (document: ExpandedDocument) => FailedCheck[]

/** The checks and their field metadata are not part of the first load. Until they arrive, only the node validates. */
function useCheck(isNeeded: boolean): Check | undefined {
  const [check, setCheck] = useState<Check>()
  useEffect(() => {
    if (!isNeeded) return
    import('./model/checks.ts').then(
      (checks) => setCheck(() => checks.check),
      () => undefined,
    )
  }, [isNeeded])
  return check
}

const documentIds = new WeakMap<ConfigurationDocument, number>()
let lastDocumentId = 0

/** Stands for a document in a query key. A key is serialized at every render, and a document can have megabytes. */
export function documentKey(document: ConfigurationDocument): number {
  if (!documentIds.has(document)) documentIds.set(document, ++lastDocumentId)
  return documentIds.get(document)!
}

/** Undefined: it needs the expansion, which has not loaded yet. */
const expanded = (expansion: Expansion | undefined, stored: ConfigurationDocument | undefined) =>
  // A document without sites is its own expansion.
  stored?.sites === undefined ? (stored as ExpandedDocument | undefined) : expansion?.revisionOf(stored).expanded

/** Edits the draft through its expanded form. An edit that no entry can hold is refused with a notice. */
export const editExpanded =
  (expansion: Expansion | undefined, current: ConfigView): Edit =>
  (field, change) =>
    edit(current, field, (stored) => {
      if (stored.sites === undefined) return change(stored)
      const result = expansion!.withEdit(stored, change)
      if (result.ok) return result.document
      notify(localize(result.problems[0]!.message, result.problems[0]!.messageCoded))
      return stored
    })

export function EditingProvider({ children }: { readonly children: ReactNode }) {
  const { t } = useTranslation()
  const config = useConfig()
  const draft = useDraft()
  useTellDraft(draft)
  const mayEdit = useMay('operator')
  const hasGrant = useRights(15_000).length > 0
  const [reviewing, { open, close }] = useDisclosure(false)
  const liveRevision = useOverviewPart((overview) => overview.revision) ?? 0
  const changed = draft !== undefined && draft.differences.length > 0
  // A draft whose edits cancel out is kept for undo, but must not hide a newer revision.
  const stored = changed ? draft.document : config.data?.document
  const expansion = useExpansion()
  const document = expanded(expansion, stored)
  const current = useMemo(() => {
    const applied = expanded(expansion, config.data?.document)
    return config.data && applied && { revision: config.data.revision, document: applied, stored: config.data }
  }, [expansion, config.data])
  const base = changed ? expanded(expansion, draft.base.document) : undefined
  const changes = useMemo(() => base && document && { base, list: differences(base, document) }, [base, document])
  const newestRevision = Math.max(liveRevision, config.data?.revision ?? 0)

  // A revision that was made while the live connection was down is not announced.
  const isBehind = config.data !== undefined && liveRevision > config.data.revision
  useEffect(() => {
    if (isBehind) void queries.invalidateQueries({ queryKey: ['config'] }, { cancelRefetch: false })
  }, [isBehind, liveRevision])

  // Validate on the node when typing pauses.
  const [settled] = useDebouncedValue(changed ? draft.document : undefined, 350)
  const baseRevision = draft?.base.revision
  const validation = useQuery({
    queryKey: ['validate', baseRevision, settled && documentKey(settled)],
    queryFn: async ({ signal }) => ({ ...(await validate(settled!, baseRevision, signal)), newestRevision }),
    enabled: settled !== undefined && settled === draft?.document && (mayEdit || hasGrant),
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 30_000,
  })
  const fresh = changed && settled === draft.document ? validation.data : undefined
  // A controller can make a revision every second, so the last result stays on display while it is renewed.
  const isOutdated = fresh !== undefined && fresh.newestRevision < newestRevision && !validation.isFetching
  const { refetch } = validation
  useEffect(() => {
    const timer = isOutdated ? setTimeout(() => void refetch(), 1000) : undefined
    return () => clearTimeout(timer)
  }, [isOutdated, refetch])

  const check = useCheck(changed)
  const [touched, touch] = useTouched(changed)
  const failedChecks = useMemo(() => (changed && document ? (check?.(document) ?? []) : []), [changed, check, document])
  const problems = useMemo(() => {
    if (!changed || document === undefined) return []
    const isUnfilled = (field: string): boolean => !touched.has(field) && isEmptyAt(document, field)
    const found: FieldProblem[] = failedChecks.map((failed) => ({
      field: failed.field,
      text: checkText(t, failed),
      isUnfilled: isUnfilled(failed.field),
    }))
    const known = new Set(found.map((problem) => problem.field))
    for (const problem of fresh?.problems ?? []) {
      const field = expansion?.shownPointer(draft.document, problem.field) ?? problem.field
      if (!known.has(field)) found.push({ field, text: problemText(problem), isUnfilled: isUnfilled(field) })
    }
    return found
  }, [changed, document, draft, expansion, failedChecks, fresh, t, touched])
  useEffect(() => {
    if (reviewing) touch(problems.map(({ field }) => field))
  }, [problems, reviewing, touch])

  const begin = config.data
  const edits = useMemo((): Pick<Editing, 'mayEdit' | 'edit' | 'editStored'> => {
    if (begin === undefined || !mayEdit) return { ...readOnly, mayEdit }
    return { mayEdit, edit: editExpanded(expansion, begin), editStored: (field, change) => edit(begin, field, change) }
  }, [begin, expansion, mayEdit])
  const value: Editing = {
    loading: config.isPending,
    failure: config.error,
    retry: () => void config.refetch(),
    current,
    draft: changed || draft?.canUndo === true || draft?.canRedo === true ? draft : undefined,
    document,
    stored,
    changes,
    ...edits,
    problems,
    touch,
    validation: fresh,
    validationFailure: validation.error,
    newestRevision,
    review: { opened: reviewing, open, close },
  }
  return <EditingContext value={value}>{children}</EditingContext>
}

/** Wraps fields that need a higher role than the configuration does. They are read-only for other users. */
export function EditingFor({ role, children }: { readonly role: UserRole; readonly children: ReactNode }) {
  const value = useEditing()
  const may = useMay(role)
  return <EditingContext value={may ? value : { ...value, ...readOnly }}>{children}</EditingContext>
}

/** Wraps the editor of an object. With `managedBy`, a Kubernetes controller owns it and it is read-only. */
export function EditingManaged(props: { readonly managedBy: string | undefined; readonly children: ReactNode }) {
  const { t } = useTranslation()
  const value = useEditing()
  if (props.managedBy === undefined) return props.children
  return (
    <EditingContext value={{ ...value, ...readOnly }}>
      <BlockedContext value={t('object.managed', { owner: props.managedBy })}>{props.children}</BlockedContext>
    </EditingContext>
  )
}

async function validate(
  document: ConfigurationDocument,
  baseRevision: number | undefined,
  signal: AbortSignal,
): Promise<ValidateResult> {
  try {
    return await call<ValidateResult>('POST', '/config/validate?replay=false', { body: document, baseRevision, signal })
  } catch (error) {
    // The draft's base is no longer stored.
    if (error instanceof ApiFailure && error.status === 412)
      return { valid: false, problems: [], changes: [], conflicts: [] }
    // A document that does not even have the right shape may be refused as a whole.
    if (error instanceof ApiFailure && error.problem?.problems !== undefined) {
      return { valid: false, problems: error.problem.problems, changes: [] as readonly Change[] }
    }
    throw error
  }
}

/** Every code has a text. The compiler cannot handle all texts and values combined, so this type is narrowed. */
type CheckText = (
  key: `check.${FailedCheck['code']}`,
  values: { readonly value: string; readonly min: number | string; readonly max: number | string },
) => string

function checkText(t: unknown, failed: FailedCheck): string {
  return (t as CheckText)(`check.${failed.code}`, {
    value: failed.value ?? '',
    min: failed.min ?? 0,
    max: failed.max ?? 0,
  })
}

/** For the frame, which must not make the first load wait for the expansion of sites. */
export function useStoredEditing(): Pick<Editing, 'stored' | 'draft' | 'review'> {
  const value = useContext(EditingContext)
  if (value === undefined) throw new Error('useEditing outside of EditingProvider')
  return value
}

export function useEditing(): Editing {
  const value = useStoredEditing() as Editing
  const isWaiting = value.stored !== undefined && (value.document === undefined || value.current === undefined)
  useEffect(() => {
    // The next page tries again, and reports a failure.
    if (isWaiting) loadExpansion().catch(() => undefined)
  }, [isWaiting])
  return value
}

/** The problem of one field, by JSON pointer; undefined when there is none. */
export function useProblem(): (pointer: string) => string | undefined {
  const { problems } = useEditing()
  return useCallback(
    (pointer: string) => problems.find(({ field, isUnfilled }) => field === pointer && !isUnfilled)?.text,
    [problems],
  )
}

/** The indexes of the items of the list at `pointer` that have a problem. */
export function invalidIndexes(problems: readonly FieldProblem[], pointer: string): ReadonlySet<number> {
  const inside = problems.filter(({ field }) => field.startsWith(`${pointer}/`))
  return new Set(inside.map(({ field }) => Number.parseInt(field.slice(pointer.length + 1))))
}
