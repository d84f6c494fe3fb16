/** The configuration of trace export. The `trace` of a listener selects the requests. */
import Type, { type Static } from 'typebox'
import { closed, NonEmptyText, OptionalField, PlainHeaderName } from '../../config/schema/base/parts.ts'
import { CustomSecret } from '../../config/schema/base/secret.ts'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { tracingMessages } from './messages/en.ts'

/** Without credentials or a query: everyone who may read the configuration sees it. */
const endpointPattern =
  '^https?://([A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}\\])(:[0-9]{1,5})?(/[A-Za-z0-9._~%/:@-]*)?$'
/** As typed, or sealed by the API. */
const headerSecretPattern = '^([ -~]{1,2000}|sealed:[A-Za-z0-9_-]{40,2710})$'

const CollectorHeader = Type.Object(
  {
    name: PlainHeaderName('Header name, such as `Authorization`.'),
    secret: CustomSecret('trace-header', headerSecretPattern, 2717, 'The value of the header.'),
  },
  { ...closed, description: 'A header of every export request.' },
)

const PerSecond = (description: string) => Type.Optional(Type.Integer({ minimum: 0, maximum: 100_000, description }))

export const Tracing = Type.Object(
  {
    endpoint: Type.String({
      pattern: endpointPattern,
      maxLength: 2000,
      description:
        'URL of the OTLP/HTTP receiver, usually on port 4318. A URL without a path gets `/v1/traces`. Loopback is allowed; link-local, multicast and cloud metadata addresses are refused. Redirects are not followed.',
    }),
    serviceName: Type.Optional(NonEmptyText(255, 'The `service.name` of the spans. Left out: haechi.')),
    headers: Type.Optional(
      Type.Array(CollectorHeader, { maxItems: 8, description: 'Headers for the collector, such as an API key.' }),
    ),
    authority: OptionalField(
      NonEmptyText(
        63,
        'https: name of the CA in the certificate store that must have issued the collector’s certificate. Left out: the system’s CAs.',
      ),
      { refersTo: 'authority' },
    ),
    certificate: OptionalField(
      NonEmptyText(63, 'https: name of the key pair in the certificate store to present as a client certificate.'),
      { refersTo: 'key-pair' },
    ),
    maxNewTracesPerSecond: PerSecond(
      'Maximum number of new sampled traces per second and node, regardless of `trace.sample`. Left out: 1000.',
    ),
    maxClientTracesPerSecond: PerSecond(
      'Maximum number of requests per second and node that are recorded because the client’s `traceparent` has the sampled flag. Left out: 100.',
    ),
  },
  {
    ...closed,
    description:
      'Exports the sampled requests of listeners with `trace` to an OpenTelemetry collector. Only administrators can change it. Left out: off.',
  },
)
export type Tracing = Static<typeof Tracing>

export const tracingSchema = {
  document: {
    tracing: OptionalField(Tracing, {
      administratorOnly: { forbidden: tracingMessages.forbidden(), skipped: tracingMessages.scheduleForbidden() },
    }),
  },
  patternText: {
    [endpointPattern]: tracingMessages.collectorUrl(),
    [headerSecretPattern]: tracingMessages.headerSecret(),
  },
} satisfies FeatureSchema
