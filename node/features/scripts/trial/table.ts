/** The route table of a trial: one listener, and pools whose members take plain HTTP/1.1 at invented addresses. */
import type { EffectiveDocument, Listener, Pool } from '../../../config/schema/document.ts'
import { KeptFilterMemory } from '../../../traffic/proxy/control/filter-memory.ts'
import { compileTable } from '../../../traffic/proxy/route/compiler.ts'
import { effectiveListener } from '../../../config/schema/effective.ts'
import type { RouteTable } from '../../../traffic/proxy/route/table.ts'

export interface SimulatedMember {
  readonly pool: string
  readonly member: string
  readonly slot: number
  readonly isEnabled: boolean
}

/** For a pool without members of its own, such as one that discovers them. */
const placeholder = { name: 'sample', weight: 1, state: 'enabled' } as const

/** `members`: by address. */
export function simulatedTable(
  document: EffectiveDocument,
  listener: Listener,
): { table: RouteTable; members: ReadonlyMap<string, SimulatedMember> } {
  const members = new Map<string, SimulatedMember>()
  const slots = new Map<string, number>()
  const pools = document.pools.map((original): Pool => {
    const { tls: _tls, protocol: _protocol, sendProxyProtocol: _proxy, persistence: _persistence, ...pool } = original
    const simulated = (pool.members.length === 0 ? [placeholder] : pool.members).map((member) => {
      const slot = members.size
      const address = `198.${18 + (slot >> 16)}.${(slot >> 8) & 255}.${slot & 255}`
      members.set(address, { pool: pool.name, member: member.name, slot, isEnabled: member.state === 'enabled' })
      slots.set(`${pool.name}/${member.name}`, slot)
      return { ...member, address, port: 80 }
    })
    return { ...pool, members: simulated }
  })
  const poolSlots = new Map(pools.map(({ name }, slot) => [name, slot]))
  const table = compileTable(
    1,
    { ...document, pools, listeners: [effectiveListener(listener)] },
    {
      listener: () => 0,
      route: () => 0,
      pool: (name) => poolSlots.get(name)!,
      member: (pool, name) => slots.get(`${pool}/${name}`)!,
    },
    new KeptFilterMemory(),
  )
  return { table, members }
}
