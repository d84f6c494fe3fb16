/** The settings of the outbound HTTP proxy. */
import Type, { type Static } from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { annotated, closed, OptionalField } from '../../config/schema/base/parts.ts'
import { Secret } from '../../config/schema/base/secret.ts'
import { outboundMessages } from './messages/en.ts'

const urlPattern = '^http://([A-Za-z0-9_.-]+|\\[[0-9A-Fa-f:.]+\\]):[1-9][0-9]{0,4}/?$'
const userPattern = '^[^\\x00-\\x1f\\x7f:]{1,200}$'

const OutboundProxy = Type.Object(
  {
    // Hidden, because people paste URLs that contain a password.
    url: annotated(
      Type.String({
        pattern: urlPattern,
        maxLength: 300,
        description:
          'The proxy, as `http://HOST:PORT`. https uses a CONNECT tunnel, in which the node verifies the destination’s certificate; http is an ordinary proxy request. NTLM, Kerberos, SOCKS and PAC files are not supported.',
      }),
      { hidden: true },
    ),
    user: Type.Optional(
      Type.String({ pattern: userPattern, maxLength: 200, description: 'User name for Basic authentication.' }),
    ),
    password: Type.Optional(Secret('outbound-proxy-password', 'The password of `user`.')),
    exceptions: Type.Optional(
      Type.Array(Type.String({ maxLength: 255, description: 'A domain, an address or a network.' }), {
        maxItems: 256,
        description:
          'Destinations that are called directly. A domain includes its subdomains. It matches any port, and may begin with `.` or `*.`. `localhost` and loopback addresses are always exceptions. Addresses and networks match only URLs that contain an address.',
      }),
    ),
    allowUnresolved: OptionalField(
      Type.Boolean({
        description:
          'Passes names that the node cannot resolve to the proxy, without checking their addresses. The node tries for a second. Without this, such requests fail. Left out: false.',
      }),
      { implied: false },
    ),
  },
  {
    ...closed,
    description:
      'An HTTP proxy for requests to ACME CAs, OCSP responders, identity providers, list sources, webhooks and S3. It applies from the next request on. DNS, members, health checks, monitors, LDAP, RADIUS, forward auth, mail, syslog, SNMP, tracing, SFTP, Consul, Kubernetes, other nodes and GSLB sites are always reached directly. Only administrators can change it. Left out: direct connections.',
  },
)
export type OutboundProxy = Static<typeof OutboundProxy>

export const outboundSchema = {
  document: {
    outboundProxy: OptionalField(OutboundProxy, {
      administratorOnly: { forbidden: outboundMessages.forbidden(), skipped: outboundMessages.scheduleForbidden() },
    }),
  },
  patternText: { [urlPattern]: outboundMessages.url(), [userPattern]: outboundMessages.user() },
} satisfies FeatureSchema
