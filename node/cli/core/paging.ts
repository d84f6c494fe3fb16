/** `--search`, `--problems`, `--page` and `--all`, for the commands whose tables can have thousands of rows. */
import { Option, type Command } from 'commander'
import type { GlobalOptions } from './context.ts'
import { exit, Failure, type Terminal } from './terminal.ts'

interface PagingOptions {
  readonly search?: string
  readonly problems?: boolean
  readonly page?: number
  readonly all?: boolean
}

interface List<Row> {
  /** In the plural. */
  readonly noun: string
  readonly rows: readonly Row[]
  readonly searchText: (row: Row) => string
  /** 0: no problem. In a paged table, the highest comes first. */
  readonly severity: (row: Row) => number
}

const pageSize = 50
/** A terminal gets the first page of a longer table. A pipe gets all rows. */
const maxUnpagedRows = 200

export function withPagingOptions(command: Command): Command {
  return command
    .option('--search <words>', 'only rows that contain all these words')
    .option('--problems', 'only rows with a problem')
    .option('--page <number>', `one page of ${pageSize} rows, problems first`, parsePage)
    .addOption(new Option('--all', `do not page tables of over ${maxUnpagedRows} rows on a terminal`).conflicts('page'))
}

function parsePage(text: string): number {
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new Failure(`--page ${text} is not a whole number from 1`, exit.usage)
  return Number(text)
}

/** The rows whose text contains every word of `search`, ignoring case. */
export function searchRows<Row>(rows: readonly Row[], search: string, textOf: (row: Row) => string): readonly Row[] {
  const words = search.toLowerCase().match(/\S+/g)
  if (words === null) return rows
  return rows.filter((row) => {
    const text = textOf(row).toLowerCase()
    return words.every((word) => text.includes(word))
  })
}

/** Selects the rows of one command's tables, and reports what it left out. */
export class Pager {
  readonly #options: PagingOptions
  readonly #pagesLongTables: boolean
  readonly #notes: string[] = []
  #pages = 1

  /** Throws a usage error for a selection together with `--json`. */
  constructor(terminal: Terminal, command: Command) {
    const { json, ...options } = command.optsWithGlobals<PagingOptions & GlobalOptions>()
    if (json === true && (options.search ?? options.problems ?? options.page) !== undefined)
      throw new Failure('--json prints everything and cannot be used with --search, --problems or --page', exit.usage)
    this.#options = options
    this.#pagesLongTables = terminal.interactive && options.all !== true
  }

  select<Row>({ noun, rows, searchText, severity }: List<Row>): readonly Row[] {
    const { search = '', problems = false, page } = this.#options
    const hasProblem = (row: Row): boolean => severity(row) > 0
    const found = searchRows(problems ? rows.filter(hasProblem) : rows, search, searchText)
    let shown = found
    if (page !== undefined || (this.#pagesLongTables && found.length > maxUnpagedRows)) {
      const first = ((page ?? 1) - 1) * pageSize
      shown = found.toSorted((a, b) => severity(b) - severity(a)).slice(first, first + pageSize)
      this.#pages = Math.max(this.#pages, Math.ceil(found.length / pageSize))
    }
    if (shown.length < rows.length) {
      const matching = search === '' ? '' : `, ${found.length} matching`
      this.#notes.push(
        `${rows.length} ${noun}: ${rows.filter(hasProblem).length} with problems${matching}, ${shown.length} shown.\n`,
      )
    }
    return shown
  }

  /** The summary below the tables; empty if they are complete. Throws a usage error for a page that no table has. */
  footer(): string {
    const { page = 1 } = this.#options
    if (page > this.#pages) throw new Failure(`there is no page ${page}: the last page is ${this.#pages}`, exit.usage)
    if (this.#notes.length === 0) return ''
    const hint = `Page ${page} of ${this.#pages}, problems first. Use --page, --search, --problems or --all.\n`
    return `\n${this.#notes.join('')}${this.#pages > 1 ? hint : ''}`
  }
}
