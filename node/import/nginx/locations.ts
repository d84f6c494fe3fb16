/** Locations of an nginx server as entries, in the order in which nginx chooses among them. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { patternFault, type Part } from '../draft/draft.ts'
import { withAccess } from './access.ts'
import type { Arrival } from './actions.ts'
import { groupNames, withCaptures } from './captures.ts'
import { contentEntries } from './content.ts'
import { always, reachable, within, type Context } from './context.ts'
import { reportBlock } from './directives.ts'
import { withResponseHeaders } from './headers.ts'
import { descendants, headOf, nginxMs, passOf, type Directive } from './lines.ts'
import { decodedPath, encodedPath, intersect, isRegex, locate, pathPattern, widened } from './patterns.ts'
import { isSet } from './rules.ts'
import { lock, lockedName, type Scope } from './scope.ts'
import { runScript, runServer } from './script.ts'
import { changesTarget, reroutes, stepsOf, type State } from './steps.ts'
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
  readonly directive: Directive
  readonly state: State
}

const tooLarge = nginxMessages.tooLarge()
const listenerSettings = /^(keepalive_timeout|client_header_timeout|client_body_timeout)$/
const maxInternalRedirects = 3
/** In steps of the budget, which then covers about 10,000 locations. */
const locationCost = 40
/** The most routes of one listener. */
const maxLocations = 1024

/** What a server does with its requests, without the rule for its names. */
export function serverEntries(server: Directive, scope: Scope, context: Context): Entry[] {
  const all = descendants(server.block)
  context.budget.left -= all.length + scope.lines.length
  if (context.budget.left < 0 || all.filter(({ name }) => name === 'location').length > maxLocations) {
    return lock(context.draft, server, tooLarge)
  }
  const locations = (server.block ?? []).filter(({ name }) => name === 'location')
  const leaving = all.filter((one) => one.name === 'location' && reroutes(one))
  const site = {
    scope,
    lines: all,
    locations: locations.map((directive) => ({ directive, ...headOf(directive) })),
    rewrites: all.some(changesTarget),
    reroutes: leaving.length > 0,
    carried: new Set(leaving.flatMap((one) => [one, ...descendants(stepsOf(one.block))]).flatMap(namesOf)),
    hasInternal: all.some(({ name }) => name === 'internal'),
    checksUri: [...scope.guards, ...all].some(({ name }) => name === 'auth_request'),
  }
  // A variable of the file is empty until it is set.
  const assigned = all.filter(({ name }) => name === 'set').flatMap(namesOf)
  const unset = assigned.filter((name) => !context.tables.has(name) && !/^(args$|(arg|http|cookie)_)/.test(name))
  const initial = new Map([...unset.map((name) => [name, ''] as const), ...context.variables])
  const start: State = { scope, context: { ...context, site, variables: initial }, arrival: undefined, pass: undefined }
  let known: Entry[] | undefined
  const entries = runServer(server.block, start, (state) => {
    const variables = new Map(state.context.variables)
    for (const name of site.carried) variables.set(name, `\${listener__${name}}`)
    const inside = { ...state, scope, context: { ...state.context, variables } }
    return (known ??= locationEntries(server, { directive: server, state: inside }))
  })
  for (const location of known ? [] : locations)
    context.draft.note('needless', location, nginxMessages.locationsUnreachable())
  return entries
}

/** The variables that a line sets. */
function namesOf({ name, args }: Directive): string[] {
  return name === 'set'
    ? [(args[0] ?? '').slice(1).toLowerCase()]
    : groupNames(args.join(' ')).flatMap((one) => one ?? [])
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
    ...[...early].flatMap((one) => [
      ...within(one.match, one.regexes.flatMap(own), one.directive, context),
      ...own(one),
    ]),
    ...regexes.flatMap(own),
    ...prefixes.filter((one) => !early.has(one)).flatMap(own),
    ...(prefixes.some(({ path }) => path === '/')
      ? []
      : withAccess(scope, content(block, server.state, server, 0), context)),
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
  const inner = { ...server, state: { ...server.state, context: withCaptures(context, path, decodedPath, regex) } }
  const own = handle(directive, scope, { regex }, inner, 0)
  const { fixed, regexes } = readLocations(directive, scope, [], inner)
  const entries = [...[...fixed, ...regexes].flatMap((one) => entriesOf(one, context)), ...own]
  return [{ ...head, match: { pathRegex: regex }, entries, regexes: [] }]
}

/** Whether a client timeout repeats the value that its server has, or nginx's default. */
function hasServerValue({ name, args }: Directive, { state }: Server): boolean {
  return nginxMs(args[0]) === nginxMs(state.scope.value(name) ?? (name === 'keepalive_timeout' ? '75s' : '60s'))
}

