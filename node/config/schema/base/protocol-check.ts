/** The fields of health checks that exchange several messages: send/expect steps and the ready-made protocol checks. */
import Type from 'typebox'
import { annotated, closed, OneOf, OptionalField, TextLine } from './parts.ts'
import { AsciiSecret } from './secret.ts'

export const bytesPattern = '^([ -\\[\\]-~]|\\\\([rnt0\\\\]|x[0-9A-Fa-f]{2}))*$'

export const protocolCheckTypes = ['postgresql', 'mysql', 'redis', 'smtp', 'ldap'] as const
export type ProtocolCheckType = (typeof protocolCheckTypes)[number]

/** Whether a check type is one of the ready-made protocol checks. */
export function isProtocolCheck(type: unknown): type is ProtocolCheckType {
  return (protocolCheckTypes as readonly unknown[]).includes(type)
}

const bytes = (description: string) =>
  Type.Optional(Type.String({ pattern: bytesPattern, minLength: 1, maxLength: 1024, description }))
const line = (maxLength: number, description: string) => Type.Optional(TextLine(maxLength, description))

const CheckStep = Type.Object(
  {
    send: bytes('Bytes to send, with \\r, \\n, \\t, \\0, \\\\ and \\xHH. Discards what was received before.'),
    expect: bytes('Bytes that the response must begin with, in the syntax of `send`.'),
    contains: bytes('Bytes that the first 16 KiB of the response must contain, in the syntax of `send`.'),
    pattern: line(
      512,
      'Regular expression that the first 16 KiB of the response must match; syntax in docs/reference/variables.md.',
    ),
  },
  { ...closed, description: 'One step of a check: sends, then waits until the response meets all its conditions.' },
)

const databaseChecks = ['postgresql', 'mysql', 'redis']
const loginChecks = [...databaseChecks, 'ldap', 'radius']

export const protocolCheckFields = {
  steps: OptionalField(
    Type.Array(CheckStep, {
      maxItems: 16,
      description:
        'tcp, tls: send/expect steps, run in order on one connection, in place of `send` and `expect`. They share one `timeout`. A step without `send` examines the same response as the one before. A step passes as soon as it matches, so match up to the end of a response that may arrive in pieces.',
    }),
    { appliesTo: ['tcp', 'tls'] },
  ),
  user: annotated(
    line(
      256,
      'postgresql, mysql: user to log in as (required). redis: ACL user. ldap: bind DN. radius: user of an Access-Request.',
    ),
    { appliesTo: loginChecks },
  ),
  password: OptionalField(
    AsciiSecret(
      'check-password',
      'postgresql, mysql, redis, ldap, radius: password to log in with. Without it, a radius check also passes on Access-Reject.',
    ),
    { appliesTo: loginChecks },
  ),
  database: annotated(line(63, 'postgresql: database to connect to. Left out: postgres.'), {
    appliesTo: ['postgresql'],
    implied: 'postgres',
  }),
  role: OptionalField(
    OneOf(['primary', 'replica'], {
      description:
        'postgresql, mysql, redis: only a member with this replication role is healthy. A member gets no traffic before its first probe has passed. Left out: any role.',
    }),
    { appliesTo: databaseChecks },
  ),
  tls: OptionalField(
    Type.Boolean({
      description:
        'grpc, postgresql, mysql, redis, smtp, ldap: whether the check uses TLS. postgresql and mysql negotiate it, and fail if the server does not offer it; redis, smtp and ldap begin with the handshake (no STARTTLS). On the traffic port of a pool with TLS, it is required, and all begin with the handshake. For a CA or client certificate that only the check uses, set the pool’s `tls` with `enabled: false`. Left out: false, except that a grpc check uses TLS if the pool does.',
    }),
    { appliesTo: [...protocolCheckTypes, 'grpc'] },
  ),
  secret: OptionalField(AsciiSecret('check-password', 'radius: the shared secret (required).'), {
    appliesTo: ['radius'],
  }),
}
