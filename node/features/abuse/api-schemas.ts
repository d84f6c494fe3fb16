/** Schemas for listing, adding and lifting temporary bans. */
import { Type } from 'typebox'
import { banReasons } from './service/bans/table.ts'
import {
  ClosedObject,
  CodedMessage,
  List,
  NonEmptyText,
  Nullable,
  OneOf,
  type Shape,
} from '../../observe/schema-kit.ts'

const client = NonEmptyText(
  49,
  'An IPv4 address, or an IPv6 address or /64 prefix. An IPv6 address stands for its /64.',
)
const listener = Type.Optional(NonEmptyText(63, 'Left out: all listeners that have `ban`.'))

export const BanQuery = ClosedObject({
  client: Type.Optional(client),
  listener,
  after: Type.Optional(Type.String({ maxLength: 128, description: '`next` of the page before.' })),
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 1000, default: 100 })),
})
export const BanRequest = ClosedObject({
  client,
  listener,
  duration: Type.String({ maxLength: 16, description: 'From `1s` to `168h`.' }),
})
export const BanLiftQuery = ClosedObject({ client, listener })

export const BanView = Type.Object({
  listener: Type.String(),
  /** An IPv4 address or an IPv6 /64 prefix. */
  client: Type.String(),
  reason: OneOf(banReasons),
  /** The route whose threshold was exceeded; otherwise empty. */
  route: Type.String(),
  /** The node that created the ban. */
  node: Type.String(),
  remainingMs: Type.Number(),
})
export type BanView = Shape<typeof BanView>

export const BansView = Type.Object({
  bans: List(BanView),
  /** Value of `after` for the next page; null on the last page. */
  next: Nullable(Type.String()),
  /** Bans that match the filter, on all pages. */
  total: Type.Integer(),
})
export type BansView = Shape<typeof BansView>

export const EnableBansBody = ClosedObject({
  listener: Type.Optional(Type.String({ description: 'Left out: all HTTP listeners.' })),
})

export const BanChangeView = Type.Object({ client: Type.String(), listeners: List(Type.String()) })
export type BanChangeView = Shape<typeof BanChangeView>

export const BanStatusView = Type.Object({
  nodes: List(
    Type.Object({
      node: Type.String(),
      bans: Type.Integer(),
      listeners: List(
        Type.Object({
          name: Type.String(),
          enforcement: OneOf(['kernel', 'proxy']),
          /** Why the kernel does not enforce the bans; empty if it does. */
          reason: Type.String(),
          reasonCoded: CodedMessage,
        }),
      ),
    }),
  ),
  /** Nodes that did not respond. */
  missing: List(Type.String()),
})
export type BanStatusView = Shape<typeof BanStatusView>
