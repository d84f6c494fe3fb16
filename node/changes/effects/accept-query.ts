/** How a client names the hard effects that it accepts. The CLI, the console and the Terraform provider share it. */

/** In `accept`, it stands for every effect. */
export const allEffects = 'all'
/** As many as one response lists. More would not fit into a URL. */
export const maxAcceptedIds = 100

export const isAcceptedIn = (accept: readonly string[], id: string): boolean =>
  accept.includes(id) || accept.includes(allEffects)

/** The ids that a person has confirmed. Whoever confirms more than a request can name accepts all. */
export function confirmedIds(ids: Iterable<string>): string[] {
  const distinct = [...new Set(ids)]
  return distinct.length > maxAcceptedIds ? [allEffects] : distinct
}

/** The query of a change that may have these effects, and no others. A node of 0.7.0 refuses only with `strict`. */
export function acceptQuery(ids: readonly string[] = []): string {
  if (ids.includes(allEffects)) return `accept=${allEffects}`
  return ids.length === 0 ? 'strict=true' : `strict=true&accept=${encodeURIComponent(ids.join(','))}`
}

/** `path` with `acceptQuery` added to its query. */
export const acceptingPath = (path: string, ids?: readonly string[]): string =>
  `${path}${path.includes('?') ? '&' : '?'}${acceptQuery(ids)}`

/** As `acceptingPath`, for the certificate store, where a node of 0.7.0 rejects both parameters. */
export const acceptingOnly = (path: string, ids: readonly string[]): string =>
  ids.length === 0 ? path : acceptingPath(path, ids)
