/** auth 메시지. */
import type { authMessages } from '../../../../../messages/en/filters/auth.ts'
import type { Translation } from '../../../../../messages/message.ts'

export const auth: Translation<typeof authMessages> = {}
