/** Building blocks of the status and API schemas, and the type that is derived from each. */
import { type Static, type TSchema, Type } from 'typebox'
import type { Message } from '../../messages/message.ts'
import { OneOf } from '../config/schema/base/parts.ts'

export { closed, ClosedObject, NonEmptyText, OneOf } from '../config/schema/base/parts.ts'

type DeepReadonly<T> = T extends Message ? T : T extends object ? { readonly [K in keyof T]: DeepReadonly<T[K]> } : T
/** The read-only type of the values that a schema describes. */
export type Shape<S extends TSchema> = DeepReadonly<Static<S>>

export const Nullable = <T extends TSchema>(schema: T) => Type.Union([schema, Type.Null()])
export const List = <T extends TSchema>(schema: T) => Type.Array(schema)

export const EpochMs = Type.Number({
  description: 'Milliseconds since the epoch, by the wall clock of the reporting node.',
})
export const NodeRole = OneOf(['node', 'witness'])
export const Actor = Type.Object({ name: Type.String(), from: Type.String(), node: Type.String() })

/** The `<field>Coded` beside a text field. Old stored texts and text from other programs have none. */
export const CodedMessage = Type.Optional(
  Type.Unsafe<Message>(
    Type.Object(
      { code: Type.String(), params: Type.Object({}, { additionalProperties: true }), text: Type.String() },
      { description: 'The text of the field before it as a code with parameters, for translation.' },
    ),
  ),
)

/** The `<field>Coded` beside a list of texts, in the same order. */
export const CodedMessages = Type.Optional(
  Type.Unsafe<readonly Message[]>(
    Type.Array(CodedMessage, { description: 'The texts of the list before it, for translation.' }),
  ),
)
