/** `use_backend` with an expression in the name. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import { constantOf } from '../draft/templates.ts'
import { given } from '../draft/draft.ts'
import { everything, literal, type RouteMatch } from '../draft/route-match.ts'
import { readParts } from './expressions.ts'
import { isFailure, readList, unsupported, type Proxy, type Rule, type Scope } from './model.ts'

/** The requests that go to a backend, or with `poolMap` to one of several backends that are treated like it. */
export interface Choice {
  readonly match: RouteMatch
  readonly name: string
  readonly poolMap?: string
}

/** Equal for backends that need the same route. */
function routeKeyOf({ section, rules, acls, pool, compression, errorPages, blockedBy }: Proxy): string {
  const edits = Object.values(rules).flatMap((list) => list.map(({ line }) => line.words.join(' ')))
  const isShared = (rule: string): boolean => /^http-\S+ (set|add|del)-header /.test(rule) && !rule.includes('be_name')
  if (!pool.hasMembers || blockedBy !== undefined || section.kind === 'listen' || !edits.every(isShared))
    return section.name
  const lines = [...compression, ...[...acls.values()].flat()].map(({ words }) => words)
  const timeouts = ['tunnel', 'server'].map((name) => pool.timeouts.get(name)?.ms)
  const pages = [...errorPages.values()].map(({ line }) => line.words)
  return JSON.stringify([timeouts, edits, lines, pages, pool.usesHttp2, pool.clientSources[0]])
}

/** The backends that the name of an HTTP rule can select, or why they are not known. */
export function choicesOf({ action: [format = ''], line }: Rule, scope: Scope): Choice[] | Message {
  const { draft, backends, budget } = scope
  const parts = readParts(format, scope, line)
  if (isFailure(parts)) return parts
  const value = parts.map(({ template }) => template).join('')
  const fixed = constantOf(value)
  if (fixed !== undefined) return backends.has(fixed) ? [{ match: everything, name: fixed }] : []
  const samples = parts.filter(({ template }) => constantOf(template) === undefined)
  const ignoresCase = samples.some(({ isLowered }) => isLowered)
  if (ignoresCase && samples.length > 1) return unsupported('lower')
  const [prefix = '', suffix = ''] = [parts[0]!, parts.at(-1)!].map(({ template }) => constantOf(template))
  const isOnlySample = value === prefix + samples[0]!.template + suffix
  const possible = isOnlySample && samples[0]!.values ? new Set(['', ...samples[0]!.values]) : undefined
  budget.steps -= backends.size
  if (budget.steps < 0) return haproxyMessages.tooManyRules()
  const names = [...backends.keys()].filter((name) => {
    const middle = name.slice(prefix.length, name.length - suffix.length)
    return (
      name === prefix + middle + suffix && possible?.has(middle) !== false && !(ignoresCase && /[A-Z]/.test(middle))
    )
  })
  return [...Map.groupBy(names, (name) => routeKeyOf(backends.get(name)!)).values()].map((group) => {
    const name = group[0]!
    const test = ignoresCase ? { regex: `(?i)^${literal(name)}$` } : { equals: name }
    if (group.length === 1) return { name, match: { values: [{ value, ...test }] } }
    const entries = group.map((exact) => ({ exact, value: draft.name('pool', exact) }))
    const poolMap = draft.map('pools', given({ key: value, ignoreCase: ignoresCase || undefined, entries }))
    return { name, poolMap, match: { values: [{ value: `\${map.${poolMap}}` }] } }
  })
}

/** A map of SNI names as one rule for each entry, because a passthrough listener has no maps. */
export function rulesBySni({ line, action: [name = ''] }: Rule, scope: Scope): Rule[] | Message {
  const form = /^%\[(req[._]ssl_sni(?:,lower)?),map(?:_(str|beg|end|dom|sub|reg))?\(([^,)]+)(?:,([^,)]+))?\)\]$/i
  const [, fetch, how = 'str', path = '', otherwise] = form.exec(name) ?? []
  if (fetch === undefined) return unsupported(name)
  if (scope.marks.changesAtRunTime(path)) return haproxyMessages.listChanges({ path })
  const lines = readList(scope.files, path)
  if (isFailure(lines)) return lines
  const pairs = lines.map((text) => text.split(/\s+/))
  if (otherwise?.includes('%') || pairs.some(([, backend]) => backend?.includes('%'))) return unsupported(name)
  // Prefixes are looked up in a tree, where the longest wins.
  if (how === 'beg') pairs.sort(([a], [b]) => b!.length - a!.length)
  const rules = pairs.map(([key = '', backend = '']) => ({
    line,
    action: [backend],
    condition: ['if', '{', fetch.toLowerCase(), '-m', how, '--', key, '}'],
  }))
  return otherwise === undefined ? rules : [...rules, { line, action: [otherwise], condition: [] }]
}
