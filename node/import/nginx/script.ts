/** The rewrite phase of nginx (`if`, `set`, `rewrite`, `return`, `break`), run for all requests at once. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import type { Message } from '../../../messages/message.ts'
import { patternFault } from '../draft/draft.ts'
import { sourceFault, withFilter, withInspection } from './access.ts'
import { redirectEntries, returnEntries, type Arrival } from './actions.ts'
import { groupNames, withCaptures, withOwnGroups } from './captures.ts'
import { testedTemplateOf, urlTemplateOf } from './variables.ts'
import { conditionOf, wordsOf } from './conditions.ts'
import { always, expand, notCombinable, reachable, type Context } from './context.ts'
import { geoOf } from './countries.ts'
import { isGuard, isHandler, reportBlock } from './directives.ts'
import { fileTestOf, joinOutcomes, type FileTest } from './file-tests.ts'
import { passOf, type Directive } from './lines.ts'
import { encodedPath, intersect, matches, pathPattern, portable, widened } from './patterns.ts'
import { withoutRepeats } from './routes.ts'
import { lock, type Scope } from './scope.ts'
import { ignoringCase, inFront, type Branch, type Entry } from '../draft/route-match.ts'

/** The state of a request after the directives so far. */
export interface State {
  readonly scope: Scope
  readonly context: Context
  /** Undefined at the level of the server. */
  readonly arrival: Arrival | undefined
  /** The `proxy_pass` or `grpc_pass` that applies; an `if` can have its own. */
  readonly pass: Directive | undefined
  /** A rule of the server depends on something that is lost when the route is selected again. */
  readonly needsHistory: boolean
  /** An `if` has been decided as if the requested file did not exist, so the file must not be served. */
  readonly testsFiles?: boolean | undefined
  /** The outcome of a test of the requested file that is being followed. */
  readonly file?: { readonly kind: string; readonly exists: boolean } | undefined
  /** Internal redirects of a location. Each gives undefined if its entries are not known. */
  readonly redirects?: {
    readonly toFile: (path: string) => Entry[] | undefined
    readonly withDoubledSlash: (context: Context) => Entry[] | undefined
  }
}

type Finish = (state: State) => Entry[]
type Next = (state: State, first?: readonly Directive[]) => Entry[]

const stepNames = new Set(['if', 'set', 'rewrite', 'return', 'break'])
const maxSteps = 200
const maxEntries = 1024

const stepsOf = (block: readonly Directive[] | undefined): Directive[] =>
  (block ?? []).filter(({ name }) => stepNames.has(name))

/** @param finish the entries for the requests that the block neither redirects nor responds to */
export function runScript(block: readonly Directive[] | undefined, state: State, finish: Finish): Entry[] {
  return run(stepsOf(block), state, finish, 0)
}

function run(steps: readonly Directive[], state: State, finish: Finish, depth: number): Entry[] {
  const [step, ...rest] = steps
  if (step === undefined || step.name === 'break') return finish(state)
  const { context, scope } = state
  context.budget.left -= steps.length
  if (depth > maxSteps || context.budget.left < 0) return lock(context.draft, step, notCombinable)
  const next = (changed: State, first: readonly Directive[] = []): Entry[] =>
    run([...first, ...rest], changed, finish, depth + 1)
  if (step.name === 'if') return conditional(step, state, next)
  if (step.name === 'rewrite') return rewrite(step, state, rest, next, finish)
  if (setsQuery(step)) return lock(context.draft, step, importsMessages.unsupported({ what: 'set $args' }))
  if (step.name === 'set') return next(withVariable(state, step, expand(step.args[1] ?? '', context.variables)))
  const entries = returnEntries(step, scope, context)
  // A redirect gives nothing away, whatever an untranslated rule would have done first.
  if (entries[0]!.action['respond'] === undefined) return entries
  return withInspection(scope, entries, context)
}

/** Replacing the query can be a guard: it may remove parameters that clients must not send. */
function setsQuery({ name, args }: Directive): boolean {
  return name === 'set' && args[0]?.toLowerCase() === '$args'
}

function withVariable(state: State, set: Directive, value: string): State {
  const name = (set.args[0] ?? '').slice(1).toLowerCase()
  if (name === 'limit_rate') state.context.draft.note('skipped', set, importsMessages.unsupported({ what: `$${name}` }))
  const variables = new Map(state.context.variables).set(name, value.length > 2048 ? '${unknown}' : value)
  const needsHistory = state.needsHistory || state.arrival !== undefined
  return { ...state, needsHistory, context: { ...state.context, variables } }
}

