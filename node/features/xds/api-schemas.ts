/** The xDS servers and their clients as the API reports them, and the request for a bootstrap file. */
import { Type } from 'typebox'
import { Name } from '../../config/schema/base/parts.ts'
import { ClosedObject, CodedMessage, EpochMs, List, NonEmptyText, OneOf, type Shape } from '../../observe/schema-kit.ts'

const XdsClient = Type.Object({
  id: Type.String({ description: 'The node id that the client states.' }),
  userAgent: Type.String(),
  address: Type.String(),
  credential: Type.String(),
  sinceEpochMs: EpochMs,
  state: OneOf(['synced', 'pending', 'rejected']),
  reason: Type.String({
    description: 'With `rejected`: the resource type, and the client’s text from its NACK, cut at 400 characters.',
  }),
})
export type XdsClient = Shape<typeof XdsClient>

const XdsNode = Type.Object({
  node: Type.String(),
  state: OneOf(['off', 'waiting', 'serving', 'failed']),
  error: Type.String(),
  errorCoded: CodedMessage,
  clientCount: Type.Integer(),
  rejectingCount: Type.Integer(),
  clients: Type.Array(XdsClient, { description: 'At most 100, beginning with those that have rejected an update.' }),
})
export type XdsNode = Shape<typeof XdsNode>

export const XdsView = Type.Object({
  nodes: List(XdsNode),
  missing: Type.Array(Type.String(), { description: 'The nodes that did not respond.' }),
})
export type XdsView = Shape<typeof XdsView>

const Text = (maxLength: number, description: string) => Type.Optional(NonEmptyText(maxLength, description))

export const BootstrapRequest = ClosedObject({
  pool: Name,
  credential: Text(63, 'Required if there are several.'),
  server: Text(253, 'Host name or address of the nodes. Left out: the certificate’s name, or without TLS all nodes.'),
  plaintext: Type.Optional(Type.Boolean({ description: 'true: use `plaintextPort` although there is a TLS port.' })),
  caFile: Text(4096, 'Path of the CA file on the client. Left out: the system trust store.'),
  id: Text(128, 'The client’s node id. Left out: the name of the credential.'),
})
export type BootstrapRequest = Shape<typeof BootstrapRequest>
