/** Converts between messages and problems. */
import { apiMessages } from '../../messages/en/api.ts'
import { coded, type Message, messageAt } from '../../messages/message.ts'
import type { Problem } from './schema/document.ts'

/** An entry of `problems`. `field` is a JSON pointer. */
export function fieldProblem(field: string, message: Message | string): Problem {
  return { field, ...coded('message', message) }
}

/** A problem as one clause. `whole` is the subject when the problem is not about one field. */
export function problemText(problem: Problem, whole: Message | string): Message {
  return apiMessages.fieldProblem({ field: problem.field || whole, message: messageAt(problem, 'message') })
}
