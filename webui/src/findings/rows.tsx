/** The findings of a list of sites, servers or certificates, and the mark of an affected row. */
import type { FindingView } from '../../../node/api/contract/types.ts'
import { useOverviewPart } from '../api/queries.ts'
import { StatusIcon } from '../display/Status.tsx'
import { causeOf, iconOf, useAllFindings } from './FindingList.tsx'

const rowsOf = {
  sites: ({ affects }) => affects.sites,
  servers: ({ affects }) => affects.servers.map((server) => server.replace(/^\[(.*)\]:\d+$|^([^:]*):\d+$/, '$1$2')),
  certificates: (one) => (one.kind === 'certificate' ? [one, ...one.consequences].map(({ object }) => object) : []),
} satisfies Record<string, (finding: FindingView) => readonly string[]>

interface ListFindings {
  readonly findings: readonly FindingView[]
  /** The most severe one, by host name, address or certificate name. */
  readonly worst: ReadonlyMap<string, FindingView>
}

export function useFindingsOf(list: keyof typeof rowsOf): ListFindings {
  const first = useOverviewPart(({ findings = [], findingCounts }) => ({
    findings,
    ...(findingCounts && { findingCounts }),
  }))
  const findings = useAllFindings(first).findings.filter((one) => rowsOf[list](one).length > 0)
  const rows = findings.flatMap((one) => rowsOf[list](one).map((name) => [name, one] as const))
  return { findings, worst: new Map(rows.toReversed()) }
}

export function FindingMark({ finding }: { readonly finding: FindingView | undefined }) {
  if (finding === undefined) return null
  return (
    <span className="h-finding-mark" role="img" aria-label={causeOf(finding)} title={causeOf(finding)}>
      <StatusIcon kind={iconOf(finding)} size={14} />
    </span>
  )
}
