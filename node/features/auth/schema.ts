/** Authentication providers, and the `auth` setting of listeners and routes. */
import Type, { type Static, type TProperties } from 'typebox'
import { authMessages } from './messages/en.ts'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import {
  annotated,
  closed,
  Duration,
  HeaderName,
  Name,
  NonEmptyText,
  OneOf,
  OptionalField,
} from '../../config/schema/base/parts.ts'
import { ldapFields } from '../directory/exports.ts'
import {
  Authority,
  authPatternText,
  AuthSecret,
  AuthUrl,
  ClaimHeaders,
  ClaimRules,
  managedProviderFields,
} from './schema-parts.ts'
import { nonRedirectRoutes } from '../../config/values/route-kinds.ts'

/** Fits between the quotation marks of a challenge without escapes. */
const realmPattern = '^[ !#-\\[\\]-~]{1,100}$'
/** RFC 7617 §2. */
const userPattern = '^[^\\x00-\\x1f\\x7f:]{1,128}$'

const Text = (description: string) => NonEmptyText(255, description)

const Algorithm = OneOf(
  ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA', 'HS256', 'HS384', 'HS512'],
  { description: 'A JWS algorithm.' },
)
export type JwtAlgorithm = Static<typeof Algorithm>

const PublicKey = Type.Object(
  {
    id: Type.Optional(Text('The `kid` of the tokens that this key verifies. Left out: any.')),
    pem: NonEmptyText(8000, 'An RSA, EC or Ed25519 public key, as PEM.'),
  },
  { ...closed, description: 'A key that verifies tokens.' },
)

const JwtProvider = Type.Object(
  {
    name: Name,
    jwksUrl: Type.Optional(
      AuthUrl(
        'URL of the JSON Web Key Set. Use https; redirects are not followed. Unsupported keys are skipped, and a key’s `alg` narrows its algorithms. Exactly one of `jwksUrl`, `publicKeys` and `secret` is required.',
      ),
    ),
    authority: Authority,
    jwksRefresh: Duration(
      '10m',
      'How often each node fetches the key set. A failure or an unknown `kid` causes another fetch, at most every 10 s.',
    ),
    jwksMaxStale: Duration('24h', 'How long the last keys stay in use after a refresh was due and has not succeeded.'),
    publicKeys: Type.Array(PublicKey, {
      maxItems: 16,
      default: [],
      description: 'Static public keys. Unsupported types and sizes are refused.',
    }),
    secret: Type.Optional(AuthSecret('Shared secret for HS256, HS384 and HS512, at least 32 bytes.')),
    algorithms: Type.Array(Algorithm, {
      maxItems: 13,
      default: [],
      description: 'Accepted algorithms. Empty: all that fit the type of the key.',
    }),
    issuer: Type.Optional(
      Text(
        'Required value of `iss`; `*`: any. A `jwksUrl` needs it, unless `claims` has values for `iss` or `tid`. Left out: not checked.',
      ),
    ),
    audiences: Type.Array(Text('An audience.'), {
      maxItems: 16,
      default: [],
      description:
        '`aud` must contain one of these; `*`: any or none. A `jwksUrl` needs one, unless `claims` has values for `aud`, `azp`, `client_id` or `appid`. Empty: not checked.',
    }),
    clockSkew: Duration('30s', 'Tolerance for `exp` and `nbf`.'),
    claims: ClaimRules('Claims that every token must have. A token without them gets 403.'),
    claimHeaders: ClaimHeaders,
    tokenHeader: Type.Optional(
      HeaderName(
        'Header that carries the token, with or without `Bearer`. A request that repeats this header or `tokenCookie` is refused. Left out: Authorization, with `Bearer`.',
      ),
    ),
    tokenCookie: Type.Optional(HeaderName('Cookie that carries the token if the header does not. Left out: none.')),
  },
  {
    ...closed,
    description:
      'Verifies JSON Web Tokens. A token must be signed and have `exp`. Encrypted tokens, `crit`, and keys that a token itself names (`jku`, `jwk`, `x5c`) are not supported.',
  },
)
export type JwtProvider = Static<typeof JwtProvider>

const BasicUser = Type.Object(
  {
    // A mistyped name is often a whole htpasswd line.
    name: annotated(Type.String({ pattern: userPattern, maxLength: 128, description: 'User name; the claim `sub`.' }), {
      hidden: true,
    }),
    password: Type.Optional(
      AuthSecret(
        'The password. Exactly one of `password` and `passwordHash` is required. A hash or a variable is refused; for a password that really has such a form, use `passwordHash`.',
      ),
    ),
    passwordHash: Type.Optional(
      AuthSecret(
        'Hash of the password: bcrypt, apr1, MD5-crypt, SHA-256-crypt, SHA-512-crypt, yescrypt, `{SHA}` or `{SSHA}`. DES-crypt is refused.',
      ),
    ),
    groups: Type.Array(Text('A group.'), { maxItems: 32, default: [], description: 'The claim `groups`.' }),
  },
  { ...closed, description: 'A user.' },
)
export type BasicUser = Static<typeof BasicUser>

const Realm = Type.Optional(
  Type.String({
    pattern: realmPattern,
    maxLength: 100,
    description: 'Realm of the challenge. Left out: the name of the provider.',
  }),
)

