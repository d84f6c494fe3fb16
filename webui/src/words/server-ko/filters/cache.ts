/** cache 메시지. */
import type { cacheMessages } from '../../../../../messages/en/filters/cache.ts'
import type { Translation } from '../../../../../messages/message.ts'

export const cache: Translation<typeof cacheMessages> = {}
