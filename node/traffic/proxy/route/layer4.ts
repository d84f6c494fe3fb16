/** The layer 4 part of a listener's plan. Pure. */
import { durationMs } from '../../../config/values/duration.ts'
import { defaultListenerDrain, defaultUdpTimeout } from '../../../config/schema/layer4.ts'
import type { Listener } from '../../../config/schema/document.ts'
import { buildAddressSet, type AddressSetData } from '../shared/address-set.ts'

export interface Layer4Plan {
  /** Members are reached at the port that the client connected to. */
  readonly samePort: boolean
  /** Connections to members come from the client's address. */
  readonly transparent: boolean
  /** Connections begin with a PROXY header… */
  readonly proxyProtocol: boolean
  /** …if they come from here; undefined: from everywhere, but only those of private addresses are believed. */
  readonly trusted: AddressSetData | undefined
  readonly udpTimeoutMs: number
  /** The session ends after this many responses per client datagram; 0: no limit. */
  readonly udpResponses: number
  /** A member is selected for each datagram. */
  readonly balancesDatagrams: boolean
  /** How long connections may stay open after the listener is removed; Infinity: no limit. */
  readonly drainMs: number
}

export function layer4Of(listener: Listener): Layer4Plan {
  const trusted = listener.trustedSources ?? []
  const drainMs = durationMs(listener.drainTimeout ?? defaultListenerDrain)
  return {
    samePort: listener.memberPort === 'same',
    transparent: listener.transparent === true,
    proxyProtocol: listener.proxyProtocol === 'accept',
    trusted: trusted.length === 0 ? undefined : buildAddressSet(trusted),
    udpTimeoutMs: durationMs(listener.udpTimeout ?? defaultUdpTimeout),
    udpResponses: listener.udpResponses ?? 0,
    balancesDatagrams: listener.udpBalance === 'datagram',
    drainMs: drainMs === 0 ? Infinity : drainMs,
  }
}

/** Version of the PROXY header that a pool's members get; 0: none. */
export function proxyVersionOf(setting: 'off' | 'v1' | 'v2' | 'v2-tls' = 'off'): 0 | 1 | 2 {
  return setting === 'off' ? 0 : setting === 'v1' ? 1 : 2
}
