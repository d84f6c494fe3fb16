/** The local reply for a rule's redirect or fixed response. */
import { ascii } from '../http/message/bytes.ts'
import { localReply, withHeaders, type LocalReply } from '../http/message/errors.ts'
import type { RuleReply } from './outcome.ts'

const fixedReplies = new WeakMap<RuleReply, LocalReply>()

export function localReplyOf(reply: RuleReply): LocalReply {
  const { status } = reply
  if (reply.kind === 'redirect')
    return { ...localReply(status, '', ''), fields: ascii(`Location: ${reply.location}\r\nContent-Length: 0\r\n`) }
  const prepared =
    fixedReplies.get(reply) ??
    withHeaders(localReply(status, reply.body === '' ? '' : reply.contentType, reply.body), reply.headers)
  if (reply.variables !== true) fixedReplies.set(reply, prepared)
  return prepared
}
