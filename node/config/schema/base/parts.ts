/**
 * Building blocks of the configuration schema: names, durations, ports, addresses and text patterns.
 * The objects are in `../document.ts` and, by topic, beside it.
 */
import Type, { type Static, type TProperties, type TSchema, type TSchemaOptions } from 'typebox'
import type { Message } from '../../../../messages/message.ts'
import type { RouteKind } from '../../values/route-kinds.ts'

export const closed = { additionalProperties: false } as const
/** An object that refuses unknown fields. */
export const ClosedObject = <Properties extends TProperties>(properties: Properties) => Type.Object(properties, closed)

/** One of several strings, as `anyOf`. `Type.Enum` would change the published OpenAPI document. */
export function OneOf<const T extends string>(values: readonly T[], options?: TSchemaOptions): Type.TUnsafe<T> {
  const literals = values.map((value) => Type.Literal(value))
  return Type.Unsafe<T>(Type.Union(literals, options))
}

export const NonEmptyText = (maxLength: number, description: string) =>
  Type.String({ minLength: 1, maxLength, description })

export const namePattern = '^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$'
export const durationPattern = '^(0|[1-9][0-9]{0,8})(ms|s|m|h)$'
export const routeHostPattern =
  '^((\\*\\.)?[A-Za-z0-9_]([A-Za-z0-9._-]{0,251}[A-Za-z0-9_])?|\\[[0-9a-f]*:[0-9a-f:]+\\])$'
export const pathPattern = '^/[!-~]*$'
export const printablePattern = '^[!-~]*$'
export const linePattern = '^[ -~]*$'
export const methodPattern = '^[A-Z]{1,20}$'
export const headerNamePattern = "^[!#$%&'*+.^_`|~0-9A-Za-z-]+$"
/** A header name that no server treats in a special way. */
export const plainHeaderNamePattern = '^[A-Za-z0-9]([A-Za-z0-9_-]{0,62}[A-Za-z0-9])?$'
export const headerValuePattern = '^([!-~]([ -~]*[!-~])?)?$'
/** An address or a prefix. `checkNetwork` in `../../values/cidr.ts` does the full check. */
export const prefixPattern = '^[0-9A-Fa-f:.]{2,45}(/(0|[1-9][0-9]{0,2}))?$'
export const statusPattern = '^[1-5][0-9]{2}(-[1-5][0-9]{2})?(,[1-5][0-9]{2}(-[1-5][0-9]{2})?)*$'

export const NameOf = (description: string) =>
  Type.String({ pattern: namePattern, minLength: 1, maxLength: 63, description })
/** The name by which other parts of the document refer to an object. */
export const Name = NameOf('Lower-case letters, digits and hyphens, 1 to 63 characters.')

export const Duration = (fallback: string, description: string) =>
  Type.String({ pattern: durationPattern, default: fallback, description })

export const optionalDuration = (description: string) =>
  Type.Optional(Type.String({ pattern: durationPattern, description }))

export const HeaderName = (description: string) =>
  Type.String({ pattern: headerNamePattern, maxLength: 100, description })

/** One line of text, which is not empty. */
export const TextLine = (maxLength: number, description: string) =>
  Type.String({ pattern: linePattern, minLength: 1, maxLength, description })

/** A limit or threshold, from one to a million. */
export const PositiveCount = (description: string) => Type.Integer({ minimum: 1, maximum: 1_000_000, description })

/** A header value with a default, such as a content type. */
export const ShortHeaderValue = (fallback: string, description: string) =>
  Type.String({ default: fallback, pattern: headerValuePattern, minLength: 1, maxLength: 128, description })

export const Port = (description: string) => Type.Integer({ minimum: 1, maximum: 65535, description })
export const Address = Type.String({
  minLength: 2,
  maxLength: 45,
  format: 'ip-address',
  description: 'IPv4 or IPv6 address.',
})

/** Why a role below administrator cannot change a field. */
export interface AdministratorOnly<Value = unknown> {
  /** The response to a request. */
  readonly forbidden: Message
  /** Why a rollback or a scheduled change is not applied. */
  readonly skipped: Message
  /** The protected part of the value. Without it, the whole value is protected. */
  select?(value: Value): unknown[]
  /** An administrator's API token may replace the CAs that the field trusts. Without it, that needs a session. */
  readonly tokensMayReplaceCas?: true
  /** The field decides who can sign in or who gets the keys, so a token that is limited to topics cannot change it. */
  readonly grantsAccess?: true
}

/** What an operator can switch on for a while. `bans`: manual bans are possible. */
export const operationalKinds = ['drain', 'disabled', 'maintenance', 'bans'] as const
export type OperationalKind = (typeof operationalKinds)[number]

