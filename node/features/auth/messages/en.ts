/** Messages of authentication. */
import { defineMessages } from '../../../../messages/message.ts'

export const authMessages = defineMessages('auth', {
  regainsUser:
    'This change puts the user {{user}} back into authentication provider {{provider}}, so that user can sign in again.',
  regainsPassword:
    'This change gives the user {{user}} of authentication provider {{provider}} a former password or group back.',
  reviewCause: 'authentication provider {{name}}',
  reviewDoubt: 'whether authentication provider {{name}} accepts them, because credentials are not recorded',
  // These complete “expected …”.
  urlText: 'a URL such as "https://login.example.com/keys", without credentials or a fragment',
  realmText: 'up to 100 printable ASCII characters without quotation marks or backslashes',
  userText: 'a user name of 1 to 128 characters without a colon',

  provider: 'authentication provider',
  providerRequired: 'is required unless `enabled` is false',
  oneOf: 'needs exactly one of: {{names}}',
  emptyList: 'needs at least one entry',
  identityInRule: '{{name}} is an identity header of the provider {{provider}}, so a rule cannot change it',
  secretTooShort: 'must have at least {{bytes}} bytes',
  needsHttps: 'has no effect without an https URL',
  unsupportedKey: 'the key is damaged, or is not RSA (2048 to 8192 bits), P-256, P-384, P-521 or Ed25519',
  notPublicKey: 'expected one public key as PEM, beginning with "-----BEGIN PUBLIC KEY-----"',
  algorithmMismatch: '{{algorithm}} does not fit the keys: HS algorithms need `secret`, and all others public keys',
  noAudiences:
    'is required with `jwksUrl`, or the tokens of other applications are accepted too; enter "*" if these keys sign for this application only',
  noIssuer:
    'is required with `jwksUrl`, or the tokens of other tenants are accepted too; enter "*" to accept every issuer that uses these keys',
  identityInMatch:
    'a route sees {{name}} as the client sent it, not as provider {{provider}} sets it; admit users with `auth.claims`',
  cleartextPasswords:
    'Listener {{listener}} would take the passwords of provider {{provider}} over unencrypted HTTP. Serve the site over HTTPS, and redirect this listener there.',
  weakHash: 'is a SHA-1 hash, from which a password is easy to recover; replace it with one from `htpasswd -nB USER`',
  basicClaims: 'Basic authentication has only the claims `sub` and `groups`',
  groupSpelling: 'the claim `groups` has normalized DNs; write "{{dn}}"',
  noClaims: 'a provider of type {{type}} has no claims',

  forbidden:
    'Only administrators can change `authProviders`. Send it as GET /api/v1/config returns it, with its secrets still encrypted.',
  scheduleForbidden: 'only administrators can change `authProviders`',
  noUsableKey: 'the key set has no usable signature key',
  noCredentials: 'The request had no credentials or session that the provider accepts.',
  wrongCredentials: 'The credentials were wrong.',
  notPermitted: 'The provider did not permit this request.',
  notChecked: 'The credentials could not be checked: the provider was unavailable or overloaded.',
  claimMissing: 'The user was authenticated, but lacks a required claim.',
  groupMissing: 'The user was authenticated, but is in none of the required groups.',
  identityTooLarge: 'The user’s identity headers are too large.',
  tokenRefused: 'The token was refused with error_description="{{description}}".',
  urlExpired: 'The signed URL had expired.',
})
