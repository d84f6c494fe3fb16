/**
 * The differences between two documents, for people and the audit log. Objects are matched by name, so that an inserted
 * member does not look like a change of all that follow.
 */
import { changesMessages } from '../../../messages/en/changes.ts'
import { about, commonMessages } from '../../../messages/en/common.ts'
import type { Message } from '../../../messages/message.ts'
import { partText } from '../schema/canonical.ts'
import { pointerToken } from '../schema/complete.ts'
import { type Fields, isFields } from '../values/fields.ts'
import { pathKey, type PathSelector } from '../values/site-path.ts'
import { same } from '../values/same.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import { shortServer, summaryOf, withoutCommonEnds } from './summary.ts'
import { unifiedText } from './unified.ts'
import { toYaml } from '../yaml/yaml.ts'
import { annotationsOf } from '../schema/base/parts.ts'
import { schemaFields } from '../schema/fields.ts'
import { entriesWhere } from '../values/per-part.ts'
import { commonEnds } from '../values/list-edit.ts'
import { maskedValue } from '../schema/credentials.ts'
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import { withoutMarks } from '../operational/states.ts'
import { renamedObjects } from './renamed-objects.ts'

export type ChangeKind = 'added' | 'removed' | 'changed'

export interface Change {
  /** The path, with names in place of indexes: `pools/web/members/b/port`. Empty for “and n more”. */
  readonly path: string
  readonly kind: ChangeKind
  /** JSON text of the old and the new value; absent when added or removed. */
  readonly before?: string
  readonly after?: string
  /** For people: `pool web: member b added`. */
  readonly text: string
  readonly textCoded?: Message
}

type Part = Message | string

interface Named extends Fields {
  readonly name: string
}

/** How an object of each named list is referred to. */
const singular: Readonly<Record<string, (params: { readonly name: string }) => Message>> = {
  vips: changesMessages.vip,
  pools: changesMessages.pool,
  listeners: changesMessages.listener,
  members: changesMessages.member,
  routes: changesMessages.route,
  paths: siteRuleMessages.path,
  neighbors: changesMessages.router,
  nodes: changesMessages.node,
  webhooks: changesMessages.webhook,
  mail: changesMessages.mail,
  syslog: changesMessages.syslog,
  ...Object.fromEntries(
    schemaFields().flatMap(({ name, schema }) => {
      const { describeEntry } = annotationsOf(schema)
      return describeEntry === undefined ? [] : [[name, describeEntry]]
    }),
  ),
}
/** Later changes get the shorter wording of the audit log, which bounds the work for a large import. */
const maxSummarized = 200
const maxListedEntries = 2000
const plural: Readonly<Record<string, string>> = { vips: 'VIPs' }
/** Other fields are called by their keys. */
const label: Readonly<Record<string, Part>> = {
  healthCheck: changesMessages.healthCheck(),
  preferredNode: changesMessages.preferredNode(),
  preemptDelay: changesMessages.preemptDelay(),
  preempt: changesMessages.preempt(),
  localAs: changesMessages.localAs(),
  remoteAs: changesMessages.remoteAs(),
  holdTime: changesMessages.holdTime(),
  routerId: changesMessages.routerId(),
  vip: 'VIP',
  bgp: 'BGP',
  bfd: 'BFD',
  med: 'MED',
}

/**
 * Changes from `before` to `after`, in the order of the document; empty exactly when only `operationalState` differs.
 * Both are complete documents. More than `limit` changes are cut and counted in a last entry with an empty path.
 */
export function diffDocuments(before: ConfigurationDocument, after: ConfigurationDocument, limit = 1000): Change[] {
  return compare(before, after, new Changes(limit, maxSummarized))
}

/** As `diffDocuments`, in the wording of the audit log. That is replicated state, and equal in every version. */
export function auditedChanges(before: ConfigurationDocument, after: ConfigurationDocument, limit: number): Change[] {
  return compare(before, after, new Changes(limit, 0))
}

function compare(before: ConfigurationDocument, after: ConfigurationDocument, found: Changes): Change[] {
  compareFields(withoutMarks(before), withoutMarks(after), [], [], found)
  return found.list()
}

/** Unified diff of the two documents as YAML without defaults; empty when they are equal. */
export function unifiedDiff(
  before: ConfigurationDocument,
  after: ConfigurationDocument,
  fromName = 'before',
  toName = 'after',
): string {
  const textOf = (document: ConfigurationDocument): string => toYaml(withoutMarks(document), { omitDefaults: true })
  return unifiedText(textOf(before), textOf(after), fromName, toName)
}

class Changes {
  readonly #summarized: number
  readonly #limit: number
  readonly #changes: Change[] = []
  #more = 0

  constructor(limit: number, summarized: number) {
    this.#summarized = summarized
    this.#limit = limit
  }

  /** The audit log's wording has no renames. */
  get findsRenames(): boolean {
    return this.#summarized > 0
  }

