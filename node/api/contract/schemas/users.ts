/** Schemas of sessions, users, second factors, API tokens and the identity provider. */
import { Type } from 'typebox'
import { closed, ClosedObject, EpochMs, List, NonEmptyText, Nullable, type Shape } from '../../../observe/schema-kit.ts'
import { UserRole } from './common.ts'

/** User names are safe to type, log and use in a path. */
export const userNamePattern = '^[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?$'
/** Users of the identity provider have an @ in their names. */
export const UserParameter = Type.Object({
  name: Type.String({ pattern: "^[a-z0-9]([a-z0-9._+'@-]{0,126}[a-z0-9])?$", maxLength: 128 }),
})
const Password = Type.String({ minLength: 1, maxLength: 1024 })
export const SignInBody = ClosedObject({
  name: Type.String({ minLength: 1, maxLength: 256 }),
  password: Password,
  code: Type.Optional(
    NonEmptyText(
      32,
      'A code from the authenticator app, or a recovery code. Each works once in the whole cluster. Without it, a user with TOTP gets 401 `second-factor-required`.',
    ),
  ),
})
const Values = Type.Array(Type.String({ minLength: 1, maxLength: 200 }), { maxItems: 50 })
const providerFields = {
  label: Type.String({
    minLength: 1,
    maxLength: 40,
    pattern: '^[^\\p{Cc}]*$',
    description: 'The label of the button on the sign-in page.',
  }),
  issuer: Type.String({ minLength: 1, maxLength: 500 }),
  clientId: Type.String({ minLength: 1, maxLength: 200 }),
} as const
export const ProviderBody = ClosedObject({
  ...providerFields,
  secret: Type.Optional(
    Type.String({
      maxLength: 1000,
      description: 'Client secret. Write-only. Left out: the one that is stored. Empty: there is none.',
    }),
  ),
  scopes: Type.Optional(NonEmptyText(300, 'Default: openid profile email.')),
  nameClaim: Type.Optional(
    NonEmptyText(
      200,
      'The claim with the user name. A name without @ gets `@sso`. Users are identified by issuer and subject, so a matching name cannot take over an account. Default: preferred_username.',
    ),
  ),
  roleClaim: Type.Optional(
    NonEmptyText(
      200,
      'Default: groups. Dots lead into objects. Groups that Entra ID omits are not fetched, so such a user gets the role `others`.',
    ),
  ),
  roles: Type.Optional(
    Type.Object(
      { viewer: Type.Optional(Values), operator: Type.Optional(Values), administrator: Type.Optional(Values) },
      { ...closed, description: 'Values of the claim that give a role; the highest counts.' },
    ),
  ),
  others: Type.Optional(
    Type.Union([UserRole, Type.Null()], {
      description: 'The role of all other users. Default: null, which refuses them.',
    }),
  ),
  authority: Type.Optional(
    Type.String({ maxLength: 63, description: 'A CA in the certificate store, to trust instead of the system CAs.' }),
  ),
  url: Type.Optional(
    Type.String({
      maxLength: 300,
      description: 'The console address that the provider redirects to. Default: the address that the user opened.',
    }),
  ),
})
export const ProviderBeginQuery = ClosedObject({
  to: Type.Optional(Type.String({ maxLength: 600, description: 'The page to open after sign-in.' })),
})
export const ProviderOffer = Type.Object({ label: Nullable(Type.String()) })
export type ProviderOffer = Shape<typeof ProviderOffer>

export const ProviderView = Type.Object({
  provider: Nullable(
    Type.Object({
      ...providerFields,
      /** Separated by spaces. */
      scopes: Type.String(),
      /** Claim that the user name is made of. */
      nameClaim: Type.String(),
      /** Claim with groups or roles; dots lead into objects. */
      roleClaim: Type.String(),
      /** Values of that claim which give a role. */
      roles: Type.Object({
        viewer: List(Type.String()),
        operator: List(Type.String()),
        administrator: List(Type.String()),
      }),
      /** Role of all other users; null: they are refused. */
      others: Nullable(UserRole),
      /** Stored CA to trust instead of the system's; empty: none. */
      authority: Type.String(),
      /** Console address that the provider redirects to; empty: the address that the user opened. */
      url: Type.String(),
    }),
  ),
  version: Type.String({ description: 'The version of the settings and the secret, which is also the ETag.' }),
  hasSecret: Type.Boolean(),
  /** The redirect path to register at the provider for each console address. */
  redirectPath: Type.String(),
})
export type ProviderView = Shape<typeof ProviderView>
/** How users sign in through an OpenID provider. */
export type ProviderSettings = NonNullable<ProviderView['provider']>

export const SignInParameter = Type.Object({ id: Type.String({ maxLength: 64 }) })
/** A session of a user. */
export const SignInView = Type.Object({
  id: Type.String(),
  user: Type.String(),
  from: Type.String({ description: 'Address of the client.' }),
  node: Type.String({ description: 'The node on which the session began.' }),
  client: Type.String({ description: 'The browser and operating system, from User-Agent.' }),
  atEpochMs: EpochMs,
  expiresEpochMs: EpochMs,
  current: Type.Boolean({ description: 'Whether this is the session of the caller.' }),
})
export type SignInView = Shape<typeof SignInView>

