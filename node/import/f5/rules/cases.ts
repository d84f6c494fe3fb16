/** Follows every path through statements, and lists the cases in first-match order. Throws `Untranslatable`. Pure. */
import { f5RulesMessages } from '../../../../messages/en/f5Rules.ts'
import { patternFault, type Source } from '../../draft/draft.ts'
import {
  headerVariable,
  statementsOf,
  testsOf,
  Untranslatable,
  type Block,
  type Condition,
  type Statement,
  type Test,
} from './program.ts'

export interface Check {
  readonly test: Test
  readonly holds: boolean
}

export interface Case {
  readonly checks: readonly Check[]
  /** In their order. A reply or a drop stands alone. */
  readonly actions: readonly Statement[]
}

/** The statements that remain. `afterReturn` is the start of the next block. */
interface Rest {
  readonly statement: Statement
  readonly next: Rest | undefined
  readonly afterReturn: Rest | undefined
}

/** `checks` is the schema's limit for one route, and `actions` keeps its headers within theirs. */
const limits = { steps: 200_000, checks: 16, alternatives: 256, actions: 32 }

function prepend(block: Block, rest: Rest | undefined, afterReturn: Rest | undefined): Rest | undefined {
  return block.reduceRight<Rest | undefined>((next, statement) => ({ statement, next, afterReturn }), rest)
}

/** The last case has no checks. */
export function casesOf(blocks: readonly Block[], source: Source): Case[] {
  const statements = statementsOf(blocks)
  statements.forEach(checkValues)
  const canDrop = statements.some(({ kind }) => kind === 'drop')
  const maxCases = 64 + 4 * statements.length + statements.flatMap(testsOf).length
  let steps = 0
  const limit = (isExceeded: boolean): void => {
    if (isExceeded || ++steps > limits.steps) throw new Untranslatable(source, f5RulesMessages.tooComplex())
  }

  /** The ways for a condition to have a result, each as an extension of `known`. */
  function alternatives(condition: Condition, holds: boolean, known: readonly Check[]): (readonly Check[])[] {
    if (condition.kind === 'not') return alternatives(condition.operand, !holds, known)
    if (condition.kind === 'test') {
      const result = impliedResult(condition, known)
      limit(result === undefined && known.length >= limits.checks)
      if (result === undefined) return [[...known, { test: condition, holds }]]
      return result === holds ? [known] : []
    }
    if ((condition.kind === 'or') === holds)
      return condition.operands.flatMap((operand) => alternatives(operand, holds, known))
    let ways = [known]
    for (const operand of condition.operands) {
      ways = ways.flatMap((way) => alternatives(operand, holds, way))
      limit(ways.length > limits.alternatives)
    }
    return ways
  }

  // The result covers every request that passes `checks`, so later cases need not negate earlier conditions.
  function follow(start: Rest | undefined, checks: readonly Check[], before: readonly Statement[]): Case[] {
    const cases: Case[] = []
    let actions = before
    let rest = start
    while (rest !== undefined) {
      const { statement, next, afterReturn }: Rest = rest
      limit(actions.length > limits.actions || cases.length > maxCases)
      checkReads(statement, actions)
      rest = statement.kind === 'return' ? afterReturn : next
      if (statement.kind === 'choice') {
        for (const { condition, body } of statement.branches) {
          const ways = alternatives(condition, true, checks)
          if (ways.includes(checks)) {
            rest = prepend(body, next, afterReturn)
            break
          }
          for (const way of ways)
            for (const one of follow(prepend(body, next, afterReturn), way, actions)) cases.push(one)
        }
      } else if (statement.kind !== 'return' && statement.kind !== 'log') {
        actions = [...actions, statement]
        // An iRule goes on after a response, and a later drop still applies.
        if (statement.kind === 'drop' || (statement.kind === 'reply' && !canDrop)) break
      }
    }
    limit(cases.length > maxCases)
    const final = actions.find(({ kind }) => kind === 'drop') ?? actions.find(({ kind }) => kind === 'reply')
    const last = { checks, actions: final === undefined ? actions : [final] }
    while (cases.length > 0 && sameActions(cases.at(-1)!, last)) cases.pop()
    return [...cases, last]
  }

  return follow(
    blocks.reduceRight<Rest | undefined>((rest, block) => prepend(block, rest, rest), undefined),
    [],
    [],
  )
}

const sameActions = (a: Case, b: Case): boolean =>
  a.actions.length === b.actions.length && a.actions.every((action, i) => action === b.actions[i])

/** Finds the tests that need no route, above all those that exclude each other. */
function impliedResult(test: Test, known: readonly Check[]): boolean | undefined {
  if (test.values.length === 0) return false
  if (test.operator !== 'exact' && test.values.includes('')) return true
  const isComparable = ({ operator, values }: Test): boolean =>
    (operator === 'exact' || operator === 'prefix') && values.length <= 16
  const covers = (a: Test, b: Test): boolean =>
    a.values.some((x) =>
      b.values.some((y) => (a.operator === 'prefix' ? y.slice(0, x.length) : y).toLowerCase() === x.toLowerCase()),
    )
  const excludes = ({ test: other, holds }: Check): boolean =>
    holds && other.subject === test.subject && isComparable(other) && !covers(test, other) && !covers(other, test)
  return isComparable(test) && known.some(excludes) ? false : undefined
}

function checkValues(statement: Statement): void {
  for (const { subject, operator, values } of testsOf(statement)) {
    const fits = (value: string): boolean =>
      /^[ -~]{0,250}$/.test(value) && (operator !== 'regex' || patternFault(value) === undefined)
    if (!subject.includes('${') || !values.every(fits)) throw new Untranslatable(statement.source, statement.label)
  }
}

/** A route reads the request as it arrived, so nothing may read what an earlier action has changed. */
function checkReads(statement: Statement, actions: readonly Statement[]): void {
  const changed = actions.flatMap((action) => {
    if (action.kind === 'rewrite')
      return action.field === 'host' ? ['${host}', '${http_host}'] : ['${path}', '${query}', '${request_uri}', '${map.']
    if (action.kind === 'forwardedFor') return [headerVariable('x-forwarded-for')]
    if (action.kind === 'forwardedProto') return [headerVariable('x-forwarded-proto')]
    if (action.kind !== 'header' || action.side === 'response') return []
    return [headerVariable(action.name), ...(action.name.toLowerCase() === 'cookie' ? ['${cookie.'] : [])]
  })
  if (changed.length === 0) return
  const read = testsOf(statement).map(({ subject }) => subject)
  if ('value' in statement) read.push(statement.value)
  if (statement.kind === 'reply') read.push(JSON.stringify(statement.fields))
  if (statement.kind === 'rewrite' && statement.field === 'target') read.push('${query}')
  if (read.some((text) => changed.some((variable) => text.includes(variable))))
    throw new Untranslatable(statement.source, statement.label)
}
