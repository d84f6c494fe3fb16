/** The part of the configuration document about synthetic monitors. */
import Type, { type Static, type TProperties } from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import {
  annotated,
  disabling,
  closed,
  Duration,
  HeaderName,
  headerValuePattern,
  methodPattern,
  Name,
  NonEmptyText,
  OneOf,
  optionalDuration,
  OptionalField,
  pathPattern,
  statusPattern,
} from '../../config/schema/base/parts.ts'
import { Secret, MaybeCredential } from '../../config/schema/base/secret.ts'
import { monitorMessages } from './messages/en.ts'

const percentPattern = '^(100|[0-9]{1,2}([.][0-9]{1,3})?)%$'

const Text = (description: string, maxLength = 1000) => NonEmptyText(maxLength, description)
const Reference = (description: string) => Type.Optional(Text(description, 63))
const Entries = <Properties extends TProperties>(properties: Properties, entry: string, description: string) =>
  Type.Array(Type.Object(properties, { ...closed, description: entry }), { maxItems: 16, default: [], description })

const Step = Type.Object(
  {
    method: Type.Optional(
      Type.String({
        pattern: methodPattern,
        maxLength: 20,
        description: 'Left out: POST with `form` or `body`, otherwise GET.',
      }),
    ),
    path: Type.Optional(
      Type.String({ pattern: pathPattern, maxLength: 2000, description: 'Path and query. Left out: those of `url`.' }),
    ),
    headers: Entries(
      {
        name: HeaderName('Header name.'),
        value: MaybeCredential(
          Type.String({ pattern: headerValuePattern, maxLength: 2000, description: 'Header value.' }),
        ),
      },
      'A request header.',
      'Request headers.',
    ),
    form: Entries(
      {
        name: Text('Field name.', 200),
        value: MaybeCredential(Type.String({ maxLength: 2000, description: 'Field value.' })),
      },
      'A form field.',
      'Fields to send as a URL-encoded form.',
    ),
    body: Type.Optional(Text('Request body, instead of `form`. Its default Content-Type is application/json.', 8192)),
    followRedirects: Type.Boolean({
      default: true,
      description: 'Follows up to 10 redirects, and checks the last response.',
    }),
    expectStatus: Type.String({
      pattern: statusPattern,
      maxLength: 100,
      default: '200-299',
      description: 'Accepted statuses and ranges, separated by commas.',
    }),
    expectText: Type.Optional(Text('Text that the response body must contain.')),
    rejectText: Type.Optional(Text('Text that the response body must not contain.')),
    maxResponseTime: optionalDuration('The step fails if it takes longer, including redirects.'),
    capture: Entries(
      {
        name: Name,
        from: OneOf(['html', 'json', 'header', 'cookie'], {
          default: 'html',
          description: 'Where the value is. html: an `input` or `meta` element.',
        }),
        field: Text('Name of the element, header or cookie. json: a path such as `data.token`.', 200),
      },
      'A captured value.',
      'Values of the response that later steps use as `${NAME}`.',
    ),
  },
  { ...closed, description: 'One request and its assertions.' },
)
export type Step = Static<typeof Step>

const Monitor = Type.Object(
  {
    name: Name,
    enabled: annotated(
      Type.Boolean({ default: true, description: 'false: pauses the monitor and keeps its results.' }),
      disabling,
    ),
    url: annotated(Text('The http or https URL that clients use.', 2000), { hidden: true }),
    listener: Reference(
      'Connects to the VIP or address of this listener. A wildcard listener is tested on the holder of the VIP in the URL, or else of its first VIP that is no source address, and fails while that VIP has no holder. Left out: the host is resolved by DNS.',
    ),
    interval: Duration('1m', 'Time between runs. A monitor needs at least 10s.'),
    timeout: Duration(
      '10s',
      'Time limit for all steps together. A monitor allows at most 20s, and at most `interval`.',
    ),
    fall: Type.Integer({
      minimum: 1,
      maximum: 100,
      default: 2,
      description: 'Consecutive failed runs that raise the alarm.',
    }),
    target: Type.String({
      pattern: percentPattern,
      maxLength: 7,
      default: '99.9%',
      description: 'Availability target over 30 days.',
    }),
    verify: Type.Boolean({ default: true, description: 'Verifies the chain, host name and dates of certificates.' }),
    authority: annotated(
      Reference(
        'The CA in the certificate store to trust. Set it to check that a private chain reaches your root; otherwise it is verified against the stored chain. A certificate counts as private if it has no Certificate Transparency timestamps. Left out: the system’s CAs, or the private CA of the certificate that `listener` has.',
      ),
      { refersTo: 'authority' },
    ),
    minCertificateDays: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: 365,
        description:
          'Warns when a certificate expires in fewer days. The warning is not downtime. Left out: no warning.',
      }),
    ),
    secrets: Entries(
      { name: Name, secret: Secret('monitor-secret', 'A password or token.') },
      'A named secret.',
      'Secrets that headers, forms and bodies use as `${NAME}`. Like captured values, they are escaped for their place, such as a form, JSON or XML. `$${` is a literal `${`.',
    ),
    steps: Type.Array(Step, {
      maxItems: 10,
      default: [],
      description:
        'Requests that run in order and share cookies. They use HTTP/1.1 on the origin of `url`, with the User-Agent `haechi-monitor`. Assertions apply to the last response after redirects, and the first failure ends the run. Empty: one GET of `url`.',
    }),
  },
  { ...closed, description: 'Tests a service as a client sees it.' },
)
export type Monitor = Static<typeof Monitor>

export const monitorsSchema = {
  document: {
    monitors: OptionalField(
      Type.Array(Monitor, {
        maxItems: 200,
        description: 'Synthetic monitors. Only administrators can change those with `secrets` or without `listener`.',
      }),
      {
        describeEntry: monitorMessages.entry,
        administratorOnly: {
          forbidden: monitorMessages.forbidden(),
          skipped: monitorMessages.forbidden(),
          select: (monitors) =>
            monitors.filter(({ listener, secrets }) => listener === undefined || secrets.length > 0),
        },
      },
    ),
  },
  patternText: { [percentPattern]: monitorMessages.percentage() },
  durationLimits: { maxResponseTime: { minimumMs: 1, maximumMs: 20_000 } },
} satisfies FeatureSchema
