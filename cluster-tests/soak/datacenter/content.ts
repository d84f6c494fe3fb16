/** What members send, so that a visitor can tell its own response from anyone else's. Pure. */

/** Long enough to be compressed. `user` is empty for shared content. */
export function contentOf(site: string, path: string, user: string, upload: string): string {
  return `${site} ${path} ${user} ${upload}\n`.repeat(60)
}
