/** Schemas of the register of deadlines and outside services, as the API reports it. */
import { Type } from 'typebox'
import { deadlineKinds, serviceKinds } from './kinds.ts'
import { Affected } from '../finding-schemas.ts'
import { ClosedObject, CodedMessage, EpochMs, Nullable, OneOf, type Shape } from '../schema-kit.ts'

export const defaultExpiryLimit = 500

const Kind = OneOf([...deadlineKinds, ...serviceKinds])

const ExpiryEntry = Type.Object({
  kind: Kind,
  name: Type.String(),
  state: OneOf(['ok', 'expiring', 'expired', 'failing', 'unused', 'not-checked'], {
    description:
      'unused: nothing needs it, so it does not warn. not-checked: no running node has contacted the service.',
  }),
  what: Type.String({ description: 'The part that expires, such as the subject of a certificate. May be empty.' }),
  whatCoded: CodedMessage,
  impact: Type.String({ description: 'What breaks without it.' }),
  impactCoded: CodedMessage,
  affects: Affected,
  expiresEpochMs: Nullable(EpochMs),
  renewedBy: Nullable(OneOf(['haechi', 'operator'])),
  lastSuccessEpochMs: Nullable(EpochMs),
  lastFailure: Nullable(
    Type.Object({ atEpochMs: EpochMs, node: Type.String(), cause: Type.String(), causeCoded: CodedMessage }),
  ),
})
export type ExpiryEntry = Shape<typeof ExpiryEntry>

export const ExpiryView = Type.Object({
  entries: Type.Array(ExpiryEntry, { description: 'Failing services, then by date, then those without a date.' }),
  total: Type.Integer({ description: 'Includes the entries beyond the limit.' }),
})
export type ExpiryView = Shape<typeof ExpiryView>

export const ExpiryQuery = ClosedObject({
  kind: Type.Optional(Kind),
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 20_000, description: `Default: ${defaultExpiryLimit}.` })),
})
export type ExpiryQuery = Shape<typeof ExpiryQuery>
