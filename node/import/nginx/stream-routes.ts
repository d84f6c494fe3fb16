/** A stream's `geo`, or `map` of the client address or server port, as the routes of a tcp listener. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Message } from '../../../messages/message.ts'
import { addressOf, type Part } from '../draft/draft.ts'
import { fieldsOf, networkOf } from '../draft/route-match.ts'
import type { Case } from './conditions.ts'
import type { Directive } from './lines.ts'
import type { Listen } from './listen.ts'

export const testsSource = ({ name, args }: Directive): boolean => name === 'geo' || args[0] === '$remote_addr'

/** In a `geo` the longest prefix counts, and of equal ones the last. */
function casesOf(table: Directive): Case[] | Message {
  const isGeo = table.name === 'geo'
  if (isGeo && table.args.length > 1 && table.args[0] !== '$remote_addr') return nginxMessages.unsupportedCondition()
  const cases: Case[] = []
  let otherwise = ''
  for (const { name, args } of table.block ?? []) {
    const value = args[0] ?? ''
    const source = isGeo || addressOf(name) === name ? networkOf(name) : undefined
    if (name === 'default') otherwise = value
    else if (testsSource(table) && source !== undefined) cases.push({ match: { sources: [source] }, value })
    else if (!testsSource(table) && /^\d+$/.test(name)) cases.push({ match: { ports: [Number(name)] }, value })
    else return nginxMessages.unsupportedCondition()
  }
  const bitsOf = ({ match }: Case): number => Number(match.sources![0]!.split('/')[1] ?? 128)
  if (isGeo) cases.reverse().sort((a, b) => bitsOf(b) - bitsOf(a))
  return [...cases, { match: {}, value: otherwise }]
}

/**
 * Adds the routes of a table.
 * @returns the default pool, or why a line cannot be translated: its clients must not reach another pool
 */
export function byEndpoint(
  table: Directive,
  routes: Part[],
  poolOf: (target: string) => string | undefined,
): string | undefined | Message {
  const cases = casesOf(table)
  if (!Array.isArray(cases)) return cases
  for (const { match, value } of cases) {
    const pool = value === '' ? undefined : poolOf(value)
    if (Object.keys(match).length === 0) return pool
    if (pool === undefined) return nginxMessages.badMember()
    routes.push({ name: `route-${routes.length + 1}`, ...fieldsOf(match), pool })
  }
  return undefined
}

/** The routes without those for other listeners' ports. */
export function routesOn({ port, portEnd = port }: Listen, routes: readonly Part[]): Part[] {
  return routes.filter(({ match }) => {
    const [own = port] = (match as { ports?: number[] } | undefined)?.ports ?? []
    return own >= port && own <= portEnd
  })
}
