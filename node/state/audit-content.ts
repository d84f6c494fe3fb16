/** Entries of the audit log that programs read, too: words for people in the first line, JSON in the last. Pure. */
import { coded, messageAt, type Coded, type Message } from '../../messages/message.ts'
import type { AuditAttribution, AuditEntry, Applied, OutcomeCode, Verdict } from './types.ts'

/** `words`: one line. */
export const entryDetail = (words: string, content: object): string => `${words}\n${JSON.stringify(content)}`

/** The fields of an audit command with content. The message covers only the words. */
export function codedEntry(words: Message, content: object): Coded<'detail'> {
  return { detail: entryDetail(words.text, content), detailCoded: words }
}

/** Undefined when it was cut off: nothing is guessed. */
export function contentOf({ detail }: AuditEntry): Record<string, unknown> | undefined {
  try {
    return JSON.parse(detail.slice(detail.lastIndexOf('\n') + 1)) as Record<string, unknown>
  } catch {
    return undefined
  }
}

/** An entry as people read it. */
export const inWords = (entry: AuditEntry): AuditEntry =>
  /^(drill|alarm|session)\./.test(entry.action) ? { ...entry, detail: entry.detail.split('\n', 1)[0]! } : entry

/** Success, with an entry for the audit log. */
export function done(action: string, detail: Message | string, attribution: AuditAttribution = {}): Applied {
  return { code: 'ok', detail: '', audit: { action, ...coded('detail', detail), ...attribution } }
}

/** A user's comment as a line of an audit entry; empty if there is none. */
export const quotedComment = (comment: string): string => (comment === '' ? '' : `“${comment}”`)

/** A result without an entry for the audit log. */
export function verdict(code: OutcomeCode, detail: Message | string): Verdict {
  return { code, ...coded('detail', detail) }
}

/** A text field of a command with its message. The text always comes from the field itself, as older versions read it. */
export function storedAt<Field extends string>(command: Coded<Field>, field: Field): Message | string {
  const message = messageAt(command, field)
  return typeof message === 'string' ? message : { ...message, text: command[field] }
}
