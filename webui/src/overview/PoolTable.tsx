/** The table of pools. A row expands to its members, automatically if one of them is down. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Button } from '@mantine/core'
import { IconPlus } from '@tabler/icons-react'
import { Link } from 'wouter'
import type { PoolView } from '../../../node/api/contract/types.ts'
import { byName, DataTable, ExpandButton, type Column } from '../display/DataTable.tsx'
import { EmptyState, Panel } from '../display/Panel.tsx'
import { PageLink } from '../display/Text.tsx'
import { LivePoolState } from './health.tsx'
import { Members } from './Members.tsx'
import { useServiceColumns } from './service-columns.tsx'
import { severityOf } from './severity.ts'

export function PoolTable({ pools }: { readonly pools: readonly PoolView[] }) {
  const { t } = useTranslation()
  const [toggled, setToggled] = useState<ReadonlyMap<string, boolean>>(new Map())
  // The order is fixed when the page opens, because rows that change places cannot be read.
  const [rank] = useState(
    () => new Map(pools.toSorted((a, b) => b.requestsPerSecond - a.requestsPerSecond).map((pool, i) => [pool.name, i])),
  )
  const busiestFirst = pools.toSorted((a, b) => (rank.get(a.name) ?? pools.length) - (rank.get(b.name) ?? pools.length))
  const opened = (pool: PoolView) =>
    toggled.get(pool.name) ?? pool.members.some((member) => member.health === 'down' && !member.standby)
  const columns: Column<PoolView>[] = [
    {
      title: t('word.pool'),
      cell: (pool) => (
        <span className="h-inline">
          <ExpandButton
            isOpen={opened(pool)}
            label={t('pool.members', { name: pool.name })}
            onClick={() => setToggled(new Map(toggled).set(pool.name, !opened(pool)))}
          />
          <PageLink href={`/pools/${pool.name}`}>{pool.name}</PageLink>
        </span>
      ),
    },
    { title: t('word.members'), width: '11%', cell: (pool) => <LivePoolState pool={pool} /> },
    ...useServiceColumns(),
  ]
  return (
    <Panel title={t('nav.pools')} note={t('overview.busiestFirst')} flush testId="pools">
      {pools.length === 0 ? (
        <EmptyState title={t('pool.none')} next={t('pool.noneNext')}>
          <Button component={Link} href="/pools" leftSection={<IconPlus size={15} />}>
            {t('pool.goTo')}
          </Button>
        </EmptyState>
      ) : (
        <DataTable
          caption={t('nav.pools')}
          columns={columns}
          rows={busiestFirst}
          rowKey={byName}
          searchText={(pool) =>
            `${pool.name} ${pool.members.map((member) => `${member.name} ${member.address}`).join(' ')}`
          }
          severity={severityOf}
          pageSize={20}
          below={(pool) => opened(pool) && <Members pool={pool} />}
        />
      )}
    </Panel>
  )
}
