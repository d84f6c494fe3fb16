/** The schema of an effect, as every writer gets it. */
import { Type } from 'typebox'
import { CodedMessage, List, Nullable, OneOf, type Shape } from '../../observe/schema-kit.ts'
import { effectKinds } from '../review/model/hazard.ts'

/** How a change would affect current traffic. */
export const Effect = Type.Object({
  id: Type.Optional(Type.String({ description: 'Names the effect in `accept`. The same change gives the same id.' })),
  kind: OneOf(effectKinds),
  /** Name of the object; `pool/member` for a member. Empty if the effect is about the whole change. */
  object: Type.String(),
  field: Type.Optional(Type.String({ description: 'The JSON pointer of the setting at fault, if it is known.' })),
  isHard: Type.Boolean({ description: 'Clients are refused or disconnected, or a guard does not protect.' }),
  isAccepted: Type.Optional(Type.Boolean({ description: 'The request accepts it, so it does not stop the change.' })),
  isMinor: Type.Optional(
    Type.Boolean({
      description: 'With `not-assessed`: a limit of the review that most changes meet. Show it on request.',
    }),
  ),
  connections: Type.Integer({ description: 'Open connections; for a member, requests in progress.' }),
  withinMs: Nullable(
    Type.Integer({ description: 'The time after which remaining connections are closed; null: no limit.' }),
  ),
  percent: Type.Optional(Type.Number({ description: "The share of the listener's recent requests." })),
  requests: Type.Optional(Type.Integer({ description: 'The estimated number of those requests.' })),
  examples: Type.Optional(
    List(Type.Object({ method: Type.String(), host: Type.String(), path: Type.String(), client: Type.String() })),
  ),
  /** The English text. */
  text: Type.String(),
  textCoded: CodedMessage,
})
export type Effect = Shape<typeof Effect>

export const HardEffects = Type.Optional(
  Type.Array(Effect, {
    description: 'The accepted hard effects, and the refusals that the request asks for; absent if there are none.',
  }),
)
