/** Lets rules skip the routes that the previous revision has proven valid. */
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Listener, Route } from '../schema/document.ts'
import type { Fields } from '../values/fields.ts'
import { same } from '../values/same.ts'
import { commonEnds } from '../values/list-edit.ts'
import { sameValue } from '../values/compare.ts'

/** Records which routes of a completed listener are new, unless its other fields differ from the valid `before`. */
export function recordChangedRoutes(listener: Fields, before: Fields, out: ProblemList): void {
  if (!same({ ...listener, routes: [] }, { ...before, routes: [] })) return
  const [routes, known] = [listener['routes'] as readonly Route[], new Set(before['routes'] as readonly Route[])]
  out.changedRoutes.set(
    listener,
    [...routes.keys()].filter((index) => !known.has(routes[index]!)),
  )
}

/** Records which objects of an expanded document its valid predecessor has too. */
export function recordUnchangedParts(before: ExpandedDocument, after: ExpandedDocument, out: ProblemList): void {
  const record = (old: readonly object[] = [], next: readonly object[] = []): void => {
    const { head, tail } = commonEnds(old, next)
    const middle = new Set(old.slice(head, old.length - tail))
    for (const [at, part] of next.entries())
      if (at < head || at >= next.length - tail || middle.has(part)) out.unchanged.add(part)
  }
  record(before.pools, after.pools)
  record(before.sites, after.sites)
  const known = new Map(before.listeners.map((listener) => [listener.name, listener]))
  for (const listener of after.listeners) {
    const old = known.get(listener.name)
    out.unchanged.delete(listener)
    out.changedRoutes.delete(listener)
    if (old === listener) out.unchanged.add(listener)
    else if (old !== undefined) {
      record(old.routes, listener.routes)
      // A certificate concerns no route.
      const tls = old.tls && listener.tls && { ...old.tls, ...certificatesOf(listener.tls) }
      recordChangedRoutes(
        listener,
        sameValue(tls, listener.tls) ? { ...old, ...(tls && { tls: listener.tls }) } : old,
        out,
      )
    }
  }
}

const certificatesOf = ({ certificates, certificateByHost }: NonNullable<Listener['tls']>) => ({
  certificates,
  certificateByHost,
})

/** The entries to visit for a rule that reads only one route and the listener's fields other than `routes`. */
export function routesToCheck(listener: Listener, out: ProblemList): Iterable<readonly [number, Route]> {
  if (out.unchanged.has(listener)) return []
  const { routes } = listener
  return out.changedRoutes.get(listener)?.map((index) => [index, routes[index]!] as const) ?? routes.entries()
}
