/** compression 메시지. */
import type { compressionMessages } from '../../../../../messages/en/filters/compression.ts'
import type { Translation } from '../../../../../messages/message.ts'

export const compression: Translation<typeof compressionMessages> = {}
