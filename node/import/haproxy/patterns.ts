/** The match methods of HAProxy (`-m`), as comparisons and regular expressions. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import { patternFault } from '../draft/draft.ts'
import { everything, ignoringCase, literal, oneOf } from '../draft/route-match.ts'
import type { Match } from './formula.ts'

/** Alternatives, of which an empty list matches nothing; or why the test cannot be translated. */
export type Tested = readonly Match[] | Message

export interface Test {
  /** The match method: `str`, `beg`, `reg` and so on. */
  readonly how: string
  readonly values: readonly string[]
  readonly ignoresCase: boolean
}

export const constant = (holds: boolean): readonly Match[] => (holds ? [everything] : [])

/** Compares a number as HAProxy does: with an operator, or with a list of values and ranges. */
export function compare(number: number, values: readonly string[]): readonly Match[] | undefined {
  const [, operator, limit] = /^(eq|ge|gt|le|lt) (\d+)$/.exec(values.join(' ')) ?? []
  const n = Number(limit)
  if (operator !== undefined) {
    return constant({ eq: number === n, ge: number >= n, gt: number > n, le: number <= n, lt: number < n }[operator]!)
  }
  if (values.length === 0 || !values.every((value) => /^\d+([:-]\d+)?$/.test(value))) return undefined
  const ranges = values.map((value) => value.split(/[:-]/).map(Number))
  return constant(ranges.some(([low, high = low]) => number >= low! && number <= high!))
}

/** Splits texts into groups that each fit into a regular expression. */
export function groups(texts: readonly string[]): string[][] {
  const result: string[][] = []
  let length = Infinity
  for (const text of texts) {
    const size = literal(text).length + 1
    if (length + size > 400) {
      result.push([])
      length = 0
    }
    result.at(-1)!.push(text)
    length += size
  }
  return result
}

export function checked(patterns: readonly string[], make: (pattern: string) => Match): Tested {
  if (patterns.length > 256) return haproxyMessages.tooManyRules()
  const fault = patterns.map(patternFault).find((one) => one !== undefined)
  return fault ?? patterns.map(make)
}

/** Regular expressions for a test; `start` and `end` match the two ends of a value. */
export function patternsOf({ how, values, ignoresCase }: Test, start = '^', end = '$'): string[] | undefined {
  const delimiters = { dir: '[/?]', dom: '[/?.:]' }[how]
  const around =
    delimiters === undefined
      ? { str: [start, end], beg: [start, ''], end: ['', end], sub: ['', ''] }[how]
      : [`(?:${start}|${delimiters})`, `(?:${delimiters}|${end})`]
  const trim = (value: string): string => value.replace(new RegExp(`^${delimiters}|${delimiters}$`, 'g'), '')
  const patterns =
    how === 'reg'
      ? values.map((value) => value.replace(/^\^/, () => start).replace(/(?<!\\)\$$/, () => end))
      : around &&
        groups(delimiters === undefined ? values : values.map(trim)).map(
          (group) => around[0] + oneOf(group) + around[1],
        )
  return ignoresCase ? patterns?.map(ignoringCase) : patterns
}
