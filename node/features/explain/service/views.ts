/** Refused requests as the API shows them and as nodes send them to each other. */
import { Type } from 'typebox'
import { Check } from 'typebox/schema'
import {
  ClosedObject,
  CodedMessage,
  EpochMs,
  List,
  NonEmptyText,
  Nullable,
  OneOf,
  type Shape,
} from '../../../observe/schema-kit.ts'
import type { RefusalRecord } from '../../../traffic/proxy/telemetry/refusal-record.ts'

const rule = {
  setting: Type.String({
    description:
      'By names, such as `listeners/web/routes/api/waf` or `sites/shop/paths//admin/access`. Empty: none is responsible.',
  }),
  values: Type.String({ description: 'Its main values at that time.' }),
}

const facts = {
  id: Type.String(),
  time: EpochMs,
  node: Type.String({ description: 'The node that served the request. Empty if it is no longer known.' }),
  status: Type.Integer({ description: 'For a gRPC call, the status that a plain request would have got.' }),
  cause: Type.String({
    description:
      'The error code, `fixed-response` for a route with `respond` or a path with `deny`, or `member-response` for a member’s own 5xx.',
  }),
}

const Refusal = Type.Object({
  ...facts,
  ...rule,
  detail: Type.String(),
  detailCoded: CodedMessage,
  client: Type.String({ description: 'Viewers get `***`.' }),
  method: Type.String({ description: 'Empty, like host and path, if the request could not be parsed.' }),
  host: Type.String(),
  path: Type.String({ description: 'Without the query and path parameters.' }),
  revision: Type.Integer({ description: 'Of the configuration that the request began with.' }),
  listener: Type.String(),
  route: Type.String({ description: 'Empty if no route matched.' }),
  pool: Type.String({ description: 'Empty if the request did not reach a pool.' }),
  filters: List(
    Type.Object({
      filter: Type.String(),
      verdict: OneOf(['passed', 'refused', 'interrupted', 'not-reached', 'detect-only', 'failed-open']),
      ...rule,
    }),
  ),
  attempts: List(
    Type.Object({
      member: Type.String(),
      address: Type.String(),
      startMs: Type.Number({ description: 'Since the request arrived.' }),
      durationMs: Type.Number(),
      error: Type.String({ description: 'Empty if the member responded.' }),
      detail: Type.String(),
    }),
  ),
  totalMs: Type.Number(),
})

export const isRecord = (value: unknown): value is RefusalRecord => Check(Refusal, value)

export const Explanation = Type.Object({ ...facts, record: Nullable(Refusal) })
export type Explanation = Shape<typeof Explanation>

export const RefusalsView = Type.Object({
  refusals: List(Refusal),
  more: Type.Boolean({ description: 'Older records match too.' }),
  catchingUp: Type.Boolean({ description: 'This node is still copying records from another.' }),
})
export type RefusalsView = Shape<typeof RefusalsView>

const Text = (maxLength: number, description: string) => Type.Optional(NonEmptyText(maxLength, description))
const Instant = Type.Optional(Type.Integer({ minimum: 0, description: 'Milliseconds since the epoch, inclusive.' }))

export const RefusalFilter = ClosedObject({
  since: Instant,
  until: Instant,
  status: Text(16, 'Such as `403` or `5xx`.'),
  client: Text(64, 'An address. Needs the operator role.'),
  host: Text(260, 'With or without the port, or a wildcard such as `*.example.com`.'),
  cause: Text(63, 'An error code, `fixed-response` or `member-response`.'),
  listener: Text(63, 'The name of a listener.'),
  route: Text(63, 'The name of a route.'),
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 1000, default: 100 })),
})
export type RefusalFilter = Shape<typeof RefusalFilter>
