/**
 * Finds the fields of listeners and pools that their traffic does not use, by the `appliesToTraffic` annotation. Pure.
 *
 * A field that a listener would break silently, such as a pool's `tls` with `forward: nat`, makes the document invalid.
 * One that is merely not read is left to `../submission/idle-pool-fields.ts`.
 */
import { directMessages } from '../../../messages/en/direct.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { annotationsOf, durationPattern, type Annotations, type TrafficKind } from '../schema/base/parts.ts'
import type { ProblemList, SchemaNode } from '../schema/complete.ts'
import { Listener, Pool, type ExpandedDocument } from '../schema/document.ts'
import { durationMs } from '../values/duration.ts'
import { isFields, type Fields } from '../values/fields.ts'
import { entriesWith } from '../values/per-part.ts'

/** A field that is set, and has no effect on some traffic. */
export interface UnusedField {
  /** JSON pointer, relative to the pool or listener and without the first slash: `members/0/maxConnections`. */
  readonly pointer: string
  /** For messages: `members.maxConnections`, or `balance: adaptive`. */
  readonly label: string
  readonly annotations: Annotations
}

export const trafficOf = ({ forward = 'proxy', protocol }: Listener): TrafficKind | undefined =>
  forward !== 'proxy' ? forward : protocol === 'dns' ? undefined : protocol

export const isForwarded = (kind: TrafficKind): kind is 'nat' | 'direct' => kind === 'nat' || kind === 'direct'

const isDuration = (schema: SchemaNode, value: unknown): value is string =>
  schema.pattern === durationPattern && typeof value === 'string'

/** Whether a value has another effect than leaving its field out. */
function isSet(schema: SchemaNode, value: unknown): boolean {
  const { implied, operational } = annotationsOf(schema)
  const usual = schema.default ?? implied
  if (value === undefined || value === usual) return false
  if (isDuration(schema, value)) return durationMs(value) !== (isDuration(schema, usual) ? durationMs(usual) : 0)
  // A command can turn an operational field on at any time.
  if (isFields(value) && value['enabled'] === false) return operational !== undefined
  return !Array.isArray(value) || value.length > 0
}

const restrictedFieldsOf = new Map<SchemaNode, readonly (readonly [string, SchemaNode])[]>()

/** The fields of an object, or of a list's entries, that have the annotation or contain one that has it. */
function restrictedFields(schema: SchemaNode): readonly (readonly [string, SchemaNode])[] {
  return restrictedFieldsOf.getOrInsertComputed(schema, () =>
    Object.entries((schema.items ?? schema).properties ?? {}).filter(
      ([, field]) => annotationsOf(field).appliesToTraffic !== undefined || restrictedFields(field).length > 0,
    ),
  )
}

function unusedFields(schema: SchemaNode, owner: Fields, kinds: readonly TrafficKind[]): UnusedField[] {
  return restrictedFields(schema).flatMap(([name, field]): UnusedField[] => {
    const value = owner[name]
    if (!isSet(field, value)) return []
    const annotations = annotationsOf(field)
    const { appliesToTraffic = kinds, forwardedValues } = annotations
    const users = kinds.filter((kind) => appliesToTraffic.includes(kind))
    if (users.length === 0) return [{ pointer: name, label: name, annotations }]
    if (users.every(isForwarded) && forwardedValues?.includes(value) === false)
      return [{ pointer: name, label: `${name}: ${String(value)}`, annotations }]
    if (restrictedFields(field).length === 0) return []
    const parts = Array.isArray(value) ? value.map((item, at) => [`${name}/${at}`, item]) : [[name, value]]
    return (parts as [string, Fields][]).flatMap(([pointer, part]) =>
      unusedFields(field, part, users).map((inner) => ({
        ...inner,
        pointer: `${pointer}/${inner.pointer}`,
        label: `${name}.${inner.label}`,
      })),
    )
  })
}

/** The fields of a pool that none of these kinds of traffic uses. The pool may lack its defaults. */
export const unusedPoolFields = (pool: object, kinds: readonly TrafficKind[]): UnusedField[] =>
  unusedFields(Pool as unknown as SchemaNode, pool as Fields, kinds)

/** Refuses the fields of listeners, and of their pools, that these listeners cannot honor. */
export function checkFieldTraffic({ listeners, pools }: ExpandedDocument, out: ProblemList): void {
  let byName: ReadonlyMap<string, Pool> | undefined
  const checkPool = (name: string | undefined, kind: TrafficKind, field: string): void => {
    const pool = name === undefined ? undefined : (byName ??= new Map(pools.map((one) => [one.name, one]))).get(name)
    if (pool !== undefined) refusePoolFields(pool, kind, field, out)
  }
  for (const [index, listener] of listeners.entries()) {
    const field = `/listeners/${index}`
    const kind = trafficOf(listener)
    const isHttp = listener.protocol === 'http' || listener.protocol === 'https'
    for (const [at, { passthrough, pool }] of entriesWith(listener.routes, 'passthrough'))
      if (passthrough === true && isHttp) checkPool(pool, 'tls-passthrough', `${field}/routes/${at}/pool`)
    // No field has `refusedBy` for HTTP, and kernel forwarding of HTTP has an error of its own.
    if (kind === undefined || isHttp) continue
    if (isForwarded(kind)) refuseListenerFields(listener, kind, field, out)
    checkPool(listener.pool, kind, `${field}/pool`)
    for (const [at, { pool }] of listener.routes.entries()) checkPool(pool, kind, `${field}/routes/${at}/pool`)
  }
}

function refuseListenerFields(listener: Listener, kind: 'nat' | 'direct', field: string, out: ProblemList): void {
  const refusal = kind === 'nat' ? rulesMessages.natListenerField : directMessages.listenerField
  for (const { pointer, annotations } of unusedFields(Listener as unknown as SchemaNode, listener, [kind]))
    if (annotations.needsProxy !== undefined) out.add(`${field}/${pointer}`, refusal({ why: annotations.needsProxy }))
}

function refusePoolFields(pool: Pool, kind: TrafficKind, field: string, out: ProblemList): void {
  const refusal = kind === 'nat' ? rulesMessages.natPoolField : directMessages.poolField
  // Many members may have the same field.
  const byLabel = new Map(unusedPoolFields(pool, [kind]).map(({ label, annotations }) => [label, annotations]))
  for (const [label, { needsProxy, refusedBy }] of byLabel) {
    const message = isForwarded(kind)
      ? needsProxy && refusal({ pool: pool.name, field: label, why: needsProxy })
      : refusedBy?.[kind]?.({ pool: pool.name })
    if (message !== undefined) out.add(field, message)
  }
}
