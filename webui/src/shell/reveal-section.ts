/** Expands a section of the page that is being opened, scrolls to it and focuses its heading. */

/** How long the page may take to load. */
const timeoutMs = 15_000

/** `path`: the `testId` of each enclosing section, then that of the section itself. */
export async function revealSection(path: readonly string[]): Promise<void> {
  const page = window.location.pathname
  const deadline = performance.now() + timeoutMs
  let section: Element | null = null
  for (const id of path) {
    do {
      await new Promise(requestAnimationFrame)
      if (window.location.pathname !== page || performance.now() > deadline) return
      section = document.querySelector(`[data-testid="${id}"]`)
    } while (section === null)
    section.querySelector<HTMLElement>(':scope > .h-fold-head .h-fold[aria-expanded=false]')?.click()
  }
  await new Promise(requestAnimationFrame)
  section?.scrollIntoView()
  section?.querySelector<HTMLElement>(':scope > .h-fold-head .h-fold')?.focus({ preventScroll: true })
}
