/** The WAF's events and status, as the API shows them and as nodes send them to each other. */
import { Type } from 'typebox'
import { WafExclusion } from '../schema.ts'
import { ClosedObject, CodedMessage, EpochMs, List, Nullable, OneOf, type Shape } from '../../../observe/schema-kit.ts'

export const WafEvent = Type.Object({
  node: Type.String(),
  time: EpochMs,
  client: Type.String(),
  listener: Type.String(),
  route: Type.String({ description: 'Empty if no route matched.' }),
  site: Type.Optional(Type.String({ description: 'The entry of `sites` whose exclusions hold for this request.' })),
  method: Type.String(),
  host: Type.String(),
  path: Type.String({ description: 'Without the query.' }),
  action: OneOf(['blocked', 'detected']),
  reason: OneOf(['rules', 'body-too-large']),
  contentType: Type.Optional(Type.String({ description: 'For `body-too-large`: the media type of the body.' })),
  bodyBytes: Type.Optional(Type.Number({ description: 'For `body-too-large`: the body has at least this size.' })),
  score: Type.Number({ description: 'The anomaly score; 0 if a limit or a parser refused the request.' }),
  rules: List(
    Type.Object({
      id: Type.Integer(),
      message: Type.String(),
      target: Type.String({ description: 'Such as `arg:comment`, or a ModSecurity variable such as `REQUEST_URI`.' }),
      exclusion: Nullable(WafExclusion),
    }),
  ),
  exclusion: Type.Optional(
    Type.Union([WafExclusion, Type.Null()], {
      description: 'For `body-too-large`: the one that would allow the body.',
    }),
  ),
})
export type WafEvent = Shape<typeof WafEvent>

const WafScreenStatus = Type.Object({
  state: OneOf(['on', 'off', 'unsupported', 'failed'], {
    description:
      '`unsupported`: with this library or these rules. `failed`: off after a disagreement with ModSecurity.',
  }),
  screened: Type.Integer({ description: 'Requests proven clean since the rules or exclusions last changed.' }),
  referred: Type.Integer({ description: 'Requests left to ModSecurity in that time.' }),
  rules: List(
    Type.Object({
      rule: Type.Integer({ description: 'One of the ten rules that left most requests to ModSecurity.' }),
      requests: Type.Integer(),
      unsupported: Type.String({
        description: 'Its part that the screen does not support. Empty: the rule may match.',
      }),
    }),
  ),
  problem: Type.String(),
  problemCoded: CodedMessage,
})
export type WafScreenStatus = Shape<typeof WafScreenStatus>

export const WafRuleSetStatus = Type.Object({
  node: Type.String(),
  name: Type.String({ description: 'Empty for the rule set that is installed on the node.' }),
  version: Type.String(),
  state: OneOf(['loading', 'ready', 'failed'], {
    description: 'Of the newest rules and exclusions. Unless `ready`, any engines still run the previous ones.',
  }),
  engines: Type.Integer({ description: 'Processes that inspect requests.' }),
  problem: Type.String(),
  problemCoded: CodedMessage,
  screen: WafScreenStatus,
})
export type WafRuleSetStatus = Shape<typeof WafRuleSetStatus>

export const WafEventFilter = ClosedObject({
  listener: Type.Optional(Type.String({ maxLength: 63 })),
  route: Type.Optional(Type.String({ maxLength: 63 })),
  client: Type.Optional(Type.String({ maxLength: 45 })),
  rule: Type.Optional(Type.Integer({ minimum: 1, maximum: 999_999_999 })),
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 1000, default: 100 })),
})
export type WafEventFilter = Shape<typeof WafEventFilter>
