/** Groups of VIPs: which there are, who holds them, and where each should be. */
import { useTranslation } from 'react-i18next'
import { SimpleGrid } from '@mantine/core'
import type { ExpandedDocument } from '../../../../node/api/contract/types.ts'
import { useOverviewPart } from '../../api/queries.ts'
import { byName, DataTable, type Column } from '../../display/DataTable.tsx'
import { Panel } from '../../display/Panel.tsx'
import { Status } from '../../display/Status.tsx'
import { useEditing } from '../../draft/document.tsx'
import { ChoiceField, DurationField, SwitchField, type Choice } from '../../draft/Fields.tsx'
import { changeSpread, changeVipGroup, groupsOf, newVipGroup } from '../../draft/model/groups.ts'
import { DraftMark } from '../../draft/ObjectPage.tsx'

interface Row {
  readonly name: string
  readonly vips: readonly string[]
}

function Holders({ vips }: { readonly vips: readonly string[] }) {
  const { t } = useTranslation()
  const holders = useOverviewPart((overview) =>
    [...new Set(overview.vips.filter(({ name }) => vips.includes(name)).map(({ holder }) => holder))].join(', '),
  )
  if (holders === undefined) return <Status kind="off">{t('state.notApplied')}</Status>
  return holders === '' ? <Status kind="bad">{t('vip.nobody')}</Status> : <Status kind="ok">{holders}</Status>
}

/** `choices`: "no preference", followed by the nodes. */
export function VipGroups({
  document,
  choices,
}: {
  readonly document: ExpandedDocument
  readonly choices: readonly Choice[]
}) {
  const { t } = useTranslation()
  const { edit } = useEditing()
  const rows: Row[] = groupsOf(document).map((name) => ({
    name,
    vips: document.vips.filter(({ group }) => group === name).map((vip) => vip.name),
  }))
  if (rows.length === 0) return null
  const listed = document.failover?.groups ?? []
  const wishOf = (name: string) => listed.find((group) => group.name === name) ?? newVipGroup(name)
  const pointer = (name: string, field: string) =>
    `/failover/groups/${Math.max(
      listed.findIndex((group) => group.name === name),
      0,
    )}/${field}`
  const set = (name: string, fields: Parameters<typeof changeVipGroup>[1]) =>
    edit(`/failover/groups/${name}/${Object.keys(fields).join()}`, changeVipGroup(name, fields))
  const columns: Column<Row>[] = [
    { title: t('vipGroup.group'), cell: ({ name }) => <strong>{name}</strong> },
    { title: t('nav.vips'), cell: ({ vips }) => vips.join(', ') },
    { title: t('vip.holder'), cell: ({ vips }) => <Holders vips={vips} /> },
    {
      title: t('failover.preferred'),
      cell: ({ name }) => (
        <ChoiceField
          inTable
          pointer={pointer(name, 'preferredNode')}
          label={t('vipGroup.preferredOf', { name })}
          value={wishOf(name).preferredNode}
          choices={choices}
          onChange={(preferredNode) => set(name, { preferredNode })}
          testId={`group-${name}-preferred`}
        />
      ),
    },
    {
      title: t('vipGroup.preempt'),
      cell: ({ name }) => (
        <SwitchField
          inTable
          pointer={pointer(name, 'preempt')}
          label={t('vipGroup.preemptOf', { name })}
          value={wishOf(name).preempt}
          disabled={wishOf(name).preferredNode === ''}
          onChange={(preempt) => set(name, { preempt })}
        />
      ),
    },
    {
      title: t('failover.delay'),
      cell: ({ name }) => {
        const { preferredNode, preempt, preemptDelay } = wishOf(name)
        if (preferredNode === '' || !preempt) return '–'
        return (
          <DurationField
            inTable
            pointer={pointer(name, 'preemptDelay')}
            label={t('vipGroup.delayOf', { name })}
            value={preemptDelay}
            onChange={(value) => set(name, { preemptDelay: value.trim() })}
          />
        )
      },
    },
  ]
  return (
    <Panel
      title={t('vipGroup.title')}
      note={
        <>
          {t('vipGroup.note')} <DraftMark path="failover/groups" />
        </>
      }
      testId="vip-groups"
    >
      <DataTable
        caption={t('vipGroup.title')}
        columns={columns}
        rows={rows}
        rowKey={byName}
        searchText={({ name, vips }) => `${name} ${vips.join(' ')}`}
        minWidth={820}
      />
      <SimpleGrid cols={{ base: 1, xs: 2 }} mt="sm">
        <SwitchField
          pointer="/failover/spread"
          textKey="vipGroup.spread"
          value={document.failover?.spread === true}
          onChange={(spread) => edit('/failover/spread', changeSpread(spread))}
          testId="vip-groups-spread"
        />
      </SimpleGrid>
    </Panel>
  )
}
