/** Translates the expressions of `if`, `while` and `expr`. */
import type { Expression, Word } from '../../tcl/tree.ts'
import {
  asBoolean,
  asInteger,
  asString,
  compound,
  isInteger,
  operand,
  simple,
  stringOperand,
  unsupported,
  type Code,
} from './code.ts'
import { globTest, regularExpression } from './patterns.ts'

export const stringMethods: ReadonlyMap<string, string> = new Map([
  ['starts_with', 'startsWith'],
  ['ends_with', 'endsWith'],
  ['contains', 'includes'],
])
const comparisons: Record<string, string> = { '==': '===', '!=': '!==', '<': '<', '>': '>', '<=': '<=', '>=': '>=' }

const condition = (code: Code): string => operand(asBoolean(code))
const isFloat = (code: Code): boolean => code.type === 'float' || /^\d*\.\d+$/.test(code.constant ?? '')
const isNumber = (code: Code): boolean => isInteger(code) || isFloat(code)
const isNeverNumber = ({ constant }: Code): boolean => constant !== undefined && !/^\s*[-+.\d]/.test(constant)

function asNumber(code: Code): string {
  if (!isFloat(code)) return asInteger(code)
  return code.constant === undefined ? operand(code) : String(Number(code.constant))
}

export function translateExpression(tree: Expression, translateWord: (word: Word) => Code): Code {
  const translate = (inner: Expression): Code => translateExpression(inner, translateWord)
  if (tree.kind === 'word') return translateWord(tree.word)
  if (tree.kind === 'call') return mathFunction(tree.name, tree.operands.map(translate))
  if (tree.kind === 'binary') return binary(tree.operator, translate(tree.left), translate(tree.right))
  if (tree.kind === 'conditional')
    return compound(
      'string',
      `${condition(translate(tree.condition))} ? ${stringOperand(translate(tree.ifTrue))} : ${stringOperand(translate(tree.ifFalse))}`,
    )
  if (tree.operator === '!') return simple('boolean', `!${condition(translate(tree.operand))}`)
  return tree.operator === '~' ? unsupported() : compound('integer', tree.operator + asInteger(translate(tree.operand)))
}

function mathFunction(name: string, [first, second]: readonly Code[]): Code {
  if (name === 'rand' && first === undefined) return simple('float', 'Math.random()')
  if (first === undefined || second !== undefined) return unsupported()
  if (name === 'abs') return simple('integer', `Math.abs(${asInteger(first)})`)
  return name === 'int' ? simple('integer', `Math.trunc(${asNumber(first)})`) : unsupported()
}

function comparison(operator: string, left: Code, right: Code): string {
  if (isNumber(left) && isNumber(right)) return `${asNumber(left)} ${operator} ${asNumber(right)}`
  if (isNeverNumber(left) || isNeverNumber(right)) return `${stringOperand(left)} ${operator} ${stringOperand(right)}`
  return `compareValues(${asString(left)}, ${asString(right)}) ${operator} 0`
}

function binary(operator: string, left: Code, right: Code): Code {
  const method = stringMethods.get(operator)
  if (method !== undefined) return simple('boolean', `${stringOperand(left)}.${method}(${asString(right)})`)
  if (operator in comparisons) return compound('boolean', comparison(comparisons[operator]!, left, right))
  switch (operator) {
    case '&&':
    case '||':
      return compound('boolean', `${condition(left)} ${operator} ${condition(right)}`)
    case 'eq':
    case 'ne':
      return compound('boolean', `${stringOperand(left)} ${operator === 'eq' ? '===' : '!=='} ${stringOperand(right)}`)
    case 'matches_glob':
      return globTest(right, left)
    case 'matches_regex':
      return simple('boolean', `${regularExpression(right)}.test(${asString(left)})`)
    case '+':
    case '-':
    case '*': {
      const text = `${asNumber(left)} ${operator} ${asNumber(right)}`
      return isFloat(left) || isFloat(right) ? compound('float', text) : simple('integer', `exactInteger(${text})`)
    }
    case '/':
    case '%':
      return simple(
        'integer',
        `${operator === '/' ? 'floorDivide' : 'floorModulo'}(${asInteger(left)}, ${asInteger(right)})`,
      )
    default:
      return simple(
        'integer',
        `exactInteger(Number(BigInt(${asInteger(left)}) ${operator} BigInt(${asInteger(right)})))`,
      )
  }
}
