/** Per-datagram balancing, kernel forwarding and port ranges, as all importers need them. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { unusedPoolFields } from '../../config/rules/field-traffic.ts'
import { portLimits } from '../../config/schema/layer4.ts'
import type { Draft, Part, Source } from './draft.ts'

type Notes = Pick<Draft, 'note'>

const membersOf = (pool: Part): Part[] => (pool['members'] as Part[] | undefined) ?? []
const isSticky = (pool: Part): boolean => pool['persistence'] !== undefined || pool['balance'] === 'hash'
const hasLimits = (pool: Part): boolean => membersOf(pool).some(({ maxConnections }) => maxConnections)

/** The listener field for a line that balances each datagram. A sticky pool keeps its clients in the original too. */
export function perDatagram(pools: readonly Part[], source: Source, notes: Notes): Part {
  if (pools.every(isSticky)) return {}
  if (
    pools.every((pool) => (pool['balance'] ?? 'round-robin') === 'round-robin' && !isSticky(pool) && !hasLimits(pool))
  )
    return { udpBalance: 'datagram' }
  notes.note('skipped', source, importsMessages.datagramsNeedRoundRobin())
  return {}
}

/** A copy of a pool for `forward: nat`. Persistence becomes a hash of the source address. */
export function natPool(pool: Part, source: Source, notes: Notes): Part {
  const balance = isSticky(pool) ? 'hash' : 'round-robin'
  // `tls` stays, so that validation refuses the listener instead of sending plain text to the members.
  const lost = unusedPoolFields({ ...pool, balance }, ['nat'])
    .map(({ pointer }) => pointer)
    .filter((key) => key !== 'tls' && key in pool)
  if (hasLimits(pool)) lost.push('maxConnections')
  notes.note('differs', source, importsMessages.forwardedByKernel({ balance }))
  if (lost.length > 0) notes.note('differs', source, importsMessages.lostWithNat({ fields: lost.join(', ') }))
  return {
    ...Object.fromEntries(Object.entries(pool).filter(([key]) => !lost.includes(key))),
    balance,
    members: membersOf(pool).map(({ maxConnections: _limit, ...member }) => member),
  }
}

/** Copies of a listener for all ports, except those that `others` have. */
export function onOtherPorts(listener: Part, others: readonly Part[]): Part[] {
  const listeners: Part[] = []
  let port = 1
  for (const other of [...others, { port: 65_536 }].sort((a, b) => Number(a.port) - Number(b.port)) as Part[]) {
    const portEnd = Number(other['port']) - 1
    const name = listeners.length === 0 ? listener['name'] : `${String(listener['name'])}-p${port}`
    if (portEnd >= port) listeners.push({ ...listener, name, port, portEnd })
    port = Math.max(port, Number(other['portEnd'] ?? other['port']) + 1)
  }
  return listeners
}

/** Shortens the largest proxied ranges to the limits, so that the rest of the file is still imported. */
export function fitPortRanges(draft: Draft): void {
  const sizeOf = ({ port, portEnd }: Part): number => Number(portEnd) - Number(port) + 1
  const ranges = draft.listeners.filter((listener) => listener['forward'] === undefined && sizeOf(listener) > 1)
  let left: number = portLimits.ranges
  for (const listener of ranges.sort((a, b) => sizeOf(a) - sizeOf(b))) {
    const size = Math.max(1, Math.min(sizeOf(listener), portLimits.range, left))
    left -= size
    const lines = draft.originOf(listener)
    const source = lines.find(({ text }) => text.includes(`-${String(listener['portEnd'])}`)) ?? lines[0]
    if (size === sizeOf(listener) || source === undefined) continue
    const last = Number(listener['port']) + size - 1
    listener['portEnd'] = last
    draft.note('skipped', source, importsMessages.rangeShortened({ last }))
  }
}
