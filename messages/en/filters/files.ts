/** Messages of files. */
import { defineMessages } from '../../message.ts'

export const filesMessages = defineMessages('files', {})
