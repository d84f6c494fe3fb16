/** The cache view: size and counters of each node, and purges. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { SegmentedControl, Text, Textarea } from '@mantine/core'
import type { CachePurgeView, CacheView } from '../api-schemas.ts'
import { call } from '../../../../webui/src/api/client.ts'
import { queries } from '../../../../webui/src/api/queries.ts'
import { useMay } from '../../../../webui/src/api/session.ts'
import { Confirm } from '../../../../webui/src/display/Confirm.tsx'
import { DataTable, type Column } from '../../../../webui/src/display/DataTable.tsx'
import { useFormat } from '../../../../webui/src/display/format.ts'
import { Panel } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { Unit } from '../../../../webui/src/display/Values.tsx'
import { PanelButton } from '../../../../webui/src/display/Allowed.tsx'
import {
  Loaded,
  MissingNodes,
  NotInUse,
  useListenersWith,
  usePolled,
  useSize,
  withFieldProblem,
} from '../../../../webui/src/pages/edge/parts.tsx'
import { Disk } from './Disk.tsx'
import { Warming } from './Warming.tsx'
import { useGranted } from '../../../../webui/src/api/grants.ts'

type Row = CacheView['nodes'][number]

const kinds = ['urls', 'prefixes', 'tags', 'all'] as const
const examples = {
  urls: 'https://shop.example.com/logo.png',
  prefixes: 'https://shop.example.com/images/',
  tags: 'product-17',
} as const
const maxTargets = 50

const hitsOf = ({ hits, stale, revalidated }: Row): number => hits + stale + revalidated

export function Cache() {
  return useListenersWith('cache').length === 0 ? (
    <NotInUse feature="cache" />
  ) : (
    <>
      <CacheNodes />
      <Disk />
      <Warming />
    </>
  )
}

function CacheNodes() {
  const { t } = useTranslation(['console', 'cache'])
  const [format, size] = [useFormat(), useSize()]
  const mayPurge = useGranted('purge')
  const status = usePolled<CacheView>('/cache')
  const [isPurging, setPurging] = useState(false)
  const [result, setResult] = useState<CachePurgeView>()
  const count = (key: 'entries' | 'misses' | 'bypasses' | 'evictions'): Column<Row> => ({
    title: t(`cache:${key}`),
    numeric: true,
    cell: (row) => format.count(row[key]),
  })
  const columns: Column<Row>[] = [
    { title: t('word.node'), cell: (row) => row.node },
    { title: t('cache:size'), numeric: true, cell: (row) => `${size(row.usedBytes)} / ${size(row.maxBytes)}` },
    count('entries'),
    {
      title: t('cache:ratio'),
      numeric: true,
      cell: (row) => {
        const total = hitsOf(row) + row.misses
        return total === 0 ? '–' : <Unit value={((100 * hitsOf(row)) / total).toFixed(1)} unit="%" />
      },
    },
    { title: t('cache:hits'), numeric: true, cell: (row) => format.count(hitsOf(row)) },
    count('misses'),
    count('bypasses'),
    count('evictions'),
  ]
  const open = (): void => {
    setResult(undefined)
    setPurging(true)
  }
  const purge = mayPurge && (
    <PanelButton onClick={open} data-testid="cache-purge">
      {t('cache:purge')}
    </PanelButton>
  )
  return (
    <Panel title={t('cache:filters.cache.title')} note={t('cache:ratioNote')} actions={purge} flush>
      <Loaded query={status}>
        {({ nodes, missing }) => (
          <>
            <DataTable
              caption={t('cache:filters.cache.title')}
              columns={columns}
              rows={nodes}
              rowKey={(row) => row.node}
              minWidth={680}
              testId="cache-nodes"
            />
            <MissingNodes nodes={missing} />
          </>
        )}
      </Loaded>
      {result !== undefined && (
        <Text p="sm" role="status" data-testid="cache-purged">
          <Status kind={result.pending.length === 0 ? 'ok' : 'warn'}>
            {result.purged.length > 0 &&
              t('cache:purged', {
                nodes: result.purged.join(', '),
                entries: format.count(result.removed.entries),
                size: size(result.removed.bytes),
              })}{' '}
            {result.pending.length > 0 && t('cache:pending', { nodes: result.pending.join(', ') })}
          </Status>
        </Text>
      )}
      {isPurging && <PurgeDialog close={() => setPurging(false)} done={setResult} />}
    </Panel>
  )
}

function PurgeDialog(props: { readonly close: () => void; readonly done: (result: CachePurgeView) => void }) {
  const { t } = useTranslation('cache')
  const isOperator = useMay('operator')
  const [kind, setKind] = useState<(typeof kinds)[number]>('urls')
  const [text, setText] = useState('')
  const targets = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
  const run = async (): Promise<void> => {
    const body = kind === 'all' ? { all: true } : { [kind]: targets }
    try {
      props.done(await call<CachePurgeView>('POST', '/cache/purge', { body }))
    } catch (error) {
      throw withFieldProblem(error, (field) => targets[Number(field.split('/').at(-1))])
    }
    void queries.invalidateQueries({ queryKey: ['edge', '/cache'] })
  }
  const hint = t('targetsHint', { limit: maxTargets })
  return (
    <Confirm
      opened
      title={t('purgeTitle')}
      action={t('purge')}
      dangerous={kind === 'all'}
      disabled={kind !== 'all' && (targets.length === 0 || targets.length > maxTargets)}
      run={run}
      close={props.close}
    >
      <SegmentedControl
        aria-label={t('by')}
        value={kind}
        onChange={(next) => setKind(next as typeof kind)}
        data={kinds
          .filter((value) => isOperator || value === 'urls' || value === 'prefixes')
          .map((value) => ({ value, label: t(`kind.${value}`) }))}
      />
      {kind === 'all' ? (
        <Text>{t('allWarning')}</Text>
      ) : (
        <Textarea
          label={t(`targets.${kind}`)}
          description={kind === 'urls' ? `${hint} ${t('wildcardHint')}` : hint}
          error={targets.length > maxTargets && hint}
          placeholder={examples[kind]}
          value={text}
          onChange={(event) => setText(event.currentTarget.value)}
          rows={4}
          spellCheck={false}
          classNames={{ input: 'h-mono' }}
          data-autofocus
        />
      )}
    </Confirm>
  )
}
