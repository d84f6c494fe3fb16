/** Validates members on Unix sockets, which have no port and no IP address. */
import { addressMessages } from '../../../messages/en/address.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Listener, Member, Pool } from '../schema/document.ts'
import { isUnixAddress } from '../values/unix-address.ts'
import { poolsOfRoutes } from './pool-maps.ts'

export function checkUnixMember(
  { name, tls, healthCheck: check }: Pool,
  member: Member,
  field: string,
  out: ProblemList,
): void {
  const conflict = (setting: string): void =>
    out.add(`${field}/address`, addressMessages.socketConflict({ setting, name }))
  if (member.port !== 0) out.add(`${field}/port`, addressMessages.socketPort())
  if (
    tls?.enabled === true &&
    tls.verify &&
    tls.verifyName !== false &&
    tls.spiffeIds === undefined &&
    tls.serverName === ''
  )
    out.add(`${field}/address`, addressMessages.socketServerName())
  if (check.address !== undefined) {
    if ((member.checkPort ?? check.port) === undefined) conflict('healthCheck.address')
  } else if (member.checkPort !== undefined) out.add(`${field}/checkPort`, addressMessages.socketPort())
  else if (check.port !== undefined) conflict('healthCheck.port')
  else if (check.type === 'udp' || check.type === 'radius') conflict(`healthCheck.type: ${check.type}`)
}

export function checkListenersOfUnixMembers({ listeners, pools, maps = [] }: ExpandedDocument, out: ProblemList): void {
  const conflicts = new Map<string | undefined, { setting: string; name: string }>()
  for (const listener of listeners) {
    const setting = settingThatNeedsIp(listener)
    if (setting === undefined) continue
    for (const pool of [listener.pool, ...poolsOfRoutes(listener.routes, { maps })])
      conflicts.set(pool, { setting, name: listener.name })
  }
  if (conflicts.size === 0) return
  for (const [index, { name, members }] of pools.entries()) {
    const conflict = conflicts.get(name)
    if (conflict === undefined) continue
    const position = members.findIndex(({ address }) => isUnixAddress(address))
    if (position >= 0) out.add(`/pools/${index}/members/${position}/address`, addressMessages.socketConflict(conflict))
  }
}

function settingThatNeedsIp({ protocol, forward = 'proxy', transparent, memberPort }: Listener): string | undefined {
  if (protocol === 'udp') return 'protocol: udp'
  if (forward !== 'proxy') return `forward: ${forward}`
  if (memberPort === 'same') return 'memberPort: same'
  return transparent === true ? 'transparent' : undefined
}
