/** Messages of compression. */
import { defineMessages } from '../../message.ts'

export const compressionMessages = defineMessages('compression', {})
