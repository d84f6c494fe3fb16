/** abuse 메시지. */
import type { abuseMessages } from '../../../../../messages/en/filters/abuse.ts'
import type { Translation } from '../../../../../messages/message.ts'

export const abuse: Translation<typeof abuseMessages> = {}
