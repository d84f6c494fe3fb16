/** HTTP, compression and cache profiles as fields of a listener. Pure. */
import { bigipMessages } from '../../../../messages/en/bigip.ts'
import { importsMessages } from '../../../../messages/en/imports.ts'
import { given, type Part } from '../../draft/draft.ts'
import { mediaTypesOf } from '../../draft/filters.ts'
import type { Context } from '../file/context.ts'
import { keys, type Properties } from '../file/properties.ts'

const harmless = {
  defaults: keys('proxy-type=reverse via-*=preserve lws-width=80 server-agent-name=BigIP'),
  tuning:
    keys(`*-chunking oneconnect-* lws-* sflow explicit-proxy encrypt-cookie-secret basic-auth-realm connpool-* *-timeout
    max-requests mss-override reset-on-timeout layer-7 http-11-close-workarounds unclean-shutdown`),
  skipped: keys('fallback-* via-* server-agent-name accept-xff xff-alternative-names force-http-10-response'),
}
const harmlessEnforcement = {
  defaults: keys('unknown-method=allow excess-*=reject oversize-*=reject allow-ws-header-name=* pipeline=allow'),
  tuning: keys('known-methods max-requests rfc-compliance'),
  skipped: keys('excess-* oversize-* pipeline truncated-redirects'),
}

export function httpFields(profile: Properties, context: Context): Part {
  const insertsAddress = profile.value('insert-xforwarded-for') === 'enabled'
  context.note(
    insertsAddress ? 'needless' : 'differs',
    profile.at('insert-xforwarded-for'),
    bigipMessages.forwardedFor(),
  )
  const enforcement = profile.nested('enforcement')
  const erased = profile.value('header-erase')
  const headers = given({
    setRequest: insertedHeader(profile, context),
    removeRequest: erased === undefined || isForwardingHeader(erased) ? undefined : [erased],
    setResponse: hstsHeader(profile.nested('hsts')),
  })
  const fields = given({
    maxHeadBytes:
      enforcement.number('max-header-size', 1024, 65536) ?? profile.number('max-header-size', 1024, 65536) ?? 32768,
    maxHeaders: enforcement.number('max-header-count', 8, 1000) ?? 64,
    headers: Object.keys(headers).length === 0 ? undefined : headers,
    rewriteResponse: redirectRewrite(profile, context),
  })
  enforcement.finish(harmlessEnforcement)
  profile.finish(harmless)
  return fields
}

const isForwardingHeader = (name: string): boolean => /^x-forwarded-(?:for|proto)$/i.test(name)

function insertedHeader(profile: Properties, context: Context): Part[] | undefined {
  const text = profile.value('header-insert')
  if (text === undefined) return undefined
  const [name = '', ...rest] = text.split(':')
  const value = rest.join(':').trim()
  const source = profile.at('header-insert')
  if (isForwardingHeader(name)) return void context.note('differs', source, bigipMessages.forwardedFor())
  if (/^\[IP::(?:client|remote)_addr\]$/.test(value)) return [{ name, value: '$client_ip', variables: true }]
  // The value may be Tcl.
  if (/[[$\\]/.test(value)) return void context.lock(source, bigipMessages.mayRefuse({ what: 'header-insert' }))
  return [{ name, value }]
}

function hstsHeader(hsts: Properties): Part[] | undefined {
  if (hsts.choice('mode', 'disabled', 'enabled') !== 'enabled') return undefined
  const directives = [`max-age=${hsts.number('maximum-age', 0, 2 ** 32) ?? 16_070_400}`]
  if (hsts.value('include-subdomains') !== 'disabled') directives.push('includeSubDomains')
  if (hsts.value('preload') === 'enabled') directives.push('preload')
  hsts.finish({})
  return [{ name: 'Strict-Transport-Security', value: directives.join('; ') }]
}

function redirectRewrite(profile: Properties, context: Context): Part | undefined {
  if (profile.value('redirect-rewrite') === undefined) return undefined
  context.note('differs', profile.at('redirect-rewrite'), bigipMessages.redirectRewrite())
  return { location: [{ from: 'http://$http_host/', to: 'https://$http_host/' }] }
}

/** Whether the profile applies to every URI. */
function coversAll(profile: Properties, prefix: string): boolean {
  return (
    profile.list(`${prefix}-include`).every((uri) => uri === '.*') && profile.list(`${prefix}-exclude`).length === 0
  )
}

/** `application/(xml|json)` as two types. */
function alternativesOf(pattern: string): string[] {
  const plain = pattern.replaceAll('\\', '').replace(/\/\.\*$/, '/')
  const match = /^([^()]*)\(([^()]*)\)([^()]*)$/.exec(plain)
  return match === null ? [plain] : match[2]!.split('|').map((choice) => `${match[1]}${choice}${match[3]}`)
}

const harmlessCompression = {
  tuning: keys('*'),
  skipped: keys('content-type-exclude keep-accept-encoding allow-http-10'),
  defaults: keys('allow-http-10=disabled'),
}

export function compressionFields(profile: Properties, context: Context): Part {
  const isSelective = profile.value('selective') === 'enabled'
  if (isSelective || !coversAll(profile, 'uri')) {
    const what = isSelective ? 'selective' : 'uri-include, uri-exclude'
    context.note('skipped', profile.at(what), importsMessages.setByHand({ what, field: 'routes[].compression' }))
    return {}
  }
  const included = profile.entry('content-type-include')
  const compression = given({
    encodings: ['gzip'],
    types:
      included === undefined
        ? ['text/*', 'application/xml', 'application/x-javascript']
        : mediaTypesOf(profile.list(included.key).flatMap(alternativesOf), included, context.draft),
    minBytes: profile.number('min-size', 1, 2 ** 30),
    gzipLevel: profile.number('gzip-level', 1, 9) ?? 1,
    backOff: profile.value('cpu-saver') !== 'disabled',
  })
  profile.finish(harmlessCompression)
  return { compression }
}

const harmlessCache = { skipped: keys('*') }

export function cacheFields(profile: Properties, context: Context): Part {
  // An excluded URI may be private, and must never reach a shared cache.
  if (!coversAll(profile, 'cache-uri')) {
    context.note('skipped', profile.at('cache-uri-exclude'), bigipMessages.cacheLeftOff())
    return {}
  }
  context.note('differs', profile.at('cache-max-age'), bigipMessages.cache())
  profile.finish(harmlessCache)
  return { cache: { staleIfError: '0s' } }
}
