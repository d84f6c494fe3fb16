/** Declares which traffic uses a field of a pool or listener. `../../rules/field-traffic.ts` has the rule. */
import type { Static, TSchema } from 'typebox'
import { annotated, httpProtocols, streamProtocols, type Annotations, type TrafficKind } from './parts.ts'

export const proxiedTraffic: readonly TrafficKind[] = [...streamProtocols, 'udp']
export const listenerTraffic: readonly TrafficKind[] = [...proxiedTraffic, 'nat', 'direct']
export const allTraffic: readonly TrafficKind[] = [...listenerTraffic, 'xds']
export const httpTraffic: readonly TrafficKind[] = httpProtocols
export const streamTraffic: readonly TrafficKind[] = streamProtocols

/** A field that has an effect on these kinds of traffic. */
export const forTraffic = <Schema extends TSchema>(
  kinds: readonly TrafficKind[],
  schema: Schema,
  annotations?: NoInfer<Annotations<Static<Schema>>>,
): Schema => annotated<Schema>(schema, { ...annotations, appliesToTraffic: kinds })
