/** Messages of waf. */
import { defineMessages } from '../../message.ts'

export const wafMessages = defineMessages('waf', {})
