/** What a listener's forwarding mode means for its form. Pure. */
import type { Listener } from '../../../../node/api/contract/types.ts'
import { sameValue } from './difference.ts'
import { newListener, withOptional } from './operations.ts'

export type ForwardMode = NonNullable<Listener['forward']>

const proxyOnly = [
  'tls',
  'proxyProtocol',
  'rateLimit',
  'connectionRateLimit',
  'connectionQueueTimeout',
  'accessLog',
  'udpResponses',
  'udpBalance',
  'routes',
  'tcpKeepalive',
] as const
const unsupported: Readonly<Record<ForwardMode, readonly (keyof Listener)[]>> = {
  proxy: [],
  nat: proxyOnly,
  direct: [...proxyOnly, 'maxConnections', 'maxConnectionsPerSource', 'drainTimeout', 'transparent'],
}
const defaults = newListener('')

/** An unsupported field is still shown while it is set, so that the user sees its error and can remove it. */
export function offers(listener: Listener, field: keyof Listener): boolean {
  const hidden = listener.protocol === 'dns' ? proxyOnly : unsupported[listener.forward ?? 'proxy']
  if (!hidden.some((name) => name === field)) return true
  return listener[field] !== 'off' && !sameValue(listener[field], defaults[field])
}

/** Removes the options of the previous mode. Other settings stay, because their loss would go unnoticed. */
export function withForwardMode(listener: Listener, mode: ForwardMode): Listener {
  const helper = mode === 'nat' ? listener.natHelper : undefined
  const next = withOptional(withOptional(listener, 'natHelper', helper), 'forward', mode === 'proxy' ? undefined : mode)
  return withOptional(next, mode === 'direct' ? 'transparent' : 'direct', undefined)
}
