/** Finds the key and the value in the rows of a CSV file (RFC 4180), by its header if it has one. Pure. */

export interface Row {
  /** Not trimmed, because a leading tab is an empty cell. */
  readonly content: string
  readonly line: number
}

/** The key and the value of a line. A text says why it has none; undefined: it is malformed. */
export type Columns = readonly string[] | string | undefined

export interface SplitRow {
  readonly columns: Columns
  readonly line: number
}

interface Header {
  readonly line: number
  readonly separator: string
  /** In lowercase. */
  readonly titles: readonly string[]
}

/** For each separator: one cell, and what ends it. */
const cellPatterns = new Map(
  [',', ';', '\t', '|'].map((one) => [one, new RegExp(`(?: *"((?:[^"]|"")*)" *|([^"${one}]*))([${one}]|$)`, 'gy')]),
)
/** The header is sought in this many rows. */
const maxHeaderRow = 20
const badQuote = 'has a misplaced quote, or a line break inside a cell'

export const isComment = ({ content }: Row): boolean => content.trimStart().startsWith('#')

/** Undefined if the quotes are wrong. */
function cellsOf(line: string, separator: string): string[] | undefined {
  const cells: string[] = []
  for (const [, quoted, plain, end] of line.matchAll(cellPatterns.get(separator)!)) {
    cells.push(quoted?.replaceAll('""', '"') ?? plain!.trim())
    if (end === '') return cells
  }
  return undefined
}

/** For a file without the titles `key` and `value`. */
export function twoColumns(line: string, separator: string): Columns {
  const cells = cellsOf(line, separator)
  if (cells === undefined) return badQuote
  if (!cells.slice(2).some(Boolean)) return cells
  return 'has more than two columns; name two of them "key" and "value" in a header row, or quote a value that contains the separator'
}

/**
 * The entries below a header with the titles `key` and `value`; undefined if there is no such header.
 * @param rows including comments
 * @param isCsv the file's name says that it is CSV
 */
export function rowsByHeader(rows: readonly Row[], isCsv: boolean): SplitRow[] | undefined {
  const header = findHeader(rows)
  if (header === undefined) return undefined
  // An HAProxy map may be aligned with any number of tabs.
  if (!isCsv && header.separator === '\t' && header.titles.filter(Boolean).join() === 'key,value') return undefined
  const fault = headerFault(header)
  if (fault !== undefined) return [{ line: header.line, columns: fault }]
  return rows.flatMap((row): SplitRow[] => {
    const { line, content } = row
    if (line <= header.line) {
      if (line === header.line || isComment(row) || isTitle(content, header)) return []
      return [
        {
          line,
          columns: `may be an entry, but is above the header in line ${header.line}; move it, or start it with #`,
        },
      ]
    }
    const columns = columnsOf(content, header)
    if (!isComment(row)) return [{ line, columns }]
    // In another column than the key's, # may start a colour or a ticket number.
    if (header.titles[0] === 'key' || typeof columns !== 'object' || !columns[0]) return []
    return [{ line, columns: 'may be a comment or an entry; remove the line, or quote its first cell' }]
  })
}

function findHeader(rows: readonly Row[]): Header | undefined {
  const candidates = rows.filter((row) => !isComment(row) || /^#[,;|]/.test(row.content))
  for (const { content, line } of candidates.slice(0, maxHeaderRow))
    for (const separator of cellPatterns.keys()) {
      const titles = cellsOf(content.toLowerCase(), separator)?.map((title) => title.trim()) ?? []
      if (titles.includes('key') && titles.includes('value')) return { line, separator, titles }
    }
  return undefined
}

function headerFault({ titles }: Header): string | undefined {
  const twice = ['key', 'value'].find((title) => titles.indexOf(title) !== titles.lastIndexOf(title))
  if (twice !== undefined) return `the header has two columns named "${twice}"; rename one`
  return titles.includes('match') ? 'the column "match" is not read; remove it, and use --match' : undefined
}

/** A title is one cell, which is no entry with another separator either. */
function isTitle(content: string, { separator }: Header): boolean {
  const [first = '', second] = cellsOf(content, separator)?.filter(Boolean) ?? [content]
  return second === undefined && !/^\S+[,;\t|]\S+$/.test(first)
}

function columnsOf(content: string, { separator, titles, line }: Header): Columns {
  const cells = cellsOf(content, separator)
  if (cells === undefined) return badQuote
  const [key, value] = [cells[titles.indexOf('key')], cells[titles.indexOf('value')]]
  const counts = `the header in line ${line} has ${titles.length} columns, and this row has ${cells.length}`
  if (key === undefined || value === undefined) return counts
  // An unquoted separator shifts the cells. With a further column, the surplus cell may then be empty.
  const surplus = cells.slice(titles.length)
  if (surplus.some(Boolean) || (surplus.length > 0 && titles.filter(Boolean).length > 2))
    return `${counts}; quote a cell that contains the separator`
  return key === '' && value === '' ? 'has neither a key nor a value; remove the row' : [key, value]
}
