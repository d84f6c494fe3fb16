/** The live state of the members of a pool, with their row actions. */
import { useTranslation } from 'react-i18next'
import type { Pool, PoolView } from '../../../../node/api/contract/types.ts'
import { byName, DataTable, type Column } from '../../display/DataTable.tsx'
import { place, useFormat } from '../../display/format.ts'
import { Rate } from '../../display/Values.tsx'
import { discoveredOf, liveMembersOf, type ListedMember } from '../../draft/model/discovered.ts'
import { MemberActions } from '../../members/MemberActions.tsx'
import { Health } from '../../overview/health.tsx'
import '../../words/discovery.ts'
import { NameState } from './Dns.tsx'
import { registryOf, SourceState } from './PoolSources.tsx'
import { memberSeverity } from '../../overview/severity.ts'

/** `pool`: as it is applied. */
export function MemberSteps({ pool, live }: { readonly pool: Pool; readonly live: PoolView }) {
  const { t } = useTranslation()
  const { t: discoveryText } = useTranslation('discovery')
  const format = useFormat()
  const now = new Map(live.members.map((member) => [member.name, member]))
  const sources = new Map((live.discovery ?? []).map((source) => [source.member, source]))
  const discover = new Map(pool.discover?.map((source) => [source.name, source]))
  const rows: ListedMember[] = [
    ...pool.members.flatMap((member) =>
      sources.has(member.name) ? [member, ...discoveredOf(member, live.members)] : [member],
    ),
    ...[...discover.values()].flatMap((source) => [
      { name: source.name, address: '', port: 0, state: source.state },
      ...discoveredOf(source, live.members),
    ]),
  ]
  const total = ({ name }: ListedMember, field: 'active' | 'requestsPerSecond'): number =>
    liveMembersOf(name, live.members).reduce((sum, member) => sum + member[field], 0)
  const placeOf = ({ name, address, port }: ListedMember) => {
    const type = discover.get(name)?.type
    if (type !== undefined) return registryOf(type)?.title ?? discoveryText('registration')
    return address === '' ? '–' : <span className="h-mono">{place(address, port)}</span>
  }
  const healthOf = ({ name, address }: ListedMember) => {
    if (discover.has(name)) return <SourceState live={live} name={name} />
    const source = sources.get(name)
    if (source !== undefined) return <NameState source={source} members={liveMembersOf(name, live.members)} />
    if (address !== '')
      return (
        <Health
          health={now.get(name)?.health ?? 'checking'}
          slow={now.get(name)?.slow}
          standby={now.get(name)?.standby}
          failure={now.get(name)?.failure}
        />
      )
    const isFromSource = discover.has(name.slice(0, name.indexOf('@')))
    return <span className="h-dim">{isFromSource ? discoveryText('source.notListed') : t('dns.notInDns')}</span>
  }
  const columns: Column<ListedMember>[] = [
    { title: t('word.member'), cell: (member) => member.name, width: '18%' },
    { title: t('column.address'), wide: true, cell: placeOf, width: '20%' },
    { title: t('pool.health'), cell: healthOf, width: sources.size > 0 ? '26%' : '13%' },
    { title: t('column.active'), numeric: true, cell: (member) => format.count(total(member, 'active')) },
    {
      title: t('column.requests'),
      numeric: true,
      wide: true,
      cell: (member) => <Rate value={total(member, 'requestsPerSecond')} />,
    },
    {
      title: t('column.actions'),
      width: 190,
      cell: (member) => <MemberActions pool={pool.name} member={member.name} />,
    },
  ]
  return (
    <DataTable
      stacked
      caption={t('pool.members', { name: pool.name })}
      columns={columns}
      rows={rows}
      rowKey={byName}
      searchText={(member) => `${member.name} ${member.address}`}
      severity={({ name }) => memberSeverity(now.get(name))}
      pageSize={20}
      testId={`members-${pool.name}`}
    />
  )
}
