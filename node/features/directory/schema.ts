/** The settings of sign-in by LDAP, Active Directory and RADIUS. */
import Type, { type Static, type TObject } from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { closed, Duration, NonEmptyText, OneOf, OptionalField } from '../../config/schema/base/parts.ts'
import { Secret } from '../../config/schema/base/secret.ts'
import { directoryMessages } from './messages/en.ts'

const urlPattern = '^ldaps?://([A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}\\])(:[0-9]{1,5})?/?$'
const hostPattern = '^([A-Za-z0-9][A-Za-z0-9.-]{0,252}|[0-9A-Fa-f]{0,4}:[0-9A-Fa-f]{0,4}:[0-9A-Fa-f:.]{1,35})$'
const attributePattern = '^[A-Za-z][A-Za-z0-9-]{0,63}$'

const Text = (description: string, maxLength = 1024) => NonEmptyText(maxLength, description)

/** How to reach an LDAP directory and find its users. */
export const ldapFields = {
  servers: Type.Array(Type.String({ pattern: urlPattern, maxLength: 270, description: 'URL of a server.' }), {
    maxItems: 4,
    description:
      'Replicas of one directory. They are tried in order, and one that fails is tried last for a minute. A wrong password is final, and referrals are not followed. `ldaps://` uses TLS, and `ldap://` requires StartTLS. The certificate must match the host, and there is no fallback to plain text.',
  }),
  type: OneOf(['ldap', 'active-directory'], {
    default: 'ldap',
    description:
      'The kind of directory. It selects the attributes that are searched. For sign-in to Haechi itself, Active Directory also takes the user principal name, and a name after a domain and a backslash, where the domain is ignored.',
  }),
  authority: OptionalField(
    Text(
      'Name of the CA in the certificate store that issued the servers’ certificates. Left out: the system’s CAs.',
      63,
    ),
    { refersTo: 'authority' },
  ),
  bindDn: Type.Optional(Text('The service account that searches for users and groups. Left out: anonymous.')),
  bindPassword: Type.Optional(Secret('directory-secret', 'Password of the service account.')),
  baseDn: Text('Users are searched below this DN.'),
  nameAttribute: Type.Optional(
    Type.String({
      pattern: attributePattern,
      maxLength: 64,
      description: 'The attribute with the user name. Left out: `uid`, or `sAMAccountName` in Active Directory.',
    }),
  ),
  userFilter: Type.Optional(
    Text(
      'An LDAP filter that users must also match, such as `(employeeType=staff)`. Disabled accounts are recognized without it by `userAccountControl`, `accountExpires`, `nsAccountLock` and a permanent `pwdAccountLockedTime`, if the service account can read them.',
    ),
  ),
  groupBaseDn: Type.Optional(
    Text(
      'Groups are searched below this DN. They are found by `member`, `uniqueMember` and `memberUid`, including nested ones, up to 2,000 for a user. Left out: `baseDn`.',
    ),
  ),
  serverTimeout: Duration(
    '3s',
    'Time that a server has for each step, before the next server is tried. LDAP allows at most 30s.',
  ),
}
export type LdapSettings = Static<TObject<typeof ldapFields>>

const RadiusServer = Type.Object(
  {
    host: Type.String({ pattern: hostPattern, maxLength: 253, description: 'Host name or IP address.' }),
    port: Type.Integer({ minimum: 1, maximum: 65535, default: 1812, description: 'UDP port.' }),
  },
  { ...closed, description: 'A RADIUS server.' },
)

const Radius = Type.Object(
  {
    servers: Type.Array(RadiusServer, {
      maxItems: 4,
      description: 'Servers with the same users. One that fails is tried last for a minute. An Access-Reject is final.',
    }),
    secret: Secret('directory-secret', 'The shared secret.'),
    nasIdentifier: Type.String({
      minLength: 1,
      maxLength: 63,
      default: 'haechi',
      description: 'The NAS-Identifier of requests.',
    }),
    groupAttribute: OneOf(['Filter-Id', 'Class'], {
      default: 'Filter-Id',
      description:
        'The attribute of an Access-Accept whose values are the user’s groups. Each attribute is one group and is not split. Binary values are skipped.',
    }),
    serverTimeout: Duration(
      '3s',
      'Time that a server has to respond, before the next server is tried. Push approval needs 60s or more. A request is sent up to three times within it. The console and the CLI wait for all servers, and a request that nobody approves may prompt again at the next one.',
    ),
    newUsers: Type.Optional(
      Type.Array(Text('A user name, or `*` if the servers accept no aliases.', 100), {
        maxItems: 1000,
        description:
          'Once a RADIUS user has TOTP, only these names can sign in for the first time, because others may be aliases. The audit log names refused ones. List `*` if the servers accept no aliases. `kim` and `kim@example.com` are separate users, and once one has TOTP, those without it cannot sign in. Left out: none.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'RADIUS with PAP. Responses must have a Message-Authenticator. RADIUS over TLS, CHAP and EAP are not supported. A password has 1 to 128 bytes of UTF-8; a longer one is refused, never truncated.',
  },
)
export type RadiusSettings = Static<typeof Radius>

const Groups = (role: string) =>
  Type.Array(Text('The DN of an LDAP group, or a value of the RADIUS group attribute.'), {
    maxItems: 64,
    default: [],
    description: `Groups whose users get the role ${role}.`,
  })

const Directory = Type.Object(
  {
    ldap: Type.Optional(Type.Object(ldapFields, { ...closed, description: 'LDAP or Active Directory.' })),
    radius: Type.Optional(Radius),
    roles: Type.Object(
      { administrator: Groups('administrator'), operator: Groups('operator'), viewer: Groups('viewer') },
      { ...closed, description: 'A user gets the highest role that matches. Users without a role cannot sign in.' },
    ),
    recheckInterval: Duration(
      '1m',
      'LDAP: time between checks for removed, disabled and demoted users. A change of the settings also starts a check.',
    ),
    maxUnverifiedTime: Duration(
      '4h',
      'How long sessions and API tokens work while LDAP is unreachable. With RADIUS, the lifetime of a session.',
    ),
  },
  {
    ...closed,
    description:
      'Sign-in to the console, the API and the CLI by either `ldap` or `radius`. User names have up to 100 ASCII letters, digits, apostrophes and `. _ + @ -`, in any case. An API token with topics can neither change nor test it. Only administrators can change it. Left out: off.',
  },
)
export type Directory = Static<typeof Directory>

export const directorySchema = {
  document: {
    directory: OptionalField(Directory, {
      administratorOnly: {
        forbidden: directoryMessages.forbidden(),
        skipped: directoryMessages.scheduleForbidden(),
        grantsAccess: true,
      },
    }),
  },
  patternText: {
    [urlPattern]: directoryMessages.urlText(),
    [hostPattern]: directoryMessages.hostText(),
    [attributePattern]: directoryMessages.attributeText(),
  },
  durationLimits: {
    serverTimeout: { minimumMs: 100, maximumMs: 120_000 },
    recheckInterval: { minimumMs: 1000, maximumMs: 3600_000 },
    maxUnverifiedTime: { minimumMs: 2000, maximumMs: 12 * 3600_000 },
  },
} satisfies FeatureSchema