  summaryOf(what: Part, path: readonly string[], values: readonly [unknown, unknown]): Message | undefined {
    return this.#changes.length < this.#summarized ? summaryOf(what, path, values, label) : undefined
  }

  /** A field's value for a sentence. The audit log's wording cannot change, so it is masked when it is read. */
  quotable(value: unknown, key: string): unknown {
    return this.#summarized === 0 ? value : maskedValue(value, key)
  }

  add(change: () => Change): void {
    if (this.#changes.length < this.#limit) this.#changes.push(change())
    else this.#more++
  }

  list(): Change[] {
    if (this.#more > 0)
      this.#changes.push({ path: '', kind: 'changed', ...described([], changesMessages.more({ count: this.#more })) })
    return this.#changes
  }
}

/** `path` has the names of the enclosing objects, and `who` has their labels for messages. */
function compareFields(
  before: Fields,
  after: Fields,
  path: readonly string[],
  who: readonly Part[],
  found: Changes,
): void {
  for (const key of new Set([...Object.keys(before), ...Object.keys(after)])) {
    const old = before[key]
    const now = after[key]
    if (same(old, now)) continue
    if (isNamedList(key, old, now)) compareLists(key, old as Named[], now as Named[], path, who, found)
    else if ((key === 'maps' || (key === 'sites' && path.length === 0)) && !same(old ?? [], now ?? []))
      compareLists(key, (old ?? []) as Named[], (now ?? []) as Named[], path, who, found)
    else if (key === 'paths' && path[0] === 'sites' && path.length === 2 && !same(old ?? [], now ?? []))
      compareLists(key, namedPaths(old), namedPaths(now), path, who, found)
    else if (isServerList(path, key) && old !== undefined && now !== undefined)
      compareLists(key, old as Named[], now as Named[], path, who, found)
    else if (key === 'entries' && path[0] === 'maps') addEntries(old as Fields[], now as Fields[], path, who, found)
    else if (isFields(old) && isFields(now)) compareFields(old, now, [...path, key], [...who, label[key] ?? key], found)
    else addField(key, old, now, path, who, found)
  }
}

const isServerList = (path: readonly string[], key: string): boolean => path[0] === 'sites' && key === 'servers'

/** A site's paths are matched by their identity. The name is not enumerable, so it stays out of the values of a change. */
const namedPaths = (paths: unknown = []): Named[] =>
  (paths as (Fields & PathSelector)[]).map(
    (one) => Object.defineProperty<Fields>({ ...one }, 'name', { value: pathKey(one) }) as Named,
  )

/** A map can have megabytes, so its change has only the range of entries that differs, or their number. */
function addEntries(old: Fields[], now: Fields[], path: readonly string[], who: readonly Part[], found: Changes): void {
  const [before, after] = withoutCommonEnds(old, now)
  const isLong = before.length + after.length > maxListedEntries
  const what = isLong
    ? about(
        changesMessages.modified({ what: 'entries' }),
        commonMessages.verbatim({ text: `${old.length} → ${now.length}` }),
      )
    : changesMessages.changed({ field: 'entries', before: valueText(before), after: valueText(after) })
  found.add(() => ({
    path: pathText([...path, 'entries']),
    kind: 'changed',
    before: JSON.stringify(isLong ? old.length : before),
    after: JSON.stringify(isLong ? now.length : after),
    ...described(who, what),
  }))
}

function addField(
  key: string,
  old: unknown,
  now: unknown,
  path: readonly string[],
  who: readonly Part[],
  found: Changes,
): void {
  const what = label[key] ?? key
  const where = pathText([...path, key])
  found.add(() => {
    const before = JSON.stringify(old)
    const after = JSON.stringify(now)
    const summary = found.summaryOf(what, [...path, key], [old, now])
    const [from, to] = [found.quotable(old, key), found.quotable(now, key)]
    if (old === undefined)
      return {
        path: where,
        kind: 'added',
        after,
        ...described(who, summary ?? wholeText(what, to, changesMessages.added)),
      }
    if (now === undefined)
      return {
        path: where,
        kind: 'removed',
        before,
        ...described(who, summary ?? wholeText(what, from, changesMessages.removed)),
      }
    const text = summary ?? changesMessages.changed({ field: what, before: valueText(from), after: valueText(to) })
    return { path: where, kind: 'changed', before, after, ...described(who, text) }
  })
}

function compareLists(
  key: string,
  old: readonly Named[],
  now: readonly Named[],
  path: readonly string[],
  who: readonly Part[],
  found: Changes,
): void {
  const named = (item: Named): Message =>
    isServerList(path, key)
      ? changesMessages.server({ name: shortServer(item) ?? item.name })
      : singular[key]!({ name: item.name })
  const { head, tail } = commonEnds(old, now)
  const [before, after] = [old.slice(head, old.length - tail), now.slice(head, now.length - tail)]
  if (old.length === now.length && before.every(({ name }, index) => name === after[index]!.name)) {
    for (const [index, item] of before.entries()) {
      if (!same(item, after[index]))
        compareFields(item, after[index]!, [...path, key, item.name], [...who, named(item)], found)
    }
    return
  }
  const summary = (item: Named, values: readonly [unknown, unknown]): Message | undefined =>
    found.summaryOf(named(item), [...path, key, item.name], values)
  const byName = new Map(after.map((item) => [item.name, item]))
  const oldNames = new Set(before.map((item) => item.name))
  // In a nested list, a new name may come with a new position, which matters.
  const renamed = found.findsRenames && path.length === 0 ? renamedObjects(before, after) : new Map<string, string>()
  const newNames = new Set(renamed.values())
  for (const item of before) {
    const other = byName.get(item.name)
    if (other === item) continue
    const where = [...path, key, item.name]
    if (other !== undefined) {
      // Most objects are unchanged, and need no message.
      if (!same(item, other)) compareFields(item, other, where, [...who, named(item)], found)
    } else if (renamed.has(item.name)) {
      const name = renamed.get(item.name)!
      found.add(() => ({
        path: pathText([...where, 'name']),
        kind: 'changed',
        before: JSON.stringify(item.name),
        after: JSON.stringify(name),
        ...described(who, changesMessages.renamed({ what: named(item), name })),
      }))
    } else
      found.add(() => ({
        path: pathText(where),
        kind: 'removed',
        before: partText(item),
        ...described(who, summary(item, [item, undefined]) ?? changesMessages.removed({ what: named(item) })),
      }))
  }
  for (const item of after) {
    if (oldNames.has(item.name) || newNames.has(item.name)) continue
    const where = [...path, key, item.name]
    found.add(() => ({
      path: pathText(where),
      kind: 'added',
      after: partText(item),
      ...described(who, summary(item, [undefined, item]) ?? changesMessages.added({ what: named(item) })),
    }))
  }
  const commonBefore = before.filter((item) => byName.has(item.name)).map((item) => item.name)
  const commonAfter = after.filter((item) => oldNames.has(item.name)).map((item) => item.name)
  // An insertion does not reorder the other objects, but the position of an added route or member is significant.
  if (same(commonBefore, commonAfter)) return
  found.add(() => ({
    path: pathText([...path, key]),
    kind: 'changed',
    before: JSON.stringify(old.map((item) => item.name)),
    after: JSON.stringify(now.map((item) => item.name)),
    ...described(who, changesMessages.reordered({ list: plural[key] ?? key })),
  }))
}

/** The text fields of a change inside the objects `who`: `pool web: member b added`. */
function described(who: readonly Part[], what: Message): Pick<Change, 'text' | 'textCoded'> {
  const textCoded = who.reduceRight<Message>((message, subject) => about(subject, message), what)
  return { text: textCoded.text, textCoded }
}

/** `weight 2 added`; an object with its fields: `failover added: preferred node n1, preemption false`. */
function wholeText(what: Part, value: unknown, change: (params: { readonly what: Part }) => Message): Message {
  if (!isFields(value)) return change({ what: fieldText(what, value) })
  const fields = Object.entries(value).map(([key, field]) => fieldText(label[key] ?? key, field))
  return fields.length === 0 ? change({ what }) : commonMessages.about({ subject: change({ what }), message: fields })
}

function fieldText(field: Part, value: unknown): Message {
  return changesMessages.field({ field, value: valueText(value) })
}

/** A value in a sentence: text bare, lists as their items, everything short. */
function valueText(value: unknown): Part {
  if (Array.isArray(value)) {
    if (value.length === 0) return changesMessages.none()
    const shown = value.slice(0, 4).map((item) => valueText(item))
    return commonMessages.verbatim({ text: value.length > 4 ? [...shown, `… (${value.length})`] : shown })
  }
  if (isFields(value)) {
    const said = Object.values(value)
      .filter((field) => typeof field === 'string' || typeof field === 'number')
      .join(' ')
    return said !== '' && said.length <= 60 ? said : changesMessages.object()
  }
  if (value === null) return changesMessages.null()
  if (value === undefined) return changesMessages.nothing()
  if (typeof value !== 'string') return JSON.stringify(value)
  if (value.length > 60) return JSON.stringify(`${value.slice(0, 57)}…`)
  return value === '' ? '""' : value
}

function pathText(path: readonly string[]): string {
  return path.map((part) => pointerToken(part)).join('/')
}

function isNamedList(key: string, old: unknown, now: unknown): boolean {
  // A route's `pools` name those of the document and are no objects of their own.
  return singular[key] !== undefined && isListOfNamed(old) && isListOfNamed(now)
}

const unnamedIn = entriesWhere((item: unknown) => !isFields(item) || typeof item['name'] !== 'string')

function isListOfNamed(value: unknown): boolean {
  return Array.isArray(value) && unnamedIn(value).length === 0
}
