/** Schemas that several topics use. */
import { Type } from 'typebox'
import { Effect } from '../../../changes/effects/schemas.ts'
import { Name } from '../../../config/schema/document.ts'
import { ClosedObject, CodedMessage, List, OneOf, type Shape } from '../../../observe/schema-kit.ts'

export const UserRole = OneOf(['viewer', 'operator', 'administrator'], {
  description:
    'viewer: reads. operator: changes the configuration and hands over. administrator: users, nodes, tokens.',
})
export const NameParameter = Type.Object({ name: Name })
export const PageQuery = ClosedObject({
  before: Type.Optional(Type.Integer({ minimum: 1, description: 'Only what is older than this revision or index.' })),
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 200, default: 50 })),
})
export const ProblemSchema = Type.Object({
  field: Type.String({
    description: 'JSON pointer of the field at fault; in the configuration always from the root of the document.',
  }),
  message: Type.String(),
  messageCoded: CodedMessage,
  line: Type.Optional(Type.Integer()),
  column: Type.Optional(Type.Integer()),
})
export const ApiProblem = Type.Object(
  {
    type: Type.String(),
    title: Type.String(),
    status: Type.Integer(),
    detail: Type.String(),
    detailCoded: CodedMessage,
    /** Stable machine-readable code, such as `revision-conflict`, `invalid-document`, `no-quorum`. */
    code: Type.String(),
    /** The invalid fields of the input. */
    problems: Type.Optional(List(ProblemSchema)),
    /** With `hard-effects`: those that the request has not accepted. */
    effects: Type.Optional(List(Effect)),
    /** Current revision, with `revision-conflict`. */
    revision: Type.Optional(Type.Integer()),
  },
  { description: 'RFC 9457 problem details.' },
)
export type ApiProblem = Shape<typeof ApiProblem>

export const Change = Type.Object({
  /** The path, with names instead of indexes where possible: `pools/web/members/b/port`. */
  path: Type.String(),
  kind: OneOf(['added', 'removed', 'changed']),
  /** JSON text of the old and the new value; absent when added or removed. */
  before: Type.Optional(Type.String()),
  after: Type.Optional(Type.String()),
  /** Human-readable, such as `pool web: member b added`. */
  text: Type.String(),
  textCoded: CodedMessage,
})
