/** What authentication providers and `auth` must fulfil beyond their shape. Pure. */
import { claimName } from '../../config/rules/unique-names.ts'
import { authMessages } from './messages/en.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument, Problem } from '../../config/schema/document.ts'
import { usesOf, type FilterUse } from '../../config/schema/filter-settings.ts'
import { hasClaims, identityHeadersOf, normalHeaderName, providersOf, type ProviderEntry } from './schema-providers.ts'
import { checkGroupDns, checkLdap, normalizeDn } from '../directory/exports.ts'
import type { ClaimRule } from './schema-parts.ts'
import type { BasicProvider, JwtProvider, LdapProvider, SignedUrlProvider } from './schema.ts'
import { hashFault, isSha1Hash } from '../../config/values/password-hash.ts'
import { isSupportedPublicKey } from '../../config/values/public-key.ts'
import { proxyRequestHeaders } from '../../config/rules/route.ts'
import { unknownName } from '../../config/rules/wording.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import { secretFault } from '../../config/values/secret-fault.ts'
import { secretFieldsOf } from '../../config/schema/secrets.ts'
import { coded } from '../../../messages/message.ts'
import { checkIdentityEdits } from './rules-identity.ts'
import { unboundTokens } from './unbound-tokens.ts'
import { routesByIdentity } from './warnings.ts'

/** RFC 7518 §3.2 for HS256. */
const minSecretBytes = 32
const publicKeyPem = /^\s*-----BEGIN ((?:RSA )?PUBLIC KEY)-----[A-Za-z0-9+/=\s]+-----END \1-----\s*$/
const reservedHeader = /^(x-client-cert-(verified|subject|fingerprint)|via|http2-settings)$/

const isSealed = (secret: string): boolean => secret.startsWith('sealed:')

export const authRules: FeatureRules = {
  check: checkAuth,
  submissionErrors: (document, current) => [...secretErrors(document), ...unboundTokens(document, current)],
  warnings: (document) => [...weakHashes(document), ...routesByIdentity(document)],
}

function checkAuth(document: ExpandedDocument, out: ProblemList): void {
  const providers = providersOf(document)
  checkNames(providers, (at) => providers[at]!.field, out)
  for (const provider of providers) checkIdentityHeaders(provider, out)
  const { jwt = [], basic = [], ldap = [], signedUrl = [] } = document.authProviders ?? {}
  for (const [at, provider] of jwt.entries()) checkJwt(provider, `/authProviders/jwt/${at}`, out)
  for (const [at, provider] of basic.entries()) checkBasic(provider, `/authProviders/basic/${at}`, out)
  for (const [at, provider] of ldap.entries()) checkLdapProvider(provider, `/authProviders/ldap/${at}`, out)
  for (const [at, provider] of signedUrl.entries()) checkSignedUrl(provider, `/authProviders/signedUrl/${at}`, out)
  const byName = new Map(providers.toReversed().map((provider) => [provider.name, provider]))
  for (const use of usesOf(document, 'auth')) checkUse(use, byName, out)
  checkIdentityEdits(document, out)
}

function checkNames(list: readonly { name: string }[], fieldOf: (at: number) => string, out: ProblemList): void {
  const taken = new Map<string, string>()
  for (const [at, { name }] of list.entries()) {
    claimName(taken, name, fieldOf(at), out)
  }
}

function checkIdentityHeaders(provider: ProviderEntry, out: ProblemList): void {
  const seen = new Set<string>()
  for (const { name, field } of identityHeadersOf(provider)) {
    const normal = normalHeaderName(name)
    if (proxyRequestHeaders.includes(normal) || reservedHeader.test(normal))
      out.add(field, rulesMessages.headerReserved({ name }))
    if (seen.has(normal)) out.add(field, rulesMessages.headerTwice({ name }))
    seen.add(normal)
  }
}

function checkSecret(secret: string, field: string, out: ProblemList): void {
  if (!isSealed(secret) && new TextEncoder().encode(secret).length < minSecretBytes)
    out.add(field, authMessages.secretTooShort({ bytes: minSecretBytes }))
}

