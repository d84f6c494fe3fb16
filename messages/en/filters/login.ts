/** Messages of login. */
import { defineMessages } from '../../message.ts'

export const loginMessages = defineMessages('login', {})
