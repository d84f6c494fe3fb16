/** Tcl words as templates, and Tcl expressions as conditions. All functions throw `Untranslatable`. */
import { f5RulesMessages } from '../../../../messages/en/f5Rules.ts'
import { constantOf, escapeDollars } from '../../draft/templates.ts'
import type { Source } from '../../draft/draft.ts'
import { literal as escapeRegex } from '../../draft/route-match.ts'
import type { Context, Virtual } from '../file/context.ts'
import type { F5Object } from '../file/objects.ts'
import { literal, type Command, type Expression, type Word } from '../tcl/tree.ts'
import { cidrOf, dataGroupOf } from './data-groups.ts'
import { headerVariable, not, Untranslatable, type Condition, type Test } from './program.ts'

interface Value {
  readonly template: string
  /** It went through `string tolower`. */
  readonly isLowered?: boolean
}

export interface Scope {
  readonly event: string
  /** The iRule or policy. */
  readonly owner: F5Object
  readonly variables: Map<string, Value>
  readonly virtual: Virtual
  readonly context: Context
}

const requestVariables = new Map([
  ['HTTP::host', '${http_host}'],
  ['HTTP::uri', '${request_uri}'],
  ['HTTP::path', '${path}'],
  ['HTTP::query', '${query}'],
  ['HTTP::method', '${method}'],
  ['TCP::local_port', '${port}'],
])
const operators = new Map<string | undefined, Test['operator']>([
  ['eq', 'exact'],
  ['equals', 'exact'],
  ['==', 'exact'],
  ['starts_with', 'prefix'],
  ['ends_with', 'suffix'],
  ['contains', 'contains'],
])
const subcommands = /^(names|count|values?|exists|at|lws|sanitize|is_\w+|insert\w*|remove|replace)$/

/** The text is the owner's heading, because a line of Tcl can hold a secret. */
export function sourceAt({ text, file }: Source, line: number): Source {
  return { line, text, ...(file !== undefined && { file }) }
}

export function refuse({ line, words }: Command, { owner }: Scope): never {
  throw new Untranslatable(sourceAt(owner, line), literal(words[0]) ?? 'eval')
}

/** @param parent the command that has the word */
export function readValue(word: Word | undefined, parent: Command, scope: Scope): Value {
  const values = (word ?? refuse(parent, scope)).parts.map((part): Value => {
    if (part.kind === 'text') return { template: escapeDollars(part.text) }
    if (part.kind === 'command')
      return part.commands.length === 1 ? resultOf(part.commands[0]!, scope) : refuse(parent, scope)
    return (part.index === undefined ? scope.variables.get(part.name) : undefined) ?? refuse(parent, scope)
  })
  if (values.length === 1) return values[0]!
  const length = values.reduce((sum, { template }) => sum + template.length, 0)
  if (length > 16_384 || values.some(({ isLowered }) => isLowered)) refuse(parent, scope)
  return { template: values.map(({ template }) => template).join('') }
}

export function readTemplate(word: Word | undefined, parent: Command, scope: Scope): string {
  const { template, isLowered } = readValue(word, parent, scope)
  return isLowered === true ? refuse(parent, scope) : template
}

export function readConstant(word: Word | undefined, parent: Command, scope: Scope): string {
  return constantOf(readTemplate(word, parent, scope)) ?? refuse(parent, scope)
}

function resultOf(command: Command, scope: Scope): Value {
  const { words } = command
  const [name = '', ...args] = words.map(literal)
  if (
    /^IP::(client|remote)_addr$/.test(name) &&
    args.length === 0 &&
    scope.event !== 'HTTP_RESPONSE' &&
    scope.virtual.routeDomain === 0
  )
    return { template: '${client_ip}' }
  if (scope.event !== 'HTTP_REQUEST') refuse(command, scope)
  if (args.length === 0) return { template: requestVariables.get(name) ?? refuse(command, scope) }
  if (name === 'string' && args[0] === 'tolower' && args.length === 2)
    return { ...readValue(words[2], command, scope), isLowered: true }
  if (name === 'getfield' && args.slice(1).join(' ') === ': 1') {
    const value = readValue(words[1], command, scope)
    if (value.template === '${http_host}') return { ...value, template: '${host}' }
  }
  const field = args.at(-1) ?? ''
  if (args.length === (args[0] === 'value' ? 2 : 1) && /^[\w.-]{1,128}$/.test(field) && !subcommands.test(field)) {
    if (name === 'HTTP::header') return { template: headerVariable(field) }
    if (name === 'HTTP::cookie') return { template: `\${cookie.${field}}` }
  }
  return refuse(command, scope)
}

