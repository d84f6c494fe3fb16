/** Schemas of what the overview shows of the comparison of the nodes. */
import { Type } from 'typebox'
import { faultKinds } from '../base/ipc/measurements.ts'
import { CodedMessage, List, OneOf, type Shape } from './schema-kit.ts'

const text = { text: Type.String(), textCoded: CodedMessage }

export const FaultView = Type.Object({
  kind: OneOf(faultKinds),
  ...text,
  shared: Type.Boolean({
    description: 'No other ready node is known to be free of this fault, so no move would help.',
  }),
})

const Breakage = Type.Object({
  kind: OneOf([...faultKinds, 'unchecked', 'quorum'], {
    description:
      'unchecked: it is not known whether the standby could serve. quorum: it could not be elected without the holder.',
  }),
  ...text,
})
export type Breakage = Shape<typeof Breakage>

export const NotChecked = Type.Optional(
  Type.Array(Type.Object(text), {
    description: 'What no probe could test. It is no fault, and causes no warning. Absent: nothing.',
  }),
)

const Standby = Type.Object({
  id: Type.String(),
  wouldBreak: List(Breakage),
  notChecked: NotChecked,
  noDrain: Type.Optional(
    Type.Object(text, {
      description: 'Why a hand-over to this node would reset open connections instead of draining them.',
    }),
  ),
})

/** Why a node is no full announcer of an active-active VIP. */
export const AnnouncerProblem = Type.Object({ node: Type.String(), ...text })
export type AnnouncerProblem = Shape<typeof AnnouncerProblem>

export const Takeover = Type.Object({
  group: Type.String({ description: '`default` for the VIPs without a group.' }),
  holder: Type.String({ description: 'Empty if there is none.' }),
  standbys: Type.Array(Standby, {
    description: 'The other ready nodes, the best first. Empty: the VIPs would not be served.',
  }),
  resets: Type.Optional(
    Type.Array(Type.Object(text), { description: 'The open connections that any hand-over resets. Absent: none.' }),
  ),
})
export type Takeover = Shape<typeof Takeover>
