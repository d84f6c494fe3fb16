/** The listeners whose open connections neither drain nor move in a hand-over. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { scopeOf } from '../../base/ipc/measurements.ts'
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import type { Takeover } from '../comparison-schemas.ts'

/** For each VIP group. */
const maxReasons = 5

function reasonOf({ name, transparent, forward = 'proxy', natHelper }: Listener): Message | undefined {
  if (natHelper === 'ftp') return faultsMessages.ftpResets({ name })
  return transparent === true && forward === 'proxy' ? faultsMessages.transparentResets({ name }) : undefined
}

export function undrainable(
  live: { readonly listeners: readonly { readonly name: string; readonly connections: number }[] },
  document: EffectiveDocument,
): (group: string) => Pick<Takeover, 'resets'> {
  const candidates = document.listeners.filter((listener) => reasonOf(listener) !== undefined)
  if (candidates.length === 0) return () => ({})
  const busy = new Set(live.listeners.flatMap(({ name, connections }) => (connections > 0 ? name : [])))
  return (group) => {
    const own = vipListeners(document).ofAny(document.vips.flatMap((vip) => (scopeOf(vip) === group ? vip.name : [])))
    const resets = candidates
      .filter((listener) => busy.has(listener.name) && own.has(listener))
      .slice(0, maxReasons)
      .map((listener) => coded('text', reasonOf(listener)!))
    return resets.length === 0 ? {} : { resets }
  }
}
