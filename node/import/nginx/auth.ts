/** `auth_basic`, `auth_request` and `auth_jwt` as authentication providers. Pure. */
import { createPublicKey, type webcrypto } from 'node:crypto'
import { importsMessages } from '../../../messages/en/imports.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Message } from '../../../messages/message.ts'
import { withLineFeeds } from '../../config/values/text.ts'
import { duration, given, type Part } from '../draft/draft.ts'
import { notTranslated } from '../draft/counterparts.ts'
import { cannotRead, type IncludedFile } from '../draft/files.ts'
import { basicProvider, usersOf, type User } from '../draft/filters.ts'
import { httpPoolSettings } from './actions.ts'
import type { Context } from './context.ts'
import { hostOf } from './headers.ts'
import { identityHeaders, serviceHeaderIn } from './identity.ts'
import { headOf, passOf, type Directive } from './lines.ts'
import { isRegex, locate } from './patterns.ts'
import type { Scope } from './scope.ts'

export const authDirectives = [
  'auth_basic_user_file',
  'auth_request_set',
  'auth_jwt_key_file',
  'auth_jwt_key_request',
  'auth_jwt_leeway',
]

/** The name of a provider, or why there is none. */
type Result = string | Message

const tooMany = importsMessages.tooManyProviders()

/** The provider for a guard. undefined: the guard is of another kind. */
export function providerFor(guard: Directive, scope: Scope, context: Context): Result | undefined {
  if (!/^auth_(basic|request|jwt)$/.test(guard.name)) return undefined
  const [first = ''] = guard.args
  // A variable can be `off` for some requests.
  if (first.includes('$')) return notTranslated(`${guard.name} ${first}`)
  if (guard.name === 'auth_request') return forward(guard, scope, context)
  return guard.name === 'auth_basic' ? basic(guard, scope, context) : jwt(guard, scope, context)
}

function fileOf(name: string, scope: Scope, { files, budget }: Context): IncludedFile | Message {
  const path = scope.value(name)
  if (path === undefined || path.includes('$')) return importsMessages.needsFixed({ name })
  const found = files.read(path)
  if (typeof found === 'string') return cannotRead(files, path, found)
  budget.left -= (found[0]?.text.length ?? 0) / 256
  return found.length === 1 ? found[0]! : importsMessages.needsFixed({ name })
}

