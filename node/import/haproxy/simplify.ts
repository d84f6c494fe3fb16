/** Keeps only those rules of a listener whose order matters: other edits become `headers`, and unread variables go. Pure. */
import { given, type Draft, type Part } from '../draft/draft.ts'
import { constantOf } from '../draft/templates.ts'
import { overlap, subjectOf, subjectsIn } from './subjects.ts'

type List = 'rules' | 'responseRules'
const lists: readonly List[] = ['rules', 'responseRules']
/** The schema's limit for each list in `headers`. */
const maxEdits = 32

const rulesOf = (owner: Part, list: List): Part[] => (owner[list] as Part[] | undefined) ?? []

/** @returns whether there was such a rule */
function remove(owner: Part, list: List, isRemoved: (rule: Part) => boolean): boolean {
  const all = rulesOf(owner, list)
  const kept = all.filter((rule) => !isRemoved(rule))
  if (kept.length === 0) delete owner[list]
  else owner[list] = kept
  return kept.length < all.length
}

function isPlainEdit({ description: _text, membersOnly: _flag, setHeader, removeHeader, ...tests }: Part): boolean {
  const isEdit = removeHeader !== undefined || (setHeader !== undefined && !('regex' in (setHeader as Part)))
  return isEdit && Object.keys(tests).length === 0
}

/** The edits of one header, without those that a later one overrides. */
function effective(edits: readonly Part[]): Part[] {
  const start = edits.findLastIndex(({ setHeader }) => (setHeader as Part | undefined)?.['append'] !== true)
  const [first, next, ...rest] = edits.slice(Math.max(0, start))
  if (next === undefined || 'setHeader' in first!) return edits.slice(Math.max(0, start))
  return [{ ...next, setHeader: { ...(next['setHeader'] as Part), append: undefined } }, ...rest]
}

/** @param others the listener or the routes whose rules run for the same requests */
function moveToHeaders(owner: Part, list: List, others: readonly Part[], read: Set<string>, draft: Draft): void {
  const side = list === 'rules' ? 'Request' : 'Response'
  const subject = (rule: Part): string => subjectOf(rule, side === 'Response')
  const own = rulesOf(owner, list)
  if (!own.some(isPlainEdit)) return
  const elsewhere = new Set(others.flatMap((other) => rulesOf(other, list).map(subject)))
  const changed = new Set([...elsewhere, ...own.map(subject)])
  const isPlain = (rule: Part): boolean =>
    isPlainEdit(rule) &&
    !/\$\{(status|response\.)/.test(JSON.stringify(rule)) &&
    !overlap(subjectsIn(rule, draft), changed)
  const groups = [...Map.groupBy(own, subject)]
    .filter(
      ([name, group]) => name !== 'header.host' && !read.has(name) && !elsewhere.has(name) && group.every(isPlain),
    )
    .map(([, group]) => group)
    .filter((group) => group.every((rule) => rule['membersOnly'] === group[0]!['membersOnly']))
  const moved = groups.flatMap(effective)
  // A response rule that replaces the response would drop the edits.
  if (moved.length > maxEdits || (side === 'Response' && changed.has(''))) return
  for (const { setHeader, removeHeader, membersOnly } of moved) {
    const headers = (owner['headers'] ??= {}) as Record<string, unknown[]>
    const edit = setHeader as { value: string } | undefined
    const value = edit && constantOf(edit.value)
    const entry =
      removeHeader ?? given({ ...edit, ...(value === undefined ? { variables: true } : { value }), membersOnly })
    const field = `${edit === undefined ? 'remove' : 'set'}${side}`
    headers[field] = [...(headers[field] ?? []), entry]
  }
  remove(owner, list, (rule) => groups.some((group) => group.includes(rule)))
}

export function simplify(listener: Part, routes: readonly Part[], draft: Draft): void {
  const owners = [listener, ...routes]
  let read = new Set<string>()
  const isUnread = (rule: Part): boolean => 'setVariable' in rule && !read.has(subjectOf(rule))
  // One variable may be read only by the setter of another.
  for (let round = 0; round < 4; round++) {
    read = subjectsIn(owners, draft)
    if (!owners.flatMap((owner) => lists.map((list) => remove(owner, list, isUnread))).includes(true)) break
  }
  // A variable must be set somewhere, even if no request of this bind reaches its setter.
  const set = new Set(
    owners.flatMap((owner) => lists.flatMap((list) => rulesOf(owner, list))).map((rule) => subjectOf(rule)),
  )
  for (const name of [...read].filter((one) => one.startsWith('var.') && !set.has(one)))
    listener['rules'] = [{ setVariable: { name: name.slice(4), value: '' } }, ...rulesOf(listener, 'rules')]
  for (const list of lists) {
    moveToHeaders(listener, list, routes, read, draft)
    for (const route of routes) moveToHeaders(route, list, [listener], read, draft)
  }
}
