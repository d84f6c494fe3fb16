/** Messages of abuse. */
import { defineMessages } from '../../message.ts'

export const abuseMessages = defineMessages('abuse', {})
