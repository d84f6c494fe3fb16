/** Locations of an nginx server as entries, in the order in which nginx chooses among them. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { patternFault } from '../draft/draft.ts'
import { withAccess } from './access.ts'
import { passEntries, type Arrival } from './actions.ts'
import { always, missingFile, notCombinable, reachable, within, type Context } from './context.ts'
import { reportBlock } from './directives.ts'
import { withResponseHeaders } from './headers.ts'
import { descendants, passOf, type Directive } from './lines.ts'
import { encodedPath, intersect, pathPattern, widened } from './patterns.ts'
import { lock, lockedName, type Scope } from './scope.ts'
import { runScript, type State } from './script.ts'
import { ignoringCase, type Entry, type RouteMatch } from '../draft/route-match.ts'

interface Location {
  readonly directive: Directive
  readonly modifier: string
  readonly path: string
  readonly scope: Scope
  readonly match: RouteMatch
  /** For its requests, without its own path rule. */
  readonly entries: readonly Entry[]
  /** The regex locations that nginx tries when this is the longest prefix. */
  readonly regexes: readonly Location[]
}

interface Server {
  readonly state: State
  readonly named: ReadonlyMap<string, Directive>
}

const tooLarge = nginxMessages.tooLarge()
const listenerSettings = /^(keepalive_timeout|client_header_timeout|client_body_timeout)$/
const maxInternalRedirects = 3
/** In steps of the budget, which then covers about 10,000 locations. */
const locationCost = 40
/** A listener has no more routes. */
const maxLocations = 1024

const find = (block: readonly Directive[] | undefined, name: string): Directive | undefined =>
  block?.find((one) => one.name === name)
const isRegex = ({ modifier }: { readonly modifier: string }): boolean => modifier.startsWith('~')

/** nginx also accepts a modifier without a space behind it. */
export function headOf({ args }: Directive): { readonly modifier: string; readonly path: string } {
  const [, modifier = '', path = ''] = args.length > 1 ? ['', ...args] : /^(=|~\*?|\^~|)([^]*)$/.exec(args[0] ?? '')!
  return { modifier, path }
}

/** What a server does with its requests, without the rule for its names. */
export function serverEntries(server: Directive, scope: Scope, context: Context): Entry[] {
  const all = descendants(server.block)
  context.budget.left -= all.length + scope.size
  if (context.budget.left < 0 || all.filter(({ name }) => name === 'location').length > maxLocations) {
    return lock(context.draft, server, tooLarge)
  }
  const locations = (server.block ?? []).filter(({ name }) => name === 'location')
  const named = new Map(locations.filter(({ args }) => args[0]?.startsWith('@')).map((one) => [one.args[0]!, one]))
  // A rewrite from a location with its own `allow` can lead to one that inherits a `deny`.
  const inheritsDeny = scope.all('allow').some(({ name }) => name === 'deny')
  const hasRestrictions = locations.some(
    (location) =>
      mayRefuse(location, scope) || (inheritsDeny && descendants(location.block).some(({ name }) => name === 'allow')),
  )
  const known = new Map<string, Entry[]>()
  const site = { scope, locations: locations.map((directive) => ({ directive, ...headOf(directive) })) }
  const start: State = { scope, context: { ...context, site }, arrival: undefined, pass: undefined, hasRestrictions }
  const entries = runScript(server.block, start, (state) => {
    const key = JSON.stringify([...state.context.variables])
    if (!known.has(key)) known.set(key, locationEntries(server, { state: { ...state, scope }, named }))
    return known.get(key)!
  })
  if (known.size === 0) {
    for (const location of locations) {
      context.draft.note('needless', location, nginxMessages.locationsUnreachable())
    }
  }
  return entries
}

/** Whether a block has anything that can refuse a request. */
function mayRefuse(block: Directive, outer: Scope): boolean {
  const all = descendants(block.block)
  const refuses = ({ name, args }: Directive): boolean =>
    /^(deny|internal|if|limit_req|limit_conn)$/.test(name) || (name === 'return' && Number(args[0]) >= 400)
  return all.some(refuses) || outer.inner(all).guards.length > 0
}

