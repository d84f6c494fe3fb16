/** The pools that share a site's requests, side by side, and the control that shifts their shares under a guard. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Checkbox, Group, NumberInput, Select } from '@mantine/core'
import { call } from '../../../../../webui/src/api/client.ts'
import { useOverviewPart } from '../../../../../webui/src/api/queries.ts'
import { PanelButton, RoleButton, GrantedContext } from '../../../../../webui/src/display/Allowed.tsx'
import { DataTable, type Column } from '../../../../../webui/src/display/DataTable.tsx'
import { LiteralInput } from '../../../../../webui/src/display/Form.tsx'
import { useLongChoices } from '../../../../../webui/src/display/long-choices.ts'
import { PageLink } from '../../../../../webui/src/display/Text.tsx'
import { Rate, Unit } from '../../../../../webui/src/display/Values.tsx'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { ErrorRate } from '../../../../../webui/src/overview/service-columns.tsx'
import { canarySteps } from '../../../../../webui/src/draft/model/shares.ts'
import type { EditPreview, SiteSettings } from '../../api-schemas.ts'
import { wordsIn } from '../data/lists.ts'
import { sitePath } from '../data/queries.ts'
import { ChangeDialog, type DialogProps, type SiteProps, useChange } from './change.tsx'
import { ForceField } from './MoveFields.tsx'
import { useMay } from '../../../../../webui/src/api/session.ts'
import { useGranted } from '../../../../../webui/src/api/grants.ts'

type Share = SiteSettings['shares'][number]

export function ShareTable({ shares }: { readonly shares: readonly Share[] }) {
  const { t } = useTranslation(['console', 'sites'])
  const live = useOverviewPart(({ pools }) => pools.filter(({ name }) => shares.some(({ pool }) => pool === name)))
  const rows = shares.map((share) => ({ ...share, service: live?.find(({ name }) => name === share.pool)?.service }))
  type Row = (typeof rows)[number]
  const columns: Column<Row>[] = [
    { title: t('word.pool'), cell: ({ pool }) => <PageLink href={`/pools/${pool}`}>{pool}</PageLink> },
    { title: t('sites:edit.share'), numeric: true, cell: ({ percent }) => <Unit value={String(percent)} unit="%" /> },
    {
      title: t('column.requests'),
      numeric: true,
      wide: true,
      cell: ({ service }) => <Rate value={service?.requestsPerSecond ?? 0} />,
    },
    {
      title: t('overview.errorRate'),
      numeric: true,
      cell: ({ service }) => (service?.requestsPerSecond ? <ErrorRate ratio={service.errorRatio} /> : '–'),
    },
    ...(['p50', 'p95'] as const).map((key) => ({
      title: key,
      numeric: true,
      wide: key === 'p50',
      cell: ({ service }: Row) =>
        service?.latency ? <Unit value={service.latency[`${key}Ms`].toFixed(1)} unit="ms" /> : '–',
    })),
  ]
  return <DataTable caption={t('sites:edit.canary')} columns={columns} rows={rows} rowKey={({ pool }) => pool} />
}

export function SiteCanary(props: SiteProps) {
  const { t } = useTranslation('sites')
  const isGranted = useGranted('canary', { site: props.host })
  const [isOpen, setOpen] = useState(false)
  const { shares, pool: main } = props.settings
  const all = useEditing().current?.document.pools ?? []
  const hasSplit = shares.length > 1
  const pools = hasSplit ? shares.map(({ pool }) => pool) : all.map(({ name }) => name).filter((name) => name !== main)
  if (!hasSplit && main === null) return null
  return (
    <GrantedContext value={isGranted && hasSplit}>
      <RoleButton
        variant="default"
        {...(hasSplit && { size: 'compact-sm' })}
        onClick={() => setOpen(true)}
        testId="site-canary"
      >
        {t(hasSplit ? 'edit.shift' : 'edit.addCanary')}
      </RoleButton>
      {isOpen && <CanaryDialog {...props} pools={pools} close={() => setOpen(false)} />}
    </GrantedContext>
  )
}

function CanaryDialog({ host, settings, pools, close }: DialogProps & { readonly pools: readonly string[] }) {
  const { t } = useTranslation('sites', { keyPrefix: 'edit' })
  const longChoices = useLongChoices()
  const shares = settings.shares.length > 1 ? settings.shares : [{ pool: settings.pool!, percent: 100 }]
  const shareOf = (name: string): number => shares.find((share) => share.pool === name)?.percent ?? 0
  const hasSplit = settings.shares.length > 1
  // Without a split, any other pool may belong to another site.
  const [pool, setPool] = useState(hasSplit ? pools.at(-1)! : '')
  const [servers, setServers] = useState('')
  const [force, setForce] = useState(false)
  const setTarget = (name: string, text: string): void => {
    setPool(name)
    setServers(text)
    setForce(false)
  }
  const [typed, setTyped] = useState<number | string>()
  const [wantsGuard, setWantsGuard] = useState<boolean>()
  const percent = typed === undefined || typed === '' ? shareOf(pool) : Number(typed)
  // A rollback of the step to 0 would bring a failing canary back.
  const isGuarded = wantsGuard ?? typed !== 0
  const [wantsFinish, setWantsFinish] = useState(false)
  const isOperator = useMay('operator')
  const mayFinish = isOperator && hasSplit
  const finish = wantsFinish && percent % 100 === 0
  const path = `${sitePath(host)}/canary`
  const target = pool === '' ? { servers: wordsIn(servers) } : { pool }
  const body = { ...target, percent, ...(finish && { finish }), ...(force && { force }) }
  const comment = t('canaryComment', { host, pool: pool || wordsIn(servers).slice(0, 3).join(', '), percent })
  const change = useChange(
    {
      method: 'PUT',
      path,
      body,
      baseRevision: settings.revision,
      query: { comment, ...(isGuarded && { guard: '2m' }) },
    },
    close,
    isOperator ? () => call<EditPreview>('POST', `${path}/preview`, { body }) : undefined,
    (pool + servers).trim() !== '',
  )
  return (
    <ChangeDialog title={t('canaryTitle', { host })} label={t('apply')} change={change} close={close}>
      <ShareTable shares={hasSplit || pool === '' ? shares : [...shares, { pool, percent: 0 }]} />
      {!hasSplit && (
        <LiteralInput
          label={t('canaryServers')}
          description={t('canaryServersHint', { pool: settings.pool })}
          value={servers}
          error={change.problems.some(({ field }) => field === '/servers')}
          onChange={(text) => setTarget('', text)}
          autoCapitalize="none"
          data-autofocus
          data-testid="canary-servers"
        />
      )}
      <Group grow>
        {pools.length > 0 && (
          <Select
            {...longChoices(pools.length)}
            label={t(hasSplit ? 'canaryPool' : 'existingPool')}
            data={pools}
            value={pool || null}
            onChange={(name) => setTarget(name ?? pool, '')}
            data-testid="canary-pool"
          />
        )}
        <NumberInput
          label={t('newShare')}
          min={0}
          max={100}
          decimalScale={1}
          hideControls
          value={typed ?? percent}
          onChange={setTyped}
        />
      </Group>
      <Group gap={6}>
        {[0, ...canarySteps].map((step) => (
          <PanelButton key={step} onClick={() => setTyped(step)} data-testid={`canary-${step}`}>
            {step} %
          </PanelButton>
        ))}
      </Group>
      {mayFinish && (
        <Checkbox
          label={t('finish')}
          description={t('finishHint')}
          disabled={percent % 100 !== 0}
          checked={finish}
          onChange={(event) => setWantsFinish(event.currentTarget.checked)}
          data-testid="canary-finish"
        />
      )}
      <Checkbox
        label={t('guard')}
        checked={isGuarded}
        onChange={(event) => setWantsGuard(event.currentTarget.checked)}
      />
      <ForceField problems={change.problems} value={force} onChange={setForce} />
    </ChangeDialog>
  )
}
