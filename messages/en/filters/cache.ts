/** Messages of cache. */
import { defineMessages } from '../../message.ts'

export const cacheMessages = defineMessages('cache', {})
