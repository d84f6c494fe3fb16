/** The UDP ports on which each VIP serves HTTP/3, which the fence keeps open during a drain. Pure. */
import { hasHttp3 } from '../../config/rules/http3.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { addressesOf } from '../../config/values/listener-address.ts'
import type { QuicPort } from '../../base/ipc/link.ts'

export function quicPortsOf(document: EffectiveDocument): QuicPort[] {
  return document.listeners.filter(hasHttp3).flatMap((listener) => {
    const vips = vipListeners(document).vipsOf(listener)
    return addressesOf({ vips }, document).map((address) => ({ address, port: listener.port }))
  })
}
