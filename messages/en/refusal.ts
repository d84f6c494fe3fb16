/** Why the proxy refused or failed a request. Operators read these; clients never do. */
import { defineMessages } from '../message.ts'

export const refusalMessages = defineMessages('refusal', {
  badRequestLine: 'The request line is malformed.',
  badTarget: 'The URL has an invalid form or character.',
  badFieldName: 'A header name is invalid.',
  badFieldValue: 'A header value has an invalid character.',
  folding: 'A header line begins with whitespace.',
  bareLineFeed: 'A line ends with LF instead of CRLF.',
  badHost: 'The Host header is missing, repeated or invalid.',
  badFraming: 'Content-Length or Transfer-Encoding is invalid, or they conflict.',
  badUpgrade: 'The upgrade request is invalid.',
  ambiguousPath: 'The request is ambiguous: members could read it differently than the routes do.',
  noMemberUp: 'No member of the pool was up.',
  membersBusy: '{{up}} of {{total}} members were up, but none could take another request.',
  cutResponse: 'The response had begun with this status, and was cut off before its end.',
  rateLimited: 'The limit was used up. The next request was allowed after {{seconds}} s.',
  replacedResponse: 'A response rule replaced a response with status {{status}}.',
  ruleResponse: 'A request rule matched, and gave this response.',
  fixedResponse: 'The route gives this response to every request that it matches.',
})
