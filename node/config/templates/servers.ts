/** Mistakes in a typed or pasted list of servers that would pass as DNS names. The console imports this file. Pure. */

/** Such as `10.0.0.21-22`. No top-level domain consists of digits and hyphens. */
export const isAddressRange = (name: string): boolean => /^\d[\d-]*(\.\d[\d-]*)+\.?$/.test(name) && name.includes('-')

const isAddress = (text: string): boolean =>
  /^(\w+:\/\/)?(\d+(\.\d+){3}(:\d+)?|\[?[\da-f]*:[\da-f]*:.*)\/?$/i.test(text)

/**
 * The entries that probably label the addresses beside them, as in two columns of a spreadsheet: names without a port
 * or scheme, if they have no dot or there is one for each of several addresses.
 */
export function labelsIn(texts: readonly string[]): string[] {
  const addresses = texts.filter(isAddress).length
  if (addresses === 0) return []
  const names = texts.filter((text) => /\p{L}/u.test(text) && !text.includes(':'))
  return addresses > 1 && names.length === addresses ? names : names.filter((name) => !name.includes('.'))
}
