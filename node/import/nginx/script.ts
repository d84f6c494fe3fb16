/** The rewrite phase of nginx (`if`, `set`, `rewrite`, `return`, `break`), run for all requests at once. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import type { Message } from '../../../messages/message.ts'
import { patternFault } from '../draft/draft.ts'
import { sourceFault, withFilter, withInspection } from './access.ts'
import { isReplacement, redirectEntries, returnEntries, type Arrival } from './actions.ts'
import { conditionOf } from './conditions.ts'
import { expand, notCombinable, reachable, type Context } from './context.ts'
import { geoOf } from './countries.ts'
import { isGuard, reportBlock } from './directives.ts'
import { passOf, type Directive } from './lines.ts'
import { matches, pathPattern, wholePath, widened } from './patterns.ts'
import { lock, type Scope } from './scope.ts'
import { inFront, type Branch, type Entry } from '../draft/route-match.ts'

/** What the directives so far have made of a request. */
export interface State {
  readonly scope: Scope
  readonly context: Context
  /** Undefined at the level of the server. */
  readonly arrival: Arrival | undefined
  /** The `proxy_pass` or `grpc_pass` that applies; an `if` can have its own. */
  readonly pass: Directive | undefined
  /** Some location of the server refuses requests, so a rewritten path might be refused there. */
  readonly hasRestrictions: boolean
}

type Finish = (state: State) => Entry[]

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
  if (step.name === 'rewrite') return rewrite(step, state, rest.length === 0, next, finish)
  if (setsQuery(step)) return lock(context.draft, step, importsMessages.unsupported({ what: 'set $args' }))
  if (step.name === 'set') return next(withVariable(state, step, expand(step.args[1] ?? '', context.variables)))
  const entries = returnEntries(step, scope, context)
  // A redirect gives nothing away, whatever an untranslated rule would have done first.
  if (entries[0]!.action['respond'] === undefined) return entries
  return withInspection(scope, entries, context)
}

/** A new query can take away what a client must not ask for. */
function setsQuery({ name, args }: Directive): boolean {
  return name === 'set' && args[0]?.toLowerCase() === '$args'
}

function withVariable(state: State, set: Directive, value: string): State {
  const name = (set.args[0] ?? '').slice(1).toLowerCase()
  if (name === 'limit_rate') state.context.draft.note('skipped', set, importsMessages.unsupported({ what: `$${name}` }))
  // Groups belong to the pattern that matched last, which need not be that of the location.
  const variables = new Map(state.context.variables).set(
    name,
    value.length > 2048 || /\$\{\d\}/.test(value) ? '${unknown}' : value,
  )
  return { ...state, context: { ...state.context, variables } }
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
  let entries: Entry[] | undefined = otherwise
  for (const one of branches.toReversed()) {
    context.budget.left -= (one.except.length + 1) * entries.length
    entries = context.budget.left < 0 ? undefined : inFront([one], then, entries, context.secure)
    if (entries !== undefined) entries = reachable(entries)
    if (entries === undefined || entries.length > maxEntries) return lock(context.draft, source, notCombinable)
  }
  return entries
}

function conditional(
  step: Directive,
  state: State,
  next: (state: State, first?: readonly Directive[]) => Entry[],
): Entry[] {
  const { context } = state
  const body = step.block ?? []
  const geo = sourceFault(state.scope, context) === undefined ? geoOf(step, context) : undefined
  if (geo !== undefined) return withFilter(next(state), 'geo', geo, step, context)
  const condition = conditionOf(step, context)
  if (typeof condition !== 'boolean' && !Array.isArray(condition)) {
    const isHarmless = (inner: Directive): boolean =>
      /^(set|add_header|access_log|gzip)$/.test(inner.name) ? !setsQuery(inner) : !isGuard(inner)
    reportBlock(step, context.draft, condition)
    if (!body.every(isHarmless)) return lock(context.draft, step, condition)
    return next(
      body.filter(({ name }) => name === 'set').reduce((before, set) => withVariable(before, set, '${unknown}'), state),
    )
  }
  if (condition === false) return next(state)
  const pass = passOf(body) ?? state.pass
  const then = next({ ...state, scope: state.scope.inner(body), pass }, stepsOf(body))
  if (condition === true) return then
  return branch(condition, then, next(state), step, state)
}

function matchesAll(pattern: string): boolean {
  return /^\^?\/?(\(?\.[*+]\)?\$?)?$/.test(pattern) && matches(pattern, '/')
}

function rewrite(step: Directive, state: State, isLast: boolean, next: Finish, finish: Finish): Entry[] {
  const { context, arrival, scope } = state
  const { draft } = context
  const [written = '', text = '', flag = ''] = step.args
  const regex = pathPattern(written)
  const target = expand(text, context.variables)
  const where = (pattern: string | undefined, then: Entry[]): Entry[] => {
    if (pattern === undefined || matchesAll(pattern)) return then
    return branch([{ match: { pathRegex: pattern }, except: [] }], then, next(state), step, state)
  }
  const refuse = (pattern: string | undefined, why: Message): Entry[] => where(pattern, lock(draft, step, why))
  const fault = patternFault(regex) ?? patternFault(wholePath(regex))
  if (fault !== undefined) return refuse(widened(regex), fault)
  if (/^https?:\/\//.test(target) || flag === 'redirect' || flag === 'permanent') {
    // The whole path goes along: `^(.*)$ https://host$1`, `^/(.*)$ https://host/$1`.
    const kept = /^\^?\(\/?\.\*\)\$?$/.test(regex) ? '${1}' : /^\^?\/\(\.\*\)\$?$/.test(regex) ? '/${1}' : undefined
    const bare = target.replace(/\?$/, '')
    const url = kept !== undefined && bare.endsWith(kept) ? `${bare.slice(0, -kept.length)}\${uri}` : bare
    return where(regex, redirectEntries(url, flag === 'permanent' ? 301 : 302, step, scope, context, bare === target))
  }
  const replacement = target.replace(/\$\{(\d)\}/g, '$$$1')
  const isTranslatable = arrival !== undefined && arrival.rewrite === undefined && isReplacement(replacement)
  if (state.hasRestrictions && (flag !== 'break' || arrival === undefined)) {
    return refuse(regex, nginxMessages.rewriteMayBypass())
  }
  // Without the rewrite, clients would reach paths of the member that nginx never asks for.
  if (!isTranslatable) return refuse(regex, nginxMessages.unsupportedRewrite())
  if (flag !== 'break') draft.note('differs', step, nginxMessages.noNewLocationSearch())
  const rewritten = { ...state, arrival: { ...arrival, rewrite: { regex: wholePath(regex), replacement } } }
  const then = flag === '' ? next(rewritten) : finish(rewritten)
  // Haechi's rewrite leaves other paths alone, so one route is enough if nothing else would happen to them.
  return isLast && !/^\w+:\/\/[^/]*\//.test(state.pass?.args[0] ?? '') ? then : where(regex, then)
}
