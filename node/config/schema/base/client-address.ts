/** Configuration schema for the client's address behind a CDN or proxy. */
import Type from 'typebox'
import { closed, httpProtocols, Name, OneOf, OptionalField, plainHeaderNamePattern, prefixPattern } from './parts.ts'

export const ProxyProtocol = OneOf(['off', 'accept'], {
  description:
    'accept: each connection must start with a PROXY protocol header (version 1 or 2), which supplies the client addresses. The header must arrive within `requestHeadTimeout`. It precedes any TLS and has at most 536 bytes (version 1: 107), and its checksum is verified. Its address is used for X-Forwarded-For, logs, hashing, persistence, access lists and limits. LOCAL, UNKNOWN and UNIX headers keep the connection’s address. A health check that sends nothing is not an error. Left out: off.',
})

export const TrustedSources = Type.Array(Type.String({ pattern: prefixPattern, maxLength: 49 }), {
  maxItems: 256,
  description:
    'Addresses and prefixes of trusted proxies that send a PROXY protocol header. Connections from other sources are served without one, using their own address. Left out or empty: every connection must have one, but its addresses are used only if it comes from a private, loopback or link-local address.',
})

export const ClientAddress = Type.Object(
  {
    header: Type.String({
      pattern: plainHeaderNamePattern,
      maxLength: 64,
      default: 'X-Forwarded-For',
      description:
        'Header with the client address, read from the right: `X-Forwarded-For`, `Forwarded` (RFC 7239), or another such as `CF-Connecting-IP`. At most 32 addresses are read, across all its lines. Ports, and text to the left of the client, are ignored.',
    }),
    trusted: Type.Array(Type.String({ pattern: prefixPattern, maxLength: 49 }), {
      maxItems: 1024,
      default: [],
      description:
        'Addresses and prefixes of the proxies. The header of any other source is ignored. With the PROXY protocol, the source is the address in the PROXY header.',
    }),
    trustedLists: Type.Array(Name, {
      maxItems: 32,
      default: [],
      description: 'Names of access lists with more trusted proxies.',
    }),
    trustedOnly: Type.Boolean({
      default: false,
      description: 'Resets connections from all other sources, so that clients cannot bypass the proxies.',
    }),
    recursive: Type.Boolean({
      default: true,
      description:
        'true: the client is the last address that is not a trusted proxy. If all are, it is the first. false: it is the last address.',
    }),
  },
  {
    ...closed,
    description:
      'Takes the client address of each request from a header that a trusted CDN or proxy sets. Left out: the address of the connection.',
  },
)

export const clientAddressFields = {
  clientAddress: OptionalField(ClientAddress, { guard: 'request', appliesTo: httpProtocols }),
}
