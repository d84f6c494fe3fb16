/** Puts messages into the shapes of API responses: problems with a field, and lists of texts. */
import { verbatim } from '../../../messages/en/common.ts'
import { type Message, textOf } from '../../../messages/message.ts'

export { fieldProblem, problemText } from '../../config/problem-text.ts'

/** A list of English texts, and their messages in the same order as `<field>Coded`. */
export type CodedList<Field extends string> = { readonly [Name in Field]: readonly string[] } & {
  readonly [Name in `${Field}Coded`]?: readonly Message[]
}

/** The two fields of `CodedList`. An empty list has no `<field>Coded`. */
export function codedList<Field extends string>(field: Field, items: readonly (Message | string)[]): CodedList<Field> {
  const messages = items.length === 0 ? {} : { [`${field}Coded`]: items.map(verbatim) }
  return { [field]: items.map(textOf), ...messages } as CodedList<Field>
}

/** The messages of a `CodedList`, or its texts where it has no codes. */
export function messagesAt<Field extends string>(
  holder: CodedList<Field>,
  field: Field,
): readonly (Message | string)[] {
  const fields: Readonly<Record<string, readonly (Message | string)[] | undefined>> = holder
  return fields[`${field}Coded`] ?? fields[field] ?? []
}