function checkJwt(provider: JwtProvider, field: string, out: ProblemList): void {
  const { jwksUrl, authority, publicKeys, secret, algorithms } = provider
  if ([jwksUrl, publicKeys[0], secret].filter((source) => source !== undefined).length !== 1)
    out.add(field, authMessages.oneOf({ names: ['jwksUrl', 'publicKeys', 'secret'] }))
  const url = URL.parse(jwksUrl ?? '')
  if (jwksUrl !== undefined && (url === null || url.port === '0'))
    out.add(`${field}/jwksUrl`, rulesMessages.invalidHostOrPort())
  if (authority !== undefined && url?.protocol !== 'https:') out.add(`${field}/authority`, authMessages.needsHttps())
  if (secret !== undefined) checkSecret(secret, `${field}/secret`, out)
  for (const [at, { pem }] of publicKeys.entries()) {
    if (!publicKeyPem.test(pem)) out.add(`${field}/publicKeys/${at}/pem`, authMessages.notPublicKey())
    else if (!isSupportedPublicKey(pem)) out.add(`${field}/publicKeys/${at}/pem`, authMessages.unsupportedKey())
  }
  for (const [at, algorithm] of algorithms.entries()) {
    if (algorithm.startsWith('HS') !== (secret !== undefined))
      out.add(`${field}/algorithms/${at}`, authMessages.algorithmMismatch({ algorithm }))
  }
}

function checkBasic({ users, claimHeaders }: BasicProvider, field: string, out: ProblemList): void {
  checkNames(users, (at) => `${field}/users/${at}`, out)
  for (const [at, { password, passwordHash }] of users.entries()) {
    if ((password === undefined) === (passwordHash === undefined))
      out.add(`${field}/users/${at}`, authMessages.oneOf({ names: ['password', 'passwordHash'] }))
    const fault = passwordHash === undefined || isSealed(passwordHash) ? undefined : hashFault(passwordHash)
    if (fault !== undefined) out.add(`${field}/users/${at}/passwordHash`, fault)
  }
  for (const [at, { claim }] of claimHeaders.entries()) checkBasicClaim(claim, `${field}/claimHeaders/${at}/claim`, out)
}

function checkBasicClaim(name: string, field: string, out: ProblemList): void {
  if (name !== 'sub' && name !== 'groups') out.add(field, authMessages.basicClaims())
}

function checkLdapProvider(provider: LdapProvider, field: string, out: ProblemList): void {
  checkLdap(provider, field, out)
  checkGroupDns(provider.requiredGroups, `${field}/requiredGroups`, out)
  for (const [at, { claim }] of provider.claimHeaders.entries())
    checkBasicClaim(claim, `${field}/claimHeaders/${at}/claim`, out)
}

/** Claims are compared as text, so another spelling of a group would never match. */
function checkLdapClaim({ name, values }: ClaimRule, field: string, out: ProblemList): void {
  if (name !== 'groups') return checkBasicClaim(name, `${field}/name`, out)
  // Every user has the claim, even with no group in it.
  if (values.length === 0) out.add(`${field}/values`, authMessages.emptyList())
  checkGroupDns(values, `${field}/values`, out)
  for (const [at, value] of values.entries()) {
    const dn = normalizeDn(value) ?? value
    if (dn !== value) out.add(`${field}/values/${at}`, authMessages.groupSpelling({ dn }))
  }
}

function checkSignedUrl({ keys }: SignedUrlProvider, field: string, out: ProblemList): void {
  checkNames(keys, (at) => `${field}/keys/${at}`, out)
  if (keys.length === 0) out.add(`${field}/keys`, authMessages.emptyList())
  for (const [at, { secret }] of keys.entries()) checkSecret(secret, `${field}/keys/${at}/secret`, out)
}

function checkUse(use: FilterUse<'auth'>, providers: ReadonlyMap<string, ProviderEntry>, out: ProblemList): void {
  const { settings, field } = use
  if (settings.provider === undefined) return out.add(`${field}/provider`, authMessages.providerRequired())
  const provider = providers.get(settings.provider)
  if (provider === undefined) {
    const known = [...providers.keys()].reverse()
    return out.add(`${field}/provider`, unknownName(authMessages.provider(), settings.provider, known))
  }
  if (settings.claims.length > 0 && !hasClaims(provider))
    out.add(`${field}/claims`, authMessages.noClaims({ type: provider.type }))
  if (provider.type === 'ldap')
    for (const [at, claim] of settings.claims.entries()) checkLdapClaim(claim, `${field}/claims/${at}`, out)
  if (provider.type === 'basic')
    for (const [at, { name }] of settings.claims.entries()) checkBasicClaim(name, `${field}/claims/${at}/name`, out)
}

/** Unexpanded variables in the secrets of providers, and hashes in a `password`. */
function secretErrors(document: ExpandedDocument): Problem[] {
  return secretFieldsOf(document).flatMap(({ field, text }) => {
    const fault = field.startsWith('/authProviders/') ? secretFault(text, field.endsWith('/password')) : undefined
    return fault === undefined ? [] : { field, ...coded('message', fault) }
  })
}

function weakHashes(document: ExpandedDocument): Problem[] {
  return secretFieldsOf(document)
    .filter(({ field, text }) => field.endsWith('/passwordHash') && isSha1Hash(text))
    .map(({ field }) => ({ field, ...coded('message', authMessages.weakHash()) }))
}
