/** Servers as the API shows and changes them. */
import { Type } from 'typebox'
import { MemberHealth } from '../../observe/counters.ts'
import { ClosedObject, List, NonEmptyText, OneOf, type Shape } from '../../observe/schema-kit.ts'
import { MemberView } from '../../observe/schemas.ts'

const state = OneOf(['enabled', 'drain', 'disabled'])

export const ServerParameter = Type.Object({
  address: NonEmptyText(256, 'An IP address, or the DNS name or Unix socket of a member.'),
})

export const ServerStateBody = ClosedObject({
  state,
  disableAt: Type.Optional(
    Type.String({
      maxLength: 40,
      description: 'With `drain`: when its sticky clients move, as in the document. Left out: no deadline.',
    }),
  ),
})

export const ServerView = Type.Object({
  address: Type.String(),
  hostNames: List(Type.String({ description: 'A DNS name by which members reach this address.' })),
  state,
  disableAt: Type.Optional(Type.String({ description: 'The deadline of its drain.' })),
  active: Type.Number({ description: 'Requests and connections in progress, in all pools.' }),
  drained: Type.Optional(
    Type.Boolean({ description: 'Present unless it is enabled: whether all its members are drained.' }),
  ),
  members: List(
    Type.Object({
      pool: Type.String(),
      name: Type.String(),
      address: Type.String(),
      port: Type.Integer(),
      health: MemberHealth,
      active: Type.Number(),
      drained: MemberView.properties.drained,
      sticky: MemberView.properties.sticky,
      slow: MemberView.properties.slow,
      standby: MemberView.properties.standby,
      failure: MemberView.properties.failure,
      latencyMs: MemberView.properties.latencyMs,
    }),
  ),
})
export type ServerView = Shape<typeof ServerView>
