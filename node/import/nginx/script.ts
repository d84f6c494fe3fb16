/** The rewrite phase of nginx. Steps that select a response or settings become routes, and the others rules. Pure. */
import { same } from '../../config/values/same.ts'
import type { Part } from '../draft/draft.ts'
import type { Entry, RouteMatch } from '../draft/route-match.ts'
import { sourceFault, withFilter, withInspection } from './access.ts'
import { withOwnGroups } from './captures.ts'
import { conditionOf, fileTestOf } from './conditions.ts'
import { always, expand, notCombinable, within } from './context.ts'
import { geoOf } from './countries.ts'
import { withResponseHeaders } from './headers.ts'
import { descendants, passOf, type Directive } from './lines.ts'
import { RuleList } from './rules.ts'
import { lock, lockedName } from './scope.ts'
import { changesTarget, hasSettings, replyOf, rewriteOf, skipCondition, stepsOf, withVariable } from './steps.ts'
import type { State } from './steps.ts'
import { readsTarget } from './variables.ts'

/** The entries for the requests that a block neither redirects nor responds to. */
type Finish = (state: State) => Entry[]

const maxSteps = 1000
const hasPath = ({ pass }: State): boolean => /^\w+:\/\/(?!unix:[^:]*:?$)[^/$]*\/[^$]*$/.test(pass?.args[0] ?? '')

/** The steps of a server. If they need rules, those go to `context.serverRules`. */
export function runServer(block: readonly Directive[] | undefined, start: State, finish: Finish): Entry[] {
  const { context, scope } = start
  const all = stepsOf(block)
  const filters = all.map((step) => (sourceFault(scope, context) === undefined ? geoOf(step, context) : undefined))
  const steps = all.filter((_, at) => filters[at] === undefined)
  const state = { ...start, testsFiles: steps.some((step) => fileTestOf(step, context)?.isFixed === false) }
  // Routes are tested again after the rewrite of a location, but nginx runs these steps once.
  const needsRule = (step: Directive): boolean =>
    changesTarget(step) ||
    (step.name === 'if' && stepsOf(step.block).some(({ name }) => name === 'set' || name === 'break')) ||
    (context.site!.reroutes && (/^(rewrite|set)$/.test(step.name) || readsTarget([step], context)))
  if (!descendants(steps).some(needsRule)) return runScript(all, state, finish)
  const list = new RuleList(steps, state)
  if (list.locked !== undefined) return list.locked
  context.serverRules.push(...list.rules)
  const entries = [...list.replies, ...(list.isOpen ? finish(list.state) : always({ respond: { status: 404 } }))]
  return filters.reduce<Entry[]>(
    (own, geo, at) => (geo ? withFilter(own, 'geo', geo, all[at]!, context) : own),
    entries,
  )
}

export function runScript(steps: readonly Directive[], state: State, finish: Finish): Entry[] {
  const [step, ...rest] = steps
  if (step === undefined || step.name === 'break') return finish(state)
  const { context } = state
  context.budget.left -= 20 + steps.length / 10
  if (steps.length > maxSteps || context.budget.left < 0) return lock(context.draft, step, notCombinable)
  if (step.name === 'return') return replyOf(step, state)
  if (state.arrival !== undefined && beginsRules(steps, state)) return withRules(steps, state, finish)
  if (step.name === 'if') return conditional(step, rest, state, finish)
  if (step.name === 'rewrite') return rewrite(step, rest, state, finish)
  return runScript(rest, withVariable(state, step, expand(step.args[1] ?? '', context.variables)), finish)
}

/** Whether later steps of a location work on the result of the first. */
function beginsRules(steps: readonly Directive[], { context, scope, pass }: State): boolean {
  const [step, following] = steps as [Directive, Directive?]
  if (step.name === 'set') return changesTarget(step)
  if (step.name === 'rewrite') {
    const continues = step.args[2] === undefined && following !== undefined && following.name !== 'break'
    return changesTarget(step) && (continues || step.args[1] === '$request_uri')
  }
  // The pool, the directory and the guards of a route are settled before its rules run.
  const selectsRoute =
    scope.guards.length + scope.all('limit_req').length > 0 ||
    [pass, scope.last('root')].some((line) => line?.args[0]?.includes('$')) ||
    descendants(steps).some((one) => hasSettings(one) || one.name === 'rewrite' || fileTestOf(one, context))
  return !selectsRoute && stepsOf(step.block).at(-1)?.name === 'set'
}

function withRules(steps: readonly Directive[], before: State, finish: Finish): Entry[] {
  const { context, scope, arrival } = before
  if (arrival!.rewrite !== undefined) return lock(context.draft, steps[0]!, notCombinable)
  const testsFiles = before.testsFiles || steps.some((step) => fileTestOf(step, context)?.isFixed === false)
  const { rules, isOpen, locked, state } = new RuleList(steps, { ...before, testsFiles })
  if (locked !== undefined) return locked
  const rewrites = rules.some((rule) => 'setPath' in rule)
  // `break` would skip the rule for the path of `proxy_pass`.
  if (rewrites && hasPath(state) && rules.some(({ stop }) => stop)) return lock(context.draft, steps[0]!, notCombinable)
  const entries = isOpen
    ? finish({ ...state, arrival: { ...arrival, hasRules: rewrites } })
    : withInspection(scope, always(withResponseHeaders({}, scope, state.context)), context)
  return entries.map(({ action, ...entry }) => ({
    ...entry,
    action: entry.base.startsWith(lockedName)
      ? action
      : { ...action, rules: rules.concat((action['rules'] ?? []) as Part[]) },
  }))
}

