/** Reads a file with one key and value per line: an HAProxy map file, the lines of an nginx map, or CSV. Pure. */
import { verbatim } from '../../../messages/en/common.ts'
import { ProblemList } from '../../config/schema/complete.ts'
import type { Problem } from '../../config/schema/document.ts'
import { keyFormOf } from '../../config/values/map-keys.ts'
import { identityOf, keyOf, kindOf, type EntryKind } from './entries.ts'
import { checkKey } from './rules.ts'
import type { MapEntry } from './schema.ts'
import { isComment, rowsByHeader, twoColumns, type Columns, type SplitRow } from './map-csv.ts'

interface FileOptions {
  /** Undefined: as the entries in `present` match. */
  readonly match?: EntryKind | undefined
  /** The entries that the file replaces, and their map's `key`. */
  readonly present?: readonly MapEntry[]
  readonly key?: string | undefined
  readonly ignoreCase?: boolean | undefined
  /** The file's name says that it is CSV. */
  readonly isCsv?: boolean
  /** The first row has the titles of the columns. The titles `key` and `value` are recognized without this. */
  readonly header?: boolean | undefined
}

type Splitter = (line: string) => Columns

const nginxWord = String.raw`("[^"]*"|'[^']*'|[^\s"']\S*?)`
const nginxLine = new RegExp(String.raw`^${nginxWord}(?:\s+${nginxWord})?\s*;\s*(?:#.*)?$`)

const splitNginx: Splitter = (line) =>
  nginxLine
    .exec(line)
    ?.slice(1)
    .filter(Boolean)
    .map((word) => (/^["']/.test(word) ? word.slice(1, -1) : word))
const splitAtSpace: Splitter = (line) => /^(\S+)\s+(.*)$/.exec(line)?.slice(1)

function splitterOf(lines: readonly string[], isCsv: boolean): Splitter {
  const first = (lines[0] ?? '').replaceAll(/"[^"]*"/g, 'x')
  if (!isCsv && nginxLine.test(lines[0] ?? '')) return splitNginx
  const hasCells =
    isCsv ||
    /^\S*$|^\S+ *[,;] /.test(first) ||
    lines[0]?.startsWith('"') === true ||
    lines.some((line) => /^\S+[,;]\S+$/.test(line))
  const separator = hasCells ? /[,;\t|]/.exec(first)?.[0] : undefined
  return separator === undefined ? splitAtSpace : (line) => twoColumns(line, separator)
}

/** The rows that should be entries. */
function splitRows(
  text: string,
  { isCsv = false, header = false }: FileOptions,
): { rows: SplitRow[]; isNginx: boolean } {
  const all = text
    .split('\n')
    .map((content, index) => ({ content, line: index + 1 }))
    .filter(({ content }) => !/^[,;]*$|^sep=.?$/.test(content.trim()))
  const named = rowsByHeader(all, isCsv)
  if (named !== undefined) return { rows: named, isNginx: false }
  const data = all.filter((row) => !isComment(row))
  const lines = data.map(({ content }) => content.trim())
  if ((isCsv || header) && startsWithTitle(lines, header)) {
    const columns = 'has one column, like a title; remove it, or name the columns "key" and "value" in a header row'
    return { rows: [{ line: data[0]!.line, columns }], isNginx: false }
  }
  const split = splitterOf(lines, isCsv)
  const rows = data.map(({ line }, index) => ({ line, columns: split(lines[index]!) }))
  const hasTitles = header || String(rows[0]?.columns).toLowerCase() === 'key,value'
  return { rows: rows.slice(hasTitles ? 1 : 0), isNginx: split === splitNginx }
}

/** Whether one cell stands above rows of CSV. Spreadsheets pad it, which only `header` tells from an empty value. */
function startsWithTitle([first = '', second = '']: readonly string[], header: boolean): boolean {
  return !/[,;\t|]/.test(header ? first.replace(/[,;|]+$/, '') : first) && /^\S+[,;|]./.test(second)
}

/** How a key of the file matches; undefined: the map has several candidates. */
type KindChooser = (key: string) => EntryKind | undefined

function kindChooser({ match, present = [] }: FileOptions, isNginx: boolean): KindChooser {
  if (match !== undefined) return () => match
  const byKey = new Map<string, EntryKind | undefined>()
  for (const entry of present) {
    // An nginx file marks its regular expressions.
    if (!isNginx || entry.regex === undefined)
      byKey.set(keyOf(entry), byKey.has(keyOf(entry)) ? undefined : kindOf(entry))
  }
  if (byKey.size === 0) return () => 'exact'
  const [first, ...others] = new Set(byKey.values())
  return (key) => (others.length === 0 ? first : byKey.get(key))
}

/** @returns a text: why the columns are no entry */
function entryOf(columns: Columns, isNginx: boolean, choose: KindChooser): MapEntry | string {
  if (typeof columns === 'string') return columns
  const [key = '', value] = columns ?? []
  if (isNginx && /^(default|hostnames|include|volatile|ranges)$|^\*\.|\.\*$/.test(key) && !key.startsWith('~'))
    return 'this nginx syntax is not a plain entry; use haechi import, or --default for the default'
  if (value === undefined) return 'expected a key and a value, separated as in the first line'
  if (/^(key value|value key)$/i.test(`${key} ${value}`))
    return 'has column titles; only one header is allowed, above all entries, and only CSV may have the value first'
  if (/[\p{Cc}\p{Cf}]/u.test(key) || /\p{Cc}/u.test(value))
    return 'has a tab or an invisible character in the key or the value'
  if (isNginx && key.startsWith('~')) return { regex: key.slice(1).replace(/^\*/, '(?i)'), value }
  const kind = choose(key)
  if (kind !== undefined) return { [kind]: key, value }
  return 'the map has several match types; add this key with haechi map set --match, or give --match for all keys'
}

/** `text` has LF line ends. With any problem, `entries` is incomplete. */
export function readMapFile(text: string, options: FileOptions): { entries: MapEntry[]; problems: Problem[] } {
  const { rows, isNginx } = splitRows(text, options)
  const choose = kindChooser(options, isNginx)
  const form = keyFormOf(options.key)
  const found = new Map<string, { entry: MapEntry; line: number }>()
  const out = new ProblemList()
  const problems: Problem[] = []
  for (const { columns, line } of rows) {
    const entry = entryOf(columns, isNginx, choose)
    if (typeof entry === 'string') out.add('', verbatim(entry))
    else {
      checkKey(entry, '', out)
      const identity = identityOf(entry, options.ignoreCase, form)
      const first = found.get(identity)
      if (first === undefined) found.set(identity, { entry, line })
      else if (first.entry.value !== entry.value)
        out.add('', verbatim(`this key has another value in line ${first.line}`))
    }
    for (const problem of out.problems.slice(problems.length)) problems.push({ ...problem, field: '', line, column: 1 })
  }
  return { entries: Array.from(found.values(), ({ entry }) => entry), problems }
}