/** What one location does with the requests that reach it. @param redirects the number of internal redirects so far */
function handle(location: Directive, scope: Scope, arrival: Arrival, server: Server, redirects: number): Entry[] {
  const { context } = server.state
  const { draft } = context
  const { block = [] } = location
  context.budget.left -= locationCost + block.length + scope.lines.length
  if (context.budget.left < 0) return lock(draft, location, tooLarge)
  const pass = passOf(block)
  for (const directive of block) {
    if (listenerSettings.test(directive.name) && !hasServerValue(directive, server)) {
      draft.note('skipped', directive, nginxMessages.listenerSetting())
    }
    if (directive.name === 'access_log') {
      draft.note('differs', directive, nginxMessages.listenerAccessLog())
    }
  }
  const internal = scope.last('internal')
  if (internal !== undefined && redirects === 0) {
    const path = headOf(location).path
    const { lines } = context.site!
    const notFound = always({ respond: { status: 404 } }, 'internal')
    if (
      lines.some(
        (line) => changesTarget(line) && line.args[2] !== 'break' && line.args[1]?.replace('$', '/').startsWith(path),
      )
    )
      return [
        ...within(isSet('is-internal', '1'), handle(location, scope, arrival, server, 1), internal, context),
        ...notFound,
      ]
    const isSubrequest = [...lines, ...server.state.scope.guards, ...scope.all('auth_jwt_key_request')].some(
      ({ name, args }) => /^auth_(request|jwt_key_request)$/.test(name) && args[0] === path,
    )
    if (!isSubrequest) draft.note('differs', internal, nginxMessages.noAccelRedirect())
    if (pass === undefined || isSubrequest) return notFound
    lock(draft, internal, nginxMessages.noInternalRedirects())
    return always({ respond: { status: 404 } }, lockedName)
  }
  const withDoubledSlash = (changed: Context): Entry[] | undefined =>
    doubledSlashEntries({ ...server, state: { ...server.state, context: changed } })
  const start: State = { ...server.state, scope, arrival, pass, withDoubledSlash }
  const usual = runScript(stepsOf(block), start, (state) =>
    withAccess(state.scope, content(location, state, server, redirects), state.context),
  )
  const limit = block.find(({ name }) => name === 'limit_except')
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

/** The entries for a path that begins with `//`, if only a plain, proxied `location /` can take it. */
function doubledSlashEntries(server: Server): Entry[] | undefined {
  const { scope, context } = server.state
  const [root, ...others] = (context.site?.locations ?? []).filter((one) =>
    isRegex(one)
      ? intersect({ prefixes: ['//'] }, { pathRegex: pathPattern(one.path) }) !== 'never'
      : one.path.startsWith('//') || (one.path === '/' && one.modifier !== '='),
  )
  if (root?.path !== '/' || others.length > 0) return undefined
  const { block = [] } = root.directive
  const hasRules = block.some(({ name }) => /^(if|rewrite|location|try_files)$/.test(name))
  if (hasRules || !/^\w+:\/\/[^/$]+\/?$/.test(passOf(block)?.args[0] ?? '')) return undefined
  return handle(root.directive, scope.inner(block), { prefix: '/' }, server, maxInternalRedirects).map((entry) => {
    const rewrite = {
      ...(entry.action['rewrite'] as Part | undefined),
      regex: '^/',
      replacement: '//',
      decodeSlashes: true,
    }
    return 'pool' in entry.action ? { ...entry, action: { ...entry.action, rewrite } } : entry
  })
}

function content(location: Directive, state: State, server: Server, redirects: number): Entry[] {
  const inner = { ...server, state: { ...server.state, context: state.context, testsFiles: state.testsFiles } }
  const file = state.file && { kind: 'f', exists: true }
  const redirect = (target: string): Entry[] | undefined => {
    const named = server.directive.block?.find(({ name, args }) => name === 'location' && args[0] === target)
    if (named === undefined || !target.startsWith('@'))
      return /^\/[^$]*$/.test(target) ? entriesAt(target, { ...inner, state: { ...inner.state, file } }) : undefined
    const { prefix: _prefix, regex: _regex, ...rewrite } = state.arrival ?? {}
    return handle(named, server.state.scope.inner(named.block), rewrite, inner, redirects + 1)
  }
  return contentEntries(location, state, redirects < maxInternalRedirects ? redirect : undefined)
}

/** What a server does after an internal redirect to a fixed path. The entries have no rule about the path. */
function entriesAt(uri: string, server: Server): Entry[] {
  const { scope, context } = server.state
  context.budget.left -= context.site?.locations.length ?? 0
  const chain = locate(uri, server.directive.block)
  const innermost = chain.reduce((outer, { block }) => outer.inner(block), scope)
  const location = chain.at(-1) ?? { ...server.directive, block: [] }
  const entries = handle(location, innermost, {}, server, maxInternalRedirects)
  return within({ pathsExact: [encodedPath(uri)] }, entries, location, context).map(
    ({ match: { pathsExact: _path, ...match }, ...entry }) => ({ ...entry, match }),
  )
}
