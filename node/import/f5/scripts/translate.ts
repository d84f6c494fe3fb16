/** Translates the iRules of one virtual server into one script, because they share variables and priorities. */
import { irulesMessages } from '../../../../messages/en/irules.ts'
import { scriptLimits } from '../../../features/script-generators.ts'
import { parseRule, type Handler } from '../tcl/structure.ts'
import { TclError } from '../tcl/tree.ts'
import { block, quote } from './values/code.ts'
import { finalPoolSelection, poolTables } from './commands/pools.ts'
import { helpersFor } from './library/library.ts'
import { Scope, type Finding, type Site } from './values/scope.ts'
import { BodyTranslator } from './statements.ts'

interface Rule {
  readonly name: string
  readonly text: string
  /** Where its text begins in the file. */
  readonly line: number
}

interface Translation {
  /** Absent if there are problems, or if the rules do nothing. */
  readonly source?: string
  /** Any of these must lock the virtual server. */
  readonly problems: readonly Finding[]
  readonly differences: readonly Finding[]
}

interface HandlerFunction {
  readonly event: string
  readonly name: string
  readonly text: string
}

/** In the order in which they run. */
const events = ['RULE_INIT', 'CLIENT_ACCEPTED', 'CLIENTSSL_HANDSHAKE', 'HTTP_REQUEST', 'HTTP_RESPONSE']
/** Twice what a BIG-IP accepts. */
const maxRuleLength = 131_072

/** @param rules in the order of the virtual server's list */
export function translateRules(rules: readonly Rule[], site: Site): Translation {
  const scope = new Scope(site)
  scope.selectsPoolLast =
    site.poolVariant !== undefined && rules.some(({ text }) => /SSL::disable|persist\s+add/.test(text))
  scope.triesSpellings = [/HTTP::(uri|path|query)/, /\b(drop|discard|reject|HTTP::(respond|redirect))\b/].every(
    (words) => rules.some(({ text }) => words.test(text)),
  )
  const functions = rules
    .flatMap((rule) => handlersOf(rule, scope).map((handler) => ({ rule: rule.name, handler })))
    .toSorted(
      ({ handler: a }, { handler: b }) => events.indexOf(a.event) - events.indexOf(b.event) || a.priority - b.priority,
    )
    .flatMap(({ rule, handler }, i) => functionOf(rule, handler, i + 1, scope) ?? [])
  scope.runDeferred()
  const { problems, differences } = scope
  if (problems.length > 0 || functions.every(({ event }) => event === 'RULE_INIT')) return { problems, differences }
  const source = sourceOf(functions, scope)
  if (problems.length > 0) return { problems, differences }
  if (source.length <= scriptLimits.sourceLength) return { source, problems, differences }
  scope.position = { rule: rules[0]!.name, line: rules[0]!.line, command: 'when' }
  scope.lock(irulesMessages.tooLong({ limit: scriptLimits.sourceLength }))
  return { problems, differences }
}

function handlersOf({ name, text, line }: Rule, scope: Scope): Handler[] {
  scope.position = { rule: name, line, command: 'when' }
  try {
    if (text.length <= maxRuleLength) return parseRule(text, line).filter(({ commands }) => commands.length > 0)
    scope.lock(irulesMessages.tooLong({ limit: scriptLimits.sourceLength }))
  } catch (error) {
    if (!(error instanceof TclError)) throw error
    scope.position = { ...scope.position, line: error.line }
    scope.lock(irulesMessages.syntax({ cause: error.message }))
  }
  return []
}

