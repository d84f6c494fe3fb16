/** Ways to combine messages, and the messages that callers of all outside services share. */
import { defineMessages, textOf, type Message, type Parameter } from '../message.ts'

export const commonMessages = defineMessages('common', {
  verbatim: '{{text}}',
  sentence: '{{clause}}.',
  sentences: '{{first}} {{second}}',
  clauses: '{{first}}; {{second}}',
  about: '{{subject}}: {{message}}',
  and: '{{others}} and {{last}}',
  or: '{{others}} or {{last}}',
  credentialPaused: 'the credential was refused, so Haechi tries it automatically at most 3 times in 4 hours',
  retryAfter: 'the service asked for a pause (Retry-After), which ends in {{seconds}} s',
})

type Part = Message | string

/** Text that is the same in every language: a name, or the words of another program. */
export function verbatim(text: Part): Message {
  return typeof text === 'string' ? commonMessages.verbatim({ text }) : text
}

/** A clause as a sentence, with a capital letter and a full stop. */
export function sentence(clause: Part): Message {
  const message = commonMessages.sentence({ clause })
  return { ...message, text: message.text.charAt(0).toUpperCase() + message.text.slice(1) }
}

/** `subject: message`, where the subject is a name, such as a node's. */
export function about(subject: Part, message: Part): Message {
  return commonMessages.about({ subject, message })
}

/** Joins with spaces. Empty parts are left out. */
export function sentences(parts: readonly Part[]): Message {
  return joined(parts, commonMessages.sentences)
}

/** Joins with semicolons. Empty parts are left out. */
export function clauses(parts: readonly Part[]): Message {
  return joined(parts, commonMessages.clauses)
}

/** `a, b and c`. */
export function allOf(items: readonly Part[]): Message {
  return listed(items, commonMessages.and)
}

/** `a, b or c`. */
export function anyOf(items: readonly Part[]): Message {
  return listed(items, commonMessages.or)
}

/** Joins halves, so that a long list does not nest deeply. */
function joined(parts: readonly Part[], join: (params: { first: Parameter; second: Parameter }) => Message): Message {
  const filled = parts.filter((part) => textOf(part) !== '')
  if (filled.length <= 1) return verbatim(filled[0] ?? '')
  const half = Math.ceil(filled.length / 2)
  return join({ first: joined(filled.slice(0, half), join), second: joined(filled.slice(half), join) })
}

function listed(items: readonly Part[], join: (params: { others: Parameter; last: Parameter }) => Message): Message {
  const last = items.at(-1) ?? ''
  return items.length <= 1 ? verbatim(last) : join({ others: items.slice(0, -1), last })
}
