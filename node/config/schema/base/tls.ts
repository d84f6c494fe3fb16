/**
 * Configuration schema for TLS termination at listeners, and TLS to members. The document has no certificates or keys:
 * it names those of the store (or of `haechi run --certificates`).
 */
import Type, { type Static } from 'typebox'
import { rulesMessages } from '../../../../messages/en/rules.ts'
import { configMessages } from '../../../../messages/en/config.ts'
import { svidMessages } from '../../../../messages/en/svid.ts'
import type { Message } from '../../../../messages/message.ts'
import { tlsProfiles } from '../../values/tls-policy.ts'
import { maxSpiffeIdLength, spiffePatternSyntax } from '../../../base/x509/spiffe-id.ts'
import { annotated, closed, Duration, Name, NameOf, OneOf, OptionalField, Switch, routeHostPattern } from './parts.ts'
import { forTraffic, httpTraffic, proxiedTraffic } from './traffic.ts'

const alpnPattern = '^[!-~]+$'
const serverNamePattern = '^([A-Za-z0-9]([A-Za-z0-9._-]{0,251}[A-Za-z0-9])?)?$'

export const tlsPatternText: Readonly<Record<string, Message>> = {
  [alpnPattern]: configMessages.alpnProtocol(),
  [serverNamePattern]: configMessages.serverName(),
  [spiffePatternSyntax]: svidMessages.pattern(),
}

export const tlsDurationLimits = { handshakeTimeout: { minimumMs: 100, maximumMs: 600_000 } } as const

const StoreName = (refersTo: 'key-pair' | 'authority', description: string) =>
  OptionalField(NameOf(description), { refersTo })

export const SpiffeIds = (description: string) =>
  Type.Array(Type.String({ pattern: spiffePatternSyntax, maxLength: maxSpiffeIdLength }), {
    maxItems: 256,
    description,
  })

const Alpn = (description: string) =>
  Type.Array(Type.String({ pattern: alpnPattern, minLength: 1, maxLength: 64 }), {
    maxItems: 16,
    default: [],
    description,
  })

const policyFields = {
  profile: OneOf(tlsProfiles, {
    default: 'compatible',
    description:
      'modern: TLS 1.3 only. compatible: TLS 1.2 too, with ECDHE and AEAD ciphers only. legacy: also CBC ciphers, and DHE and RSA key exchange. insecure: also TLS 1.0 and 1.1, short keys and weak signatures. It also accepts members without secure renegotiation (RFC 5746). SSL 3, RC4 and 3DES are not available, and the system’s openssl.cnf can restrict the choice.',
  }),
  ciphers: Type.Optional(
    Type.Array(Type.String({ maxLength: 64 }), {
      maxItems: 64,
      description:
        'Cipher suites for TLS 1.2 and older, by their OpenSSL names and in order of preference. Any suite of `legacy` is accepted, but no keyword such as HIGH. For HTTP/2 clients, put ECDHE with GCM first. CBC and RSA key exchange give a warning, as `insecure` does. Left out: those of `profile`.',
    }),
  ),
}

const ClientAuth = Type.Object(
  {
    mode: OneOf(['none', 'optional', 'required'], {
      default: 'none',
      description:
        'none: no client certificate is requested. optional: a client without a certificate is accepted, but an invalid certificate is rejected. required: every client must present a valid certificate.',
    }),
    authority: StoreName(
      'authority',
      'Name of the CA that must have issued the client certificate. Its revocation lists (CRLs), if any, are checked. Include the clients’ intermediate CAs, because a session ticket does not record those that only the client sends.',
    ),
    forwardHeaders: Type.Boolean({
      default: false,
      description:
        'https: members get X-Client-Cert-Verified (SUCCESS or NONE), X-Client-Cert-Subject and X-Client-Cert-Fingerprint (SHA-256, hexadecimal). The subject is percent-encoded outside printable ASCII.',
    }),
  },
  {
    ...closed,
    default: {},
    description:
      'Client certificate authentication (mutual TLS). Incoming X-Client-Cert-Verified, -Subject and -Fingerprint headers are removed, unless they come from a trusted proxy (`forwardedHeaders: append` on a listener without TLS).',
  },
)

