/** A stream's `geo`, or `map` of the client address or server port, as the routes of a tcp listener. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Message } from '../../../messages/message.ts'
import { addressOf, type Part } from '../draft/draft.ts'
import { fieldsOf } from '../draft/route-match.ts'
import { geoCases, type Case } from './conditions.ts'
import type { Directive } from './lines.ts'
import type { Listen } from './listen.ts'

export const testsSource = ({ name, args }: Directive): boolean => name === 'geo' || args[0] === '$remote_addr'

function mapCases(map: Directive): Case[] | Message {
  const cases: Case[] = []
  let otherwise = ''
  for (const {
    name,
    args: [value = ''],
  } of map.block ?? []) {
    if (name === 'default') otherwise = value
    else if (testsSource(map) && addressOf(name) === name) cases.push({ match: { sources: [name] }, value })
    else if (!testsSource(map) && /^\d+$/.test(name)) cases.push({ match: { ports: [Number(name)] }, value })
    else return nginxMessages.unsupportedCondition()
  }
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
  const cases = table.name === 'geo' ? geoCases(table) : mapCases(table)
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
