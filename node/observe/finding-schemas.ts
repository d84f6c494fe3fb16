/** Schemas of findings as the API reports them. */
import { Type } from 'typebox'
import { findingCodes, objectKinds, severities } from './conditions.ts'
import { ClosedObject, CodedMessage, List, OneOf, type Shape } from './schema-kit.ts'

/** The most affected objects of each kind, and the most consequences, that a finding lists. */
export const maxListed = 10
export const maxFindings = 500

export const Affected = Type.Object(
  {
    sites: List(Type.String()),
    listeners: List(Type.String()),
    pools: List(Type.String()),
    members: List(Type.String({ description: '`pool/member`' })),
    servers: List(Type.String({ description: '`address:port`' })),
    truncated: List(OneOf(['sites', 'listeners', 'pools', 'members', 'servers'])),
  },
  {
    description: `At most ${maxListed} objects of each kind. \`truncated\` names the kinds that have more. A pool that a map chooses, or a listener’s default pool, names no sites.`,
  },
)
export type Affected = Shape<typeof Affected>

export const RowSeverity = Type.Optional(
  OneOf(severities, { description: 'The severity of its worst finding, if that is at least a warning.' }),
)

const summary = {
  code: OneOf(findingCodes),
  object: Type.String({ description: '`pool/member` for a member; empty for the whole cluster.' }),
  kind: OneOf(objectKinds, { description: 'What `object` names.' }),
  severity: OneOf(severities),
  cause: Type.String(),
  causeCoded: CodedMessage,
}

export const FindingView = Type.Object({
  ...summary,
  remedy: Type.String(),
  remedyCoded: CodedMessage,
  impact: Type.Optional(
    OneOf(['traffic', 'redundancy'], { description: 'The state that it lowers; traffic if both.' }),
  ),
  affects: Affected,
  consequences: Type.Array(Type.Object(summary), { description: `The ${maxListed} most severe.` }),
  consequenceCount: Type.Integer(),
})
export type FindingView = Shape<typeof FindingView>

export const FindingsView = Type.Object({
  findings: Type.Array(FindingView, {
    description: 'One for each cause, the most severe first. The status has the first 50.',
  }),
  findingCounts: Type.Object(
    { critical: Type.Integer(), warning: Type.Integer(), info: Type.Integer() },
    { description: 'Includes the findings beyond the limit of the list.' },
  ),
})
export type FindingsView = Shape<typeof FindingsView>

const filter = (description: string) => Type.Optional(Type.String({ minLength: 1, maxLength: 260, description }))

export const FindingsQuery = ClosedObject({
  site: filter('Only findings that affect this host name.'),
  server: filter('Only findings that affect this address, or `address:port`.'),
  certificate: filter('Only findings about this certificate.'),
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: maxFindings, description: `Default: ${maxFindings}.` })),
})
export type FindingsQuery = Shape<typeof FindingsQuery>