function branch(
  branches: readonly Branch[],
  then: Entry[],
  otherwise: Entry[],
  source: Directive,
  { context, scope }: State,
): Entry[] {
  const rules = branches.flatMap(({ match, except }) => [match, ...except])
  const fault = rules.some(({ sources }) => sources !== undefined) ? sourceFault(scope, context) : undefined
  if (fault !== undefined) return lock(context.draft, source, fault)
  // An exception gets a copy of the later entries in any case.
  const own = branches.some(({ except }) => except.length > 0) ? then : withoutRepeats(then, otherwise, context)
  let entries: Entry[] | undefined = otherwise
  for (const one of branches.toReversed()) {
    context.budget.left -= (one.except.length + 1) * entries.length
    entries = context.budget.left < 0 ? undefined : inFront([one], own, entries, context.secure)
    if (entries !== undefined) entries = reachable(entries)
    if (entries === undefined || entries.length > maxEntries) return lock(context.draft, source, notCombinable)
  }
  return entries
}

/** The states in which the pattern of an `if` has matched, and has not. Both replace the numbered groups. */
function afterTest(step: Directive, state: State): [then: State, otherwise: State] {
  const [subject = '', operator = '', written = ''] = wordsOf(step)
  if (!operator.includes('~')) return [state, state]
  const template =
    groupNames(written).length === 0
      ? undefined
      : testedTemplateOf(subject, { ...state.context, testedValues: new Set() })
  const plain = template === '$path' ? pathPattern(written) : portable(written)
  const context = withCaptures(state.context, written, template, operator.endsWith('*') ? ignoringCase(plain) : plain)
  const [matched, failed] = [
    { ...state, context },
    { ...state, context: withOwnGroups(state.context, '') },
  ]
  return operator.startsWith('!') ? [failed, matched] : [matched, failed]
}

/** An `if` that tests a file. Where routes cannot follow both outcomes, the file is assumed not to exist. */
function fileConditional(step: Directive, test: FileTest, state: State, next: Next): Entry[] {
  const { context, scope, file, redirects } = state
  const { kind, subject, isNegated } = test
  const body = step.block ?? []
  const follow = (exists: boolean, more: Partial<State> = {}): Entry[] =>
    exists === isNegated
      ? next({ ...state, ...more })
      : next({ ...state, ...more, scope: scope.inner(body), pass: passOf(body) ?? state.pass }, stepsOf(body))
  const isSupported = subject === 'requested' && (kind === 'f' || kind === 'e')
  if (isSupported && file !== undefined && (file.kind === kind || file.kind === (file.exists ? 'f' : 'e')))
    return follow(file.exists)
  const splits = isSupported && file === undefined && redirects !== undefined
  const missing = follow(false, {
    testsFiles: state.testsFiles || subject !== 'fixed',
    file: splits ? { kind, exists: false } : file,
  })
  if (splits) {
    const found = follow(true, { file: { kind, exists: true } })
    const joined = joinOutcomes({ found, missing, entriesAt: redirects.toFile }, test, step, context)
    if (joined !== undefined) return joined
  }
  const refuses = body.some(({ name, args }) => name === 'return' && /^4\d\d$/.test(args[0] ?? ''))
  if (refuses && !isNegated) return lock(context.draft, step, nginxMessages.unsupportedCondition())
  context.draft.note('differs', step, subject === 'fixed' ? nginxMessages.flagFile() : nginxMessages.fileTestsFail())
  return missing
}

function conditional(step: Directive, state: State, next: Next): Entry[] {
  const test = fileTestOf(step, state.context)
  if (test !== undefined) return fileConditional(step, test, state, next)
  const { context } = state
  const body = step.block ?? []
  const geo = sourceFault(state.scope, context) === undefined ? geoOf(step, context) : undefined
  if (geo !== undefined) return withFilter(next(state), 'geo', geo, step, context)
  const condition = conditionOf(step, context)
  if (typeof condition !== 'boolean' && !Array.isArray(condition)) {
    const isHarmless = (inner: Directive): boolean =>
      /^(set|add_header|access_log|gzip)$/.test(inner.name)
        ? !setsQuery(inner)
        : !isGuard(inner) && !isHandler(inner) && inner.name !== 'root'
    reportBlock(step, context.draft, condition)
    if (!body.every(isHarmless)) return lock(context.draft, step, condition)
    return next(
      body.filter(({ name }) => name === 'set').reduce((before, set) => withVariable(before, set, '${unknown}'), state),
    )
  }
  const [inside, outside] = afterTest(step, state)
  if (condition === false) return next(outside)
  const pass = passOf(body) ?? state.pass
  const then = next({ ...inside, scope: state.scope.inner(body), pass }, stepsOf(body))
  if (condition === true) return then
  return branch(condition, then, next(outside), step, state)
}

