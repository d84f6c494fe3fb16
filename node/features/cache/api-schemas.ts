/** The state of the cache, and purges. */
import Type, { type Static } from 'typebox'
import { closed, ClosedObject } from '../../config/schema/base/parts.ts'
import { diskStates } from './values.ts'

const Count = (description: string) => Type.Integer({ minimum: 0, description })
const Nodes = (description: string) => Type.Array(Type.String(), { description })
const Targets = (description: string) =>
  Type.Optional(Type.Array(Type.String({ minLength: 1, maxLength: 1024 }), { maxItems: 50, description }))

const DiskView = Type.Object(
  {
    state: Type.Enum(diskStates, {
      description: '`loading` includes the wait for the purges that the node has missed.',
    }),
    error: Type.String({ description: 'Why the state is `unavailable`; otherwise empty.' }),
    maxBytes: Count('The size limit.'),
    usedBytes: Count('The size of the files.'),
    indexBytes: Count('Memory that keys and headers occupy.'),
    entries: Count('Responses on disk.'),
    hits: Count('Fresh responses served from disk. They are a part of the `hits` of the node.'),
    evictions: Count('Responses removed to make room.'),
    skipped: Count('Responses not written because the disk was slow or full.'),
    errors: Count('Failed writes, and reads that failed, timed out or were corrupt.'),
  },
  { ...closed, description: 'Only with `cacheStore.disk`.' },
)

export const CacheView = ClosedObject({
  nodes: Type.Array(
    ClosedObject({
      node: Type.String(),
      maxBytes: Count('The size limit; 0 while no route uses the cache.'),
      usedBytes: Count('Memory that entries occupy.'),
      entries: Count('Stored responses.'),
      hits: Count('Fresh responses served. All counts begin when the node starts.'),
      stale: Count('Expired responses served during a refresh or in place of an error.'),
      revalidated: Count('Expired responses served after a member confirmed them.'),
      misses: Count('Requests that got the response of a member.'),
      bypasses: Count('Requests that cannot use the cache, such as POST or authenticated requests.'),
      collapsed: Count('Hits that waited for the response to another request.'),
      evictions: Count('Responses removed to make room.'),
      disk: Type.Optional(DiskView),
    }),
  ),
  missing: Nodes('Nodes that did not respond.'),
})
export type CacheView = Static<typeof CacheView>

export const CachePurgeBody = ClosedObject({
  urls: Targets('URLs, with all their variants. Scheme and port are ignored. A URL that ends with `*` is a prefix.'),
  prefixes: Targets('Beginnings of URLs, such as `https://shop.example.com/images/`.'),
  tags: Targets('Tags from the `Cache-Tag` or `Surrogate-Key` header of responses.'),
  all: Type.Optional(Type.Boolean({ description: 'true: everything. It excludes the other fields.' })),
})
export type CachePurgeBody = Static<typeof CachePurgeBody>

export const CachePurgeView = ClosedObject({
  purged: Nodes('Nodes that have confirmed the purge.'),
  pending: Nodes('Nodes that have not confirmed it yet. They apply it as soon as they reach the cluster.'),
  removed: Type.Object(
    {
      entries: Count('Stored responses. Each variant counts, and so does a copy on disk.'),
      bytes: Count('Memory that they occupied.'),
    },
    { ...closed, description: 'The sum over the nodes in `purged`.' },
  ),
})
export type CachePurgeView = Static<typeof CachePurgeView>

export const CacheWarmingView = ClosedObject({
  enabled: Type.Boolean({ description: 'false: `cacheStore.warmObjects` is not set, and the lists are empty.' }),
  nodes: Type.Array(
    ClosedObject({
      node: Type.String(),
      wanted: Count('Popular objects of the other nodes; at most `warmObjects`.'),
      warm: Count('Those of them that are fresh in the cache of this node, as of their last check.'),
      stored: Count('Warming requests whose response was stored, since the node started.'),
      failed: Count('Warming requests that failed, or whose response was not stored.'),
    }),
  ),
  missing: Nodes('Nodes that did not respond.'),
})
export type CacheWarmingView = Static<typeof CacheWarmingView>
