/** The gossip between nodes for the top lists and the live view. */
import { Packr } from 'msgpackr'
import { gossipPrefixes } from '../gossip/types.ts'
import type { RequestFeed, Watch, WatchMatches } from './feed.ts'
import { type TopLists, RequestFilter } from './schemas.ts'

export type Message =
  | { readonly type: 'top-query'; readonly id: string; readonly minutes: number }
  | { readonly type: 'top'; readonly id: string; readonly lists: TopLists }
  /** All viewers of the sender; repeated while it has any. */
  | { readonly type: 'watches'; readonly watches: readonly Watch[] }
  | { readonly type: 'matches'; readonly matches: WatchMatches }

/** What both features need of their node. */
export interface NodeLink {
  readonly nodeId: string
  readonly feed: RequestFeed
  /** The other members of the cluster that serve traffic, reachable or not. */
  otherNodes(): readonly string[]
  broadcast(data: Uint8Array): void
}

const magic = Buffer.from(gossipPrefixes.requests)
const packr = new Packr({ useRecords: false })

export function encode(message: Message): Uint8Array {
  return Buffer.concat([magic, packr.pack(message)])
}

/** Undefined for other gossip, and for a message that cannot be read. */
export function decode(data: Uint8Array): Message | undefined {
  if (!magic.equals(data.subarray(0, magic.length))) return undefined
  try {
    const message = packr.unpack(data.subarray(magic.length)) as Message
    return isWellFormed(message) ? message : undefined
  } catch {
    return undefined
  }
}

/** Whether the receiver and its workers can use a message, possibly of a newer version. Throws on a missing part. */
function isWellFormed(message: Message): boolean {
  switch (message.type) {
    case 'top-query':
      return typeof message.id === 'string' && Number.isInteger(message.minutes)
    case 'top': {
      const { clients, paths, failures, refusals = [], refusedClients = [] } = message.lists
      return [clients, paths, failures, refusals, refusedClients].every(isRows)
    }
    case 'watches':
      return message.watches.every(({ id, filter }) => typeof id === 'string' && isKnownFilter(filter))
    case 'matches':
      return isRows(message.matches.requests) && Number.isInteger(message.matches.skipped)
    default:
      return false
  }
}

const isRows = (rows: unknown): boolean =>
  Array.isArray(rows) && rows.every((row) => typeof row === 'object' && row !== null)

const filterTypes = new Map<string, string>(
  Object.entries(RequestFilter.properties).map(([name, { type }]) => [name, type === 'integer' ? 'number' : type]),
)

/** Ignoring an unknown condition would send non-matching requests. The viewer reports this node as missing instead. */
const isKnownFilter = (filter: RequestFilter): boolean =>
  Object.entries(filter).every(([name, value]) => filterTypes.get(name) === typeof value)
