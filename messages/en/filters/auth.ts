/** Messages of auth. */
import { defineMessages } from '../../message.ts'

export const authMessages = defineMessages('auth', {})
