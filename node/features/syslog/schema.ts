/** The settings of syslog forwarding. */
import Type, { type Static } from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { closed, Name, OptionalField, Port } from '../../config/schema/base/parts.ts'
import { syslogMessages } from './messages/en.ts'

const Sends = (what: string) =>
  OptionalField(Type.Boolean({ description: `Whether it gets ${what}. Left out: true.` }), { implied: true })
const StoreName = (description: string) => Type.String({ minLength: 1, maxLength: 63, description })

const Collector = Type.Object(
  {
    name: Name,
    host: Type.String({ minLength: 1, maxLength: 253, description: 'Address or DNS name of the collector.' }),
    port: Type.Optional(Port('Port of the collector. Left out: 514, or 6514 with tls.')),
    transport: OptionalField(
      Type.Union([Type.Literal('udp'), Type.Literal('tcp'), Type.Literal('tls')], {
        description: 'With udp, messages can be lost unnoticed. Left out: tcp.',
      }),
      { implied: 'tcp' },
    ),
    framing: OptionalField(
      Type.Union([Type.Literal('octet-counting'), Type.Literal('newline')], {
        description:
          'tcp, tls: how messages are separated (RFC 6587). Logstash needs newline. Left out: octet-counting.',
      }),
      { implied: 'octet-counting' },
    ),
    format: OptionalField(
      Type.Union([Type.Literal('rfc5424'), Type.Literal('haproxy')], {
        description:
          'The header of each message. haproxy: HAProxy’s default header (RFC 3164 without a host name), with the tag `haproxy` on access lines. The listener’s `accessLog` sets the format of the line itself. Left out: rfc5424.',
      }),
      { implied: 'rfc5424' },
    ),
    facility: OptionalField(
      Type.Integer({ minimum: 0, maximum: 23, description: 'Facility of RFC 5424. Left out: 16, which is local0.' }),
      { implied: 16 },
    ),
    access: Sends('the lines of the access log'),
    audit: Sends('the audit log of the cluster'),
    system: Sends('each node’s own log'),
    systemLevel: OptionalField(
      Type.Union([Type.Literal('info'), Type.Literal('warn'), Type.Literal('error')], {
        description: 'The lowest level of the system log that is sent. Left out: info.',
      }),
      { implied: 'info' },
    ),
    maxMessageBytes: OptionalField(
      Type.Integer({
        minimum: 1024,
        maximum: 65_000,
        description: 'Longer lines are truncated, and longer audit entries are split. Left out: 8000.',
      }),
      { implied: 8000, unit: 'bytes' },
    ),
    authority: OptionalField(
      StoreName(
        'tls: name of the CA in the certificate store that must have issued the collector’s certificate. Left out: the system’s CAs.',
      ),
      { refersTo: 'authority' },
    ),
    certificate: OptionalField(
      StoreName('tls: name of the key pair in the certificate store to present as a client certificate.'),
      { refersTo: 'key-pair' },
    ),
  },
  { ...closed, description: 'A syslog server that receives logs.' },
)
export type SyslogCollector = Static<typeof Collector>

const Syslog = Type.Object(
  { collectors: Type.Array(Collector, { maxItems: 4, description: 'Each gets its own copy of the logs.' }) },
  {
    ...closed,
    description:
      'Sends the access, audit and system logs to syslog servers. Only administrators can change it. Left out: off.',
  },
)

export const syslogSchema = {
  document: {
    syslog: OptionalField(Syslog, {
      administratorOnly: { forbidden: syslogMessages.forbidden(), skipped: syslogMessages.scheduleForbidden() },
    }),
  },
} satisfies FeatureSchema
