/** Header edits of nginx: `proxy_set_header`, `add_header`, `proxy_redirect` and the cookie rewrites. Pure. */
import type { Message } from '../../../messages/message.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import { parseTemplate } from '../../config/values/variables.ts'
import { dropsAltSvc } from '../draft/alt-svc.ts'
import { notTranslated } from '../draft/counterparts.ts'
import { given, headerFault, patternFault, type Part } from '../draft/draft.ts'
import { isHarmlessHeader } from '../draft/lost-headers.ts'
import type { Entry } from '../draft/route-match.ts'
import { withOwnGroups } from './captures.ts'
import { expand, type Context } from './context.ts'
import { forwardingOf } from './forwarding.ts'
import { identityHeaders, serviceHeaderIn } from './identity.ts'
import { nginxMs, type Directive } from './lines.ts'
import { portable } from './patterns.ts'
import { templateOf, testedTemplateOf } from './variables.ts'
import { forbidden, lock, type Scope } from './scope.ts'

/** Without `always`, nginx adds headers only to these. */
const successes = ['200', '201', '204', '206', '301', '302', '303', '304', '307', '308']
const unknownVariable = nginxMessages.unsupportedVariableInValue()
const ownHeaders = /^(host|x-forwarded-(for|proto)|upgrade|connection)$/
const maxEdits = 32
/** Variables that describe the request, the connection or the user, and hold no verdict. */
const descriptiveVariable = new RegExp(
  `^(?:${[
    'ssl_\\w+|msec|time_\\w+|request(_\\w+)?|(document_)?uri|args|is_args|query_string|content_(type|length)',
    '(realip_)?remote_\\w+|server_\\w+|proxy_\\w+|(http_)?host|hostname|connection\\w*|pid|nginx_version|http[23]',
  ].join('|')})$`,
)
/** nginx keeps these response headers from clients. Its other `X-Accel-*` headers give nothing away. */
const hiddenByDefault = ['server', 'x-accel-redirect']

/** A host with an optional port, as redirects and `rewrite.host` take it. */
export const isHost = (text: string): boolean => /^\w([\w.-]{0,251}\w)?(:[1-9][0-9]{0,4})?$/.test(text)

/** `rewriteResponse` has only the variables of the connection. */
function locationTemplateOf(text: string, context: Context): string | undefined {
  const template = templateOf(text, context)
  return template !== undefined && parseTemplate(template).ok ? template : undefined
}

/** The Cache-Control header of `expires`. */
function expiresOf(scope: Scope, { draft }: Context): Part[] {
  const line = scope.last('expires')
  const [time = 'off'] = line?.args ?? []
  if (time === 'off') return []
  const ms = nginxMs(time === 'max' ? '10y' : time.replace(/^\+/, ''))
  const value = /^(epoch$|-\d)/.test(time)
    ? 'no-cache'
    : ms === undefined
      ? undefined
      : `max-age=${Math.floor(ms / 1000)}`
  if (value === undefined) draft.note('skipped', line!, notTranslated('expires'))
  else draft.note('differs', line!, nginxMessages.noExpiresHeader())
  return value === undefined ? [] : [{ name: 'Cache-Control', value, statuses: successes }]
}

