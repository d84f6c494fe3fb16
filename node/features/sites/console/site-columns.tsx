/** The columns of every list of sites. The Overview shows them too, so their texts are the feature's `labels`. */
import { useMemo } from 'react'
import { useGet, useOverviewPart } from '../../../../webui/src/api/queries.ts'
import type { Column } from '../../../../webui/src/display/DataTable.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { Rate, ServerErrors } from '../../../../webui/src/display/Values.tsx'
import { useFeatureText } from '../../../../webui/src/features/installed.ts'
import { ImpairedMembers, StandbyCount } from '../../../../webui/src/overview/health.tsx'
import { countImpaired, severityOf } from '../../../../webui/src/overview/severity.ts'
import type { PoolView } from '../../../api/contract/types.ts'
import type { Site, SiteStatus } from '../api-schemas.ts'

type Certificate = NonNullable<SiteStatus['certificate']>

const dayMs = 86_400_000
const kinds = { ok: 'ok', 'not-yet-valid': 'info', soon: 'warn', urgent: 'bad', expired: 'bad' } as const

const worstOf = (pools: readonly PoolView[]): number => Math.max(0, ...pools.map(severityOf))

/** `rows`: the sites by their first name. */
export function useSiteColumns(sites: readonly Site[] | undefined) {
  const text = useFeatureText()
  const live = new Map(useOverviewPart((overview) => overview.pools)?.map((pool) => [pool.name, pool]))
  const { data, dataUpdatedAt } = useGet<readonly SiteStatus[]>(['sites', 'status'], '/site-status', {
    enabled: Boolean(sites?.length),
    refetchInterval: 10_000,
  })
  const status = useMemo(() => new Map(data?.map((one) => [one.host, one])), [data])
  const byFirstName = useMemo(() => Map.groupBy(sites ?? [], ({ aliasOf }) => aliasOf), [sites])
  const aliasesOf = (host: string): string[] => byFirstName.get(host)?.map((alias) => alias.host) ?? []
  const poolsOf = ({ pools }: Site): PoolView[] => pools.flatMap((name) => live.get(name) ?? [])
  const expiryOf = ({ host }: Site) => {
    const [first] = [host, ...aliasesOf(host)]
      .flatMap((name) => status.get(name)?.certificate ?? [])
      .sort((a, b) => a.notAfterEpochMs - b.notAfterEpochMs)
    return first === undefined ? '–' : <Expiry certificate={first} now={dataUpdatedAt} />
  }
  const columns: Column<Site>[] = [
    {
      title: text('siteList.servers'),
      cell: (site) =>
        site.disabled ? (
          <Status kind="off">{text('siteList.disabled')}</Status>
        ) : (site.maintenance ?? site.poolsInMaintenance) ? (
          <Status kind="info">{text('siteList.inMaintenance')}</Status>
        ) : (
          <Servers pools={poolsOf(site)} />
        ),
    },
    {
      title: text('column.requests'),
      numeric: true,
      wide: true,
      cell: ({ host }) => (status.has(host) ? <Rate value={status.get(host)!.requestsPerSecond} /> : '–'),
    },
    {
      title: text('column.errors'),
      numeric: true,
      wide: true,
      cell: ({ host }) => (status.has(host) ? <ServerErrors of={status.get(host)} /> : '–'),
    },
    { title: text('siteList.certificate'), cell: expiryOf },
  ]
  return {
    rows: byFirstName.get(undefined) ?? [],
    columns,
    aliasesOf,
    searchText: ({ host, pools }: Site): string => [host, ...aliasesOf(host), ...pools].join(' '),
    severity: (site: Site): number => worstOf(poolsOf(site)),
  }
}

function Expiry({ certificate, now }: { readonly certificate: Certificate; readonly now: number }) {
  const text = useFeatureText()
  const { state, notAfterEpochMs } = certificate
  const days = Math.floor((notAfterEpochMs - now) / dayMs)
  const key = state === 'expired' ? state : state === 'not-yet-valid' ? 'notYet' : days === 1 ? 'dayLeft' : 'daysLeft'
  return <Status kind={kinds[state]}>{text(`siteList.${key}`, { days })}</Status>
}

function Servers({ pools }: { readonly pools: readonly PoolView[] }) {
  const text = useFeatureText()
  if (pools.length === 0) return '–'
  const up = pools.reduce((sum, pool) => sum + pool.up, 0)
  const all = pools.reduce((sum, pool) => sum + pool.members.length, 0)
  const { failing, slow } = countImpaired(pools.flatMap(({ members }) => members))
  if (failing + slow > 0) return <ImpairedMembers failing={failing} slow={slow} all={all} />
  return (
    <Status kind={up === 0 ? 'bad' : worstOf(pools) > 0 ? 'warn' : 'ok'}>
      {text('siteList.up', { up, all })}
      <StandbyCount count={pools.flatMap(({ members }) => members).filter(({ standby }) => standby).length} />
    </Status>
  )
}
