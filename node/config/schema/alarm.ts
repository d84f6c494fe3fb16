/**
 * Configuration schema for alarm notifications. The conditions are built in (`../../observe/findings/`). Omitted when
 * unused, so that stored documents stay the same.
 */
import Type, { type Static } from 'typebox'
import { apiMessages } from '../../../messages/en/api.ts'
import { configMessages } from '../../../messages/en/config.ts'
import type { Message } from '../../../messages/message.ts'
import { annotated, closed, durationPattern, Name, OneOf, OptionalField, Port, PrintableText } from './base/parts.ts'
import { AsciiSecret } from './base/secret.ts'

/** Without a user name or password: the host is shown to everyone who may read the configuration. */
const urlPattern =
  '^(?=[^/]+//[^/]+/sealed:|.{1,2000}$)https?://([A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}\\])(:[0-9]{1,5})?(/[!-~]*)?$'
const hostPattern = '^[A-Za-z0-9]([A-Za-z0-9.:-]{0,251}[A-Za-z0-9])?$'
const mailboxPattern = "^[A-Za-z0-9!#$%&'*+/=?^_`{|}~.-]{1,64}@[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?$"
const tokenUrlPattern =
  '^https://([A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}\\])(:[0-9]{1,5})?(/[A-Za-z0-9._~%/:@-]*)?$'
const userPattern = '^[ -~]{1,200}$'

export const alarmPatternText: Readonly<Record<string, Message>> = {
  [urlPattern]: configMessages.webhookUrl(),
  [hostPattern]: configMessages.hostOrAddress(),
  [mailboxPattern]: configMessages.mailAddress(),
  [tokenUrlPattern]: configMessages.tokenUrl(),
  [userPattern]: configMessages.userName(),
}

const Host = (description: string) => Type.String({ pattern: hostPattern, minLength: 1, maxLength: 253, description })
const Mailbox = (description: string) => Type.String({ pattern: mailboxPattern, maxLength: 320, description })
const Secret = (description: string) => AsciiSecret('alarm-secret', description)

const commonFields = {
  minimumSeverity: OneOf(['info', 'warning', 'critical'], {
    default: 'warning',
    description: 'Minimum severity of the alarms sent to this destination.',
  }),
  authority: OptionalField(
    Type.String({
      maxLength: 63,
      description:
        'Name of the CA in the certificate store that must have issued the server certificate. Left out: the system’s CAs.',
    }),
    { refersTo: 'authority' },
  ),
  heartbeatInterval: Type.Optional(
    Type.String({
      pattern: durationPattern,
      description:
        'Interval of heartbeat messages, for a receiver that alerts when they stop. Silences and `minimumSeverity` do not apply to them. A new leader begins with one, and a failed one is retried after 5 s. Not for the formats alertmanager and pagerduty. Left out: no heartbeat.',
    }),
  ),
}

const WebhookFormat = OneOf(['haechi', 'slack', 'teams', 'google-chat', 'alertmanager', 'pagerduty'], {
  description:
    'Format of the request body. slack, google-chat: an incoming webhook. teams: a Workflows webhook. alertmanager: `url` ends in /api/v2/alerts. pagerduty: Events API v2, with `routingKey`. Left out: haechi, generic JSON.',
})
export type WebhookFormat = Static<typeof WebhookFormat>

export const AlarmWebhook = Type.Object(
  {
    name: Name,
    url: annotated(
      Type.String({
        pattern: urlPattern,
        maxLength: 2800,
        description:
          'URL that receives a JSON POST. Redirects are not followed. Must not be an address of the cluster. The part after the host is write-only: the API stores and returns it encrypted, and accepts the encrypted value as input.',
      }),
      { secret: 'webhook-path', secretPart: 'urlPath' },
    ),
    format: Type.Optional(WebhookFormat),
    routingKey: Type.Optional(Secret('Integration key of the PagerDuty service. Required with the format pagerduty.')),
    secret: Type.Optional(
      Secret(
        'Signs each request: `X-Haechi-Signature: t=<seconds>,v1=<HMAC-SHA256 of "<seconds>.<body>", hexadecimal>`.',
      ),
    ),
    ...commonFields,
  },
  { ...closed, description: 'An HTTP endpoint that receives alarm notifications.' },
)
export type AlarmWebhook = Static<typeof AlarmWebhook>

