/** The server's texts for a condition, for alarms, their history and silences. */
import { sentence } from '../../../messages/en/common.ts'
import { findingsMessages, messageNameOf } from '../../../messages/en/findings.ts'
import { remediesMessages } from '../../../messages/en/remedies.ts'
import type { Message } from '../../../messages/message.ts'
import type { AlarmCondition } from '../../../node/api/contract/types.ts'
import { alarmObject } from '../../../node/observe/findings/member-state.ts'
import { localize } from '../words/localize.ts'

const localized = (message: Message): string => localize(message.text, message)

export const titleOf = (condition: AlarmCondition, object: string): string =>
  localized(sentence(findingsMessages[messageNameOf(condition)]({ object })))

export const alarmTitle = (alarm: Parameters<typeof alarmObject>[0] & { readonly condition: AlarmCondition }): string =>
  titleOf(alarm.condition, alarmObject(alarm))

export const remedyOf = (condition: AlarmCondition): Message => remediesMessages[messageNameOf(condition)]()