/** A lowered subject never matches a value with a capital. */
export function compare({ template, isLowered }: Value, operator: Test['operator'], values: readonly string[]): Test {
  return {
    kind: 'test',
    subject: template,
    operator,
    values: isLowered === true ? values.filter((value) => !/[A-Z]/.test(value)) : values,
    ignoreCase: isLowered,
  }
}

export function matchGlobs(subject: Value, patterns: readonly string[], parent: Command, scope: Scope): Condition {
  if (patterns.some((pattern) => /[[\\]/.test(pattern))) refuse(parent, scope)
  const groups = Map.groupBy(patterns.map(readGlob), ([operator]) => operator)
  return {
    kind: 'or',
    operands: [...groups].map(([operator, list]) =>
      compare(
        subject,
        operator,
        list.map(([, value]) => value),
      ),
    ),
  }
}

function readGlob(pattern: string): [Test['operator'], string] {
  const [, before, text, after] = /^(\*?)([^*?]*)(\*?)$/.exec(pattern) ?? []
  if (text === undefined) return ['regex', `^${escapeRegex(pattern).replaceAll('\\*', '.*').replaceAll('\\?', '.')}$`]
  if (before === '') return [after === '' ? 'exact' : 'prefix', text]
  return [after === '' ? 'suffix' : 'contains', text]
}

export function readCondition(expression: Expression, parent: Command, scope: Scope): Condition {
  if (expression.kind === 'unary' && expression.operator === '!')
    return not(readCondition(expression.operand, parent, scope))
  if (expression.kind === 'word') {
    const [part, ...more] = expression.word.parts
    if (part?.kind === 'command' && part.commands.length === 1 && more.length === 0)
      return readPredicate(part.commands[0]!, scope)
  }
  if (expression.kind !== 'binary') return refuse(parent, scope)
  const { operator, left, right } = expression
  if (operator === '&&' || operator === '||')
    return {
      kind: operator === '&&' ? 'and' : 'or',
      operands: [left, right].map((side) => readCondition(side, parent, scope)),
    }
  if (operator === 'ne' || operator === '!=')
    return not(readCondition({ ...expression, operator: operator === 'ne' ? 'eq' : '==' }, parent, scope))
  if (left.kind !== 'word' || right.kind !== 'word') return refuse(parent, scope)
  const subject = readValue(left.word, parent, scope)
  const value = readConstant(right.word, parent, scope)
  // Tcl compares numbers by value: 1 equals 01.
  if (operator === '==' && value !== '' && !Number.isNaN(Number(value))) refuse(parent, scope)
  if (operator === 'matches_glob') return matchGlobs(subject, [value], parent, scope)
  return compare(subject, operators.get(operator) ?? refuse(parent, scope), [value])
}

function readPredicate(command: Command, scope: Scope): Condition {
  const words = command.words.filter((word, i) => i !== 2 || literal(word) !== '--')
  const [name, first, second = ''] = words.map(literal)
  if (
    name === 'HTTP::header' &&
    first === 'exists' &&
    words.length === 3 &&
    /^[\w.-]+$/.test(second) &&
    scope.event === 'HTTP_REQUEST'
  )
    return { kind: 'test', subject: headerVariable(second), operator: 'header', values: [second] }
  if (name === 'IP::addr' && words.length === 4 && operators.get(second) === 'exact') {
    const sides = [words[1], words[3]].map((word) => readTemplate(word, command, scope))
    const client = sides.findIndex((side) => /^\$\{client_ip\}(\/[\d.]+)?$/.test(side))
    const network = client < 0 ? undefined : cidrOf(sides[1 - client]! + sides[client]!.replace('${client_ip}', ''))
    return compare({ template: '${client_ip}' }, 'network', [network ?? refuse(command, scope)])
  }
  const isClass = name === 'class' && first === 'match' && words.length === 5
  if (!isClass && !(name === 'matchclass' && words.length === 4)) refuse(command, scope)
  const subject = readValue(words.at(-3), command, scope)
  const operator = operators.get(literal(words.at(-2))) ?? refuse(command, scope)
  const groupName = readConstant(words.at(-1), command, scope)
  const group = dataGroupOf(groupName, scope.owner, scope.context)
  if (group === undefined)
    throw new Untranslatable(
      sourceAt(scope.owner, command.line),
      f5RulesMessages.missing({ type: 'ltm data-group', name: groupName }),
    )
  if (
    group.type === 'integer' ||
    (group.type === 'ip' && (subject.template !== '${client_ip}' || subject.isLowered === true || operator !== 'exact'))
  )
    refuse(command, scope)
  return {
    ...compare(
      subject,
      group.type === 'ip' ? 'network' : operator,
      group.records.map(({ key }) => key),
    ),
    group: group.name,
  }
}
