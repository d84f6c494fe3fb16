/** The cause and the remedy of each kind of finding, of the core and of the features. The console uses them too. Pure. */
import { about } from '../../../messages/en/common.ts'
import { findingsMessages, messageNameOf, type CamelCase } from '../../../messages/en/findings.ts'
import { remediesMessages } from '../../../messages/en/remedies.ts'
import { defineMessages, type Message, textOf } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import { featureFindings } from '../../features/finding-kinds.ts'
import type { FindingCode } from '../conditions.ts'

type Texts<Template = string> = Record<CamelCase<keyof typeof featureFindings>, Template>

/** The features' templates, by the name of their message. */
export function featureTexts(part: 'cause' | 'remedy', language: 'en' | 'ko'): Texts {
  const at = language === 'en' ? 0 : 1
  const texts = Object.entries(featureFindings).map(([code, entry]) => [messageNameOf(code), entry[part][at]])
  return Object.fromEntries(texts)
}

export const causes = {
  ...findingsMessages,
  ...defineMessages('findings', featureTexts('cause', 'en') as Texts<'{{object}}'>),
}
export const remedies = { ...remediesMessages, ...defineMessages('remedies', featureTexts('remedy', 'en')) }

/** What is wrong, as a sentence without a final full stop. */
export function describe(code: FindingCode, object: string, detail: Reason = ''): Message {
  const isEitherClock = code === 'clock-off' && object.includes(' ')
  const title = (isEitherClock ? findingsMessages.eitherClockOff : causes[messageNameOf(code)])({ object })
  return textOf(detail) === '' ? title : about(title, detail)
}

export const remedyOf = (code: FindingCode): Message => remedies[messageNameOf(code)]()
