/** The worst problem of each site, for `haechi site list`. */
import type { ClusterOverview, FindingsView } from '../../api/contract/types.ts'
import type { Connection } from '../../cli/core/connection.ts'
import { problemOf, urgencyOf } from '../../cli/core/state-text.ts'
import { Failure } from '../../cli/core/terminal.ts'
import type { Site } from './api-schemas.ts'

interface SiteProblem {
  /** As `urgencyOf`. */
  readonly severity: number
  readonly text: string
}

export type ProblemOfSite = (site: Site, aliases: readonly string[]) => SiteProblem | undefined

const severities = { critical: 2, warning: 1, info: 0 } as const

/** A token may read the sites but not the status. That is an error only with `--problems`. */
export async function siteProblems(
  api: Connection,
  { json, problems }: { readonly json?: true; readonly problems?: true },
): Promise<ProblemOfSite> {
  try {
    return json ? () => undefined : await readProblems(api)
  } catch (error) {
    if (problems || !(error instanceof Failure)) throw error
    return () => undefined
  }
}

async function readProblems(api: Connection): Promise<ProblemOfSite> {
  const overview = await api.call<ClusterOverview>('GET', '/status')
  const { findings } = await api.call<FindingsView>('GET', '/findings')
  // The worst finding is the first, and so is entered last.
  const byHost = new Map<string, SiteProblem>()
  for (const { severity, cause, affects } of findings.toReversed())
    for (const host of affects.sites) byHost.set(host, { severity: severities[severity], text: cause })
  // A finding lists only its first sites, so pools and listeners count too.
  const byPool = new Map(
    overview.pools.map((pool) => [pool.name, { severity: urgencyOf(pool), text: `${pool.name}: ${problemOf(pool)}` }]),
  )
  const byListener = new Map(
    overview.listeners.map(({ name, problems: [first] }) => [
      name,
      { severity: first === undefined ? 0 : 2, text: `${name}: ${first}` },
    ]),
  )
  return ({ host, pools, listeners }, aliases) =>
    [
      ...pools.map((name) => byPool.get(name)),
      ...listeners.map(({ name }) => byListener.get(name)),
      ...[host, ...aliases].map((name) => byHost.get(name) ?? byHost.get(name.replace(/^[^.]+/, '*'))),
    ]
      .flatMap((one) => (one === undefined || one.severity === 0 ? [] : [one]))
      .toSorted((a, b) => b.severity - a.severity)[0]
}
