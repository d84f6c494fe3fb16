/** The part of the configuration document about HTTP/2 and gRPC. */
import Type from 'typebox'
import { closed, httpProtocols, OneOf, OptionalField } from './base/parts.ts'
import { allTraffic, forTraffic } from './base/traffic.ts'

export const listenerHttp2Fields = {
  http2: OptionalField(
    Type.Object(
      {
        enabled: Type.Optional(
          Type.Boolean({
            description:
              'https: offers HTTP/2 to clients by ALPN. Left out: true, unless `tls.alpn` lists only "http/1.1".',
          }),
        ),
        cleartext: Type.Optional(
          Type.Boolean({
            description:
              'http: also accepts HTTP/2 without TLS from clients with prior knowledge (h2c), such as gRPC clients. `Upgrade: h2c` is ignored. Left out: false.',
          }),
        ),
        maxConcurrentStreams: OptionalField(
          Type.Integer({
            minimum: 1,
            maximum: 1000,
            description: 'Maximum concurrent streams (requests) per client connection. Left out: 100.',
          }),
          { implied: 100 },
        ),
      },
      { ...closed, description: 'HTTP/2 for clients.' },
    ),
    { appliesTo: httpProtocols },
  ),
}

export const poolHttp2Fields = {
  // HTTP health checks use it too, whatever the listener.
  protocol: forTraffic(
    allTraffic,
    OptionalField(
      OneOf(['http1', 'http2', 'auto'], {
        description:
          'http: the HTTP version used to members. http2: over TLS or cleartext; required for gRPC. auto: negotiated with each member by ALPN; requires `tls`. A member that chose HTTP/1.1 is offered HTTP/2 again after a minute. Over HTTP/2, a request with more than 8 KiB of headers gets its own connection. A connection gets no new requests while it has been silent for `connectTimeout`, or after 100 cancellations plus 3 per second. Left out: http1.',
      }),
      { implied: 'http1' },
    ),
    { carryOver: { with: 'tls' } },
  ),
}

export const retryGrpcFields = {
  grpcStatuses: Type.Optional(
    Type.Array(
      OneOf(['unavailable', 'resource-exhausted', 'internal', 'unknown', 'aborted', 'cancelled', 'deadline-exceeded']),
      {
        maxItems: 7,
        description:
          'gRPC statuses that trigger a retry on another member, if the member sent nothing else and the request is at most 64 KiB. List only statuses for which the route’s methods are safe to retry.',
      },
    ),
  ),
}
