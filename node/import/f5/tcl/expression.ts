/** Parses expressions by expr(n), with the operators that iRules add. */
import { Scanner } from './parse.ts'
import type { Expression, Word } from './tree.ts'

/** From the weakest binding to the strongest. */
const levels = [
  /\|\||or\b/y,
  /&&|and\b/y,
  /\|(?!\|)/y,
  /\^/y,
  /&(?!&)/y,
  /==|!=|(?:eq|ne|equals|contains|starts_with|ends_with|matches_glob|matches_regex)\b/y,
  /[<>]=?/y,
  /<<|>>/y,
  /[+-]/y,
  /[*/%]/y,
]
const aliases: Record<string, string> = { or: '||', and: '&&', not: '!', equals: 'eq' }
const space = /(?:\s|\\\n)*/y
const constant = /0x[\da-f]+|(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?|(?:true|false|yes|no|on|off)\b/iy
/** Bounds recursion: each operator in a chain adds a level to the tree. */
const maxOperators = 256

/** @throws TclError */
export function parseExpression(word: Word): Expression {
  const scanner = Scanner.of(word)
  let operators = 0

  function take(pattern: RegExp): string | undefined {
    scanner.take(space)
    return scanner.take(pattern)
  }

  function expect(pattern: RegExp): string {
    return take(pattern) ?? scanner.fail('invalid expression')
  }

  function conditional(): Expression {
    const condition = binary(0)
    if (take(/\?/y) === undefined) return condition
    const ifTrue = scanner.nested(conditional)
    expect(/:/y)
    return { kind: 'conditional', condition, ifTrue, ifFalse: scanner.nested(conditional) }
  }

  function binary(level: number): Expression {
    const pattern = levels[level]
    if (pattern === undefined) return operand()
    let left = binary(level + 1)
    for (let found = take(pattern); found !== undefined; found = take(pattern)) {
      if (++operators > maxOperators) scanner.fail(`more than ${maxOperators} operators`)
      left = { kind: 'binary', operator: aliases[found] ?? found, left, right: binary(level + 1) }
    }
    return left
  }

  function operand(): Expression {
    const unary = take(/[-+~!]|not\b/y)
    if (unary !== undefined)
      return { kind: 'unary', operator: aliases[unary] ?? unary, operand: scanner.nested(operand) }
    if (take(/\(/y) !== undefined) {
      const inner = scanner.nested(conditional)
      expect(/\)/y)
      return inner
    }
    const { line } = scanner
    if (scanner.peek() === '"' || scanner.peek() === '{') return { kind: 'word', word: scanner.word('') }
    const text = take(constant)
    const part = text === undefined ? scanner.substitution() : { kind: 'text' as const, text }
    if (part !== undefined) return { kind: 'word', word: { line, parts: [part] } }
    const name = expect(/[a-z]\w*/y)
    expect(/\(/y)
    const operands: Expression[] = []
    while (take(/\)/y) === undefined) {
      if (operands.length > 0) expect(/,/y)
      operands.push(scanner.nested(conditional))
    }
    return { kind: 'call', name, operands }
  }

  const expression = scanner.nested(conditional)
  expect(/$/y)
  return expression
}
