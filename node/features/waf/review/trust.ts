/**
 * Tells the requests of users from those of scanners. A status of 200, a browser's User-Agent and the number of clients
 * prove nothing alone, so a client is judged by all that it has sent to the site.
 */
import type { RequestShape } from '../filter/protocol.ts'
import { isOnlyForUploads, opensSignIn } from './exposure.ts'
import { attackedFields, familyOf, isAmbient, isRead, restrictedFileRules, type Field } from './matches.ts'
import { needsOf, profileOf } from './needs.ts'
import type { Group, Reason, Source } from './views.ts'

/** Traversal, cross-site scripting and SQL injection. */
const probeFamilies = [930, 941, 942]
const minSprayedFields = 6
const minQueryFields = 4
const minFailures = 3

const aimedFields = (shape: RequestShape): Field[] => attackedFields(shape).filter((field) => !isAmbient(field))
const attacksOf = ({ groups }: Source): Group[] => groups.filter(({ shape }) => aimedFields(shape).length > 0)

/** Why nothing that this client sent is evidence. */
export function distrustOf(source: Source): Reason | undefined {
  const attacks = attacksOf(source)
  if (attacks.some(({ shape }) => isProbe(shape))) return 'probing'
  if (source.hasOverflowed || spraysFields(attacks) || rotatesAttacks(attacks)) return 'scanning'
  const failures = attacks.filter(({ successes }) => successes === 0).length
  if (failures >= minFailures && failures > attacks.length / 2) return 'scanning'
  return source.passed < Math.max(1, attacks.length) ? 'no-ordinary-use' : undefined
}

/** Whether the request is one that no application makes its users send. */
function isProbe(shape: RequestShape): boolean {
  return aimedFields(shape).some(({ target, rules }) => {
    if (target === 'header:user-agent' || rules.includes(913_110)) return true
    if (!/^REQUEST_(?:URI|FILENAME)/.test(target)) return false
    if (rules.some((rule) => restrictedFileRules.includes(rule)) && /^\/(?:\.|[^/]*$)/.test(shape.path)) return true
    return rules.some((rule) => rule === 930_100 || rule === 930_110 || familyOf(rule) === 941)
  })
}

/** One attack in field after field, or attacks in many query parameters. */
function spraysFields(attacks: readonly Group[]): boolean {
  const single = attacks.flatMap(({ shape }) => {
    const fields = aimedFields(shape)
    return fields.length === 1 ? fields : []
  })
  const queried = attacks.flatMap(({ shape }) => (isRead(shape) ? aimedFields(shape) : []))
  const names = (fields: readonly Field[]): number => new Set(fields.map(({ target }) => target)).size
  const byAttack = Map.groupBy(single, ({ rules }) => rules.join())
  return names(queried) >= minQueryFields || [...byAttack.values()].some((fields) => names(fields) >= minSprayedFields)
}

/** A scanner tries each kind of attack by itself. A person's texts do so at most in the field of one editor. */
function rotatesAttacks(attacks: readonly Group[]): boolean {
  const tried = new Map<string, Set<number>>()
  for (const { shape } of attacks)
    for (const { target, rules } of aimedFields(shape)) {
      const families = probeFamilies.filter((family) => rules.some((rule) => familyOf(rule) === family))
      const place = isRead(shape) ? 'query' : `${shape.path} ${target}`
      if (families.length === 1) tried.set(place, (tried.get(place) ?? new Set<number>()).add(families[0]!))
    }
  const places = [...tried].filter(([, families]) => families.size === probeFamilies.length)
  return places.length > 1 || places[0]?.[0] === 'query'
}

/** Why these requests of an otherwise ordinary client are no evidence. */
export function doubtOf({ shape, stored }: Group): Reason | undefined {
  const isAttack = attackedFields(shape).length > 0
  if (shape.origin === 'other' && (isAttack || !isRead(shape))) return 'cross-site'
  const needs = needsOf(shape) ?? []
  // A sign-in page gives a cookie to every visitor.
  if (needs.some(opensSignIn)) return 'anonymous'
  if (shape.hasCredentials) return undefined
  const isUpload = !isAttack && (stored > 0 || profileOf(shape) !== undefined)
  return isUpload && needs.every((need) => isOnlyForUploads(need, shape)) ? undefined : 'anonymous'
}
