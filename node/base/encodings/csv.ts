/** Writes CSV (RFC 4180) for spreadsheets. Pure. */

export const csvRow = (cells: readonly (string | number)[]): string => `${cells.map(cell).join(',')}\r\n`

function cell(value: string | number): string {
  const text = String(value)
  // Prevent CSV injection: spreadsheets run a cell that starts with = + - or @, and the text may be untrusted.
  const safe = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe
}