/** An entry of `setRequest` or `setResponse`, or why there is none. @param count the entries that the list has */
function headerEntry(
  name: string,
  value: string | undefined,
  of: 'request' | 'response',
  count: number,
): { readonly entry: Part } | Message {
  if (value === undefined) return unknownVariable
  const fault = count >= maxEdits ? nginxMessages.tooManyHeaders({ limit: maxEdits }) : headerFault(name, value, of)
  const omitEmpty = /^\$(\{\w*[.\d]|query|tls_)/.test(value) || undefined
  return fault ?? { entry: given({ name, value, variables: value.includes('$') || undefined, omitEmpty }) }
}

/** Adds a request header to `edits`; a repeated name gives a list. @returns why it cannot be set */
function addHeader(edits: Map<string, Part>, name: string, text: string, context: Context): Message | undefined {
  const before = edits.get(name.toLowerCase())?.['value']
  const template = templateOf(text, context)
  const value = before === undefined || template === undefined ? template : `${String(before)}, ${template}`
  const result = headerEntry(name, value, 'request', edits.size)
  if ('code' in result) return result
  if (value !== '') edits.set(name.toLowerCase(), result.entry)
  return undefined
}

/** The `setResponse` list of `add_header`. @param isProxied a member's header of the same name stays */
export function responseHeaders(scope: Scope, context: Context, isProxied = false): Part[] {
  const entries = expiresOf(scope, context)
  const seen = new Set(entries.map(({ name }) => String(name).toLowerCase()))
  for (const directive of scope.all('add_header')) {
    const [name = '', text = '', flag] = directive.args
    if (dropsAltSvc({ name, value: expand(text, context.variables) }, context, directive, context.draft)) continue
    const value = templateOf(text, context)
    const result = headerEntry(name, value, 'response', entries.length)
    if ('code' in result) context.draft.note('skipped', directive, result)
    if ('code' in result || value === '') continue
    if (flag !== 'always') result.entry['statuses'] = successes
    const lower = name.toLowerCase()
    entries.push(seen.has(lower) || isProxied ? { ...result.entry, append: true } : result.entry)
    seen.add(lower)
  }
  return entries
}

/** A redirect or a fixed response, with the headers of `add_header`. */
export function withResponseHeaders(action: Part, scope: Scope, context: Context): Part {
  const setResponse = responseHeaders(scope, context)
  return setResponse.length === 0 ? action : { ...action, headers: { setResponse } }
}

/** The Host that members get; undefined: that of the request. @param proxyHost the host in `proxy_pass` */
export function hostOf(scope: Scope, proxyHost: string, context: Context): string | undefined {
  const directive = scope.all('proxy_set_header').findLast(({ args }) => args[0]?.toLowerCase() === 'host')
  const value = expand(directive?.args[1] ?? proxyHost, new Map([...context.variables, ['proxy_host', proxyHost]]))
  if (isHost(value)) return value
  const hasUsualPort = context.port === (context.secure ? 443 : 80)
  if (value === '${http_host}' || (hasUsualPort && value === '${host}')) return undefined
  const template = value.includes('$') ? templateOf(value, context) : undefined
  if (template !== undefined) return template
  const source = directive ?? scope.last('proxy_pass')
  if (source !== undefined) {
    context.draft.note('differs', source, nginxMessages.hostUnchanged())
  }
  return undefined
}

/** Reports the request headers that nginx and Haechi treat differently. */
export function noteDefaultHeaders(scope: Scope, { draft }: Context): void {
  const pass = scope.last('proxy_pass')
  if (pass === undefined) return
  const names = new Set(scope.all('proxy_set_header').map(({ args }) => args[0]?.toLowerCase()))
  if (!names.has('x-forwarded-for')) draft.note('differs', pass, nginxMessages.forwardedNotPassed())
  for (const directive of scope.all('proxy_set_header'))
    if (/\$\{?host\b/.test(directive.args[1] ?? '')) draft.note('differs', directive, nginxMessages.hostKeepsCase())
}

const passesUpgrades = (value: string): boolean => /^(\$\{http_upgrade\}|[^$]+)$/.test(value)

/** Refuses the upgrades for which nginx empties the Upgrade header. */
export function refusedUpgrades(scope: Scope, context: Context): Entry[] {
  const directive = scope.all('proxy_set_header').findLast(({ args }) => args[0]?.toLowerCase() === 'upgrade')
  const text = expand(directive?.args[1] ?? '', context.variables)
  if (directive === undefined || passesUpgrades(text)) return []
  context.draft.note('differs', directive, nginxMessages.upgradesRefused())
  const value = text === '' ? undefined : testedTemplateOf(text, context)
  // Some clients offer these with every request, and Haechi never passes them on.
  const headers = [{ name: 'Upgrade' }, { name: 'Upgrade', regex: '^(?:h2c|TLS/1\\.\\d)$', not: true }]
  const match = { headers, ...(value !== undefined && { values: [{ value, equals: '' }] }) }
  return [{ match, action: forbidden, base: 'no-upgrade' }]
}

/** Handles the headers that Haechi writes itself. @returns false for any other */
function isOwnHeader(directive: Directive, value: string, context: Context): boolean {
  const { draft, forwarding } = context
  const name = directive.args[0]?.toLowerCase()
  if (name === 'x-forwarded-for' || name === 'x-forwarded-proto')
    forwarding.push([directive, forwardingOf(name, value, context)])
  if (name === 'connection' || (name === 'upgrade' && passesUpgrades(value)))
    draft.note('needless', directive, nginxMessages.upgradesAutomatic())
  return ownHeaders.test(name ?? '')
}

/** Whether a `proxy_set_header` value is the client's own header. */
function isPassedOn(name: string, value: string): boolean {
  return value === `\${http_${name.replaceAll('-', '_')}}` || (name === 'content-type' && value === '${content_type}')
}

/** A lock, if a request header cannot be set and its loss may open access. */
export function headerLock(scope: Scope, context: Context): Entry[] | undefined {
  const set = new Map<string, Part>()
  for (const directive of scope.all('proxy_set_header')) {
    const [name = '', text = ''] = directive.args
    const lower = name.toLowerCase()
    const value = expand(text, context.variables)
    const variables = [...value.matchAll(/\$\{(\w+)\}/g)].map(([, variable]) => variable!)
    if (lower === 'host') {
      // The Host header selects a site of the member, so a client must not choose it where nginx did.
      const isKnown = /^\$\{(http_|proxy_)?host\}(:.*|\$\{\w*port\w*\})?$/.test(value) || variables.length === 0
      if (isKnown || templateOf(value, context) !== undefined) continue
      return lock(context.draft, directive, unknownVariable)
    }
    if (isPassedOn(lower, value) || ownHeaders.test(lower)) continue
    if (addHeader(set, name, text, context) === undefined) continue
    const isHarmless =
      isHarmlessHeader(lower) ||
      serviceHeaderIn(text, scope) !== undefined ||
      (variables.length > 0 && variables.every((variable) => descriptiveVariable.test(variable)))
    if (!isHarmless || context.testedHeaders.has(lower)) {
      return lock(context.draft, directive, importsMessages.headerMayBeMark({ name }))
    }
  }
  return undefined
}

/** The `headers` of a route to a pool. */
export function proxyHeaders(scope: Scope, context: Context): Part | undefined {
  const { draft } = context
  const set = new Map<string, Part>()
  const removed = new Set<string>()
  const identity = identityHeaders(scope, context)
  for (const directive of scope.all('proxy_set_header')) {
    const [name = '', text = ''] = directive.args
    const lower = name.toLowerCase()
    const value = expand(text, context.variables)
    if (isOwnHeader(directive, value, context)) continue
    if (isPassedOn(lower, value) && !/^(forwarded|x-real-ip|x-forwarded-(host|port))$/.test(lower)) continue
    const fault = lower.startsWith('x-client-cert-')
      ? importsMessages.headerReserved({ name })
      : addHeader(set, name, text, context)
    if (lower.startsWith('x-client-cert-')) context.forwarding.push([directive, 'replaced'])
    const isIdentity = identity.get(lower)?.line === directive
    if (fault !== undefined && !isIdentity) draft.note('skipped', directive, fault)
    // Members trust a header that nginx sets, so the client's own must not reach them.
    if (
      !set.has(lower) &&
      !/^x-client-cert-(verified|subject|fingerprint)$/.test(lower) &&
      headerFault(name, undefined, 'request') === undefined
    )
      removed.add(lower)
  }
  const setsUpgrade = scope.all('proxy_set_header').some(({ args }) => args[0]?.toLowerCase() === 'upgrade')
  if (!setsUpgrade) removed.add('upgrade')
  const hidden = new Set<string>()
  for (const directive of scope.all('proxy_hide_header')) {
    const name = (directive.args[0] ?? '').toLowerCase()
    const fault = headerFault(name, undefined, 'response')
    if (fault === undefined) hidden.add(name)
    else draft.note('skipped', directive, fault)
  }
  for (const name of hiddenByDefault) hidden.add(name)
  for (const { args } of scope.all('proxy_pass_header')) hidden.delete((args[0] ?? '').toLowerCase())
  // A hidden header stays hidden at every status, so the new one is added to nothing.
  const setResponse = responseHeaders(scope, context, true).map((header) =>
    hidden.has(String(header['name']).toLowerCase()) ? { ...header, append: true } : header,
  )
  const removeRequest = [...removed].filter((name) => !set.has(name))
  return withoutEmptyLists({ setRequest: [...set.values()], removeRequest, setResponse, removeResponse: [...hidden] })
}

function withoutEmptyLists(part: Part): Part | undefined {
  const used = Object.entries(given(part)).filter(([, value]) => !Array.isArray(value) || value.length > 0)
  return used.length === 0 ? undefined : Object.fromEntries(used)
}

/** Sets the cookie flags that the words name. @returns false, and sets none, if a word is no flag */
function setCookieFlags(words: readonly string[], result: Part): boolean {
  const flags = words.map((word) => /^(no)?(secure|httponly)$|^samesite=(strict|lax|none)$/.exec(word.toLowerCase()))
  if (!flags.every((flag) => flag !== null)) return false
  for (const [, no, flag, sameSite] of flags) {
    if (sameSite !== undefined) result['cookieSameSite'] = sameSite
    else result[flag === 'secure' ? 'cookieSecure' : 'cookieHttpOnly'] = no === undefined
  }
  return true
}

/** Adds `proxy_cookie_flags` to a `rewriteResponse`. The first line that matches a cookie applies. */
function addCookieFlags(scope: Scope, result: Part, { draft }: Context): void {
  const named = new Map<string, Part>()
  for (const directive of scope.all('proxy_cookie_flags')) {
    const [cookie = '', ...words] = directive.args
    if (cookie === 'off' || (/^~\^?(\.[*+]\$?|\.)?$/.test(cookie) && setCookieFlags(words, result))) break
    const name = cookie.replace(/^~\^([\w-]+)\$$/, '$1')
    if (named.has(name.toLowerCase())) continue
    const flags = { ...result }
    if (/^[\w.-]{1,128}$/.test(name) && named.size < 16 && setCookieFlags(words, flags)) {
      const { cookieSecure: secure, cookieHttpOnly: httpOnly, cookieSameSite: sameSite } = flags
      named.set(name.toLowerCase(), given({ name, secure, httpOnly, sameSite }))
    } else draft.note('skipped', directive, nginxMessages.cookieFlagsLost())
  }
  result['cookieFlags'] = [...named.values()]
}

/** `rewriteResponse`, and rules for patterns. @param implied what `proxy_redirect default` replaces, if anything */
export function responseRewrites(scope: Scope, implied: readonly [string, string] | undefined, context: Context): Part {
  const rules: Part[] = []
  const lists = { location: [] as Part[], cookieDomain: [] as Part[], cookiePath: [] as Part[] }
  const result: Part = { ...lists }
  const skip = (directive: Directive): void =>
    context.draft.note('skipped', directive, nginxMessages.onlyFixedRewrites())
  const add = (list: Part[], from: string | undefined, to: string | undefined): boolean =>
    from !== undefined &&
    to !== undefined &&
    /^[ -}][ -~]*$/.test(from) &&
    /^[ -~]*$/.test(to) &&
    list.length < 16 &&
    list.push({ from, to }) > 0
  // nginx turns a rewritten path into an absolute URL.
  const addRedirect = ([from = '', to = '']: readonly string[]): boolean =>
    add(
      lists.location,
      locationTemplateOf(from, context),
      locationTemplateOf(to.startsWith('/') ? `$scheme://$http_host${to}` : to, context),
    )
  if (scope.last('proxy_redirect') === undefined && implied !== undefined) addRedirect(implied)
  for (const directive of scope.all('proxy_redirect')) {
    const args = directive.args[0] === 'default' ? implied : directive.args
    const [from = '', to = ''] = directive.args
    const regex = portable(from.replace(/^~\*/, '~(?i)').slice(1))
    const value = from[0] === '~' && !patternFault(regex) && templateOf(to, withOwnGroups(context, from))
    if (value) rules.push({ membersOnly: true, setHeader: { name: 'Location', regex, value }, next: 'stop' })
    else if (args !== undefined && args[0] !== 'off' && !addRedirect(args)) skip(directive)
  }
  for (const [name, list] of [
    ['proxy_cookie_domain', lists.cookieDomain],
    ['proxy_cookie_path', lists.cookiePath],
  ] as const) {
    for (const directive of scope.all(name)) {
      const [from = '', text = ''] = directive.args.map((arg) => expand(arg, context.variables))
      // `proxy_cookie_path / "/; Secure"` is the usual way to add flags.
      const [to = '', ...flags] = text.split(';').map((word) => word.trim())
      if (from === 'off') continue
      if (
        /\$/.test(from + text) ||
        from.includes(';') ||
        !setCookieFlags(flags, result) ||
        (from !== to && !add(list, from, to))
      )
        skip(directive)
    }
  }
  addCookieFlags(scope, result, context)
  return { rewriteResponse: withoutEmptyLists(result), responseRules: rules[0] && rules }
}
