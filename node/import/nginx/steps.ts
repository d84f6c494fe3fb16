/** Reads single steps of nginx's rewrite phase: `if`, `set`, `rewrite`, `return` and `break`. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Message } from '../../../messages/message.ts'
import { patternFault } from '../draft/draft.ts'
import type { Entry, RouteMatch } from '../draft/route-match.ts'
import { withInspection } from './access.ts'
import { redirectEntries, returnEntries, type Arrival } from './actions.ts'
import { withCaptures, withOwnGroups } from './captures.ts'
import { expand, type Context } from './context.ts'
import { isGuard, isHandler, reportBlock } from './directives.ts'
import { descendants, type Directive } from './lines.ts'
import { decodedPath, matches, pathPattern, widened } from './patterns.ts'
import { lock, type Scope } from './scope.ts'
import { urlTemplateOf } from './variables.ts'

/** The state of a request after the directives so far. */
export interface State {
  readonly scope: Scope
  readonly context: Context
  /** Undefined at the level of the server. */
  readonly arrival: Arrival | undefined
  /** The `proxy_pass` or `grpc_pass` that applies; an `if` can have its own. */
  readonly pass: Directive | undefined
  /** An `if` has been decided as if the requested file did not exist, so the file must not be served. */
  readonly testsFiles?: boolean | undefined
  /** The outcome of a file test that is being followed. `missing`: the entries of the other outcome. */
  readonly file?: { kind: string; exists: boolean; step?: Directive; missing?: Entry[] } | undefined
  /** The entries after `rewrite (.*) /$1 last`; undefined: they are not known. */
  readonly withDoubledSlash?: (context: Context) => Entry[] | undefined
}

export const stepsOf = (block: readonly Directive[] = []): Directive[] =>
  block.filter(({ name }) => /^(if|set|rewrite|return|break)$/.test(name))

/** Whether an `if` has directives such as `proxy_pass` or `add_header`, which need a route of their own. */
export const hasSettings = ({ block = [] }: Directive): boolean => stepsOf(block).length < block.length

/** Whether a step changes the path or the query, and does not redirect the client. */
export function changesTarget({ name, args: [first = '', target = '', flag = ''] }: Directive): boolean {
  if (name === 'set') return first.toLowerCase() === '$args'
  return name === 'rewrite' && !/^(https?:\/\/|\$scheme)/.test(target) && !/^(redirect|permanent)$/.test(flag)
}

/** Whether the steps of a location can send a request to another one. */
export function reroutes({ block }: Directive): boolean {
  return descendants(stepsOf(block)).some((step, at, steps) => {
    const [, target, flag = target === '$request_uri' ? 'break' : steps[at + 1]?.name] = step.args
    return step.name === 'rewrite' && changesTarget(step) && flag !== 'break'
  })
}

/** The variable of a `set`. */
export function assignedName(set: Directive, { draft }: Context): string {
  const name = (set.args[0] ?? '').slice(1).toLowerCase()
  if (name === 'limit_rate') draft.note('skipped', set, importsMessages.unsupported({ what: `$${name}` }))
  return name
}

/** @param value expanded */
export function withVariable({ context, ...state }: State, set: Directive, value: string): State {
  const variables = new Map(context.variables).set(
    assignedName(set, context),
    value.length > 2048 ? '${unknown}' : value,
  )
  return { ...state, context: { ...context, variables } }
}

/** The entries of a `return`. A redirect gives nothing away, whatever an untranslated rule would have done first. */
export function replyOf(step: Directive, { scope, context }: State): Entry[] {
  const entries = returnEntries(step, scope, context)
  return 'respond' in entries[0]!.action ? withInspection(scope, entries, context) : entries
}

/** Reports an `if` whose condition is not supported. @returns the state after it, or a lock if it may be a guard */
export function skipCondition(step: Directive, why: Message, state: State): State | Entry[] {
  const { block = [] } = step
  const isHarmless = (inner: Directive): boolean =>
    /^(set|add_header|access_log|gzip)$/.test(inner.name)
      ? !changesTarget(inner)
      : !isGuard(inner) && !isHandler(inner) && inner.name !== 'root'
  reportBlock(step, state.context.draft, why)
  if (!block.every(isHarmless)) return lock(state.context.draft, step, why)
  return stepsOf(block).reduce((before, set) => withVariable(before, set, '${unknown}'), state)
}

interface Rewrite {
  readonly regex: string
  readonly flag: string
  /** The requests that it applies to, and their variables. */
  readonly match: RouteMatch
  readonly matched: Context
  /** The new target as a template, or the entries of a redirect or a lock. */
  readonly target: string | Entry[]
}

export function rewriteOf(step: Directive, { scope, context, arrival }: State): Rewrite {
  const [written = '', text = '', flag = ''] = step.args
  const regex = pathPattern(written)
  const fault = patternFault(regex)
  const pathRegex = fault === undefined ? regex : (widened(regex) ?? '^')
  const matchesAll = /^\^?\/?(\(?\.[*+]\)?\$?)?$/.test(pathRegex) && matches(pathRegex, '/')
  const matched = withCaptures(context, written, decodedPath, regex)
  const found = { regex, flag, matched, match: matchesAll ? {} : { pathRegex } }
  // Without the rewrite, clients would reach paths of the member that nginx never asks for.
  const refused = (why: Message): Rewrite => ({ ...found, target: lock(context.draft, step, why) })
  const keepsQuery = !text.endsWith('?')
  if (fault !== undefined) return refused(fault)
  if (!changesTarget(step)) {
    // The whole path goes along: `^(.*)$ https://host$1`, `^/(.*)$ https://host/$1`.
    const kept = /^\^?\(\/?\.\*\)\$?$/.test(regex) ? '$1' : /^\^?\/\(\.\*\)\$?$/.test(regex) ? '/$1' : undefined
    const bare = text.replace(/\?$/, '')
    const url = expand(kept && bare.endsWith(kept) ? `${bare.slice(0, -kept.length)}$uri` : bare, matched.variables)
    const status = flag === 'permanent' ? 301 : 302
    return { ...found, target: redirectEntries(url, status, step, scope, matched, keepsQuery) }
  }
  if (context.site!.checksUri && (arrival === undefined || (flag !== 'break' && context.site!.reroutes)))
    return refused(nginxMessages.rewriteMayBypass())
  const own = withOwnGroups(context, written)
  const url = expand(text, own.variables).replace(/(\?.*)\?$/, '$1')
  const target = urlTemplateOf(url, own, keepsQuery && url.includes('?')) ?? ''
  return /^[/$]/.test(target) ? { ...found, target } : refused(nginxMessages.unsupportedRewrite())
}
