/** A rule's transformations and operator, applied to one value. */
import type { Operator } from '../rules/allow-list.ts'
import { has, type Rule } from '../rules/syntax.ts'
import { classesOf, overlap, union, type ByteClasses } from './byte-classes.ts'
import { operatorTest, type Result, type Test } from './operators.ts'
import { requiredBytes } from './required-bytes.ts'
import { unknown, type Context, type State } from './state.ts'
import { transform, type Transformation } from './transformations.ts'
import { giveUp, Undecided } from './undecided.ts'
import type { Value } from './value.ts'
import { hasMacro } from './variables.ts'

export class ValueTest {
  readonly #steps: readonly Transformation[] = []
  /** Of all steps. */
  readonly #trigger: ByteClasses | undefined
  readonly #operator: Test
  /** Pairs of `marks` and `others`: a value can match only if it overlaps each. */
  readonly #required: readonly number[] = []
  readonly #isMultiMatch: boolean
  /** -1: the result depends on more than the value or is not modelled, and is not remembered. */
  readonly #id: number

  constructor(operator: Operator, rule: Pick<Rule, 'actions'>, context: Context) {
    const names = rule.actions.filter(({ name }) => name === 't').map(({ value }) => value.toLowerCase())
    this.#isMultiMatch = has(rule, 'multimatch')
    this.#id = hasMacro(operator.argument) ? -1 : context.nextTestId()
    try {
      this.#steps = names
        .slice(names.lastIndexOf('none') + 1)
        .map((name) => context.transformations.get(name.replace('normalise', 'normalize')) ?? giveUp(`t:${name}`))
      this.#operator = operatorTest(operator, has(rule, 'capture'), context)
      if (operator.name === 'rx' && !operator.negated && this.#id >= 0)
        this.#required = requiredBytes(operator.argument).flatMap(({ marks, others }) => [marks, others])
    } catch (error) {
      if (!(error instanceof Undecided)) throw error
      // Requests without the rule's variables can still be screened.
      this.#operator = () => giveUp(error.unsupported)
      this.#id = -1
    }
    const triggers = this.#steps.map(({ trigger }) => trigger)
    this.#trigger = triggers.reduce((all, one) => all && one && union(all, one), classesOf(''))
  }

  get dependsOnlyOnValue(): boolean {
    return this.#id >= 0
  }

  /** @throws Undecided */
  run(value: Value, state: State): Result {
    const id = this.#id
    if (value.misses === undefined || id < 0) return this.#evaluate(value, state)
    if (value.isKnownMiss(id)) return false
    const known = value.matches?.get(id)
    if (known !== undefined) return known
    const result = this.#evaluate(value, state)
    if (result === false) value.rememberMiss(id)
    else if (result !== undefined) (value.matches ??= new Map()).set(id, result)
    return result
  }

  transformed(value: Value): Value | undefined {
    if (this.#trigger !== undefined && !overlap(this.#trigger, value.classes)) return value
    let current: Value | undefined = value
    for (let i = 0; i < this.#steps.length && current !== undefined; i++) current = transform(current, this.#steps[i]!)
    return current
  }

  #evaluate(value: Value, state: State): Result {
    if (value === unknown) return undefined
    if (this.#isMultiMatch) return this.#missesEveryStep(value, state) ? false : undefined
    const transformed = this.transformed(value)
    return transformed && this.#test(transformed, state)
  }

  #test(value: Value, state: State): Result {
    const { marks, others } = value.classes
    const required = this.#required
    for (let i = 0; i < required.length; i += 2)
      if (((required[i]! & marks) | (required[i + 1]! & others)) === 0) return false
    return this.#operator(value, state)
  }

  /** Versions differ on the steps after which they test, so only a miss after all of them is certain. */
  #missesEveryStep(value: Value, state: State): boolean {
    if (this.#test(value, state) !== false) return false
    for (const step of this.#steps) {
      const next = transform(value, step)
      if (next === undefined || (next !== value && this.#test(next, state) !== false)) return false
      value = next
    }
    return true
  }
}
