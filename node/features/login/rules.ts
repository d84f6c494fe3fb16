/** Rules of forward auth and OIDC login. The auth feature checks all types' names, references and identity headers. */
import { authMessages } from '../auth/exports.ts'
import { loginMessages } from './messages/en.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument, Pool } from '../../config/schema/document.ts'
import type { ForwardProvider, OidcProvider } from './schema.ts'
import { durationMs } from '../../config/values/duration.ts'
import { unknownName } from '../../config/rules/wording.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'

const loopbackHost = /^(localhost|127(\.\d+){3}|\[::1\])$/

export const loginRules: FeatureRules = { check: checkLogin }

function checkLogin(document: ExpandedDocument, out: ProblemList): void {
  const { forward = [], oidc = [] } = document.authProviders ?? {}
  const pools = new Map(forward.length === 0 ? [] : document.pools.map((pool) => [pool.name, pool]))
  for (const [at, provider] of forward.entries()) checkForward(provider, pools, `/authProviders/forward/${at}`, out)
  for (const [at, provider] of oidc.entries()) checkOidc(provider, oidc, `/authProviders/oidc/${at}`, out)
  // Identity headers are removed from requests, and these providers need the client's cookies.
  const headers = [
    ...forward.flatMap(({ identityHeaders }, at) =>
      identityHeaders.map((name, index) => ({ name, field: `/authProviders/forward/${at}/identityHeaders/${index}` })),
    ),
    ...forward.flatMap(({ renamedHeaders = [] }, at) =>
      renamedHeaders.map(({ to }, index) => ({
        name: to,
        field: `/authProviders/forward/${at}/renamedHeaders/${index}/to`,
      })),
    ),
    ...oidc.flatMap(({ claimHeaders }, at) =>
      claimHeaders.map(({ header: name }, index) => ({
        name,
        field: `/authProviders/oidc/${at}/claimHeaders/${index}/header`,
      })),
    ),
  ]
  for (const { name, field } of headers)
    if (name.toLowerCase() === 'cookie') out.add(field, rulesMessages.headerReserved({ name }))
}

function checkForward(
  provider: ForwardProvider,
  pools: ReadonlyMap<string, Pool>,
  field: string,
  out: ProblemList,
): void {
  const pool = pools.get(provider.pool)
  if (pool === undefined) {
    const known = [...pools.keys()]
    out.add(`${field}/pool`, unknownName(rulesMessages.pool(), provider.pool, known))
  } else if (pool.tls?.enabled === true && pool.tls.alpn.some((protocol) => protocol !== 'http/1.1'))
    out.add(`${field}/pool`, loginMessages.poolAlpn({ name: pool.name }))
  if (provider.host !== undefined && !URL.canParse(`http://${provider.host}`))
    out.add(`${field}/host`, loginMessages.invalidUrl())
  if (provider.signInUrl?.startsWith('/') === false && !URL.canParse(provider.signInUrl))
    out.add(`${field}/signInUrl`, loginMessages.invalidUrl())
}

function checkOidc(provider: OidcProvider, all: readonly OidcProvider[], field: string, out: ProblemList): void {
  const issuer = URL.parse(provider.issuer)
  const isSecure = issuer?.protocol === 'https:'
  if (issuer === null || issuer.port === '0') out.add(`${field}/issuer`, loginMessages.invalidUrl())
  else if (provider.issuer.includes('?') || !(isSecure || loopbackHost.test(issuer.hostname)))
    out.add(`${field}/issuer`, loginMessages.issuer())
  if (provider.authority !== undefined && !isSecure) out.add(`${field}/authority`, authMessages.needsHttps())
  if (provider.postLogoutUrl !== undefined && !URL.canParse(provider.postLogoutUrl))
    out.add(`${field}/postLogoutUrl`, loginMessages.invalidUrl())
  const { sessionLifetime, maxSessionLifetime = sessionLifetime } = provider
  if (durationMs(maxSessionLifetime) < durationMs(sessionLifetime))
    out.add(`${field}/maxSessionLifetime`, loginMessages.belowSessionLifetime())
  const other = all.find(({ callbackPath }) => callbackPath === provider.logoutPath)
  if (other !== undefined) out.add(`${field}/logoutPath`, loginMessages.pathTaken({ name: other.name }))
}
