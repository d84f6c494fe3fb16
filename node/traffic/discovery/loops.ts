/** Finds discovered members that would send traffic back into the listener it came from. Pure. */
import { familyOf, kindOf } from '../../config/values/address.ts'
import { isDiscoveredName } from '../../config/values/host-name.ts'
import { lastPortOf, transportOf } from '../../config/rules/layer4.ts'
import { poolsOfRoutes } from '../../config/rules/pool-maps.ts'
import type { EffectiveDocument, ExpandedMember, Listener } from '../../config/schema/document.ts'
import { addressesOf } from '../../config/values/listener-address.ts'

/**
 * The discovered members that lie on a cycle of listeners. Leading to another listener alone is fine.
 * @param document with all members expanded
 * @param ownAddresses of the nodes: a wildcard listener accepts connections there, as on VIPs and loopback
 */
export function loopingMembers(document: EffectiveDocument, ownAddresses: readonly string[]): Set<ExpandedMember> {
  const own = new Set([...ownAddresses, ...document.vips.map(({ address }) => address)])
  const byAddress = new Map<string, Listener[]>()
  for (const listener of document.listeners)
    for (const address of addressesOf(listener, document)) byAddress.getOrInsert(address, []).push(listener)
  const listenersAt = (address: string): Listener[] => {
    const isOwn = own.has(address) || (/^(127\.|::1$)/.test(address) && kindOf(address) === 'loopback')
    const wildcards = !isOwn ? [] : familyOf(address) === 4 ? ['0.0.0.0', '::'] : ['::']
    return [address, ...wildcards].flatMap((one) => byAddress.get(one) ?? [])
  }
  const mayBeLocal = ({ address }: ExpandedMember): boolean =>
    own.has(address) || byAddress.has(address) || address.startsWith('127.') || address === '::1'
  const ports = document.listeners.some(({ memberPort, portEnd }) => memberPort === 'same' || portEnd !== undefined)
    ? undefined
    : new Set([0, ...document.listeners.map(({ port }) => port)])
  const mayLoop = (member: ExpandedMember): boolean => ports?.has(member.port) !== false && mayBeLocal(member)
  if (!document.pools.some(({ members }) => members.some(mayLoop))) return new Set()
  const localMembers = new Map(
    document.pools.map(({ name, members }) => [
      name,
      members
        .filter(mayLoop)
        .flatMap((member: ExpandedMember) => listenersAt(member.address).map((to) => ({ member, to }))),
    ]),
  )
  const hops = new Map(
    document.listeners.map((from) => {
      const pools = new Set([from.pool ?? '', ...poolsOfRoutes(from.routes, document)])
      return [
        from,
        [...pools]
          .flatMap((pool) => localMembers.get(pool) ?? [])
          .filter(({ member, to }) => {
            const isSamePort = from.memberPort === 'same' || member.port === 0
            const [first, last] = isSamePort ? [from.port, lastPortOf(from)] : [member.port, member.port]
            return transportOf(to) === transportOf(from) && first <= lastPortOf(to) && last >= to.port
          }),
      ]
    }),
  )
  const reaches = (start: Listener, goal: Listener): boolean => {
    const seen = new Set([start])
    for (const listener of seen) for (const { to } of hops.get(listener)!) seen.add(to)
    return seen.has(goal)
  }
  const looping = new Set<ExpandedMember>()
  for (const [from, list] of hops) {
    for (const { member, to } of list) if (isDiscoveredName(member.name) && reaches(to, from)) looping.add(member)
  }
  return looping
}
