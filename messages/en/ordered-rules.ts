/** Problems of `rules` and `responseRules`. */
import { defineMessages } from '../message.ts'

export const orderedRuleMessages = defineMessages('orderedRule', {
  noAction: 'has no action; the actions are {{actions}}',
  severalActions: 'expected one action, found {{found}}; write a rule for each',
  noCondition: 'expected at least one condition',
  rerouteOnListener: 'a listener’s rules run before routing; write `next: stop` instead',
  oneHost: 'a request needs exactly one Host header; a rule can only replace its value',
  unsetVariable: 'reads the variable {{name}}, which no `setVariable` rule sets for these requests',
  lateVariable: 'reads the variable {{name}} before any rule sets it; set it in the listener’s `rules`',
  tooManyVariables:
    'expected at most {{max}} variable names in the rules of a listener and its routes, found {{count}}',
  responseVariable: 'reads the response, which only `responseRules` can do',
  captureNeedsPattern: 'has {{group}}, which needs `{{field}}` in the rule or its route',
  earlyRequestId: 'uses "$request_id", which is assigned after routing; use it in a route’s rules or in `headers`',
  unreachable: 'never runs, because the rule before it always ends the list',
  rerouteLoop:
    'the new path selects this route again, so every request fails; add a route for that path before this one',
})