export const ListenerTls = Type.Object(
  {
    certificates: Type.Array(annotated(Name, { refersTo: 'key-pair' }), {
      maxItems: 4000,
      default: [],
      description:
        'Names of certificates. The certificate is selected by server name (SNI): an exact match first, then a wildcard, otherwise the first in the list. A wildcard matches one label. One that has expired or is not valid yet is used only if no valid one matches. If a replacement is missing or unusable, the listener keeps its current one.',
    }),
    certificateByHost: Type.Optional(
      Type.Array(
        Type.Object(
          {
            host: Type.String({
              pattern: routeHostPattern,
              maxLength: 253,
              description: 'A server name: exact, or `*.` and a suffix.',
            }),
            certificate: annotated(
              NameOf('One of `certificates`. It is preferred while it is valid and covers the host.'),
              { refersTo: 'key-pair' },
            ),
          },
          { ...closed, description: 'The certificate of one host.' },
        ),
        {
          maxItems: 10_000,
          description:
            'Chooses among several certificates that cover a host. Left out: an exact name wins, then the earlier one.',
        },
      ),
    ),
    strictSni: Type.Boolean({
      default: false,
      description: 'Rejects clients that send no server name (SNI), or a name that matches no certificate.',
    }),
    ...policyFields,
    alpn: Alpn(
      'tcp: protocols offered to clients (ALPN), in order of preference; a client that supports none of them is rejected. Empty: no ALPN negotiation. https: leave it empty and use `http2.enabled`; ["http/1.1"] turns HTTP/2 off.',
    ),
    sessionTickets: Type.Boolean({
      default: true,
      description:
        'Enables TLS session resumption with tickets. All nodes share the ticket keys, so a client can resume on any node. A session lasts two hours, or until the key rotates: daily, or with `ticket.key` for a standalone proxy. It resumes only for the same server name and transport, and not after its client certificate has expired. The key does not rotate while a witness is the leader.',
    }),
    clientAuth: ClientAuth,
    handshakeTimeout: Duration('10s', 'Timeout for the TLS handshake. Over TCP, the wait for its turn does not count.'),
    maxHandshakes: Type.Integer({
      minimum: 1,
      maximum: 100_000,
      default: 1000,
      description:
        'Maximum concurrent TLS handshakes per worker; further clients wait, and replace a handshake that has been idle for 3 s. TCP and QUIC are counted separately. At the listener’s `maxConnections`, a TCP connection gives way after 3 s without a ClientHello, or after waiting 1 s if its address has more than 128.',
    }),
  },
  {
    ...closed,
    description: 'https and tcp: TLS termination. Required for https, optional for tcp. Clients may never renegotiate.',
  },
)
export type ListenerTls = Static<typeof ListenerTls>

export const PoolTls = Type.Object(
  {
    enabled: Type.Boolean({ default: true, description: 'Whether connections to members are made with TLS.' }),
    verify: Type.Boolean({
      default: true,
      description:
        'Whether to verify the member’s certificate. Without verification, any server at that address is trusted.',
    }),
    authority: StoreName(
      'authority',
      'Name of the CA that must have issued the certificates of members. Left out: the system trust store.',
    ),
    serverName: Type.String({
      default: '',
      pattern: serverNamePattern,
      maxLength: 253,
      description:
        'Server name sent by SNI and verified against the certificate. Empty: the Host that the member gets, or without such a name the member’s DNS name. A certificate for the member’s own DNS name or IP address is then accepted too.',
    }),
    verifyName: Switch(
      true,
      'false: any certificate that `authority` has issued is accepted, whatever names it contains. This also applies to health checks.',
    ),
    applyToChecks: Switch(
      true,
      'Whether health checks with TLS on the traffic port verify the certificate and send the server name as traffic does, unless they set `verify` or `sni`. With `verify`, a `tcp` check without a payload also completes a handshake. A pool with `xds`, or without `verify`, must set it explicitly.',
    ),
    spiffeIds: Type.Optional(
      SpiffeIds(
        'Verifies members by SPIFFE id instead of by name, also in health checks. All entries are in one trust domain, whose roots are in `authority`. It requires `verify` and `authority`. See docs/pools/spiffe.md.',
      ),
    ),
    certificate: StoreName(
      'key-pair',
      'Name of the client certificate presented to members (mutual TLS). A member may ask for it by renegotiating TLS 1.2 or older, if it keeps its own certificate. With TLS 1.3, it must ask in the first handshake.',
    ),
    alpn: Alpn('tcp: protocols offered to members (ALPN). http: leave it empty and use the `protocol` of the pool.'),
    sessionReuse: Type.Boolean({
      default: true,
      description:
        'Resumes TLS sessions on new connections, which shortens the handshake. Sessions and connections are not reused after the TLS settings or certificates change, or a certificate or CRL in `authority` expires.',
    }),
    ...policyFields,
  },
  {
    ...closed,
    description:
      'TLS to the members. A handshake that fails or exceeds `connectTimeout` counts as a connection failure. If a named certificate is missing, all handshakes fail. Health checks with TLS use these settings on the traffic port. Left out: none.',
  },
)
export type PoolTls = Static<typeof PoolTls>

export const listenerTlsFields = {
  tls: forTraffic(proxiedTraffic, OptionalField(ListenerTls, { appliesTo: ['https', 'tcp'] }), {
    needsProxy: rulesMessages.natTls(),
  }),
}
export const poolTlsFields = {
  tls: forTraffic([...httpTraffic, 'tcp'], Type.Optional(PoolTls), {
    needsProxy: rulesMessages.natPoolTls(),
    refusedBy: { udp: rulesMessages.poolTlsOnUdp, 'tls-passthrough': rulesMessages.poolTlsOnPassthrough },
  }),
}