function matchesAll(pattern: string): boolean {
  return /^\^?\/?(\(?\.[*+]\)?\$?)?$/.test(pattern) && matches(pattern, '/')
}

function rewrite(step: Directive, state: State, rest: readonly Directive[], next: Finish, finish: Finish): Entry[] {
  const { context, arrival, scope } = state
  const { draft } = context
  const [written = '', text = '', flag = ''] = step.args
  const regex = pathPattern(written)
  const matched = withCaptures(context, written, '$path', regex)
  const target = expand(text, matched.variables)
  const bare = target.replace(/\?$/, '')
  const where = (pattern: string | undefined, then: Entry[]): Entry[] => {
    if (pattern === undefined || matchesAll(pattern) || arrival?.regex === `${pattern}$`) return then
    const around =
      arrival?.regex === undefined ? { prefixes: [encodedPath(arrival?.prefix ?? '/')] } : { pathRegex: arrival.regex }
    // A route has one rule for the path, which the location may need.
    const fits = intersect(around, { pathRegex: pattern }) !== undefined
    if (!fits) context.testedValues.add('uri')
    const match = fits ? { pathRegex: pattern } : { values: [{ value: '$path', regex: pattern }] }
    return branch([{ match, except: [] }], then, next({ ...state, context: withOwnGroups(context, '') }), step, state)
  }
  const refuse = (pattern: string | undefined, why: Message): Entry[] => where(pattern, lock(draft, step, why))
  const fault = patternFault(regex)
  if (fault !== undefined) return refuse(widened(regex), fault)
  if (arrival?.rewrite !== undefined) return lock(draft, step, nginxMessages.unsupportedRewrite())
  if (/^https?:\/\//.test(target) || flag === 'redirect' || flag === 'permanent') {
    // The whole path goes along: `^(.*)$ https://host$1`, `^/(.*)$ https://host/$1`.
    const group = matched.variables.get('1')
    const kept = /^\^?\(\/?\.\*\)\$?$/.test(regex) ? group : /^\^?\/\(\.\*\)\$?$/.test(regex) ? `/${group}` : undefined
    const url = kept !== undefined && bare.endsWith(kept) ? `${bare.slice(0, -kept.length)}\${uri}` : bare
    return where(regex, redirectEntries(url, flag === 'permanent' ? 301 : 302, step, scope, matched, bare === target))
  }
  const own = withOwnGroups(context, written)
  const url = expand(text, own.variables).replace(/(\?.*)\?$/, '$1')
  const template = urlTemplateOf(url, own, bare === target && url.includes('?'))
  const stays = arrival !== undefined && (flag === 'break' || (flag === '' && rest[0]?.name === 'break'))
  // Without the rewrite, clients would reach paths of the member that nginx never asks for.
  if (template === undefined || !/^[/$]/.test(template)) return refuse(regex, nginxMessages.unsupportedRewrite())
  if (stays) {
    const then = finish({
      ...state,
      context: { ...matched, isRewritten: true },
      arrival: { ...arrival, rewrite: { regex, target: template } },
    })
    // Haechi's rewrite leaves other paths alone, so one route is enough if nothing else would happen to them.
    return rest.length === 0 && !/^\w+:\/\/[^/]*\//.test(state.pass?.args[0] ?? '') ? then : where(regex, then)
  }
  // nginx does not merge slashes again, so the request leaves its location. Selecting the route again would loop.
  if (flag === 'last' && arrival !== undefined && /^\^?\(\.[*+]\)\$?$/.test(regex) && text === '/$1') {
    const entries = state.redirects?.withDoubledSlash(context)
    return entries ? withInspection(scope, entries, context) : refuse(regex, nginxMessages.unsupportedRewrite())
  }
  if (state.needsHistory) return refuse(regex, nginxMessages.rewriteMayBypass())
  // The rules of the server run again for the new path; the remaining rules of a location do not.
  const isExpressible =
    arrival === undefined
      ? !matches(regex, bare.replace(/\$\{\w+\}/g, 'x').split('?')[0]!)
      : flag !== '' || rest.length === 0
  if (!isExpressible) return refuse(regex, nginxMessages.unsupportedRewrite())
  draft.note('differs', step, nginxMessages.routeSelectedAgain())
  return where(
    regex,
    withInspection(scope, always({ rewrite: { regex, target: template, last: true } }, 'rewrite'), context),
  )
}
