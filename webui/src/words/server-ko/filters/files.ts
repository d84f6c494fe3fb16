/** files 메시지. */
import type { filesMessages } from '../../../../../messages/en/filters/files.ts'
import type { Translation } from '../../../../../messages/message.ts'

export const files: Translation<typeof filesMessages> = {}
