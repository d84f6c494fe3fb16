/** The API's types for the controllers and their objects. */
import { Type } from 'typebox'
import { CodedMessage, List, OneOf, type Shape } from '../../observe/schema-kit.ts'

/** From best to worst. */
export const states = ['served', 'partial', 'outdated', 'refused'] as const

const Counts = Type.Object({
  served: Type.Integer(),
  partial: Type.Integer({ description: 'Served, except for some paths or certificates.' }),
  outdated: Type.Integer({ description: 'The last change was refused, and the previous version is served.' }),
  refused: Type.Integer({ description: 'Not served.' }),
})

const ControllerStatus = Type.Object({
  connection: Type.String(),
  error: Type.String({ description: 'Why the controller cannot follow Kubernetes; empty if it can.' }),
  errorCoded: CodedMessage,
  services: Counts,
  ingresses: Counts,
  // Absent from a status that 0.2.0 stored.
  kinds: Type.Optional(List(Type.Object({ kind: Type.String(), ...Counts.properties }))),
  // What is not read although the controller works, such as kinds without a CRD.
  notices: Type.Optional(List(Type.Object({ text: Type.String(), textCoded: CodedMessage }))),
  problems: List(
    Type.Object({
      kind: Type.String({ description: 'Service, Ingress or a kind of the Gateway API.' }),
      namespace: Type.String(),
      name: Type.String(),
      state: OneOf(['partial', 'outdated', 'refused']),
      reason: Type.String(),
      reasonCoded: CodedMessage,
    }),
  ),
})
export type ControllerStatus = Shape<typeof ControllerStatus>

export const KubernetesStatus = Type.Object({ controllers: List(ControllerStatus) })
export type KubernetesStatus = Shape<typeof KubernetesStatus>

const ObjectStatus = Type.Object({
  connection: Type.String(),
  kind: Type.String(),
  namespace: Type.String({ description: 'Empty for a GatewayClass.' }),
  name: Type.String(),
  state: OneOf(states),
  addresses: List(Type.String()),
  reason: Type.String({ description: 'Empty if there is no problem.' }),
  reasonCoded: CodedMessage,
})
export type ObjectStatus = Shape<typeof ObjectStatus>

export const ObjectQuery = Type.Object(
  {
    connection: Type.Optional(Type.String({ maxLength: 63 })),
    kind: Type.Optional(Type.String({ maxLength: 63, description: 'Such as Ingress or HTTPRoute, in any case.' })),
    state: Type.Optional(OneOf(states)),
    search: Type.Optional(
      Type.String({
        maxLength: 400,
        description: 'Words that must all occur in the kind, `namespace/name`, addresses or English reason.',
      }),
    ),
    offset: Type.Optional(Type.Integer({ minimum: 0 })),
    limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 1000, description: 'Default: 100.' })),
  },
  { additionalProperties: false },
)
export type ObjectQuery = Shape<typeof ObjectQuery>

export const ObjectPage = Type.Object({
  objects: List(ObjectStatus),
  total: Type.Integer({ description: 'Matching objects on all pages.' }),
  omitted: Type.Integer({ description: 'Objects that are counted but not listed, as when the list is full.' }),
})
export type ObjectPage = Shape<typeof ObjectPage>
