/** Reads the exposure table as an operator would, and compares it with real requests. */
import type { ConfigurationDocument } from '../../../node/api/contract/types.ts'
import type { Exposure } from '../../../node/features/sites/api-exposure-schemas.ts'
import { concrete, describeVisit, isBelow, office, partner, plainPaths, spellings, stranger } from './model.ts'
import type { Visit } from './model.ts'
import type { Stage } from './stage.ts'
import { strayHost } from './steps.ts'
import { expandedOf } from '../../../node/config/testing/revisions.ts'

type Row = Exposure['rows'][number]

const guardsByStatus: Readonly<Record<number, readonly string[]>> = {
  401: ['auth'],
  403: ['access', 'blocked', 'deny', 'auth'],
  429: ['rateLimit'],
  503: ['maintenance', 'rateLimit'],
}

const isStranger = ({ client }: Visit): boolean => !client.hasPassword && client !== partner
const covers = (path: string, prefix: string): boolean => `${path}/`.startsWith(`${prefix}/`)

/** A refusal can ignore letter case, and its row has the configured spelling. */
const inLowerCase = (row: Row): Row => ({ ...row, path: row.path.toLowerCase() })

/** The row with the longest path that covers the request's. A star stands for the rest of a segment that no other row names. */
function rowFor(rows: readonly Row[], path: string, isCovered = covers): Row | undefined {
  const fits = (row: Row): boolean =>
    row.path.endsWith('*')
      ? path.startsWith(row.path.slice(0, -1)) && path[row.path.length - 1] !== '/'
      : isCovered(path, row.path.replace(/\/$/, ''))
  const above = rows.filter((row) => row.path !== `${path}/` && fits(row))
  return rows.find((row) => concrete(row.path) === path) ?? above.sort((a, b) => b.path.length - a.path.length)[0]
}

export function agrees(row: Row | undefined, visit: Visit, document: ConfigurationDocument): boolean {
  const { pools } = expandedOf(document)
  const { status, reached } = visit
  if (row === undefined) return reached === undefined
  if (row.audience === 'nobody') return status >= 400 || status === 0
  if (row.guards.some(({ kind }) => guardsByStatus[status]?.includes(kind)))
    return row.audience === 'restricted' || !isStranger(visit) || row.guards.some(({ kind }) => kind === 'rateLimit')
  if (row.audience === 'restricted' && isStranger(visit)) return false
  if (row.action === 'redirect') return status >= 300 && status < 400
  if (row.action === 'respond') return reached === undefined && status > 0 && status < 400
  // It serves files, and the test has none. A missing one can fall back to a guarded path.
  if (row.pools.length === 0) return [403, 404, 410].includes(status)
  return pools.some(({ name, members }) => row.pools.includes(name) && members[0]?.port === reached?.server)
}

/** Requests the paths of all rows, and the model's, for every name on every listener of the active document. */
export async function checkExposure(stage: Stage): Promise<{ requests: number; differences: string[] }> {
  const document = await stage.document()
  const { rows, findings } = await stage.get<Exposure>('/exposure')
  const names = document.listeners.flatMap(({ routes }) => routes.flatMap(({ hosts }) => hosts))
  const hosts = [...new Set([...names, strayHost].map(concrete))]
  const result = { requests: 0, differences: [] as string[] }
  for (const { name, address, port, protocol } of document.listeners) {
    const listed = rows.filter(({ listener, condition }) => listener === name && condition === '')
    const byHost = Map.groupBy(listed, ({ host }) => concrete(host))
    const paths = [...new Set([...plainPaths, ...spellings, ...listed.map(({ path }) => concrete(path))])]
    const to = { address: address!, port, isSecure: protocol === 'https' }
    for (const visit of await stage.visitors.visit([to], hosts, paths, [office, partner, stranger])) {
      const own = byHost.get(visit.host) ?? byHost.get('') ?? []
      const { path, reached } = visit
      const isSpelling = /[A-Z%;]|\/\/|\/\.\.?(\/|$)/.test(path) && !own.some((row) => concrete(row.path) === path)
      // A row for the client's address comes before the one for all other clients.
      const personal = rows.filter(
        (one) => one.listener === name && one.host === own[0]?.host && one.condition === visit.client.address,
      )
      const row = rowFor([...personal, ...own], path, isSpelling ? isBelow : covers)
      // The table cannot list every spelling. One that avoids a guard needs a finding.
      const isRight = isSpelling
        ? !(reached && isStranger(visit)) ||
          row?.audience === 'everyone' ||
          findings.some(({ ways }) => ways.some((one) => one.listener === name))
        : agrees(row, visit, document) ||
          (visit.status === 403 && rowFor(own.map(inLowerCase), path)?.audience === 'nobody')
      result.requests++
      if (isRight) continue
      const guards = row?.guards.map(({ kind }) => kind).join()
      const claim = row ? `${row.url} ${row.action} ${row.pools.join()} for ${row.audience} [${guards}]` : 'no row'
      result.differences.push(`${describeVisit(visit)}, but the table has ${claim}`)
    }
  }
  return result
}
