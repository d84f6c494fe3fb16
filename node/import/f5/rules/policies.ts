/** A local traffic policy as statements (tmsh reference, `ltm policy`). Throws `Untranslatable` and `TclError`. */
import { f5RulesMessages } from '../../../../messages/en/f5Rules.ts'
import { escapeDollars } from '../../draft/templates.ts'
import { entryOf, listOf, shortName, valueOf, type Entry } from '../file/objects.ts'
import { parseScript } from '../tcl/parse.ts'
import { editHeader, redirectTo, rewriteTo } from './actions.ts'
import { readPolicyCondition } from './policy-conditions.ts'
import { PolicyWords } from './policy-words.ts'
import { Untranslatable, type Action, type Block, type Branch } from './program.ts'
import { readTemplate, type Scope } from './tcl-values.ts'

const policyKeys = [
  'rules',
  'strategy',
  'controls',
  'requires',
  'status',
  'last-modified',
  'draft-copy',
  'published-copy',
  'partition',
  'legacy',
]
const ruleKeys = ['conditions', 'actions', 'ordinal']

function checkKeys(entries: readonly Entry[], known: readonly string[]): void {
  for (const entry of entries) {
    if (entry.key === 'description' || entry.key === 'app-service') {
      if (entry.entries === undefined) continue
    } else if (known.includes(entry.key) && entry.words.length <= (entry.entries === undefined ? 1 : 0)) continue
    throw new Untranslatable(entry, entry.key)
  }
}

const numbered = (rule: Entry, key: string): Entry[] =>
  (entryOf(rule, key)?.entries ?? []).toSorted((a, b) => Number(a.key) - Number(b.key))

function ordinalOf(rule: Entry): number {
  const ordinal = Number(valueOf(rule, 'ordinal') ?? 0)
  if (!Number.isInteger(ordinal)) throw new Untranslatable(rule, 'ordinal')
  return ordinal
}

/** The number of conditions counts first, and then the length of their values. */
function specificityOf(rule: Entry): number {
  return numbered(rule, 'conditions').reduce(
    (sum, condition) => sum + 1e6 + listOf(condition, 'values').reduce((most, { length }) => Math.max(most, length), 0),
    0,
  )
}

export function readPolicy(scope: Scope): Block {
  const { owner, context } = scope
  checkKeys(owner.entries, policyKeys)
  const named = valueOf(owner, 'strategy') ?? 'first-match'
  const strategy = valueOf(context.config.find('ltm policy-strategy', named, owner), 'strategy') ?? shortName(named)
  if (!/^(first|best|all)-match$/.test(strategy))
    throw new Untranslatable(owner, f5RulesMessages.missing({ type: 'ltm policy-strategy', name: named }))
  const rules = (entryOf(owner, 'rules')?.entries ?? []).toSorted((a, b) => ordinalOf(a) - ordinalOf(b))
  // A rule that is decided when the connection opens matches before those that wait for the request.
  const isEarly = (rule: Entry): boolean =>
    specificityOf(rule) > 0 &&
    numbered(rule, 'conditions').every((entry) => new PolicyWords(entry, false).take('client-accepted'))
  if (strategy === 'best-match') rules.sort((a, b) => specificityOf(b) - specificityOf(a))
  const overtaking = rules.find((rule, i) => i > 0 && isEarly(rule) && !isEarly(rules[i - 1]!))
  if (overtaking !== undefined && strategy !== 'all-match') throw new Untranslatable(overtaking, 'client-accepted')
  const branches = rules.map((rule) => readRule(rule, scope))
  if (strategy === 'best-match' && rules.filter((rule) => specificityOf(rule) > 0).length > 1) {
    if (branches.some(({ body }, i) => specificityOf(rules[i]!) > 0 && body.some(({ kind }) => kind === 'drop')))
      throw new Untranslatable(owner, f5RulesMessages.bestMatchGuard())
    context.note('differs', owner, f5RulesMessages.bestMatch())
  }
  const choices = strategy === 'all-match' ? branches.map((branch) => [branch]) : [branches]
  return choices.map((list) => ({ kind: 'choice', branches: list, source: owner, label: shortName(owner.name) }))
}

function readRule(rule: Entry, scope: Scope): Branch {
  checkKeys(rule.entries ?? [], ruleKeys)
  return {
    condition: {
      kind: 'and',
      operands: numbered(rule, 'conditions').map((entry) => readPolicyCondition(entry, scope)),
    },
    body: numbered(rule, 'actions').map((source) => {
      const words = new PolicyWords(source, true)
      const action = readAction(words, source.line, scope) ?? words.refuse()
      words.finish()
      return { ...action, source, label: rule.key }
    }),
  }
}

function readAction(words: PolicyWords, line: number, scope: Scope): Action | undefined {
  const expand = (text: string | undefined): string => {
    if (text === undefined) return words.refuse()
    if (!text.startsWith('tcl:')) return escapeDollars(text)
    const [command, ...more] = parseScript(`tcl: "${text.slice(4)}"`, line)
    return command?.words.length === 2 && more.length === 0
      ? readTemplate(command.words[1], command, scope)
      : words.refuse('tcl:')
  }
  words.take('request')
  if (words.take('forward', 'shutdown')) {
    words.take('client-accepted')
    if (words.take('reset', 'connection')) return { kind: 'drop' }
    words.take('select')
    const name = words.value('pool') ?? words.refuse()
    return { kind: 'pool', name: scope.context.config.find('ltm pool', name, scope.owner)?.name ?? name }
  }
  if (words.take('http-reply'))
    return (
      words.take('redirect') && redirectTo(expand(words.value('location')), Number(words.value('code') ?? 0) || 302)
    )
  if (words.take('http-host')) return words.take('replace') && rewriteTo('host', expand(words.value('value')))
  if (words.take('http-uri')) {
    const path = words.value('path')
    return words.take('replace') && rewriteTo(path === undefined ? 'uri' : 'path', expand(path ?? words.value('value')))
  }
  if (words.take('log')) {
    for (const word of ['write', 'message', 'facility', 'priority', 'response', 'client-accepted']) words.take(word)
    return { kind: 'log' }
  }
  const target = words.take('http-header', 'http-referer') ?? words.refuse()
  const side = words.take('response') ?? 'request'
  const verb = words.take('insert', 'replace', 'remove') ?? words.refuse()
  const name = target === 'http-referer' ? 'Referer' : (words.value('name') ?? '')
  const value = verb === 'remove' ? '' : expand(words.value('value'))
  return side === 'response' && value.includes('${')
    ? undefined
    : editHeader({ side, verb, name, value }, scope.virtual.protocol)
}
