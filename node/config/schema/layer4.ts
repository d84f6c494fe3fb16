/**
 * The part of the configuration document about layer 4: UDP sessions, port ranges, the PROXY protocol, and how long the
 * connections of a removed listener may go on. It adds no defaults to every document, so that stored ones stay
 * byte-identical.
 */
import Type from 'typebox'
import { directMessages } from '../../../messages/en/direct.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { configMessages } from '../../../messages/en/config.ts'
import type { Message } from '../../../messages/message.ts'
import { ProxyProtocol, TrustedSources } from './base/client-address.ts'
import {
  annotated,
  OneOf,
  optionalDuration,
  OptionalField,
  prefixPattern,
  streamProtocols,
  Switch,
} from './base/parts.ts'
import { forTraffic, proxiedTraffic, streamTraffic } from './base/traffic.ts'
import { listenerDirectFields } from './direct.ts'

export const layer4PatternText: Readonly<Record<string, Message>> = {
  [prefixPattern]: configMessages.addressOrPrefix(),
}

export const layer4DurationLimits = { udpTimeout: { minimumMs: 100, maximumMs: 24 * 3600_000 } } as const

/** Limits of proxied port ranges, for which each worker has a socket per port. */
export const portLimits = {
  /** Ports of one listener. */
  range: 10_000,
  /** Ports of all listeners with a range together. */
  ranges: 12_000,
} as const

/** The default time for which the connections of a removed listener may drain. */
export const defaultListenerDrain = '1h'
/** The default idle timeout of a UDP session. */
export const defaultUdpTimeout = '30s'

export const listenerLayer4Fields = {
  forward: OptionalField(
    OneOf(['proxy', 'nat', 'direct'], {
      description:
        'tcp, udp: forwarding mode. proxy: Haechi relays between two connections. nat: the kernel forwards one connection from client to member, which survives a VIP failover; members see the VIP as the source address. direct: direct server return; the kernel passes the client’s packets to a member that has the VIP on its loopback interface and responds straight to the client. Changing from proxy to nat closes the connections; changing back does not. Left out: proxy.',
    }),
    { appliesTo: ['tcp', 'udp'], implied: 'proxy' },
  ),
  ...listenerDirectFields,
  portEnd: Type.Optional(
    Type.Integer({
      minimum: 1,
      maximum: 65535,
      description: `Last port of a range that begins at \`port\`; at most ${portLimits.range} ports, or any number with \`forward: nat\` or \`direct\`. The ports share counters and limits. A port that another program has is reported and retried every two seconds, while the others are served. Ports within \`net.ipv4.ip_local_port_range\` are lost to outgoing connections. Left out: \`port\` alone.`,
    }),
  ),
  memberPort: OptionalField(
    OneOf(['member', 'same'], {
      description:
        'tcp, tls-passthrough, udp: destination port on the server. member: the member’s port. same: the port that the client connected to; the member’s port is then used for health checks. The port in a PROXY header is not used. Left out: member.',
    }),
    { appliesTo: ['tcp', 'tls-passthrough', 'udp'], implied: 'member' },
  ),
  proxyProtocol: forTraffic(
    proxiedTraffic,
    OptionalField(ProxyProtocol, { appliesTo: streamProtocols, implied: 'off' }),
    { needsProxy: rulesMessages.natProxyProtocol() },
  ),
  trustedSources: OptionalField(TrustedSources, { appliesTo: streamProtocols }),
  transparent: Switch(
    false,
    'Transparent mode: members see the client’s address as the source. They must send their responses through Haechi, with a VIP on their network as the gateway. Needs CAP_NET_ADMIN. See docs/listeners/transparent.md.',
  ),
  udpTimeout: annotated(
    optionalDuration(
      `udp: idle timeout. A session (one client address and port) ends after this long without a datagram in either direction. With kernel forwarding or direct server return, it is rounded up to whole seconds. With the latter, only the client’s datagrams count. With NAT, an expired flow counts as open until the kernel removes it, up to a minute later. Replacing a dead worker restarts some proxied sessions. Left out: ${defaultUdpTimeout}.`,
    ),
    { appliesTo: ['udp'], implied: defaultUdpTimeout },
  ),
  udpResponses: forTraffic(
    proxiedTraffic,
    OptionalField(
      Type.Integer({
        minimum: 0,
        maximum: 1000,
        description:
          'udp: number of responses expected per client datagram (1 for DNS). The session ends when all have arrived. Left out or 0: only `udpTimeout` ends the session.',
      }),
      { appliesTo: ['udp'], implied: 0 },
    ),
    { needsProxy: rulesMessages.natUdpResponses() },
  ),
  udpBalance: forTraffic(
    proxiedTraffic,
    OptionalField(
      OneOf(['session', 'datagram'], {
        description:
          'udp: when a member is selected. session: once per client address and port. datagram: for each datagram, as for syslog; needs a round-robin pool without persistence or connection limits. The client then has a session with each member, and a member that reports the port unreachable is skipped for 5 seconds. Left out: session.',
      }),
      { appliesTo: ['udp'], implied: 'session' },
    ),
    { needsProxy: rulesMessages.natUdpBalance() },
  ),
  natHelper: OptionalField(
    OneOf(['none', 'ftp', 'tftp'], {
      description:
        'With `forward: nat`: the kernel’s conntrack helper that forwards the protocol’s data connections. ftp: active and passive FTP without TLS, on a tcp listener. tftp: on a udp listener. Without its kernel module, the listener refuses clients. Counters and `maxConnections` do not include data connections. Left out: none.',
    }),
    { appliesTo: ['tcp', 'udp'], implied: 'none' },
  ),
  drainTimeout: forTraffic(
    [...proxiedTraffic, 'nat'],
    annotated(
      optionalDuration(
        `How long existing connections stay open after the listener is removed or moved to another address. They keep their old settings, and HTTP connections close after the current request. UDP sessions end at once if another listener takes their port. A change of ports keeps the connections. Left out: ${defaultListenerDrain}. 0s: no limit.`,
      ),
      { implied: defaultListenerDrain },
    ),
    { needsProxy: directMessages.noListenerDrain() },
  ),
}

export const poolLayer4Fields = {
  sendProxyProtocol: forTraffic(
    streamTraffic,
    OptionalField(
      OneOf(['off', 'v1', 'v2', 'v2-tls'], {
        description:
          'Sends a PROXY protocol header with the client address on each connection to a member. Clients then do not share connections. v2-tls: version 2 with the details of the client’s TLS connection. See docs/listeners/layer4.md. Left out: off.',
      }),
      { implied: 'off' },
    ),
    {
      needsProxy: rulesMessages.natSendProxyProtocol(),
      refusedBy: { udp: rulesMessages.sendProxyProtocolOnUdp },
      carryOver: { with: 'tls' },
    },
  ),
}
