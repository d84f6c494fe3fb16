/** What the program is to forward: the `direct` listeners of a document, and the members that get new flows. Pure. */
import { directMessages } from '../../../../messages/en/direct.ts'
import type { Message } from '../../../../messages/message.ts'
import { servesPort } from '../../../config/rules/direct.ts'
import type { EffectiveDocument, Listener, Pool, Vip } from '../../../config/schema/document.ts'
import { familyOf } from '../../../config/values/address.ts'
import type { MemberHealth } from '../../../observe/counters.ts'
import { xxHash32 } from '../../proxy/pool/balance/hash.ts'
import { maglevTable, nobody, resolve } from '../../proxy/pool/balance/maglev.ts'
import { accessOf, idleSecondsOf, selectMembers } from '../shared/listeners.ts'
import type { Member, Service } from './program/types.ts'
import { addressesOf } from '../../../config/values/listener-address.ts'

/** A prime. It is the same for every pool, because a change of size would move nearly all flows. */
export const tableSize = 65_537
/** Full weight, as `resolve` counts it. */
const full = 16

export interface PlannedMember {
  readonly name: string
  readonly address: string
  /** 48 bits that identify this member of this listener on every node. Renaming either does not change it. */
  readonly id: number
  /** Why it can never get packets. Validation has refused this for all but discovered members. */
  readonly error: Message | undefined
}

export interface PlannedService {
  readonly name: string
  /** Address, protocol and first port: what identifies the listener across documents. */
  readonly key: string
  readonly vip: Vip
  readonly pool: Pool
  readonly tunneled: boolean
  readonly attach: 'auto' | 'xdp' | 'tc'
  readonly settings: Service
  /** In the order of the pool. */
  readonly members: readonly PlannedMember[]
  /** The Maglev table of all configured members, as indexes of `members`. Health is laid over it. */
  readonly table: Uint16Array
}

/**
 * @param document with DNS names and discovery sources expanded
 * @param previous the last plan, whose tables are reused where the members are the same
 */
export function servicesOf(document: EffectiveDocument, previous: readonly PlannedService[] = []): PlannedService[] {
  const tables = new Map(previous.map(({ pool, table }) => [tableKeyOf(pool), table]))
  return document.listeners.flatMap((listener) => {
    if (listener.forward !== 'direct') return []
    const pool = document.pools.find(({ name }) => name === listener.pool)
    const vip = document.vips.find(({ name }) => name === listener.vip)
    if (pool === undefined || vip === undefined) return []
    const key = `${vip.address} ${listener.protocol} ${listener.port}`
    const identities = identitiesOf(pool)
    const tableKey = tableKeyOf(pool)
    const weights = pool.members.map(({ weight }) => weight)
    const table = tables.get(tableKey) ?? maglevTable(identities, weights, tableSize)
    tables.set(tableKey, table)
    return {
      name: listener.name,
      key,
      vip,
      pool,
      tunneled: listener.direct?.encapsulation === 'ipip',
      attach: listener.direct?.attach ?? 'auto',
      settings: settingsOf(document, listener, vip, pool),
      members: pool.members.map(({ name, address, port }, index) => ({
        name,
        address,
        id: idOf(`${key} ${identities[index]}`),
        error: !servesPort(listener, port)
          ? directMessages.memberPort({ member: name, pool: pool.name, port })
          : familyOf(address) !== familyOf(vip.address)
            ? directMessages.family({ member: name, pool: pool.name, family: familyOf(vip.address) })
            : undefined,
      })),
      table,
    }
  })
}

/** A member is known by its address. Further members at one address also need their names. */
function identitiesOf({ members }: Pool): string[] {
  const seen = new Set<string>()
  return members.map(({ name, address }) => {
    const identity = seen.has(address) ? `${address} ${name}` : address
    seen.add(address)
    return identity
  })
}

function tableKeyOf(pool: Pool): string {
  return `${identitiesOf(pool).join()} ${pool.members.map(({ weight }) => weight).join()}`
}

function idOf(text: string): number {
  const bytes = Buffer.from(text)
  return xxHash32(bytes, 0, bytes.length, 1) * 0x10000 + (xxHash32(bytes, 0, bytes.length, 2) & 0xffff)
}

function settingsOf(document: EffectiveDocument, listener: Listener, vip: Vip, pool: Pool): Service {
  const isUdp = listener.protocol === 'udp'
  const sharesProtocol = (other: Listener): boolean =>
    isUdp ? other.protocol === 'udp' || other.protocol === 'dns' || other.http3 === true : other.protocol !== 'udp'
  const sharesAddress = (other: Listener): boolean =>
    addressesOf(other, document).some((address) => [vip.address, '0.0.0.0', '::'].includes(address))
  const exclusive = !document.listeners.some(
    (other) => other !== listener && sharesProtocol(other) && sharesAddress(other),
  )
  const { port: firstPort, portEnd: lastPort = firstPort } = listener
  const { allow, deny } = accessOf(document, listener)
  return {
    endpoints: [{ address: vip.address, protocol: isUdp ? 'udp' : 'tcp', firstPort, lastPort, exclusive }],
    idleSeconds: idleSecondsOf(listener),
    hashSource: pool.balance === 'hash',
    allow: allow ?? [],
    // The program treats an empty `allow` as unrestricted, but empty access lists must deny every client.
    deny: allow?.length === 0 ? ['0.0.0.0/0', '::/0'] : deny,
  }
}

/**
 * Each member's state in the program. TCP flows stay with a member that is down, unless the pool has `closeOnDown`: no
 * other member could continue them, and the health check may be wrong. UDP flows move.
 * @param reachable per member, whether this node has a next hop
 */
export function statesOf(
  { pool, settings }: PlannedService,
  health: readonly MemberHealth[],
  reachable: readonly boolean[],
): Member['state'][] {
  const selected = selectMembers(
    pool,
    health.map((now, member) => (reachable[member] === true ? now : 'disabled')),
  )
  const movesFlows = pool.closeOnDown === true || settings.endpoints[0]!.protocol === 'udp'
  return health.map((now, member) => {
    if (selected[member] === 1) return 'active'
    if (now === 'disabled' || (now === 'down' && movesFlows)) return 'down'
    return now === 'down' || reachable[member] !== true ? 'failed' : 'draining'
  })
}

/** The table for new flows, as indexes of the service's members; empty when none is active. */
export function activeTable({ table }: PlannedService, states: readonly Member['state'][]): Uint16Array {
  const factors = states.map((state) => (state === 'active' ? full : 0))
  const resolved = resolve(table, factors)
  if (resolved[0] !== nobody) return resolved
  // A very light member of a large pool may have no entry of its own, and still be the only active one.
  return Uint16Array.from([...states.keys()].filter((member) => states[member] === 'active'))
}
