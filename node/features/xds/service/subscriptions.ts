/** The state-of-the-world protocol of one stream: what it has subscribed to, is owed, and has accepted. */
import type { XdsClient } from '../api-schemas.ts'
import { frameResponse, resourceTypes, typeUrls, type DiscoveryRequest, type ResourceType } from './protocol.ts'
import type { Changes, Resources } from './resources.ts'

const maxReasonLength = 400
/** No pool has a longer name. */
const maxNameLength = 63
const removalOrder: readonly ResourceType[] = ['listener', 'routes', 'cluster', 'endpoints']

/** A response of these types lists all subscribed resources, and the client deletes the others. */
const isComplete = (type: ResourceType): boolean => type === 'listener' || type === 'cluster'

/** A client's text as one bounded line. It is copied, because a slice would keep the whole text in memory. */
export function plainLine(text: string, maxLength: number): string {
  return Buffer.from(text.slice(0, maxLength).replaceAll(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, ' ')).toString()
}

class Subscription {
  names = new Set<string>()
  /** Until a client has named a resource, an empty list means all. */
  hasNamed = false
  readonly owed = new Set<string>()
  /** The last response, until the client has accepted or rejected it. */
  sent: { readonly nonce: string; readonly version: string; readonly names: readonly string[] } | undefined
  rejection: { readonly reason: string; readonly names: ReadonlySet<string> } | undefined
}

export class Subscriptions {
  readonly #resources: Resources
  readonly #byType = new Map<ResourceType, Subscription>()
  #lastNonce = 0

  constructor(resources: Resources) {
    this.#resources = resources
  }

  get nameCount(): number {
    return [...this.#byType.values()].reduce((sum, { names }) => sum + names.size, 0)
  }

  /** Only new names cause a response, so a NACK never starts a loop. Other types, such as secrets, get none. */
  receive(request: DiscoveryRequest): void {
    const type = resourceTypes.find((one) => typeUrls[one] === request.typeUrl)
    if (type === undefined) return
    const subscription = this.#byType.get(type) ?? new Subscription()
    this.#byType.set(type, subscription)
    subscription.hasNamed ||= request.names.length > 0
    const names = new Set(subscription.hasNamed ? request.names.filter(({ length }) => length <= maxNameLength) : ['*'])
    if (!isComplete(type)) names.delete('*')
    for (const name of names) if (!subscription.names.has(name)) subscription.owed.add(name)
    if (!names.has('*')) for (const name of subscription.owed) if (!names.has(name)) subscription.owed.delete(name)
    subscription.names = names
    this.#acknowledge(type, subscription, request)
  }

  #acknowledge(type: ResourceType, subscription: Subscription, { nonce, version, error }: DiscoveryRequest): void {
    const { sent, rejection, names } = subscription
    if (error !== null)
      subscription.rejection = {
        reason: `${type}: ${plainLine(error.message, maxReasonLength)}`,
        names: new Set(sent?.names ?? rejection?.names),
      }
    if (nonce !== sent?.nonce) return
    subscription.sent = undefined
    if (error !== null || rejection === undefined || version !== sent.version) return
    // Accepting the routes or endpoints of another pool says nothing about the rejected ones.
    if (
      isComplete(type) ||
      sent.names.some((name) => rejection.names.has(name)) ||
      rejection.names.isDisjointFrom(names)
    )
      subscription.rejection = undefined
  }

  notify(changes: Changes): void {
    for (const [type, { names, owed }] of this.#byType)
      for (const name of type === 'cluster' && names.has('*') ? changes[type] : changes[type].intersection(names))
        owed.add(name)
  }

  /** The next response, if one is owed. One that exceeds `roomBytes` stays owed. */
  next(roomBytes: number): Buffer | undefined {
    const { encoded } = this.#resources
    // Routes stop using a cluster before it is removed.
    const isRemoving = [...(this.#byType.get('cluster')?.owed ?? [])].some(
      (name) => name !== '*' && !encoded.cluster.has(name),
    )
    for (const type of isRemoving ? removalOrder : resourceTypes) {
      const subscription = this.#byType.get(type)
      if (subscription === undefined || subscription.owed.size === 0) continue
      const names = [...this.#namesToSend(type, subscription)].filter((name) => encoded[type].has(name))
      const parts = names.map((name) => encoded[type].get(name)!)
      if (parts.reduce((sum, { length }) => sum + length, 0) > roomBytes) return undefined
      subscription.owed.clear()
      if (names.length === 0 && !isComplete(type)) continue
      const [version, nonce] = [String(this.#resources.version), String(++this.#lastNonce)]
      subscription.sent = { version, nonce, names }
      return frameResponse(type, version, nonce, parts)
    }
    return undefined
  }

  /** A wildcard gets no listeners: they are API listeners, which Envoy does not take from LDS. */
  #namesToSend(type: ResourceType, { names, owed }: Subscription): Iterable<string> {
    if (type === 'cluster' && names.has('*')) return this.#resources.encoded.cluster.keys()
    return isComplete(type) ? names : owed
  }

  status(): Pick<XdsClient, 'state' | 'reason'> {
    const all = [...this.#byType.values()]
    const reason = all.find(({ rejection }) => rejection !== undefined)?.rejection?.reason
    if (reason !== undefined) return { state: 'rejected', reason }
    return {
      state: all.some(({ sent, owed }) => sent !== undefined || owed.size > 0) ? 'pending' : 'synced',
      reason: '',
    }
  }
}