/** How clients reach a pool: through the proxy by a listener's protocol, through the kernel, or directly as xDS clients. */
export type TrafficKind = 'http' | 'https' | 'tcp' | 'tls-passthrough' | 'udp' | 'nat' | 'direct' | 'xds'

/** What JSON Schema has no keyword for. CONTRIBUTING.md describes what follows from each annotation. */
export interface Annotations<Value = unknown> {
  /** Unit of a number. */
  readonly unit?: 'percent' | 'bytes' | 'seconds'
  /** The listener protocols or health check types that use the field. Without it, all do. */
  readonly appliesTo?: readonly string[]
  /** For a direct field of a route: the kinds of route that use it. */
  readonly appliesToRoutes?: readonly RouteKind[]
  /**
   * Why other HTTP routes refuse the field. Without it: because they send no request to a member.
   * For a pool: why it is refused if none of the pool's listeners uses it. Without it, that is a warning.
   */
  readonly notApplicable?: Message
  /** For a field of a pool or listener: the traffic on which it has an effect. Declare it with `forTraffic`. */
  readonly appliesToTraffic?: readonly TrafficKind[]
  /** Why the kernel cannot honor the field. Forwarded listeners outside `appliesToTraffic` then refuse it, even in a shared pool. */
  readonly needsProxy?: Message
  /** The protocols other than HTTP whose listeners refuse a pool with the field, even a shared one. */
  readonly refusedBy?: Partial<Record<TrafficKind, (params: { readonly pool: string }) => Message>>
  /** With `needsProxy`, for a choice: the values besides the default that the kernel supports. */
  readonly forwardedValues?: readonly Value[]
  /**
   * What becomes of a pool's or member's field when a site moves to other servers. Without it, they inherit the field.
   * `identity`: it names the old servers. `never`: it is lost, with a warning. `with`: it goes together with that field.
   */
  readonly carryOver?: 'identity' | 'never' | { readonly with: string }
  /** The value that has the same effect as omitting an optional field. Unlike `default`, it is never stored. */
  readonly implied?: Value
  /** For a field that the last release lacks: the command level from which a document may contain it. */
  readonly level?: number
  /**
   * The text is a secret: the API seals it, support bundles remove it, and error messages do not quote it.
   * The value is the purpose that the ciphertext is bound to. Changing it makes stored secrets unreadable.
   */
  readonly secret?: string
  /** With `secret`: the text is a URL, and only the part after the host is secret. */
  readonly secretPart?: 'urlPath'
  /**
   * For a direct field of a listener or route: it can refuse HTTP requests, so no other route or spelling may bypass it.
   * `connection`: it also applies to connections that are not decrypted. Read it through `values/guards.ts`.
   */
  readonly guard?: 'request' | 'connection' | false
  /**
   * For a filter: the levels that store only the fields that were written, and inherit the others (`../../inheritance/`).
   * `routes`: on a site or path it is a guard of its own, which adds to the others.
   */
  readonly inheritedBy?: 'all' | 'routes'
  /** Set by `inheriting`: the schema that has the defaults. */
  readonly completeForm?: object
  /** false: a level that has the group around this field does not inherit the field. */
  readonly inherited?: false
  /** The fields beside it that a level does not inherit if it gives this field another value. */
  readonly overrides?: readonly string[]
  /** The entries of all levels hold together. For a switch: it is on if any level turns it on. */
  readonly addsUp?: true
  /** For a list whose entries have no `name`: the fields that tell them apart, so that a part merges it too. */
  readonly identifiedBy?: readonly string[]
  /** In a guard that consists of several checks: the field is one of them, and a route replaces only those that it sets. */
  readonly refuses?: true
  /** A value in a list of headers or the like. Viewers get a mask if the entry is named like a credential. */
  readonly credential?: true
  /**
   * The text is sent as it is, so a variable in it is a mistake (`../../submission/literal-variables.ts`). `header` and
   * `text`: unless a field `variables` around it says otherwise. A message: there is no such field, and this is the remedy.
   */
  readonly literal?: 'header' | 'text' | Message
  /** Error messages do not quote the value, although it is not sealed. */
  readonly hidden?: true
  /** Only administrators can change the field, and the certificates and pools that it names. */
  readonly administratorOnly?: AdministratorOnly<Value>
  /**
   * What the text is the name of. `issued-key-pair`: a key pair that the cluster will put into the certificate store.
   * `pool`: only outside listeners, whose pools the core knows.
   */
  readonly refersTo?: 'key-pair' | 'authority' | 'issued-key-pair' | 'pool'
  /**
   * The field can hold operational state, which outlasts files that omit it if a command has set it (`../../operational/`).
   * Returns the state that a value stands for, if any.
   */
  operational?(value: Value): OperationalKind | undefined
  /** For a list of named objects: diffs match its entries by name, and describe an entry with this message. */
  readonly describeEntry?: (params: { readonly name: string }) => Message
}

