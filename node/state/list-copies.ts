/** The downloaded copies of `listSources`, in the table `lists`, and the revision that includes their addresses. */
import type { ConfigurationDocument } from '../config/schema/document.ts'
import type { Records, StoredRecord } from './records.ts'
import type { Revision } from '../config/revision/revision.ts'

type Source = NonNullable<ConfigurationDocument['listSources']>[number]
type AccessList = NonNullable<ConfigurationDocument['accessLists']>[number]

export interface ListCopy {
  /** `originOf` the source at the time of the download. */
  readonly origin: string
  /** Networks, or revocation lists: in PEM, or the SHA-256 of a large one, which only its authority holds. */
  readonly items: readonly string[]
  /** For each URL of an address list, the publisher's version; 0: it has none. */
  readonly versions?: readonly number[]
  /** For each series of revocation lists: how long before their end the last ones were replaced, in milliseconds. */
  readonly leads?: Readonly<Record<string, readonly number[]>>
  /** When its source was removed. It is kept for a while, for a rename or a rollback. */
  readonly removedEpochMs?: number
}

export interface CopyState {
  records(table: 'lists'): Records
}

export const copyKeyOf = ({ accessList, authority }: Source): string =>
  accessList === undefined ? `authority/${authority}` : `access-list/${accessList}`

export const originOf = ({ accessList, urls, select }: Source): string =>
  JSON.stringify([accessList === undefined, urls, select])

const parsed = new WeakMap<StoredRecord, ListCopy>()

export function readCopy(record: StoredRecord): ListCopy {
  return parsed.getOrInsertComputed(record, () => JSON.parse(record.value) as ListCopy)
}

/** A renamed or restored list finds its copy by the URLs. A source keeps its copy when its URLs change, until they work. */
export function copyOf(source: Source, state: CopyState): ListCopy | undefined {
  const { entries } = state.records('lists')
  const record = entries.get(copyKeyOf(source))
  const own = record && readCopy(record)
  const origin = originOf(source)
  if (own?.origin === origin) return own
  const found = [...entries.values()].map(readCopy).find((copy) => copy.origin === origin)
  return found ?? (own?.removedEpochMs === undefined ? own : undefined)
}

const extendedLists = new WeakMap<AccessList, { readonly copy: ListCopy; readonly list: AccessList }>()

function extended(list: AccessList, copy: ListCopy | undefined): AccessList {
  if (copy === undefined) return list
  if (extendedLists.get(list)?.copy !== copy)
    extendedLists.set(list, { copy, list: { ...list, prefixes: [...list.prefixes, ...copy.items] } })
  return extendedLists.get(list)!.list
}

/** The latest result of `withListCopies` for a revision, and the state of the table that it was made from. */
const latestVariant = (revision: Revision): { result: Revision; records?: Records; changes?: number } => ({
  result: revision,
})

/** The revision as it is enforced. It is the same object until one of its lists changes. */
export function withListCopies(revision: Revision, state: CopyState): Revision {
  const { listSources, accessLists } = revision.stored
  if (listSources === undefined || accessLists === undefined) return revision
  const records = state.records('lists')
  const latest = revision.index(latestVariant)
  if (latest.records === records && latest.changes === records.changes) return latest.result
  const copies = new Map(listSources.map((source) => [source.accessList, copyOf(source, state)]))
  const lists = accessLists.map((list) => extended(list, copies.get(list.name)))
  if (lists.some((list, at) => list !== latest.result.expanded.accessLists![at]))
    latest.result = revision.withExpanded({ ...revision.expanded, accessLists: lists })
  latest.records = records
  latest.changes = records.changes
  return latest.result
}