const BasicProvider = Type.Object(
  {
    name: Name,
    realm: Realm,
    users: Type.Array(BasicUser, { maxItems: 1000, description: 'The users.' }),
    claimHeaders: ClaimHeaders,
    ...managedProviderFields,
  },
  {
    ...closed,
    description:
      'HTTP Basic authentication. A node checks hashes on one low-priority thread, with the system’s libcrypt.',
  },
)
export type BasicProvider = Static<typeof BasicProvider>

const LdapProvider = Type.Object(
  {
    name: Name,
    ...ldapFields,
    // Another purpose than in `directory`, so that its sealed password cannot be sent to these servers.
    bindPassword: Type.Optional(AuthSecret('Password of the service account.')),
    requiredGroups: Type.Array(NonEmptyText(1024, 'The DN of a group.'), {
      maxItems: 64,
      default: [],
      description: 'A user must be in one of these groups, directly or nested, or gets 403. Empty: every user.',
    }),
    cacheLifetime: Duration(
      '1m',
      'How long valid credentials are accepted without asking the directory again. An outage does not extend it, failures are not cached, and a change to the provider empties the cache. 0s: every request is checked.',
    ),
    realm: Realm,
    claimHeaders: ClaimHeaders,
  },
  {
    ...closed,
    description:
      'HTTP Basic authentication against LDAP or Active Directory. Members get `Authorization` with the user name and an empty password. Credentials are UTF-8, and a name has at most 256 bytes. Each worker runs one check at a time for each provider. The claim `sub` is the name as the directory spells it. `groups` has DNs with ASCII letters in lower case and no spaces around commas; a route’s `claims` must use that spelling, while `requiredGroups` accepts any.',
  },
)
export type LdapProvider = Static<typeof LdapProvider>

const SigningKey = Type.Object(
  { name: Name, secret: AuthSecret('Key for HMAC-SHA256, at least 32 bytes.') },
  { ...closed, description: 'A key. A URL names it in the parameter `key`.' },
)

const SignedUrlProvider = Type.Object(
  { name: Name, keys: Type.Array(SigningKey, { maxItems: 16, description: 'Accepted keys; several for rotation.' }) },
  {
    ...closed,
    description:
      'Verifies signed URLs that expire. A URL ends with `expires` (seconds since 1970), `key` and `signature`, in this order. The signature is the HMAC-SHA256, in lower-case hexadecimal, of the method, a space, the host in lower case without its port, and the target before `&signature`, percent-encoded as the client sends it. A signature for GET also covers HEAD.',
  },
)
export type SignedUrlProvider = Static<typeof SignedUrlProvider>

const AuthProviders = <Others extends TProperties>(others: Others) =>
  Type.Object(
    {
      jwt: Type.Array(JwtProvider, { maxItems: 64, default: [], description: 'JWT providers.' }),
      basic: Type.Array(BasicProvider, { maxItems: 2048, default: [], description: 'Basic authentication providers.' }),
      signedUrl: Type.Array(SignedUrlProvider, { maxItems: 64, default: [], description: 'Signed URL providers.' }),
      ...others,
      ldap: Type.Optional(Type.Array(LdapProvider, { maxItems: 64, description: 'LDAP providers. Left out: none.' })),
    },
    {
      ...closed,
      description:
        'Providers for the `auth` of listeners and routes, by type. Names are unique across all types. Variables in secrets are not expanded, and are refused. Only administrators can change them. Left out: none.',
    },
  )

const auth = FilterField(
  {
    provider: OptionalField(
      { ...Name, description: 'Name of the provider in `authProviders`. Required if enabled.' },
      { overrides: ['claims'] },
    ),
    claims: ClaimRules('Claims that the user must have. A user without them gets 403.'),
  },
  'Requires authentication. Left out: none, or for a route that of the listener.',
  { inheritedBy: 'routes', appliesToRoutes: nonRedirectRoutes },
)

/** A document may omit managed providers, and nobody can change them. */
const unmanagedProviders = (section: unknown): unknown[] =>
  Object.entries(section as Record<string, readonly object[]>).flatMap(([type, providers]) =>
    providers.filter((provider) => !('managedBy' in provider)).map((provider) => [type, provider]),
  )

const hourMs = 3600_000

/** @param other a feature with further types of providers */
export const authSchemaWith = <Others extends TProperties>(other: FeatureSchema & { readonly providers: Others }) =>
  ({
    filters: { auth },
    document: {
      authProviders: OptionalField(AuthProviders(other.providers), {
        administratorOnly: {
          forbidden: authMessages.forbidden(),
          skipped: authMessages.scheduleForbidden(),
          select: unmanagedProviders,
          tokensMayReplaceCas: true,
        },
      }),
    },
    patternText: {
      ...authPatternText,
      [realmPattern]: authMessages.realmText(),
      [userPattern]: authMessages.userText(),
      ...other.patternText,
    },
    durationLimits: {
      jwksRefresh: { minimumMs: 10_000, maximumMs: 24 * hourMs },
      jwksMaxStale: { minimumMs: 0, maximumMs: 7 * 24 * hourMs },
      clockSkew: { minimumMs: 0, maximumMs: 600_000 },
      cacheLifetime: { minimumMs: 0, maximumMs: hourMs },
      ...other.durationLimits,
    },
  }) satisfies FeatureSchema
