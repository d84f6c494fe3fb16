/** Configuration schema for the ordered request and response rules of listeners and routes. */
import Type, { type Static, type TProperties, type TSchema } from 'typebox'
import { configMessages } from '../../../messages/en/config.ts'
import { ruleLimits } from '../values/rule-limits.ts'
import { FieldName, statusPattern } from './base/headers.ts'
import {
  closed,
  Description,
  headerValuePattern,
  httpProtocols,
  linePattern,
  OneOf,
  OptionalField,
  pathPattern,
  routeHostPattern,
  Switch,
} from './base/parts.ts'
import { MaybeCredential } from './base/secret.ts'
import { HeaderRule, Match, Regex } from './route-match.ts'
import { Redirect, Respond } from './route-replies.ts'
import { finalRoutes, httpRoutes } from '../values/route-kinds.ts'

export const targetPattern = '^[/$][!-"$-~]*$'
const queryPattern = '^[!-"$-~]*$'
const variableNamePattern = '^[A-Za-z0-9_.-]{1,63}$'

export const rulePatternText = {
  [queryPattern]: configMessages.queryTemplate(),
  [variableNamePattern]: configMessages.ruleVariableName(),
}

const OptionalList = <Item extends TSchema>(item: Item, maxItems: number, description: string) =>
  Type.Optional(Type.Array(item, { maxItems, description }))

const requestTests = {
  hosts: OptionalList(
    Type.String({ pattern: routeHostPattern, maxLength: 253 }),
    256,
    'Host names, as in routes. Left out: every host.',
  ),
  paths: OptionalList(
    Type.String({ pattern: pathPattern, maxLength: 2048 }),
    256,
    'Path prefixes, as in routes. Left out: every path.',
  ),
  match: Type.Optional(Match),
}

const responseTests = {
  ...requestTests,
  statuses: OptionalList(
    Type.String({ pattern: statusPattern, maxLength: 3 }),
    32,
    'Status codes or classes, such as `301` or `2xx`. Left out: every status.',
  ),
  responseHeaders: OptionalList(HeaderRule, 16, 'Conditions on response headers; all must match.'),
}

const ConditionOf = <Tests extends TProperties>(tests: Tests) =>
  Type.Object(
    { ...tests, not: Switch(false, 'true: negates the whole condition.') },
    { ...closed, description: 'A condition in `allOf` or `anyOf`. It holds if all of its fields match.' },
  )
const RuleCondition = ConditionOf(requestTests)
export type RuleCondition = Static<typeof RuleCondition>
const ResponseCondition = ConditionOf(responseTests)
export type ResponseCondition = Static<typeof ResponseCondition>

const groupsOf = <Condition extends TSchema>(condition: Condition) => ({
  allOf: OptionalList(condition, ruleLimits.conditions, 'Further conditions; all must hold.'),
  anyOf: OptionalList(condition, ruleLimits.conditions, 'Further conditions; at least one must hold.'),
})

const SetPath = Type.Object(
  {
    value: Type.String({
      pattern: targetPattern,
      maxLength: 2048,
      description: 'The whole new path, with variables. With a literal `?`, it also replaces the query.',
    }),
    regex: Type.Optional(Regex('The action applies only to a path that matches, and `$1` to `$9` are the groups.')),
    normalize: Switch(
      false,
      'true: slashes are merged and `%2F` is decoded first, as in nginx. false: `regex` sees the path as it is spelled.',
    ),
  },
  { ...closed, description: 'Replaces the path.' },
)

const SetQuery = Type.Object(
  {
    value: Type.String({
      pattern: queryPattern,
      maxLength: 2048,
      description: 'The new query without `?`, with variables. An empty value removes the query.',
    }),
  },
  { ...closed, description: 'Replaces the query string.' },
)

const SetHeader = Type.Object(
  {
    name: FieldName('Header name. The names that `headers` reserves are refused, except Host.'),
    value: MaybeCredential(
      Type.String({ pattern: headerValuePattern, maxLength: 4096, description: 'Header value, with variables.' }),
    ),
    append: Switch(false, 'true: existing headers of that name stay.'),
    regex: Type.Optional(
      MaybeCredential(Regex('Only existing values that match are replaced, and `$1` to `$9` are the groups.')),
    ),
    omitEmpty: Switch(false, 'true: the header is not added if its value is empty.'),
  },
  { ...closed, description: 'Sets a header.' },
)

const SetVariable = Type.Object(
  {
    name: Type.String({
      pattern: variableNamePattern,
      maxLength: 63,
      description: `Case-sensitive name. A listener and its routes can set ${ruleLimits.variables} different names.`,
    }),
    value: MaybeCredential(
      Type.String({ pattern: linePattern, maxLength: 4096, description: 'The value, with variables.' }),
    ),
  },
  { ...closed, description: 'Sets `${var.NAME}` for the rest of the request and its response.' },
)

const sharedActions = {
  setHeader: Type.Optional(SetHeader),
  removeHeader: Type.Optional(FieldName('Removes all headers of this name.')),
  setVariable: Type.Optional(SetVariable),
  redirect: Type.Optional(Redirect),
  respond: Type.Optional(Respond),
  stop: Switch(false, 'true: skips the remaining rules of this list.'),
}

const Rule = Type.Object(
  {
    description: Description,
    ...requestTests,
    ...groupsOf(RuleCondition),
    setPath: Type.Optional(SetPath),
    setQuery: Type.Optional(SetQuery),
    ...sharedActions,
    next: Type.Optional(
      OneOf(['stop', 'reroute'], {
        description:
          'What follows if the action applied. stop: skips the rest of this list. reroute (on a route only): selects the route again, at most 10 times; the listener’s rules do not run again. Left out: the next rule.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'Conditions and exactly one action. A rule without conditions always applies. Each rule sees the result of the rules before it.',
  },
)
export type Rule = Static<typeof Rule>

const ResponseRule = Type.Object(
  {
    description: Description,
    ...responseTests,
    membersOnly: Switch(false, 'true: the rule skips redirects, errors and other responses that Haechi generates.'),
    ...groupsOf(ResponseCondition),
    ...sharedActions,
    next: Type.Optional(
      OneOf(['stop'], {
        description: 'stop: skips the rest of this list if the action applied. Left out: the next rule.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'Conditions and exactly one action on the response. `redirect` and `respond` replace it. `$status` and `${response.NAME}` read it.',
  },
)
export type ResponseRule = Static<typeof ResponseRule>

const RuleList = <Item extends TSchema>(item: Item, description: string) =>
  Type.Array(item, { maxItems: ruleLimits.perList, description })

export const listenerRuleFields = {
  rules: OptionalField(RuleList(Rule, 'http: rules that run in order, before a route is selected.'), {
    appliesTo: httpProtocols,
  }),
  responseRules: OptionalField(
    RuleList(ResponseRule, 'http: rules that run in order on the response, after those of the route.'),
    { appliesTo: httpProtocols },
  ),
}

export const routeRuleFields = {
  rules: OptionalField(
    RuleList(
      Rule,
      'Rules that run in order, after the route’s guards and before its `respond`, `rewrite` and `headers`.',
    ),
    { appliesToRoutes: httpRoutes },
  ),
  responseRules: OptionalField(RuleList(ResponseRule, 'Rules that run in order on the response.'), {
    appliesToRoutes: finalRoutes,
  }),
}
