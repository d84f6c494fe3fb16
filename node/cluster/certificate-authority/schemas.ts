/** The API's view of the cluster's own certificates. */
import { type Static, Type } from 'typebox'
import { OneOf } from '../../config/schema/base/parts.ts'

const numberOrNull = (description: string) => Type.Union([Type.Number(), Type.Null()], { description })

export const AuthorityView = Type.Object({
  fingerprint: Type.String({ description: 'SHA-256 of the current CA certificate, in hex.' }),
  originalFingerprint: Type.String({ description: 'SHA-256 of the first CA certificate. Join tokens pin it.' }),
  notBeforeEpochMs: Type.Number(),
  notAfterEpochMs: Type.Number(),
  renewsEpochMs: Type.Number({ description: 'When the automatic renewal is due.' }),
  replacedNotAfterEpochMs: numberOrNull('The next expiry of an earlier CA certificate, which clients may still use.'),
  nodes: Type.Array(
    Type.Object({
      id: Type.String(),
      state: OneOf(['current', 'pending', 'unknown'], {
        description: 'pending: it has not installed the last renewal. unknown: it is unreachable.',
      }),
      notAfterEpochMs: numberOrNull('When its certificate expires.'),
      clockAheadMs: numberOrNull('How far its clock is ahead of the responding node’s.'),
    }),
    { description: 'Nodes and witnesses.' },
  ),
})
export type AuthorityView = Static<typeof AuthorityView>
