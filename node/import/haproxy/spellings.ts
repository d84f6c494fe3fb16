/**
 * HAProxy also splits a query at `;` and `?`, and cookies at `,`, and it ignores spaces around a cookie's `=`. Routes do
 * not, so a request gets 400 if it spells a value that an access rule reads in one of these ways. Pure.
 */
import { plainName, type Draft, type Part } from '../draft/draft.ts'
import { literal } from '../draft/route-match.ts'
import type { Scope } from './model.ts'

/** @param readsValue false: the rule tests only for presence */
export function refuseOtherSpellings(kind: 'cookie' | 'query', name: string, readsValue: boolean, scope: Scope): void {
  if (scope.decidesAccess !== true) return
  const key = literal(name)
  const [ofName, ofValue] =
    kind === 'query'
      ? [`[;?]${key}=`, `(?:^|&)${key}=[^&]*[;?]`]
      : [String.raw`[,\t] *${key}\s*=|(?:^|;) *${key}\s+=`, String.raw`(?:^|;) *${key}=(?: +[^ ;]|[^;]*[,\t])`]
  const regex = readsValue ? `${ofName}|${ofValue}` : ofName
  const match = kind === 'query' ? { values: [{ value: '$query', regex }] } : { headers: [{ name: 'Cookie', regex }] }
  const { spellingRoutes } = scope.draft
  const routes = spellingRoutes.get(scope.bind.port) ?? new Map<string, Part>()
  spellingRoutes.set(scope.bind.port, routes)
  if (routes.has(regex)) return
  routes.set(regex, { name: plainName(`ambiguous ${routes.size + 1} ${name}`), match, respond: { status: 400 } })
}

/** Puts those routes first in their listeners. */
export function addSpellingRoutes({ listeners, spellingRoutes }: Draft): void {
  for (const listener of listeners) {
    const added = spellingRoutes.get(Number(listener['port']))
    if (added === undefined || !String(listener['protocol'] ?? 'http').startsWith('http')) continue
    listener['routes'] = [...structuredClone(added).values(), ...((listener['routes'] ?? []) as Part[])]
  }
}
