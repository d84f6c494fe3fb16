/** Reads every GET route of the OpenAPI description, except for those that the manual lists as different. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ExpiryView } from '../../../node/api/contract/types.ts'
import type { Machine } from '../../release/machine.ts'

/** The path prefixes and the fields that the manual lists. */
export function documentedDifferences(): { readonly prefixes: string[]; readonly fields: string[] } {
  const page = readFileSync(join(import.meta.dirname, '../../../docs/operations/backup.md'), 'utf8')
  const section = page.split('\n## ').find((text) => text.startsWith('What differs'))!
  const names = Array.from(section.matchAll(/`([^`]+)`/g), ([, name]) => name!)
  return { prefixes: names.filter((name) => name.startsWith('/')), fields: names.filter((name) => /^\w+$/.test(name)) }
}

export const isBelow = (route: string, prefix: string): boolean => `${route}/`.startsWith(`${prefix}/`)

export async function readingRoutes(node: Machine): Promise<string[]> {
  const response = await fetch(`http://${node.apiAddress}/api/docs/json`)
  const { paths } = (await response.json()) as { paths: Record<string, object> }
  return Object.entries(paths).flatMap(([path, methods]) => ('get' in methods ? path.replace('/api/v1', '') : []))
}

const queries: Record<string, string> = {
  '/geo/lookup': '?address=1.2.3.4',
  '/gslb/resolve': '?name=www.first.example&client=1.2.3.4',
  '/maps/{name}/lookup': '?key=/a',
}

/** The entries of the expiry list, without the differences that the manual lists. */
function lastingEntries({ entries }: ExpiryView): string[] {
  const lasting = entries.filter(({ kind }) => kind !== 'api-token' && kind !== 'cluster-certificate')
  // Without a date, the state only tells how the last contact went.
  return lasting
    .map(({ lastSuccessEpochMs: _success, lastFailure: _failure, state, ...rest }) =>
      JSON.stringify(rest.expiresEpochMs === null ? rest : { ...rest, state }),
    )
    .sort()
}

/** The responses by route. `objects` has the path parameter for each first segment. An error is kept as a failure. */
export async function readRoutes(
  node: Machine,
  routes: readonly string[],
  objects: Record<string, string>,
): Promise<Record<string, unknown>> {
  const { fields } = documentedDifferences()
  const comparable = (key: string, value: unknown): unknown => {
    const isRelative = /([rR]evision|EpochMs|Ms|Seconds)$/.test(key) && !/^(due|notAfter|notBefore)/.test(key)
    if (isRelative || fields.includes(key)) return undefined
    return typeof value === 'string' ? value.replaceAll(/sealed:[\w-]+/g, 'sealed') : value
  }
  const responses: Record<string, unknown> = {}
  for (const route of routes) {
    const path = route.replace(/\{\w+\}/, objects[route.split('/')[1]!] ?? '$&') + (queries[route] ?? '')
    responses[route] = await node.call('GET', path).then(
      (body) =>
        route === '/expiry' ? lastingEntries(body as ExpiryView) : JSON.parse(JSON.stringify(body ?? null, comparable)),
      (error: Error) => ({ failedRequest: error.message }),
    )
  }
  return responses
}
