/** Whether this browser has been at the setup: a new cluster leads there by itself, once. */

const storageKey = 'haechi.setup.seen'

export function wasSeen(): boolean {
  try {
    return localStorage.getItem(storageKey) !== null
  } catch {
    // Storage may be forbidden: nobody is led there again and again.
    return true
  }
}

export function markSeen(): void {
  try {
    localStorage.setItem(storageKey, 'yes')
  } catch {
    // See above.
  }
}
