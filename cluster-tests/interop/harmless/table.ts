/** The form of the cases for the importers' lists of harmless directives. */

export interface Table {
  readonly lists: readonly (RegExp | Iterable<string>)[]
  /**
   * By slot of the configuration, cases separated by `|` or a line break. `<a,b>` gives one case for each text.
   * `!` marks a case that changes a response or a forwarded request. `&&` starts a line that the case needs.
   */
  readonly cases: Readonly<Record<string, string>>
  /** Keywords that Debian's build does not accept in the first slot: other versions, editions and modules. */
  readonly absent?: string
}

export interface Subject {
  readonly program: 'nginx' | 'haproxy'
  readonly tables: Readonly<Record<string, Table>>
  /** Has `PORT`, `MEMBER` and `DIR` in place of values. */
  configuration(slot: string, line: string): string
  arguments(file: string): string[]
  readonly checkOption: string
}

/** Replaces the innermost group by each of its alternatives, until none is left. */
function expand(text: string, group: RegExp, separator: string): string[] {
  const found = group.exec(text)
  if (found === null) return [text]
  const choices = [...found[1]!.split(separator), ...(found[2] === undefined ? [] : [''])]
  return choices.flatMap((choice) =>
    expand(
      text.replace(group, () => choice),
      group,
      separator,
    ),
  )
}

export const casesOf = (text = ''): string[] =>
  text.split(/[|\n]/).flatMap((one) => (one.trim() === '' ? [] : expand(one.trim(), /<([^<>]*)>/, ',')))

/** One pattern for each word of a set, and for each alternative of a regular expression. */
export function entriesOf(list: RegExp | Iterable<string>): RegExp[] {
  if (!(list instanceof RegExp)) return [...list].map((word) => new RegExp(`^${word}\\d?$`))
  const alternatives = list.source.slice('^(?:'.length, -')$'.length).match(/(?:[^|()]|\((?:[^()]|\([^()]*\))*\))+/g)!
  return alternatives.flatMap((one) => expand(one, /\(([^()]*)\)(\?)?/, '|')).map((one) => new RegExp(`^${one}$`))
}