function functionOf(
  rule: string,
  { event, priority, line, commands }: Handler,
  number: number,
  scope: Scope,
): HandlerFunction | undefined {
  scope.position = { rule, line, command: `when ${event.replaceAll(/\W/g, '').slice(0, 60)}` }
  scope.event = event
  if (!events.includes(event) || (event === 'CLIENTSSL_HANDSHAKE' && !scope.site.tls))
    return void scope.lock(irulesMessages.unsupported())
  if (event.startsWith('CLIENT')) scope.differs(irulesMessages.perRequest())
  const name = event.toLowerCase().replace(/_(.)/, (_, letter: string) => letter.toUpperCase()) + number
  const comment = `// iRule ${quote(rule)}, line ${line}: when ${event}, priority ${priority}`
  return {
    event,
    name,
    text: `${comment}\nfunction ${name}(): void ${block(new BodyTranslator(scope).body(commands))}`,
  }
}

function sourceOf(functions: readonly HandlerFunction[], scope: Scope): string {
  const { disablesEvents, groups } = scope
  const calls = (wanted: string): string[] =>
    functions
      .filter(({ event }) => event === wanted)
      .map(({ event, name }) =>
        disablesEvents && event !== 'RULE_INIT' ? `if (!flow.disabled.${event}) ${name}()` : `${name}()`,
      )
  const handlers = functions.map(({ text }) => text).join('\n\n')
  const ifUsed = (store: string, line: string): string[] => (handlers.includes(store) ? [line] : [])
  const ifHandled = (event: string, ...lines: string[]): string[] => (calls(event).length > 0 ? lines : [])
  const ifTrying = (line: string): string[] => (scope.triesSpellings ? [line] : [])
  const trial = [
    ...ifUsed('vars', 'vars = newVariables()'),
    ...['CLIENT_ACCEPTED', 'CLIENTSSL_HANDSHAKE', 'HTTP_REQUEST'].flatMap(calls),
  ]
  const onRequest = [
    ...ifTrying(`const refusal = tryOtherSpellings(current, () => ${block(trial.join('\n'))})`),
    'request = current',
    'flow = { disabled: {} }',
    ...ifUsed('vars', 'vars = newVariables()'),
    ...ifHandled('HTTP_RESPONSE', 'request.state.flow = flow', ...ifUsed('vars', 'request.state.vars = vars')),
    ...ifHandled('CLIENT_ACCEPTED', ...calls('CLIENT_ACCEPTED'), 'if (flow.isRefused) return sendReply(request)'),
    ...calls('CLIENTSSL_HANDSHAKE'),
    ...calls('HTTP_REQUEST'),
    ...ifTrying('if (refusal !== undefined && !flow.isRefused && flow.reply === undefined) flow = refusal'),
    ...(scope.rewritesBody ? ["request.headers.delete('range')"] : []),
    ...finalPoolSelection(scope),
    'sendReply(request)',
  ]
  const onResponse = [
    'response = current',
    'request = original',
    'flow = request.state.flow as RuleFlow',
    ...ifUsed('vars', 'vars = request.state.vars as typeof vars'),
    ...calls('HTTP_RESPONSE'),
    ...(scope.rewritesBody ? ['rewriteBody()'] : []),
    'sendReply(response)',
  ]
  const state = [
    '// The current request. Handlers never wait, so no other request runs in between.',
    'let request: ProxyRequest',
    ...ifHandled('HTTP_RESPONSE', 'let response: ProxyResponse'),
    'let flow: RuleFlow',
    ...ifUsed('vars', 'let vars: Record<string, string>'),
  ]
  const main = [
    handlers,
    ...[...groups.values()].map(({ text }) => text),
    ...scope.declarations,
    ...poolTables(scope, handlers),
    ...['statics', 'globals'].flatMap((store) => ifUsed(store, `const ${store} = newVariables()`)),
    state.join('\n'),
    `export function onRequest(current: ProxyRequest): void ${block(onRequest.join('\n'))}`,
    ...ifHandled(
      'HTTP_RESPONSE',
      `export function onResponse(current: ProxyResponse, original: ProxyRequest): void ${block(onResponse.join('\n'))}`,
    ),
  ].join('\n\n')
  return `${[main, '// The Tcl and F5 commands that the rules use.', ...helpersFor(main), ...calls('RULE_INIT')].join('\n\n')}\n`
}