function locationEntries(block: Directive, server: Server): Entry[] {
  const { scope, context } = server.state
  const { fixed, regexes } = readLocations(block, scope, [], server)
  const exact = fixed.filter(({ modifier }) => modifier === '=')
  const prefixes = fixed.filter(({ modifier }) => modifier !== '=').toSorted((a, b) => b.path.length - a.path.length)
  // A prefix goes before the server's regex locations if other ones apply to it, or to a prefix around it.
  const special = prefixes.filter(
    (one) => one.regexes.length !== regexes.length || one.regexes.some((regex, at) => regex !== regexes[at]),
  )
  const early = new Set(prefixes.filter(({ path }) => special.some((one) => path.startsWith(one.path))))
  const own = (location: Location): Entry[] => entriesOf(location, context)
  return reachable([
    ...exact.flatMap(own),
    ...slashRedirects(fixed, context),
    ...[...early].flatMap((one) => [...one.regexes.flatMap((regex) => regexWithin(one, regex, context)), ...own(one)]),
    ...regexes.flatMap(own),
    ...prefixes.filter((one) => !early.has(one)).flatMap(own),
    ...(prefixes.some(({ path }) => path === '/')
      ? []
      : withAccess(scope, always({ respond: { status: 404 } }, missingFile), context)),
  ])
}

/** nginx redirects `/app` to a proxied location `/app/`, unless a location `/app` exists. */
function slashRedirects(fixed: readonly Location[], context: Context): Entry[] {
  const paths = new Set(fixed.map(({ path }) => path))
  return fixed
    .filter(
      ({ path, directive }) => /^\/.*[^/]\/$/.test(path) && !paths.has(path.slice(0, -1)) && passOf(directive.block),
    )
    .map(({ path, scope }) => ({
      match: { pathsExact: [encodedPath(path.slice(0, -1))] },
      action: withResponseHeaders({ redirect: { status: 301, path: encodedPath(path) } }, scope, context),
      base: `${path}-slash`,
    }))
}

function entriesOf({ directive, match, path, entries }: Location, context: Context): Entry[] {
  const label = /[a-z0-9]/i.test(path) ? path : 'root'
  return within(match, entries, directive, context).map((entry) => ({
    origin: () => [directive, ...descendants(directive.block)],
    ...entry,
    base: `${entry.base}-${label}`,
  }))
}

/** The entries of a regex location for the paths under a prefix. */
function regexWithin(prefix: Location, regex: Location, context: Context): Entry[] {
  const match = intersect(prefix.match, regex.match)
  if (match === 'never') return []
  if (match !== undefined) return entriesOf({ ...regex, match }, context)
  return within(prefix.match, lock(context.draft, regex.directive, notCombinable), regex.directive, context)
}

/** Reads the locations in a block. Nested exact and prefix locations are part of `fixed`. */
function readLocations(
  block: Directive,
  outer: Scope,
  outerRegexes: readonly Location[],
  server: Server,
): { fixed: Location[]; regexes: Location[] } {
  const heads = (block.block ?? [])
    .filter(({ name, args }) => name === 'location' && args[0]?.startsWith('@') !== true)
    .map((directive) => ({ directive, ...headOf(directive), scope: outer.inner(directive.block) }))
  const regexes = heads.filter(isRegex).flatMap((head) => readRegex(head, server))
  const fixed = heads
    .filter((head) => !isRegex(head))
    .flatMap((head): Location[] => {
      const { directive, modifier, path, scope } = head
      if (!path.startsWith('/') || !['', '=', '^~'].includes(modifier)) {
        reportBlock(directive, server.state.context.draft, nginxMessages.locationNeverMatches())
        return []
      }
      const around = modifier === '^~' ? outerRegexes : [...regexes, ...outerRegexes]
      const nested = readLocations(directive, scope, around, server)
      const match =
        modifier === '=' ? { pathsExact: [encodedPath(path)] } : path === '/' ? {} : { prefixes: [encodedPath(path)] }
      const entries = handle(directive, scope, { prefix: path }, server, 0)
      // nginx picks the longest prefix among these siblings first, and only then looks inside it.
      const longer = heads.filter((one) => !isRegex(one) && one.modifier !== '=' && one.path.length > path.length)
      const reached = nested.fixed.filter((inner) => !longer.some((one) => inner.path.startsWith(one.path)))
      return [...reached, { ...head, match, entries, regexes: [...nested.regexes, ...around] }]
    })
  return { fixed, regexes }
}

