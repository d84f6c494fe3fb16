/** Which rows of a long list are shown, and in which order. Pure. */

export interface List<Row> {
  readonly rows: readonly Row[]
  readonly rowKey: (row: Row) => string
  /** The text that the search looks in. Without it there is no search field. */
  readonly searchText?: ((row: Row) => string) | undefined
  /** 0: no problem. In a list of several pages, the highest comes first. */
  readonly severity?: (row: Row) => number
  /** Problems stay in their place, because the order has a meaning or the rows are edited. */
  readonly keepOrder?: boolean
  readonly pageSize?: number
}

export interface Selection {
  readonly search: string
  readonly problemsOnly: boolean
  /** From 1. */
  readonly page: number
  /** The row that the user works on. It stays when an edit ends its match or its problem. */
  readonly pinned?: { readonly key: string; readonly severity: number } | undefined
}

export interface Page<Row> {
  readonly rows: readonly Row[]
  readonly page: number
  readonly pages: number
  /** Rows that match, on all pages. */
  readonly matches: number
  /** Rows with a problem, whether they match or not. 0 for a list of one page. */
  readonly problems: number
}

export const defaultPageSize = 50

/** A page number beyond the end gives the last page. */
export function pageOf<Row>(list: List<Row>, selection: Selection): Page<Row> {
  const { rows, rowKey, searchText, pageSize = defaultPageSize } = list
  const { pinned, problemsOnly } = selection
  const words = selection.search.toLowerCase().match(/\S+/g) ?? []
  const isMatch = (row: Row): boolean => {
    if (words.length === 0 || searchText === undefined) return true
    const text = searchText(row).toLowerCase()
    return words.every((word) => text.includes(word))
  }
  const found: { readonly row: Row; readonly severity: number }[] = []
  const isLong = rows.length > pageSize
  let problems = 0
  for (const row of rows) {
    const severity = isLong ? (list.severity?.(row) ?? 0) : 0
    if (severity > 0) problems++
    if (pinned !== undefined && pinned.key === rowKey(row))
      found.push({ row, severity: Math.max(severity, pinned.severity) })
    else if ((severity > 0 || !problemsOnly) && isMatch(row)) found.push({ row, severity })
  }
  if (isLong && list.keepOrder !== true) found.sort((a, b) => b.severity - a.severity)
  const pages = Math.max(1, Math.ceil(found.length / pageSize))
  const page = Math.min(selection.page, pages)
  const shown = found.slice((page - 1) * pageSize, page * pageSize).map(({ row }) => row)
  return { rows: shown, page, pages, matches: found.length, problems }
}
