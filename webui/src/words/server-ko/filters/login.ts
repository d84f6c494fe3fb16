/** login 메시지. */
import type { loginMessages } from '../../../../../messages/en/filters/login.ts'
import type { Translation } from '../../../../../messages/message.ts'

export const login: Translation<typeof loginMessages> = {}
