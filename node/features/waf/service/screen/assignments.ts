/** What a rule writes to TX for each value that matches: its captures, and its `setvar` actions. */
import type { Action } from '../rules/syntax.ts'
import { lowerCase, Other } from './byte-classes.ts'
import { unknown, type Context, type Match, type State } from './state.ts'
import { giveUp } from './undecided.ts'
import type { Value } from './value.ts'
import { hasMacro, templateOf, txKey } from './variables.ts'

/** @returns the key that it has written */
type Assignment = (state: State) => string

export class Assignments {
  readonly #list: readonly Assignment[]
  /** The captures that they read. Undefined: they also read what an earlier match of the rule may have written. */
  readonly #groups: readonly number[] | undefined

  /** @throws Undecided */
  constructor(actions: readonly Action[], context: Context) {
    const texts = actions.filter(({ name }) => name === 'setvar').map(({ value }) => value)
    const dependsOnOrder = texts.some((text) => /^!|=[+-]|%\{(?!(?:tx\.\d|matched_var(?:_name)?)\})/i.test(text))
    const groups = [...texts.join('').matchAll(/%\{tx\.(\d)\}/gi)].map((match) => Number(match[1]))
    this.#list = texts.map((text) => assignmentOf(text, context))
    this.#groups = dependsOnOrder ? undefined : groups
  }

  /** @param match undefined: of a `SecAction` */
  runOnce(state: State, match: Match | undefined): void {
    if (match !== undefined) store(match, state)
    for (const assign of this.#list) assign(state)
  }

  /** The library visits values in the order of its hash tables, so whatever depends on that order becomes unknown. */
  runForEach(state: State, matches: readonly Match[]): void {
    const groups = this.#groups ?? giveUp()
    const written = new Map<string, Value>()
    for (const match of matches) {
      for (const group of groups) if (match.captures[group] === undefined) giveUp()
      store(match, state)
      for (let group = 0; group < match.captures.length; group++)
        if (match.captures[group] !== undefined) written.set(String(group), unknown)
      for (const assign of this.#list) {
        const key = assign(state)
        const value = state.tx.get(key)!
        const earlier = written.get(key) ?? value
        written.set(key, earlier !== unknown && earlier.text === value.text ? value : unknown)
      }
    }
    for (const [key, value] of written) if (value === unknown) state.tx.set(key, unknown)
    state.lastMatch = undefined
  }
}

function store(match: Match, state: State): void {
  state.lastMatch = match
  for (let group = 0; group < match.captures.length; group++) {
    const value = match.captures[group]
    if (value !== undefined) state.tx.set(String(group), value)
  }
}

function assignmentOf(text: string, context: Context): Assignment {
  const [, removed, name = removed!, sign = '', content = '1'] =
    /^(?:!tx\.([\w%][^=]*)|tx\.([\w%][^=]*)(?:=([+-]?)([^ +-].*))?)$/i.exec(text) ?? giveUp(`setvar:${text}`)
  const keyOf = keyTemplate(name, context)
  const expand = templateOf(content, context)
  return (state) => {
    const key = keyOf(state)
    const value = expand(state)
    if (removed !== undefined) state.tx.set(key, undefined)
    else if (sign === '') state.tx.set(key, value)
    else {
      const before = state.tx.get(key)
      const sum = (before?.integer ?? 0) + (sign === '+' ? value.integer : -value.integer)
      const isKnown = before !== unknown && value !== unknown && (sum | 0) === sum
      state.tx.set(key, isKnown ? context.cache.get(String(sum)) : unknown)
    }
    return key
  }
}

function keyTemplate(name: string, context: Context): (state: State) => string {
  const key = txKey(name)
  if (!hasMacro(name)) return () => key
  const expand = templateOf(name, context)
  return (state) => {
    const { text, classes } = expand(state)
    return text === '' ? giveUp() : classes.others & Other.capital ? lowerCase(text) : text
  }
}
