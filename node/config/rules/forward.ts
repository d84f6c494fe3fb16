/** Validates listeners with `forward: nat`. `field-traffic.ts` refuses the settings that need the proxy. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { familyOf, kindOf } from '../values/address.ts'
import type { ProblemList } from '../schema/complete.ts'
import { isHostName } from '../values/host-name.ts'
import type { ExpandedDocument, Pool, Vip } from '../schema/document.ts'
import { isUnixAddress } from '../values/unix-address.ts'

/** The most members in a NAT pool, which bounds the kernel's weighted lookup table. */
export const maxForwardMembers = 256

export function checkForwarding({ listeners, pools, vips }: ExpandedDocument, out: ProblemList): void {
  for (const [index, listener] of listeners.entries()) {
    if (listener.forward !== 'nat') continue
    const field = `/listeners/${index}`
    if (listener.protocol !== 'tcp' && listener.protocol !== 'udp') {
      out.add(`${field}/forward`, rulesMessages.natProtocol({ protocol: listener.protocol }))
      continue
    }
    const vip = vips.find(({ name }) => name === listener.vip)
    if (listener.address !== undefined) out.add(`${field}/address`, rulesMessages.natNeedsVip())
    else if (vip !== undefined) checkVip(vip, `${field}/vip`, out)
    const pool = pools.find(({ name }) => name === listener.pool)
    if (pool !== undefined) checkPool(pool, vip, `${field}/pool`, out)
    if (listener.memberPort !== 'same' && pool?.members.some(({ port }) => port === 0) === true) {
      out.add(`${field}/memberPort`, rulesMessages.natMemberPort({ pool: pool.name }))
    }
  }
}

function checkVip({ name, address, mode }: Vip, field: string, out: ProblemList): void {
  if (kindOf(address) === 'loopback') out.add(field, rulesMessages.natLoopbackVip({ name }))
  if (mode !== 'active-passive') out.add(field, rulesMessages.natActiveActive({ name }))
}

function checkPool(pool: Pool, vip: Vip | undefined, field: string, out: ProblemList): void {
  if (pool.members.length > maxForwardMembers)
    out.add(
      field,
      rulesMessages.natTooManyMembers({ pool: pool.name, count: pool.members.length, max: maxForwardMembers }),
    )
  for (const { name, address } of pool.members) {
    if (isUnixAddress(address)) continue
    if (isHostName(address)) {
      out.add(field, rulesMessages.natDnsMember({ member: name, pool: pool.name }))
    } else if (vip !== undefined && familyOf(address) !== familyOf(vip.address)) {
      out.add(
        field,
        rulesMessages.natFamily({
          member: name,
          pool: pool.name,
          memberFamily: familyOf(address),
          vip: vip.name,
          vipFamily: familyOf(vip.address),
        }),
      )
    } else if (kindOf(address) === 'loopback') {
      out.add(field, rulesMessages.natLoopbackMember({ member: name, pool: pool.name }))
    }
  }
}