const annotationsKey = '~annotations'

/**
 * A copy of `schema` with further annotations. They are not enumerable, so validators and the OpenAPI document do not
 * see them. `Type.Optional` keeps them, but a spread (`{ ...schema }`) does not.
 */
export function annotated<Schema extends TSchema>(
  schema: Schema,
  annotations: NoInfer<Annotations<Static<Schema>>>,
): Schema {
  const value = { ...annotationsOf(schema), ...annotations }
  const descriptors = { ...Object.getOwnPropertyDescriptors(schema), [annotationsKey]: { value } }
  return Object.defineProperties({}, descriptors) as Schema
}

/** An optional field with annotations. */
export const OptionalField = <Schema extends TSchema>(
  schema: Schema,
  annotations: NoInfer<Annotations<Static<Schema>>>,
) => Type.Optional(annotated<Schema>(schema, annotations))

/** An optional boolean. Its description ends with the `implied` value. */
export const Switch = (implied: boolean, description: string, annotations?: Annotations<boolean>) =>
  OptionalField(Type.Boolean({ description: `${description} Left out: ${implied}.` }), { ...annotations, implied })

/** The `state` of a server, member or site. */
export const AdminState = <const State extends 'enabled' | 'drain' | 'disabled'>(
  values: readonly State[],
  options: TSchemaOptions,
): Type.TUnsafe<State> =>
  annotated<Type.TUnsafe<string>>(OneOf(values, options), {
    operational: (state) => operationalKinds.find((kind) => kind === state),
  }) as Type.TUnsafe<State>

/** For a field `enabled` with which an operator turns an object off for a while. */
export const disabling: Annotations<boolean> = { operational: (enabled) => (enabled ? undefined : 'disabled') }

export const Percent = (options: { minimum: 0 | 1; default: number }, description: string) =>
  annotated(Type.Integer({ ...options, maximum: 100, description }), { unit: 'percent' })

export const Weight = (description: string) => Type.Integer({ minimum: 0, maximum: 256, default: 1, description })

/** Visible ASCII characters, without spaces. */
export const PrintableText = (maxLength: number, description: string) =>
  Type.String({ pattern: printablePattern, minLength: 1, maxLength, description })

export const PlainHeaderName = (description: string) =>
  Type.String({ pattern: plainHeaderNamePattern, maxLength: 64, description })

export const oneLinePattern = '^[^\\x00-\\x1f\\x7f-\\x9f]*$'
export const maxDescriptionLength = 256

export const Description = Type.Optional(
  Type.String({
    pattern: oneLinePattern,
    maxLength: maxDescriptionLength,
    description: 'A note for people, in any language. It has no effect on traffic.',
  }),
)

/** The ownership fields of VIPs, pools, listeners and access lists. */
export const managedFields = {
  managedBy: Type.Optional(
    PrintableText(
      512,
      'Set by a Kubernetes controller on the objects that it manages: `kubernetes/CONNECTION/KIND/NAMESPACE/NAME`. Such an object is read-only, and stays when a document omits it.',
    ),
  ),
}

/** The annotations of a field; empty if it has none. */
export function annotationsOf(schema: object): Annotations {
  return (schema as { readonly [annotationsKey]?: Annotations })[annotationsKey] ?? {}
}

/** The fields of an object that have `appliesTo`, each with that list. */
export function restrictedFields<Properties extends Readonly<Record<keyof Properties, object>>>(schema: {
  readonly properties: Properties
}): (readonly [keyof Properties & string, readonly string[]])[] {
  return (Object.keys(schema.properties) as (keyof Properties & string)[]).flatMap((name) => {
    const { appliesTo } = annotationsOf(schema.properties[name])
    return appliesTo === undefined ? [] : [[name, appliesTo] as const]
  })
}

/** Listener protocols that parse requests. */
export const httpProtocols = ['http', 'https'] as const
/** Listener protocols that run over TCP. */
export const streamProtocols = [...httpProtocols, 'tcp', 'tls-passthrough'] as const

/**
 * Whether a field is set. A complete document has every default, so only a different value counts.
 * @param schema of the object
 */
export function isGiven<T extends object>(
  schema: { readonly properties: object },
  object: T,
  field: keyof T & string,
): boolean {
  const value: unknown = object[field]
  const { default: usual } = ((schema.properties as Record<string, unknown>)[field] ?? {}) as {
    readonly default?: unknown
  }
  if (value === undefined || value === usual) return false
  // These empty values are equivalent to omitting the field.
  if (usual === undefined && (value === '' || value === false)) return false
  return !Array.isArray(value) || value.length > 0
}
