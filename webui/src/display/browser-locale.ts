/**
 * Replaces a `navigator.language` that `Intl` rejects, such as WebKit's `C` or Chromium's `en-US@posix`. The chart
 * library passes it to `Intl` as it loads, so call this before a page with a chart opens.
 */
export function repairBrowserLocale(): void {
  try {
    Intl.getCanonicalLocales(navigator.language)
  } catch {
    Object.defineProperty(navigator, 'language', { value: 'en-US' })
  }
}
