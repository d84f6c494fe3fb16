/** Messages of geo. */
import { defineMessages } from '../../message.ts'

export const geoMessages = defineMessages('geo', {})
