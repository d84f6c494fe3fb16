/** geo 메시지. */
import type { geoMessages } from '../../../../../messages/en/filters/geo.ts'
import type { Translation } from '../../../../../messages/message.ts'

export const geo: Translation<typeof geoMessages> = {}