export const microsoftMailScope = 'https://outlook.office365.com/.default'

const MailOAuth = Type.Object(
  {
    tokenUrl: Type.String({
      pattern: tokenUrlPattern,
      maxLength: 2000,
      description:
        'Token endpoint, such as `https://login.microsoftonline.com/TENANT/oauth2/v2.0/token`. It is called through the outbound proxy, and verified by the system’s CAs.',
    }),
    clientId: PrintableText(255, 'Client ID of the application.'),
    clientSecret: Secret('Client secret of the application.'),
    scope: OptionalField(PrintableText(1000, `Scope of the token. Left out: ${microsoftMailScope}.`), {
      implied: microsoftMailScope,
    }),
  },
  {
    ...closed,
    description: 'Signs in as `user` with an OAuth 2.0 token (client credentials, XOAUTH2) instead of `password`.',
  },
)
export type MailOAuth = Static<typeof MailOAuth>

export const AlarmMail = Type.Object(
  {
    name: Name,
    host: Host('Host name or address of the SMTP server.'),
    port: Port('Port of the mail server, such as 587 (starttls), 465 (tls) or 25.'),
    security: OneOf(['starttls', 'tls', 'none'], {
      default: 'starttls',
      description:
        'starttls: STARTTLS is required before anything is sent. tls: implicit TLS. none: cleartext, allowed only without `user`.',
    }),
    user: Type.Optional(
      Type.String({
        pattern: userPattern,
        maxLength: 200,
        description: 'User name for SMTP authentication. Left out: no authentication.',
      }),
    ),
    password: Type.Optional(Secret('Password for SMTP authentication.')),
    oauth: Type.Optional(MailOAuth),
    from: Mailbox('Address of the sender.'),
    to: Type.Array(Mailbox('An address.'), { maxItems: 20, description: 'Recipient addresses.' }),
    ...commonFields,
  },
  { ...closed, description: 'Alarm notifications by e-mail (SMTP).' },
)
export type AlarmMail = Static<typeof AlarmMail>

export const AlarmSyslog = Type.Object(
  {
    name: Name,
    host: Host('Syslog server.'),
    port: Port('Port of the syslog server, such as 514 (udp, tcp) or 6514 (tls).'),
    transport: OneOf(['udp', 'tcp', 'tls'], {
      default: 'udp',
      description: 'tcp: RFC 6587. tls: RFC 5425. udp: delivery is not confirmed.',
    }),
    framing: OptionalField(
      OneOf(['octet-counting', 'newline'], {
        description:
          'tcp, tls: how messages are separated (RFC 6587). Logstash needs newline. Left out: octet-counting.',
      }),
      { implied: 'octet-counting' },
    ),
    facility: Type.Integer({ minimum: 0, maximum: 23, default: 16, description: 'Facility of RFC 5424; 16: local0.' }),
    ...commonFields,
  },
  { ...closed, description: 'A syslog server (RFC 5424) that receives alarm notifications.' },
)
export type AlarmSyslog = Static<typeof AlarmSyslog>

export const AlarmSettings = Type.Object(
  {
    webhooks: Type.Array(AlarmWebhook, { maxItems: 8, default: [], description: 'HTTP endpoints.' }),
    mail: Type.Array(AlarmMail, { maxItems: 8, default: [], description: 'E-mail (SMTP) destinations.' }),
    syslog: Type.Array(AlarmSyslog, { maxItems: 8, default: [], description: 'Syslog servers.' }),
  },
  { ...closed, description: 'Destinations of alarm notifications. Only administrators can change them.' },
)
export type AlarmSettings = Static<typeof AlarmSettings>

export const documentAlarmFields = {
  alarms: OptionalField(AlarmSettings, {
    administratorOnly: { forbidden: apiMessages.alarmsForbidden(), skipped: apiMessages.scheduleAlarms() },
  }),
}
