/** Reports the drained and disabled servers that a change puts back into service, as a file does with `state: enabled`. Pure. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ExpandedDocument, Member, Pool } from '../../config/schema/document.ts'
import { serverKey } from '../../config/schema/effective.ts'
import { isDiscoveredName } from '../../config/values/host-name.ts'
import type { MemberView } from '../../observe/schemas.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'

interface LivePool {
  readonly name: string
  readonly members: readonly Pick<MemberView, 'name' | 'address'>[]
}

/** A member, or a source of members. */
type Entry = Pick<Member, 'name' | 'state' | 'overrides'> & { readonly address?: string }

const entriesOf = ({ members, discover = [] }: Pool): Entry[] => [...members, ...discover]

const hazardOf = (object: string, field: string, message: Message): Hazard => ({
  kind: 'server-enabled',
  object,
  field,
  // Strict scripts end a drain in this way on purpose.
  isHard: false,
  message,
})

export function* enabledServers(
  before: ExpandedDocument,
  after: ExpandedDocument,
  live: readonly LivePool[],
): Steps<Hazard[]> {
  const withdrawn = new Set(after.servers?.map(({ address }) => serverKey(address)))
  const released = new Set(before.servers?.map(({ address }) => serverKey(address))).difference(withdrawn)
  const former = new Map(before.pools.map((pool) => [pool.name, pool]))
  const views = new Map(released.size === 0 ? [] : live.map(({ name, members }) => [name, members]))
  const servers: Hazard[] = []
  const members: Hazard[] = []
  for (const [at, pool] of after.pools.entries()) {
    const old = former.get(pool.name)
    if (old === pool && released.size === 0) continue
    yield
    const enabled = entriesOf(pool).filter(
      ({ state, address = '' }) => state === 'enabled' && !withdrawn.has(serverKey(address)),
    )
    const discovered = views.get(pool.name)?.filter(({ name }) => isDiscoveredName(name)) ?? []
    for (const { address = '' } of [...enabled, ...discovered])
      if (released.delete(serverKey(address)))
        servers.push(hazardOf(address, '/servers', reviewMessages.serverEnabled({ address })))
    for (const name of old === undefined ? [] : returning(entriesOf(old), enabled)) {
      const member = `${pool.name}/${name}`
      members.push(hazardOf(member, `/pools/${at}`, reviewMessages.memberEnabled({ member })))
    }
  }
  return [...servers, ...members].slice(0, maxHazards)
}

/** The names of the members that were out of service by their own state. One with a new address is another machine. */
function returning(before: readonly Entry[], enabled: readonly Entry[]): string[] {
  const known = new Map(before.map((entry) => [entry.name, entry]))
  return enabled.flatMap((entry) => {
    const old = known.get(entry.name)
    if (old === undefined || old.address !== entry.address) return []
    return old.state === 'enabled' ? [...withdrawnIn(old).difference(withdrawnIn(entry))] : entry.name
  })
}

const withdrawnIn = ({ overrides = [] }: Entry): Set<string> => new Set(overrides.map(({ name }) => name))
