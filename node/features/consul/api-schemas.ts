/** What the API returns of Consul Connect. */
import { Type } from 'typebox'
import { CodedMessage, EpochMs, List, Nullable, OneOf, type Shape } from '../../observe/schema-kit.ts'

export const MeshView = Type.Object({
  connection: Type.String(),
  identity: Type.String({ description: 'The service name that Haechi has in the mesh.' }),
  state: OneOf(['missing', 'valid', 'expiring', 'expired'], {
    description: 'Of the certificate. expiring: its renewal is overdue, or is due while Consul fails.',
  }),
  certificate: Nullable(
    Type.Object({
      spiffeId: Type.String(),
      serialNumber: Type.String(),
      notBeforeEpochMs: EpochMs,
      notAfterEpochMs: EpochMs,
      roots: Type.Integer({ description: 'The number of trusted roots. A rotation adds one.' }),
    }),
  ),
  sources: List(
    Type.Object({
      pool: Type.String(),
      source: Type.String(),
      service: Type.String(),
      state: OneOf(['pending', 'ok', 'denied', 'failing'], { description: 'denied: by intentions.' }),
      detail: Type.String(),
      detailCoded: CodedMessage,
    }),
  ),
})
export type MeshView = Shape<typeof MeshView>
