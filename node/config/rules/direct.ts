/** Validates listeners with `forward: direct`. `field-traffic.ts` refuses the settings that need the proxy. */
import { directMessages } from '../../../messages/en/direct.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Listener, Pool, Vip } from '../schema/document.ts'
import { familyOf, kindOf } from '../values/address.ts'
import { isHostName } from '../values/host-name.ts'
import { isUnixAddress } from '../values/unix-address.ts'

/** Whether the member uses the listener's port, which direct forwarding needs because it cannot rewrite ports. */
export function servesPort(listener: Pick<Listener, 'port' | 'portEnd' | 'memberPort'>, memberPort: number): boolean {
  const { port, portEnd = port } = listener
  return listener.memberPort === 'same' || memberPort === 0 || (memberPort === port && portEnd === port)
}

/**
 * With SNAT, members respond to the VIP at the client's source port, which can be any port. The eBPF program runs
 * before conntrack, and would mistake such a response for a client's packet.
 */
function capturesResponses(direct: Listener, { forward, transparent, vip, protocol }: Listener): boolean {
  return forward === 'nat' && transparent !== true && vip === direct.vip && protocol === direct.protocol
}

export function checkDirect({ listeners, pools, vips }: ExpandedDocument, out: ProblemList): void {
  let attached: { readonly name: string; readonly other: string } | undefined
  for (const [index, listener] of listeners.entries()) {
    const field = `/listeners/${index}`
    if (listener.forward !== 'direct') {
      if (listener.direct !== undefined) out.add(`${field}/direct`, directMessages.optionsWithoutMode())
      continue
    }
    if (listener.protocol !== 'tcp' && listener.protocol !== 'udp') {
      out.add(`${field}/forward`, rulesMessages.natProtocol({ protocol: listener.protocol }))
      continue
    }
    const attach = listener.direct?.attach ?? 'auto'
    if (attach !== 'auto') {
      attached ??= { name: listener.name, other: attach }
      if (attached.other !== attach) out.add(`${field}/direct/attach`, directMessages.mixedAttach(attached))
    }
    const vip = vips.find(({ name }) => name === listener.vip)
    if (listener.address !== undefined) out.add(`${field}/address`, directMessages.needsVip())
    else if (vip !== undefined && kindOf(vip.address) === 'loopback')
      out.add(`${field}/vip`, directMessages.loopbackVip({ name: vip.name }))
    const nat = listeners.find((other) => capturesResponses(listener, other))
    if (nat !== undefined && vip !== undefined)
      out.add(`${field}/vip`, directMessages.sharedWithNat({ vip: vip.name, name: nat.name }))
    const pool = pools.find(({ name }) => name === listener.pool)
    if (pool !== undefined) checkPool(listener, pool, vip, `${field}/pool`, out)
  }
}

function checkPool(listener: Listener, pool: Pool, vip: Vip | undefined, field: string, out: ProblemList): void {
  for (const { name, address, port } of pool.members) {
    const member = { member: name, pool: pool.name }
    if (!servesPort(listener, port)) out.add(field, directMessages.memberPort({ ...member, port }))
    if (isHostName(address) || isUnixAddress(address)) continue
    if (vip !== undefined && familyOf(address) !== familyOf(vip.address))
      out.add(field, directMessages.family({ ...member, family: familyOf(vip.address) }))
    else if (kindOf(address) === 'loopback') out.add(field, rulesMessages.natLoopbackMember(member))
  }
}