function readRegex(head: Pick<Location, 'directive' | 'modifier' | 'path' | 'scope'>, server: Server): Location[] {
  const { directive, modifier, path, scope } = head
  const { context } = server.state
  const regex = modifier === '~*' ? ignoringCase(pathPattern(path)) : pathPattern(path)
  const fault = patternFault(regex)
  if (fault !== undefined) {
    // Its requests must not fall through to a location that nginx never chooses for them.
    const wide = widened(regex)
    const entries = lock(context.draft, directive, fault)
    return [{ ...head, match: wide === undefined ? {} : { pathRegex: wide }, entries, regexes: [] }]
  }
  const own = {
    ...head,
    match: { pathRegex: regex },
    entries: handle(directive, scope, { regex }, server, 0),
    regexes: [],
  }
  const nested = readLocations(directive, scope, [], server)
  return [
    {
      ...own,
      entries: [
        ...[...nested.fixed, ...nested.regexes].flatMap((inner) => regexWithin(own, inner, context)),
        ...own.entries,
      ],
    },
  ]
}

/** What one location does with the requests that reach it. @param redirects the number of internal redirects so far */
function handle(location: Directive, scope: Scope, arrival: Arrival, server: Server, redirects: number): Entry[] {
  const { context } = server.state
  const { draft } = context
  const { block = [] } = location
  context.budget.left -= locationCost + block.length + scope.size
  if (context.budget.left < 0) return lock(draft, location, tooLarge)
  const pass = passOf(block)
  for (const directive of block) {
    if (listenerSettings.test(directive.name)) {
      draft.note('skipped', directive, nginxMessages.listenerSetting())
    }
    if (directive.name === 'access_log') {
      draft.note('differs', directive, nginxMessages.listenerAccessLog())
    }
  }
  const internal = scope.last('internal')
  if (internal !== undefined && redirects === 0) {
    const path = headOf(location).path
    const isSubrequest = (context.site?.locations ?? [])
      .flatMap(({ directive }) => descendants(directive.block))
      .concat(server.state.scope.guards, scope.all('auth_jwt_key_request'))
      .some(({ name, args }) => /^auth_(request|jwt_key_request)$/.test(name) && args[0] === path)
    if (!isSubrequest) draft.note('differs', internal, nginxMessages.noAccelRedirect())
    if (pass === undefined || isSubrequest) return always({ respond: { status: 404 } }, 'internal')
    lock(draft, internal, nginxMessages.noInternalRedirects())
    return always({ respond: { status: 404 } }, lockedName)
  }
  const start: State = { ...server.state, scope, arrival, pass }
  const usual = runScript(block, start, (state) =>
    withAccess(state.scope, content(location, state, server, redirects), state.context),
  )
  const limit = find(block, 'limit_except')
  if (limit === undefined) return usual
  // For the other methods nginx uses the inner block in place of the location, and keeps only its proxy_pass.
  const inner = scope.inner(limit.block)
  const others = { ...start, scope: inner, pass: passOf(limit.block) ?? pass }
  const listed = limit.args.map((method) => method.toUpperCase())
  const methods = [...new Set(listed.includes('GET') ? [...listed, 'HEAD'] : listed)]
  if (methods.length === 0) return lock(draft, limit, nginxMessages.unsupportedCondition())
  return [
    ...within({ methods }, usual, limit, context),
    ...withAccess(inner, content({ ...location, block: [] }, others, server, redirects), context),
  ]
}

/** The content phase. No file exists, so `try_files` ends at its last argument. */
function content(
  location: Directive,
  { scope, context, arrival, pass }: State,
  server: Server,
  redirects: number,
): Entry[] {
  const { draft } = context
  const tryFiles = find(location.block, 'try_files')
  if (tryFiles === undefined && pass !== undefined) return passEntries(pass, scope, arrival ?? {}, context)
  const source = tryFiles ?? scope.all('error_page').find(({ args }) => args.includes('404') && args.includes('='))
  const last = source?.args.at(-1) ?? ''
  const target = server.named.get(last)
  if (source !== undefined && target !== undefined && redirects < maxInternalRedirects) {
    draft.note('differs', source, nginxMessages.filesFallBack({ location: last }))
    const inner = { ...server, state: { ...server.state, context } }
    const rewrite = arrival?.rewrite === undefined ? {} : { rewrite: arrival.rewrite }
    return handle(target, server.state.scope.inner(target.block), rewrite, inner, redirects + 1)
  }
  if (tryFiles !== undefined) draft.note('skipped', tryFiles, nginxMessages.noFiles())
  const isRefused = scope.all('allow')[0]?.name === 'deny' && scope.all('allow')[0]!.args[0] === 'all'
  if (!isRefused) draft.note('skipped', location, nginxMessages.locationWithoutAction())
  return always({ respond: { status: /^=[45]\d\d$/.test(last) ? Number(last.slice(1)) : 404 } }, missingFile)
}
