/** TCP keepalive (RFC 9293 §3.8.4) towards clients and members. */
import Type, { type Static } from 'typebox'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { closed, durationPattern, OptionalField, streamProtocols } from './base/parts.ts'
import { forTraffic, proxiedTraffic, streamTraffic } from './base/traffic.ts'

export const defaultTcpKeepalive = { enabled: true, idle: '30s', interval: '10s', count: 6 } as const

/** Linux takes up to 32,767 s. `interval` has the limits of every field of that name. */
export const tcpKeepaliveDurationLimits = { idle: { minimumMs: 1000, maximumMs: 9 * 3600_000 } } as const

const duration = (implied: string, description: string) =>
  OptionalField(
    Type.String({
      pattern: durationPattern,
      description: `${description}, rounded up to whole seconds. Left out: ${implied}.`,
    }),
    { implied },
  )

const properties = {
  enabled: OptionalField(Type.Boolean({ description: 'Whether probes are sent. Left out: true.' }), {
    implied: defaultTcpKeepalive.enabled,
  }),
  idle: duration(defaultTcpKeepalive.idle, 'Silence before the first probe'),
  interval: duration(defaultTcpKeepalive.interval, 'Time between unanswered probes'),
  count: OptionalField(
    Type.Integer({
      minimum: 1,
      maximum: 127,
      description: `Unanswered probes after which the connection is closed. Left out: ${defaultTcpKeepalive.count}.`,
    }),
    { implied: defaultTcpKeepalive.count },
  ),
}

const towards = (peers: string) =>
  Type.Object(properties, {
    ...closed,
    description: `TCP keepalive, which closes connections to ${peers} that have vanished. The other side is closed with them. Probes do not count as traffic for idle timeouts, and Linux sends none while data is unacknowledged. A queued or half-closed client stays until it is sent data or times out. HTTP/3 has its own idle timeout. A change applies to new connections. Left out: on, with the defaults.`,
  })
export type TcpKeepalive = Static<ReturnType<typeof towards>>

export const listenerTcpKeepaliveFields = {
  tcpKeepalive: forTraffic(proxiedTraffic, OptionalField(towards('clients'), { appliesTo: streamProtocols }), {
    needsProxy: rulesMessages.natTcpKeepalive(),
  }),
}

export const poolTcpKeepaliveFields = {
  tcpKeepalive: forTraffic(streamTraffic, Type.Optional(towards('members')), {
    needsProxy: rulesMessages.natTcpKeepalive(),
  }),
}
