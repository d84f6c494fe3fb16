/**
 * Every object of a controller with its state and reason, as replicated records. Objects are spread over shards by
 * name, so that one change rewrites one small record.
 */
import { crc32 } from 'node:zlib'
import { coded } from '../../../../../messages/message.ts'
import {
  states,
  type ControllerStatus,
  type ObjectPage,
  type ObjectQuery,
  type ObjectStatus,
} from '../../api-schemas.ts'
import type { Steps } from '../../../../base/slices/steps.ts'
import { recordLimits, type StoredRecord } from '../../../../state/records.ts'
import type { Outcome } from '../model/plan.ts'
import { countsByKind, kubernetesStatus, reasonOf, type StatusSource } from './status.ts'

const shardCount = 128
/** The rest of the table is for the statuses. */
const totalCharacters = recordLimits.table * 0.75
const shortReasonLength = 120

export const shardKeys = (connection: string): string[] =>
  Array.from({ length: shardCount }, (_, at) => `objects/${connection}/${at}`)

/** The record values by key. @param controllers how many controllers share the table */
export function* objectRecords(
  connection: string,
  outcomes: readonly Outcome[],
  controllers: number,
): Steps<Map<string, string>> {
  const shards = shardKeys(connection).map((key) => ({ key, objects: [] as ObjectStatus[] }))
  for (const outcome of outcomes) {
    yield
    const { kind, state, addresses, reasons } = outcome
    const { namespace = '', name } = outcome.object.metadata
    const reason = coded('reason', reasons.length === 0 ? undefined : reasonOf(outcome))
    shards[crc32(`${namespace}/${name}`) % shardCount]!.objects.push({
      connection,
      kind,
      namespace,
      name,
      state,
      addresses,
      ...reason,
    })
  }
  const records = new Map<string, string>()
  for (const { key, objects } of shards) {
    yield
    if (objects.length > 0)
      records.set(key, fitted(objects.sort(worstFirst), totalCharacters / controllers / shardCount))
  }
  return records
}

/** JSON of at most `room` characters. Reasons are shortened first, and then the last objects are left out. */
function fitted(objects: readonly ObjectStatus[], room: number): string {
  const whole = JSON.stringify(objects)
  if (whole.length <= room) return whole
  const short = objects.map(({ reasonCoded: _message, reason, ...rest }) =>
    JSON.stringify({
      ...rest,
      reason: reason.length > shortReasonLength ? `${reason.slice(0, shortReasonLength)}…` : reason,
    }),
  )
  let length = 1
  return `[${short.filter((text) => (length += text.length + 1) <= room).join(',')}]`
}

const compare = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1)
const worstFirst = (a: ObjectStatus, b: ObjectStatus): number =>
  states.indexOf(b.state) - states.indexOf(a.state) ||
  compare(a.namespace, b.namespace) ||
  compare(a.name, b.name) ||
  compare(a.kind, b.kind)

const parsedShards = new WeakMap<StoredRecord, readonly ObjectStatus[]>()

function* shardsOf(
  state: StatusSource,
  { connection, kinds, problems }: ControllerStatus,
): Generator<readonly ObjectStatus[]> {
  // A status that 0.2.0 stored has only the problems, and no shards.
  if (kinds === undefined) return yield problems.map((problem) => ({ connection, addresses: [], ...problem }))
  const { entries } = state.records('kubernetes')
  for (const record of shardKeys(connection).flatMap((key) => entries.get(key) ?? [])) {
    if (!parsedShards.has(record)) parsedShards.set(record, JSON.parse(record.value) as ObjectStatus[])
    yield parsedShards.get(record)!
  }
}

/** One page of the matching objects, problems first. */
export function* findObjects(state: StatusSource, query: ObjectQuery): Steps<ObjectPage> {
  const { offset = 0, limit = 100 } = query
  const words = query.search?.toLowerCase().match(/\S+/g) ?? []
  const matches = (object: ObjectStatus): boolean => {
    const { kind, namespace, name, addresses, reason } = object
    if ((query.state ?? object.state) !== object.state || (query.kind ?? kind).toLowerCase() !== kind.toLowerCase())
      return false
    const text = `${kind} ${namespace}/${name} ${addresses.join(' ')} ${reason}`.toLowerCase()
    return words.every((word) => text.includes(word))
  }
  const found: ObjectStatus[] = []
  let omitted = 0
  for (const status of kubernetesStatus(state).controllers) {
    if ((query.connection ?? status.connection) !== status.connection) continue
    for (const counts of countsByKind(status)) for (const name of states) omitted += counts[name]
    for (const objects of shardsOf(state, status)) {
      omitted -= objects.length
      found.push(...objects.filter(matches))
      yield
    }
  }
  return {
    objects: found.sort(worstFirst).slice(offset, offset + limit),
    total: found.length,
    omitted: Math.max(0, omitted),
  }
}
