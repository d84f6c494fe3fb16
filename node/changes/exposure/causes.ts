/** Joins the ways around one guard, so that a rule for eight names is reported once. Pure. */
import { exposureMessages } from '../../../messages/en/exposure.ts'
import type { Message } from '../../../messages/message.ts'
import { shortHash } from '../effects/acceptance.ts'
import type { Survey, WayAround } from './findings.ts'
import { shortList } from './texts.ts'

export interface Cause {
  /** That of a single way. For several it depends on them all, so that accepting it accepts no later way. */
  readonly id: string
  readonly ways: readonly WayAround[]
}

/** One command accepts a cause, with a record for each way. */
const maxWays = 200

/** Accepted ways and open ones are never joined. */
export function causesOf({ ways }: Pick<Survey, 'ways'>, isAccepted: (id: string) => boolean): Cause[] {
  const causes: Cause[] = []
  for (const all of Map.groupBy([...ways.values()].flat(), ({ id, cause }) => `${isAccepted(id)} ${cause}`).values()) {
    // Every node must find the same ids, in whatever order it has searched.
    all.sort((a, b) => (a.url + a.id < b.url + b.id ? -1 : 1))
    for (let at = 0; at < all.length; at += maxWays) {
      const part = all.slice(at, at + maxWays)
      causes.push({ id: part.length === 1 ? part[0]!.id : shortHash(part.map(({ id }) => id).join()), ways: part })
    }
  }
  return causes
}

export function describeWays([first, ...others]: readonly WayAround[]): Message {
  if (others.length === 0) return first!.message
  return exposureMessages.sameCause({
    way: first!.message,
    urls: shortList(others.map(({ url }) => url)),
    more: others.length,
  })
}
