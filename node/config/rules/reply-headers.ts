/** Validates the headers of an error page, a maintenance page or a fixed response. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ReplyHeaders } from '../schema/base/headers.ts'
import type { ProblemList } from '../schema/complete.ts'

const maxBytes = 8192
const reserved =
  /^((proxy-)?connection|keep-alive|trailer|transfer-encoding|upgrade|content-(length|type)|x-haechi-.*)$/i

export const isReservedInReply = (name: string): boolean => reserved.test(name)

export function checkReplyHeaders(headers: ReplyHeaders | undefined, field: string, out: ProblemList): void {
  let bytes = 0
  for (const [index, { name, value }] of headers?.entries() ?? []) {
    if (isReservedInReply(name)) out.add(`${field}/${index}/name`, rulesMessages.headerReserved({ name }))
    bytes += name.length + value.length
  }
  if (bytes > maxBytes) out.add(field, rulesMessages.bodyTooLarge({ max: maxBytes, count: bytes }))
}
