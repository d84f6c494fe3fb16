/** Rules for a pool's `sourceAddresses`. Pure. */
import { coded } from '../../../messages/message.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import { poolsOfRoutes } from '../../config/rules/pool-maps.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ConfigurationDocument, Listener, Pool } from '../../config/schema/document.ts'
import { familyOf, kindOf } from '../../config/values/address.ts'
import { isHostName } from '../../config/values/host-name.ts'
import { isUnixAddress } from '../../config/values/unix-address.ts'
import { poolsWithoutFallback } from './fallback.ts'
import { snatMessages } from './messages/en.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import { addressesOf } from '../../config/values/listener-address.ts'

/** Distinct addresses of all pools. Each has shared memory and a metric. */
const maxAddresses = 1024

type Vip = ConfigurationDocument['vips'][number]
type VipsByAddress = ReadonlyMap<string, Vip>

interface SnatPool {
  readonly field: string
  readonly addresses: readonly string[]
}

export const snatRules: FeatureRules = {
  check(document, out) {
    for (const [index, { sourceAddresses, sourceAddressSelection }] of entriesWith(
      document.pools,
      'sourceAddressSelection',
    ))
      if (sourceAddressSelection !== 'auto' && !sourceAddresses?.length)
        out.add(`/pools/${index}/sourceAddressSelection`, snatMessages.selectionUnused())
    if (entriesWith(document.pools, 'sourceAddresses').length === 0) return
    const vips = new Map(document.vips.map((vip) => [vip.address, vip]))
    const pools = new Map<string | undefined, SnatPool>()
    const all = new Set<string>()
    for (const [index, { name, members, sourceAddresses: addresses }] of document.pools.entries()) {
      if (!addresses?.length) continue
      const pool = { field: `/pools/${index}/sourceAddresses`, addresses }
      pools.set(name, pool)
      checkAddresses(pool, vips, all, out)
      if (all.size > maxAddresses) return out.add(pool.field, snatMessages.tooMany({ max: maxAddresses }))
      checkMembers(pool, members, out)
    }
    for (const listener of document.listeners) {
      const named = addressesOf(listener, document).flatMap((address) => vips.get(address) ?? [])
      for (const name of new Set([listener.pool, ...poolsOfRoutes(listener.routes, document)]))
        if (pools.has(name)) checkListener(pools.get(name)!, listener, named, vips, out)
    }
  },
  warnings(document) {
    if (entriesWith(document.pools, 'sourceAddresses').length === 0) return []
    const http = document.listeners.filter(({ protocol }) => protocol.startsWith('http'))
    const used = new Set(http.flatMap(({ pool, routes }) => [pool, ...poolsOfRoutes(routes, document)]))
    const affected = new Set(poolsWithoutFallback(document).filter(({ name }) => used.has(name)))
    return document.pools.flatMap((pool, index) =>
      affected.has(pool)
        ? { field: `/pools/${index}/sourceAddresses`, ...coded('message', snatMessages.noFallback()) }
        : [],
    )
  },
}

/** @param all the addresses of earlier pools, to which this pool's are added */
function checkAddresses({ field, addresses }: SnatPool, vips: VipsByAddress, all: Set<string>, out: ProblemList): void {
  for (const [index, address] of addresses.entries()) {
    if (addresses.indexOf(address) < index) out.add(`${field}/${index}`, snatMessages.duplicate({ address }))
    if (all.has(address)) continue
    all.add(address)
    if (!['unicast', 'loopback'].includes(kindOf(address))) out.add(`${field}/${index}`, snatMessages.notUnicast())
    if (vips.get(address)?.mode === 'active-active') out.add(`${field}/${index}`, snatMessages.activeActive())
  }
}

const isLoopback = (address: string): boolean => address.startsWith('127.') || address === '::1'

function checkMembers({ field, addresses }: SnatPool, members: Pool['members'], out: ProblemList): void {
  const reaches = (member: string): boolean =>
    addresses.some((source) => familyOf(source) === familyOf(member) && (!isLoopback(source) || isLoopback(member)))
  const member = members.find(({ address }) => isUnixAddress(address) || !(reaches(address) || isHostName(address)))
  if (member !== undefined) out.add(field, snatMessages.unreachable({ name: member.name, address: member.address }))
}

function checkListener(
  { field, addresses }: SnatPool,
  listener: Listener,
  named: readonly Vip[],
  vips: VipsByAddress,
  out: ProblemList,
): void {
  const { name } = listener
  if (listener.transparent === true) return out.add(field, snatMessages.conflict({ name, setting: 'transparent' }))
  const isWith = (vip: Vip, address: string): boolean =>
    !vips.has(address) || (vip.mode !== 'active-active' && vips.get(address)!.group === vip.group)
  const families = [...Map.groupBy(addresses, familyOf).values()]
  if (named.some((vip) => families.some((family) => !family.some((address) => isWith(vip, address)))))
    out.add(field, snatMessages.otherNode({ name }))
}
