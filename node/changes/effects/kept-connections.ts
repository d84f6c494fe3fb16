/** Open connections that a stricter access list does not end. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { type Hazard, maxHazards } from '../review/model/hazard.ts'

const prefixesPerStep = 10_000

export interface LiveListener {
  readonly name: string
  readonly connections: number
}

type Lists = readonly (readonly string[])[]

/** Whether `lists` have an entry that `others` lack. Entries are compared as text. */
function* hasMore(lists: Lists, others: Lists): Steps<boolean> {
  const changed = lists.filter((list) => !others.includes(list))
  if (changed.length === 0) return false
  const known = new Set<string>()
  let count = 0
  for (const list of others)
    for (const prefix of list) {
      known.add(prefix)
      if (++count % prefixesPerStep === 0) yield
    }
  for (const list of changed)
    for (const prefix of list) {
      if (!known.has(prefix)) return true
      if (++count % prefixesPerStep === 0) yield
    }
  return false
}

function listsOf({ accessLists = [] }: ConfigurationDocument): (names?: readonly string[]) => Lists {
  const lists = new Map(accessLists.map(({ name, prefixes }) => [name, prefixes]))
  return (names = []) => names.map((name) => lists.get(name) ?? [])
}

export function* keptConnections(
  before: ConfigurationDocument,
  after: ConfigurationDocument,
  live: readonly LiveListener[],
): Steps<Hazard[]> {
  const open = new Map(live.map(({ name, connections }) => [name, connections]))
  const formers = new Map(before.listeners.map((listener) => [listener.name, listener]))
  const [was, now] = [listsOf(before), listsOf(after)]
  const verdicts = new Map<string, boolean>()
  const hazards: Hazard[] = []
  for (const [at, { name, allow = [], deny = [], forward = 'proxy', clientAddress }] of after.listeners.entries()) {
    const former = formers.get(name)
    // Behind a trusted proxy each request is tested, and with direct server return each packet.
    if (former === undefined || !open.get(name) || forward === 'direct' || clientAddress !== undefined) continue
    const key = JSON.stringify([former.allow, former.deny, allow, deny])
    if (!verdicts.has(key)) {
      const allowed = was(former.allow)
      const allowsFewer = allow.length > 0 && (allowed.length === 0 || (yield* hasMore(allowed, now(allow))))
      verdicts.set(key, allowsFewer || (yield* hasMore(now(deny), was(former.deny))))
    }
    if (!verdicts.get(key)) continue
    const message = reviewMessages.connectionsKept({ name })
    hazards.push({ kind: 'risky-setting', object: name, field: `/listeners/${at}`, isHard: false, message })
    if (hazards.length === maxHazards) break
  }
  return hazards
}
