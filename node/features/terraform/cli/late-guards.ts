/** Finds the new listeners whose own pool serves requests before their separate guard routes are created. Pure. */
import { isGuard } from '../../../config/values/guards.ts'
import { completed, type Edit } from './edit.ts'

/** A warning for each such listener. */
export function lateGuards(edits: readonly Edit[]): string[] {
  const created = (list: string) =>
    edits.flatMap(({ kind, prior, wanted }) =>
      kind.list === list && prior === undefined && wanted !== undefined ? { kind, wanted } : [],
    )
  const open = new Set(created('listeners').flatMap(({ wanted }) => (wanted['pool'] ? [wanted['name']] : [])))
  const guarded = created('routes')
    .filter(({ kind, wanted }) => open.has(wanted['listener']) && isGuard(completed(kind, wanted) ?? wanted))
    .map(({ wanted }) => String(wanted['listener']))
  return [...new Set(guarded)].map(
    (name) =>
      `The pool of the new listener ${name} serves all requests until its haechi_route resources exist, and some of them are guards. Write those routes inside the listener, or replace its \`pool\` with a last route.`,
  )
}