/** `then` for the requests that match, before the entries of the other requests. */
function inFront(match: RouteMatch, then: Entry[], otherwise: () => Entry[], step: Directive, state: State): Entry[] {
  const entries = within(match, then, step, state.context)
  return same(entries.at(-1)?.match, {}) ? entries : [...entries, ...otherwise()]
}

function conditional(step: Directive, rest: readonly Directive[], state: State, finish: Finish): Entry[] {
  const { context, scope, file } = state
  const follow = (holds: boolean, more: Partial<State> = {}): Entry[] => {
    if (!holds) return runScript(rest, { ...state, ...more }, finish)
    const inside = { ...state, ...more, scope: scope.inner(step.block), pass: passOf(step.block) ?? state.pass }
    return runScript([...stepsOf(step.block), ...rest], inside, finish)
  }
  const test = fileTestOf(step, context)
  if (test?.isRequested && state.arrival !== undefined) {
    const { kind, isNegated } = test
    if (file?.kind === kind || file?.kind === (file?.exists ? 'f' : 'e')) return follow(file.exists !== isNegated)
    if (file === undefined && scope.last('try_files') === undefined) {
      const missing = follow(isNegated, { testsFiles: true, file: { kind, exists: false } })
      const found = follow(!isNegated, { file: { kind, exists: true, step, missing } })
      if (found.every(({ base }) => /^(files|deny|locked)/.test(base)) || same(found, missing)) return found
    }
  }
  const geo = sourceFault(scope, context) === undefined ? geoOf(step, context) : undefined
  if (geo !== undefined) return withFilter(follow(false), 'geo', geo, step, context)
  const condition = conditionOf(step, context)
  if ('code' in condition) {
    const skipped = skipCondition(step, condition, state)
    return Array.isArray(skipped) ? skipped : runScript(rest, skipped, finish)
  }
  const { match, matched, unmatched } = condition
  const testsFiles = state.testsFiles || test?.isFixed === false
  const otherwise = (): Entry[] => follow(false, { context: unmatched, testsFiles })
  if (match === 'never') return otherwise()
  // Requests that none of these rewrites matches need no copy of the later routes.
  const leaves = step.block?.every((one) => one.name === 'rewrite' && (!changesTarget(one) || one.args[2] === 'last'))
  const inside = { ...state, context: matched, testsFiles }
  return inFront(
    match,
    leaves ? runScript(step.block!, inside, () => []) : follow(true, inside),
    otherwise,
    step,
    state,
  )
}

/** A rewrite that ends the steps for the paths that it matches. */
function rewrite(step: Directive, rest: readonly Directive[], state: State, finish: Finish): Entry[] {
  const { context, arrival, scope } = state
  const { match, matched, regex, target, flag } = rewriteOf(step, state)
  const otherwise = (): Entry[] => runScript(rest, { ...state, context: withOwnGroups(context, '') }, finish)
  const where = (then: Entry[]): Entry[] =>
    [regex, `${regex}$`].includes(arrival?.regex ?? '') ? then : inFront(match, then, otherwise, step, state)
  if (arrival?.rewrite !== undefined || arrival?.hasRules) return lock(context.draft, step, notCombinable)
  if (typeof target !== 'string') return where(target)
  if (flag === 'break' || (flag === '' && rest.length > 0)) {
    // Header values see the result of rules, but not that of `rewrite`.
    const then = readsTarget(
      scope.lines.filter(({ name }) => /_(header|pass)$/.test(name)),
      context,
    )
      ? withRules([{ ...step, args: [...step.args.slice(0, 2), 'break'] }], state, finish)
      : finish({
          ...state,
          context: { ...matched, isRewritten: true },
          arrival: { ...arrival, rewrite: { regex, target } },
        })
    // Other paths stay as they are, so one route is enough if nothing else would happen to them.
    return rest.length === 0 && !hasPath(state) ? then : where(then)
  }
  // nginx does not merge slashes again, so the request leaves its location. Selecting the route again would loop.
  if (/^\^?\(\.[*+]\)\$?$/.test(regex) && target === '/$1')
    return withInspection(scope, state.withDoubledSlash?.(context) ?? lock(context.draft, step, notCombinable), context)
  const rules = context.site!.carried.size === 0 ? [] : new RuleList([], { ...state, context: matched }).rules
  if (context.site!.hasInternal) rules.push({ setVariable: { name: 'is-internal', value: '1' } })
  const action = { rewrite: { regex, target, decodeSlashes: true, last: true }, ...(rules.length > 0 && { rules }) }
  return where(withInspection(scope, always(action, 'rewrite'), context))
}
