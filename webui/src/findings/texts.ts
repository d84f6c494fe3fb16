/** The server's texts for a condition, for alarms, their history and silences. */
import { sentence } from '../../../messages/en/common.ts'
import { messageNameOf } from '../../../messages/en/findings.ts'
import type { Message } from '../../../messages/message.ts'
import type { AlarmCondition } from '../../../node/api/contract/types.ts'
import { alarmObject } from '../../../node/observe/findings/member-state.ts'
import { causes } from '../../../node/observe/findings/texts.ts'
import { localize } from '../words/localize.ts'

const localized = (message: Message): string => localize(message.text, message)

export const titleOf = (condition: AlarmCondition, object: string): string =>
  localized(sentence(causes[messageNameOf(condition)]({ object })))

export const alarmTitle = (alarm: Parameters<typeof alarmObject>[0] & { readonly condition: AlarmCondition }): string =>
  titleOf(alarm.condition, alarmObject(alarm))