/** The lines `name:hash` or `name:hash:comment`. */
function htpasswdUsers({ path, text }: IncludedFile): User[] {
  return withLineFeeds(text)
    .split('\n')
    .flatMap((line, at) => {
      if (/^\s*(#|$)/.test(line)) return []
      const [name = '', written] = line.trim().split(':')
      const isPlain = written?.startsWith('{PLAIN}') === true
      // A line without a colon may be a stray hash.
      const source = { file: path, line: at + 1, text: written === undefined ? '…' : `${name}:…` }
      return [{ source, name, secret: isPlain ? written.slice('{PLAIN}'.length) : written, isHash: !isPlain }]
    })
}

function basic(guard: Directive, scope: Scope, context: Context): Result {
  const { draft } = context
  const file = fileOf('auth_basic_user_file', scope, context)
  if ('code' in file) return file
  const users = usersOf(htpasswdUsers(file), draft)
  if (users.length === 0) return importsMessages.noUsableCredentials({ path: file.path })
  draft.note('differs', guard, importsMessages.credentialsCopied({ path: file.path }))
  return basicProvider(draft, guard.args[0] ?? '', guard.args[0] ?? '', users) ?? tooMany
}

interface Subrequest {
  readonly pass: Directive
  readonly scope: Scope
  readonly scheme: string
  readonly place: string
  readonly path: string
}

/** Where a subrequest goes, if its location does nothing but proxy it. */
function subrequestTo(uri: string, { site }: Context): Subrequest | undefined {
  const locations = site!.locations.map(({ directive }) => directive)
  const [location] = locate(uri.split('?')[0]!, locations)
  if (location === undefined || isRegex(headOf(location)) || !/^\/[!"%-~]*$/.test(uri)) return undefined
  const { block = [] } = location
  const pass = passOf(block)
  const [, scheme, place, path] = /^(https?):\/\/([^/$]+)(\/[!"%-~]*)?$/.exec(pass?.args[0] ?? '') ?? []
  const isPlain = block.every(
    ({ name }) => !/^(if|rewrite|return|location|try_files|proxy_method|\w+_lua\w*)$/.test(name),
  )
  if (scheme === undefined || !isPlain) return undefined
  const target = path === undefined ? uri : path + uri.slice(headOf(location).path.length)
  return { pass: pass!, scope: site!.scope.inner(block), scheme, place: place!, path: target }
}

/** The target of `error_page 401`: a path, or a named location that redirects. */
function signInOf(scope: Scope, { site, draft }: Context): Part {
  const page = scope.all('error_page').find(({ args }) => args[0] === '401')
  const target = page?.args.at(-1) ?? ''
  const named = site?.locations.find(({ path }) => path === target && target.startsWith('@'))
  const url = named?.directive.block?.find(({ name }) => name === 'return')?.args.at(-1) ?? target
  const [, signInUrl, returnParameter] =
    /^((?:https?:\/\/[\w.-]+(?::\d+)?)?\/[\w./~-]*)(?:\?(\w+)=[^&]*\$[^&]*)?$/.exec(
      url.replace(/^(\$scheme|https?):\/\/\$(http_)?host(?=\/)/, ''),
    ) ?? []
  if (page === undefined || signInUrl === undefined) return {}
  draft.note('differs', page, importsMessages.signInRedirect())
  return given({ signInUrl, returnParameter })
}

/** Haechi sets these in a subrequest, or they do not bear on the verdict. */
const subrequestHeaders =
  /^(host|connection|upgrade|content-length|x-real-ip|x-scheme|x-auth-request-redirect|x-forwarded-(method|proto|host|uri|for))$/i

/** The values that `originalHeaders` sends. */
const originalHeader =
  /^x-original-(uri \$request_uri|method \$request_method|url \$scheme:\/\/\$(http_)?host\$request_uri)$/i
const isOriginal = ({ args }: Directive): boolean => originalHeader.test(args.join(' '))

function identityFields(scope: Scope, context: Context): Part {
  const { draft } = context
  for (const line of scope.all('auth_request_set')) {
    const [variable, value = ''] = line.args
    if (serviceHeaderIn(variable, scope) === undefined && value !== '$upstream_http_set_cookie')
      draft.note('skipped', line, notTranslated(value))
  }
  const kept: string[] = []
  const renamed: Part[] = []
  for (const [name, { from, to, line }] of identityHeaders(scope, context)) {
    if (line.name === 'auth_request_set') draft.note('differs', line, importsMessages.identityHeader({ name }))
    if (name === 'authorization') draft.note('differs', line, nginxMessages.authorizationRemoved())
    if (name === from) kept.push(name)
    else renamed.push({ from, to })
  }
  return { identityHeaders: kept, renamedHeaders: renamed.length === 0 ? undefined : renamed }
}

function forward(guard: Directive, outer: Scope, context: Context): Result {
  const { draft, upstreams } = context
  const found = subrequestTo(guard.args[0] ?? '', context)
  if (found === undefined) return importsMessages.subrequestNotProxied()
  const { pass, scope, scheme, place, path } = found
  // Without one of its headers, the service may admit a request that it would have refused.
  const lost = scope
    .all('proxy_set_header')
    .filter((line) => !isOriginal(line))
    .find(
      ({ args }) =>
        !subrequestHeaders.test(args[0] ?? '') || /^x-forwarded-(uri|method|host) [^$]*$/i.test(args.join(' ')),
    )
  if (lost !== undefined) return importsMessages.subrequestHeader({ name: lost.args[0] ?? '' })
  const isTls = scheme === 'https'
  const target = upstreams.has(place) || /:\d+$/.test(place) ? place : `${place}:${isTls ? 443 : 80}`
  const pool = upstreams.use(target, pass, httpPoolSettings(scope, isTls ? place : undefined, draft))
  if (pool === undefined) return importsMessages.subrequestNotProxied()
  // The service would see other credentials than in nginx.
  const guarded = scope.guards.find(({ name }) => name === 'proxy_pass_request_headers')
  if (guarded !== undefined) return notTranslated(guarded.name)
  // The service trusts what nginx sets, so it must not get the client's values.
  for (const line of scope.all('proxy_set_header'))
    if (/^x-(forwarded-|real-ip$)/i.test(line.args[0] ?? '')) context.forwarding.push([line, 'replaced'])
  draft.note('differs', guard, importsMessages.subrequestHeaders())
  const host = hostOf(scope, place, context)
  // A provider's host has neither variables nor underscores.
  const keepsHost = /^\$(http_)?host(:\d+)?$|^[^$]*_[^$]*$/.test(host ?? '')
  if (keepsHost) draft.note('differs', pass, nginxMessages.hostUnchanged())
  const provider = given({
    pool,
    path,
    host: keepsHost ? undefined : host,
    originalHeaders: scope.all('proxy_set_header').some(isOriginal) || undefined,
    authTimeout: duration(scope.time('proxy_read_timeout', 60_000, 100) ?? 60_000),
    ...identityFields(outer, context),
    ...signInOf(outer, context),
  })
  return draft.provider('forward', pool, provider) ?? tooMany
}

/** The public keys of a JSON Web Key Set; none if it has any other kind of key. */
function publicKeysOf(text: string): Part[] {
  try {
    return (JSON.parse(text) as { keys: (webcrypto.JsonWebKey & { kid?: string })[] }).keys.map((key) =>
      given({ id: key.kid, pem: createPublicKey({ key, format: 'jwk' }).export({ type: 'spki', format: 'pem' }) }),
    )
  } catch {
    return []
  }
}

function jwtKeys(scope: Scope, context: Context): Part | Message {
  const sources = [...scope.all('auth_jwt_key_request'), ...scope.all('auth_jwt_key_file')]
  if (sources.length !== 1) return importsMessages.needsFixed({ name: 'auth_jwt_key_file' })
  if (sources[0]!.name === 'auth_jwt_key_request') {
    const found = subrequestTo(sources[0]!.args[0] ?? '', context)
    if (found === undefined || context.upstreams.has(found.place)) return importsMessages.subrequestNotProxied()
    return { jwksUrl: `${found.scheme}://${found.place}${found.path}` }
  }
  const file = fileOf('auth_jwt_key_file', scope, context)
  if ('code' in file) return file
  const publicKeys = publicKeysOf(file.text)
  const isUsable = publicKeys.length > 0 && publicKeys.length <= 16
  return isUsable ? { publicKeys } : importsMessages.noUsableCredentials({ path: file.path })
}

function jwt(guard: Directive, scope: Scope, context: Context): Result {
  const [realm = '', token] = guard.args
  const [, kind, name] = /^token=\$(cookie|http)_(\w+)$/.exec(token ?? '') ?? []
  if (token !== undefined && name === undefined) return notTranslated(token)
  const keys = jwtKeys(scope, context)
  if ('code' in keys) return keys as Message
  context.draft.note('differs', guard, importsMessages.jwtNeedsExpiry())
  const provider = given({
    ...keys,
    clockSkew: duration(scope.time('auth_jwt_leeway', 600_000, 0) ?? 0, 600_000, 0),
    tokenCookie: kind === 'cookie' ? name : undefined,
    tokenHeader: kind === 'http' ? name!.replaceAll('_', '-') : undefined,
  })
  return context.draft.provider('jwt', realm, provider) ?? tooMany
}
