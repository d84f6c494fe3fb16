/** What a listener's forwarding mode means for its form. Pure. */
import type { Listener } from '../../../../node/api/contract/types.ts'
import { sameValue } from './difference.ts'
import { metadataAt } from './metadata.ts'
import { newListener, withOptional } from './operations.ts'

export type ForwardMode = NonNullable<Listener['forward']>

/** The fields that have a rule of their own in place of an annotation. */
const refusedByRule: Readonly<Record<ForwardMode, readonly (keyof Listener)[]>> = {
  proxy: [],
  nat: ['routes'],
  direct: ['routes', 'transparent'],
}
const defaults = newListener('')

/** An unsupported field is still shown while it is set, so that the user sees its error and can remove it. */
export function offers(listener: Listener, field: keyof Listener): boolean {
  // A dns listener lacks the same parts of the proxy as NAT.
  const mode = listener.protocol === 'dns' ? 'nat' : (listener.forward ?? 'proxy')
  const isUsed = mode === 'proxy' || (metadataAt(`/listeners/0/${field}`)?.appliesToTraffic?.includes(mode) ?? true)
  if (isUsed && !refusedByRule[mode].includes(field)) return true
  return listener[field] !== 'off' && !sameValue(listener[field], defaults[field])
}

/** Removes the options of the previous mode. Other settings stay, because their loss would go unnoticed. */
export function withForwardMode(listener: Listener, mode: ForwardMode): Listener {
  const helper = mode === 'nat' ? listener.natHelper : undefined
  const next = withOptional(withOptional(listener, 'natHelper', helper), 'forward', mode === 'proxy' ? undefined : mode)
  return withOptional(next, mode === 'direct' ? 'transparent' : 'direct', undefined)
}
