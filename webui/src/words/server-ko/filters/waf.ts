/** waf 메시지. */
import type { wafMessages } from '../../../../../messages/en/filters/waf.ts'
import type { Translation } from '../../../../../messages/message.ts'

export const waf: Translation<typeof wafMessages> = {}