export const PasswordOnlyBody = ClosedObject({ password: Password })
export const SecondFactorBody = ClosedObject({
  offer: Type.String({ minLength: 1, maxLength: 1024 }),
  code: Type.String({ minLength: 1, maxLength: 32 }),
})
export const SecondFactorView = Type.Object({
  sinceEpochMs: Nullable(Type.Number({ description: 'null: there is none.' })),
  recoveryCodesLeft: Type.Integer(),
})
export type SecondFactorView = Shape<typeof SecondFactorView>

export const SecondFactorOffer = Type.Object({
  secret: Type.String({ description: 'Base32, for typing it in.' }),
  uri: Type.String({ description: '`otpauth:`, for a QR code.' }),
  /** The client sends it back with a code from the authenticator app. */
  offer: Type.String(),
})
export type SecondFactorOffer = Shape<typeof SecondFactorOffer>

export const RecoveryCodes = Type.Object({
  recoveryCodes: Type.Array(Type.String(), { description: 'Single-use codes, shown only in this response.' }),
})
export const PasswordBody = ClosedObject({ current: Password, next: Password })
export const UserBody = ClosedObject({
  role: Type.Optional(UserRole),
  password: Type.Optional(NonEmptyText(1024, 'Required for a new user.')),
  mustChangePassword: Type.Optional(
    Type.Boolean({
      description:
        'The user has to choose another password at the next sign-in. Until then, only the session routes work. Default: true when a password is given.',
    }),
  ),
})
export const PassBody = ClosedObject({
  pass: Type.String({ minLength: 1, maxLength: 2048 }),
  from: Type.String({
    maxLength: 300,
    description: 'Origin of the page that the browser comes from (`document.referrer`): the console of another node.',
  }),
})
export const SessionInfo = Type.Object({
  user: Type.Object({ name: Type.String(), role: UserRole, mustChangePassword: Type.Boolean() }),
  csrfToken: Type.String(),
  token: Type.Optional(Type.String({ description: 'Not given to browsers: they have the cookie.' })),
  expiresEpochMs: EpochMs,
})
export type SessionInfo = Shape<typeof SessionInfo>

export const UserView = Type.Object({
  name: Type.String(),
  role: UserRole,
  mustChangePassword: Type.Boolean(),
  secondFactor: Type.Boolean(),
  suspended: Type.Optional(
    Type.Boolean({ description: 'The directory or identity provider no longer confirms the user. Left out: false.' }),
  ),
})
export type UserView = Shape<typeof UserView>

export const ApiTokenParameter = Type.Object({ id: Type.String({ maxLength: 32 }) })
export const ApiTokenBody = ClosedObject({
  name: Type.String({ pattern: userNamePattern, maxLength: 63 }),
  user: Type.Optional(NonEmptyText(128, 'The owner of the token. Default: you.')),
  role: Type.Optional(
    Type.Enum(['viewer', 'operator', 'administrator'], {
      description: 'At most the role of the owner, which is the default.',
    }),
  ),
  readOnly: Type.Optional(Type.Boolean({ default: false, description: 'It changes nothing, whatever its role.' })),
  topics: Type.Optional(
    Type.Array(Type.String({ maxLength: 63 }), {
      maxItems: 50,
      description: 'The topics that it may use, from `topics` of GET /tokens. Default: all.',
    }),
  ),
  pool: Type.Optional(
    NonEmptyText(63, 'The token can only register members in this pool. Excludes `role`, `readOnly` and `topics`.'),
  ),
  days: Type.Optional(
    Nullable(
      Type.Integer({
        minimum: 1,
        maximum: 365,
        description:
          'Days until it expires. Default: 90. null: never, which only administrators may choose. At most 90 for a single sign-on user.',
      }),
    ),
  ),
})
const apiTokenFields = {
  /** The second part of the token: `haechi_ID_…`. */
  id: Type.String(),
  owner: Type.String(),
  name: Type.String(),
  role: UserRole,
  readOnly: Type.Boolean(),
  /** Topics that the token may use; empty: all. */
  topics: List(Type.String()),
  /** The token can only register members in this pool. */
  pool: Type.Optional(Type.String()),
  inheritsGrants: Type.Optional(
    Type.Boolean({ description: 'The token has the grants of its owner. Left out: false.' }),
  ),
  createdBy: Type.String(),
  createdEpochMs: EpochMs,
  /** null: never. */
  expiresEpochMs: Nullable(EpochMs),
  /** Accurate to an hour; null: never used. */
  lastUsedEpochMs: Nullable(EpochMs),
} as const
export const ApiTokensView = Type.Object({ tokens: List(Type.Object(apiTokenFields)), topics: List(Type.String()) })
export type ApiTokensView = Shape<typeof ApiTokensView>
/** An API token, without its secret. */
export type ApiTokenView = ApiTokensView['tokens'][number]

export const ApiTokenMade = Type.Object({ ...apiTokenFields, token: Type.String({ description: 'Shown this once.' }) })
export type ApiTokenMade = Shape<typeof ApiTokenMade>
