/** Notes about the data groups, local traffic policies and simple iRules of a BIG-IP. */
import { defineMessages } from '../message.ts'

export const f5RulesMessages = defineMessages('f5Rules', {
  missing: '{{type}} {{name}} is not in the file',
  builtIn: 'the built-in iRule {{name}} has no counterpart',
  externalFile:
    'the file of data group {{name}} is missing; put it beside the imported file as {{file}} and use the CLI',
  badRecord: 'record {{index}} of data group {{name}} is invalid or names a route domain',
  untranslated: '{{what}} cannot be translated to routes or access lists',
  secret:
    'this may hold a password or key, which viewers could read in the configuration; use an authentication filter instead',
  tooComplex: 'the policies and iRules have too many combinations of conditions',
  needsHttp: '{{what}} needs an HTTP listener',
  dropIs403: 'the request gets 403; the BIG-IP drops or resets the connection',
  logOmitted: 'this log message is not written; use the access log',
  forwardedFor: 'Haechi always sets X-Forwarded-For to the client address',
  bestMatch: 'best-match rules are ordered by number of conditions, then by longest value; check overlapping routes',
  bestMatchGuard: 'a best-match policy that refuses traffic cannot be ordered safely; change it to first-match',
  policyAndScript: 'a policy and an iRule that needs a script depend on each other, and their order cannot be kept',
})
