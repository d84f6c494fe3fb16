/** The structure of `when`, `if` and `switch`. All functions throw `TclError`. */
import { parseExpression } from './expression.ts'
import { parseBody, parseList, parseScript } from './parse.ts'
import { literal, TclError, type Command, type Expression, type Word } from './tree.ts'

export interface Handler {
  readonly event: string
  /** The lowest runs first. */
  readonly priority: number
  readonly line: number
  readonly commands: readonly Command[]
}

interface Branch {
  /** Absent for `else`. */
  readonly condition?: Expression
  readonly commands: readonly Command[]
}

interface Switch {
  mode: 'exact' | 'glob' | 'regexp'
  nocase: boolean
  subject: Word
  cases: { patterns: string[]; isDefault: boolean; commands: readonly Command[] }[]
}

/** A `proc` has no effect until it is called. The others describe the rule. */
const declarations = new Set([
  'proc',
  'timing',
  'nodelete',
  'nowrite',
  'definition-signature',
  'definition-checksum',
  'verification-status',
  'app-service',
  'partition',
])

function priorityOf(text: string | undefined, line: number): number {
  if (!/^\d{1,4}$/.test(text ?? '')) throw new TclError('invalid priority', line)
  return Number(text)
}

/** The event handlers of an iRule, in the order of its text. */
export function parseRule(text: string, firstLine = 1): Handler[] {
  const handlers: Handler[] = []
  let defaultPriority = 500
  for (const { line, words } of parseScript(text, firstLine)) {
    const [name = '', event, ...options] = words.map(literal)
    if (declarations.has(name) && ![event, ...options].includes('when')) continue
    if (name === 'priority' && words.length === 2) {
      defaultPriority = priorityOf(event, line)
      continue
    }
    if (name !== 'when' || event === undefined || options.length % 2 === 0)
      throw new TclError('expected when EVENT { ... }', line)
    let priority = defaultPriority
    for (let i = 0; i < options.length - 1; i += 2) {
      if (options[i] === 'priority') priority = priorityOf(options[i + 1], line)
      else if (options[i] !== 'timing') throw new TclError('unknown option of when', line)
    }
    handlers.push({ event, priority, line, commands: parseBody(words.at(-1)!) })
  }
  return handlers
}

export function parseIf({ line, words }: Command): Branch[] {
  let at = 1
  const skip = (keyword: string): boolean => literal(words[at]) === keyword && ++at > 0
  const next = (): Word => {
    if (at >= words.length) throw new TclError('incomplete if', line)
    return words[at++]!
  }
  const branches: Branch[] = []
  do {
    const condition = parseExpression(next())
    skip('then')
    branches.push({ condition, commands: parseBody(next()) })
  } while (skip('elseif'))
  if (skip('else') || at < words.length) branches.push({ commands: parseBody(next()) })
  if (at < words.length) throw new TclError('extra words after else', line)
  return branches
}

export function parseSwitch({ line, words }: Command): Switch {
  let mode: Switch['mode'] = 'exact'
  let nocase = false
  let at = 1
  while (literal(words[at])?.startsWith('-') === true) {
    const option = literal(words[at++])!.slice(1)
    if (option === '-') break
    if (option === 'nocase') nocase = true
    else if (option === 'exact' || option === 'glob') mode = option
    else if (option === 'regexp' || option === 'regex') mode = 'regexp'
    else throw new TclError('unknown option of switch', line)
  }
  const [subject, ...rest] = words.slice(at)
  const list = rest.length === 1 ? parseList(rest[0]!, true) : rest
  if (subject === undefined || list.length === 0 || list.length % 2 === 1 || literal(list.at(-1)) === '-')
    throw new TclError('a pattern of switch has no body', line)
  const cases: Switch['cases'] = []
  let patterns: string[] = []
  for (let i = 0; i < list.length; i += 2) {
    const pattern = literal(list[i])
    if (pattern === undefined) throw new TclError('a pattern of switch is computed at run time', line)
    const isDefault = pattern === 'default' && i === list.length - 2
    if (!isDefault) patterns.push(pattern)
    if (literal(list[i + 1]) === '-') continue
    cases.push({ patterns, isDefault, commands: parseBody(list[i + 1]!) })
    patterns = []
  }
  return { mode, nocase, subject, cases }
}
