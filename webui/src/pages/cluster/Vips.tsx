/** The list of VIPs with their current holders, and the VIP editor. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { useLocation } from 'wouter'
import type { ExpandedDocument, Failover, Vip } from '../../../../node/api/contract/types.ts'
import { useOverviewPart } from '../../api/queries.ts'
import { AddButton } from '../../display/Allowed.tsx'
import { byName, DataTable, type Column } from '../../display/DataTable.tsx'
import { useFormat } from '../../display/format.ts'
import { EmptyState, FieldGrid, PageHead, Panel } from '../../display/Panel.tsx'
import { Callout, Status } from '../../display/Status.tsx'
import { Since, Unit } from '../../display/Values.tsx'
import { Fact, PageLink } from '../../display/Text.tsx'
import { useEditing } from '../../draft/document.tsx'
import { bindFields } from '../../draft/bind.ts'
import { ChoiceField, DurationField, ListField, SwitchField, TextField } from '../../draft/Fields.tsx'
import { changeFailover, changeGroupOfVip, changePair } from '../../draft/model/groups.ts'
import { NameDialog } from '../../draft/NameDialog.tsx'
import { BgpCard } from './Bgp.tsx'
import { DraftMark, ManagedMark, ObjectPage, ReadOnlyNote, WithDocument } from '../../draft/ObjectPage.tsx'
import {
  withOptional,
  changeVip,
  freeName,
  newFailover,
  newVip,
  putVip,
  removeVip,
  renameVip,
  usersOfVip,
} from '../../draft/model/operations.ts'
import { VipGroups } from './VipGroups.tsx'
import { VipDrains } from './VipDrains.tsx'
import { TakingFields } from './VipTaking.tsx'
import '../../words/quorum.ts'
import { localize } from '../../words/localize.ts'
import { SchemaField } from '../../draft/SchemaField.tsx'
import { ManagerMark } from '../../draft/ManagerMark.tsx'

function Holder({ name }: { readonly name: string }) {
  const { t } = useTranslation()
  const live = useOverviewPart((overview) => overview.vips.find((vip) => vip.name === name))
  if (live === undefined) return <Status kind="off">{t('state.notApplied')}</Status>
  const holders = (live.holders ?? [live.holder]).join(', ')
  if (live.error !== '')
    return (
      <Status kind={live.holder === '' ? 'bad' : 'warn'}>
        {live.holder === ''
          ? localize(live.error, live.errorCoded)
          : `${holders} · ${localize(live.error, live.errorCoded)}`}
      </Status>
    )
  return live.holder === '' ? (
    <Status kind="bad">{t('vip.nobody')}</Status>
  ) : (
    <>
      <Status kind="ok">{holders}</Status>
      <VipDrains draining={live.draining} />
    </>
  )
}

export function Vips() {
  const { t } = useTranslation()
  const format = useFormat()
  const { edit } = useEditing()
  const [, navigate] = useLocation()
  const [creating, setCreating] = useState(false)
  const live = new Map((useOverviewPart((overview) => overview.vips) ?? []).map((vip) => [vip.name, vip]))
  const create = (
    <AddButton onClick={() => setCreating(true)} testId="new-vip">
      {t('vip.create')}
    </AddButton>
  )
  return (
    <WithDocument title={t('nav.vips')}>
      {(document) => {
        const columns: Column<Vip>[] = [
          {
            title: t('word.vip'),
            cell: (vip) => (
              <span className="h-inline">
                <PageLink href={`/vips/${vip.name}`} fw={600}>
                  {vip.name}
                </PageLink>
                <DraftMark path={`vips/${vip.name}`} />
                <ManagedMark managedBy={vip.managedBy} />
                <ManagerMark path={`vips/${vip.name}`} />
              </span>
            ),
          },
          {
            title: t('column.address'),
            cell: (vip) => (
              <span className="h-mono">
                {vip.address === ''
                  ? '–'
                  : `${vip.address}/${vip.prefixLength ?? (vip.address.includes(':') ? 128 : 32)}`}
              </span>
            ),
          },
          { title: t('vip.mode'), cell: (vip) => t(`vipMode.${vip.mode}`) },
          {
            title: t('vip.interface'),
            cell: (vip) =>
              vip.mode === 'active-active' ? (
                <span className="h-mono">lo</span>
              ) : vip.interface === '' ? (
                <span className="h-dim">{t('vip.interfaceAuto')}</span>
              ) : (
                <span className="h-mono">{vip.interface}</span>
              ),
          },
          { title: t('vip.holder'), cell: (vip) => <Holder name={vip.name} /> },
          {
            title: t('vip.since'),
            numeric: true,
            cell: (vip) =>
              (live.get(vip.name)?.holder ?? '') === '' ? '–' : <Since at={live.get(vip.name)?.sinceEpochMs ?? 0} />,
          },
          {
            title: t('vip.lease'),
            numeric: true,
            cell: (vip) =>
              (live.get(vip.name)?.holder ?? '') === '' || live.get(vip.name)?.holders !== undefined ? (
                '–'
              ) : (
                <Unit value={format.count(live.get(vip.name)?.leaseRemainingMs ?? 0)} unit="ms" />
              ),
          },
          {
            title: t('nav.listeners'),
            cell: (vip) => {
              const users = usersOfVip(document, vip.name)
              return users.length === 0 ? (
                <span className="h-dim">{t('vip.unused')}</span>
              ) : (
                users.map((name, at) => (
                  <span key={name}>
                    {at > 0 && ', '}
                    <PageLink href={`/listeners/${name}`}>{name}</PageLink>
                  </span>
                ))
              )
            },
          },
        ]
        return (
          <>
            <PageHead title={t('nav.vips')} note={t('vip.note')}>
              {create}
            </PageHead>
            <ReadOnlyNote />
            <Panel flush>
              {document.vips.length === 0 ? (
                <EmptyState title={t('vip.none')} next={t('vip.noneNext')}>
                  {create}
                </EmptyState>
              ) : (
                <DataTable
                  caption={t('nav.vips')}
                  columns={columns}
                  rows={document.vips}
                  rowKey={byName}
                  searchText={(vip) => `${vip.name} ${vip.address}`}
                  minWidth={820}
                  testId="vip-list"
                />
              )}
            </Panel>
            {(document.bgp !== undefined || document.vips.some(({ mode }) => mode === 'active-active')) && (
              <BgpCard bgp={document.bgp} />
            )}
            <FailoverCard document={document} />
            <NameDialog
              opened={creating}
              title={t('vip.create')}
              note={t('vip.createNote')}
              initial={document.vips.length === 0 ? 'main' : freeName('vip', document.vips)}
              taken={document.vips}
              close={() => setCreating(false)}
              done={(name) => {
                edit('', putVip(newVip(name)))
                navigate(`/vips/${name}`)
              }}
            />
          </>
        )
      }}
    </WithDocument>
  )
}

/** Which node should hold the VIPs: for all of them together, since the leader holds them. */
function FailoverCard({ document }: { readonly document: ExpandedDocument }) {
  const failover = document.failover ?? newFailover()
  const { t } = useTranslation()
  const { edit } = useEditing()
  const members = useOverviewPart((overview) => overview.nodes) ?? []
  const nodes = members.filter(({ role }) => role === 'node').map(({ id }) => id)
  const isPair = members.length === 2 && nodes.length === 2
  const pairs = (['closed', 'alone'] as const).map((value) => ({ value, label: t(`failover.pairs.${value}`) }))
  const preferred = failover.preferredNode ?? ''
  const set = <K extends keyof Failover>(field: K, value: Failover[K]) =>
    edit(`/failover/${field}`, changeFailover({ [field]: value }))
  const choices = [
    { value: '', label: t('failover.nobody') },
    ...nodes.map((id) => ({ value: id, label: id })),
    ...(preferred === '' || nodes.includes(preferred)
      ? []
      : [{ value: preferred, label: t('failover.noSuchNode', { name: preferred }) }]),
  ]
  const inForce = useOverviewPart((overview) => overview.timing)
  const figures =
    inForce === undefined
      ? t('failover.timingHint')
      : t('failover.timingInForce', {
          profile: inForce.profile,
          lease: inForce.leaseMs,
          from: inForce.minElectionMs,
          to: inForce.maxElectionMs,
        })
  const bind = bindFields('/failover', failover, set)
  return (
    <>
      <Panel
        title={t('failover.title')}
        note={
          <>
            {t('failover.note')} <DraftMark path="failover" />
          </>
        }
        testId="failover"
      >
        <FieldGrid columns={4}>
          <ChoiceField
            {...bind.trimmed('preferredNode')}
            textKey="failover.preferred"
            choices={choices}
            testId="failover-preferred"
          />
          <SchemaField
            {...bind.field('timing')}
            label={t('failover.timing')}
            hint={figures}
            labelOf={(value) => t(`failover.timings.${value}`)}
            testId="failover-timing"
          />
          {(isPair || failover.pair !== undefined) && (
            <ChoiceField
              pointer="/failover/pair"
              textKey="failover.pair"
              value={failover.pair === undefined ? 'closed' : 'alone'}
              choices={pairs}
              onChange={(value) => edit('/failover/pair', changePair(value === 'alone'))}
              testId="failover-pair"
            />
          )}
          {failover.pair !== undefined && (
            <TextField
              mono
              pointer="/failover/gateway"
              textKey="failover.gateway"
              value={failover.gateway ?? ''}
              onChange={(value) => edit('/failover/gateway', changePair(true, value.trim()))}
              testId="failover-gateway"
            />
          )}
          <SwitchField
            {...bind.field('preempt')}
            textKey="failover.preempt"
            disabled={preferred === ''}
            testId="failover-preempt"
          />
          {preferred !== '' && failover.preempt && (
            <DurationField {...bind.trimmed('preemptDelay')} textKey="failover.delay" testId="failover-delay" />
          )}
          <SwitchField
            pointer="/failover/membersOutOfReach"
            textKey="taking.outOfReach"
            testId="failover-out-of-reach"
            value={failover.membersOutOfReach !== 'stay'}
            onChange={(value) => set('membersOutOfReach', value ? 'hand-over' : 'stay')}
          />
          <ListField {...bind.list('track')} textKey="quorum:track" placeholder="192.0.2.1" testId="failover-track" />
          <SchemaField
            {...bind.field('forwardingProbes')}
            textKey="quorum:forwardingProbes"
            testId="failover-forwarding-probes"
          />
          <SchemaField {...bind.field('dynamicQuorum')} textKey="quorum:setting" testId="failover-dynamic-quorum" />
          <DurationField {...bind.trimmed('drainTimeout')} textKey="taking.drain" testId="failover-drain-timeout" />
          <DurationField
            {...bind.trimmed('pauseTolerance')}
            textKey="taking.pauseTolerance"
            testId="failover-pause-tolerance"
          />
          <SchemaField
            {...bind.field('conflictTimeout')}
            textKey="taking.conflictTimeout"
            testId="failover-conflict-timeout"
          />
          <SchemaField {...bind.field('resetClients')} textKey="taking.resetClients" testId="failover-reset-clients" />
        </FieldGrid>
        {failover.pair !== undefined && (
          <Callout kind="warn" mt="sm" title={t('failover.pairRisk')} data-testid="failover-pair-risk">
            {t('failover.pairRiskText')}
          </Callout>
        )}
      </Panel>
      <VipGroups document={document} choices={choices} />
    </>
  )
}

export function VipPage({ name }: { readonly name: string }) {
  const { t } = useTranslation()
  const format = useFormat()
  const { document, edit } = useEditing()
  const live = useOverviewPart((overview) => overview.vips.find((vip) => vip.name === name))
  const usedBy = document === undefined ? [] : usersOfVip(document, name)
  return (
    <ObjectPage
      part="vips"
      name={name}
      note={usedBy.length === 0 ? t('vip.notUsed') : t('vip.usedByNames', { names: usedBy.join(', ') })}
      usedBy={usedBy}
      rename={(next) => renameVip(name, next)}
      remove={removeVip(name)}
    >
      {(index) => {
        const vip = document?.vips[index]
        if (vip === undefined) return null
        const pointer = `/vips/${index}`
        const bind = bindFields(pointer, vip, (key, value) =>
          edit(
            `${pointer}/${key}`,
            changeVip(name, (old) => withOptional(old, key, value)),
          ),
        )
        return (
          <>
            <Panel title={t('vip.now')}>
              <dl className="h-facts">
                <Fact label={t('vip.holder')}>
                  <Holder name={name} />
                </Fact>
                <Fact label={t('vip.since')}>
                  {live === undefined || live.holder === '' ? '–' : <Since at={live.sinceEpochMs} />}
                </Fact>
                <Fact label={t('vip.lease')}>
                  {live === undefined || live.holder === '' || live.holders !== undefined ? (
                    '–'
                  ) : (
                    <Unit value={format.count(live.leaseRemainingMs)} unit="ms" />
                  )}
                </Fact>
              </dl>
            </Panel>
            <Panel title={t('object.settings')} columns={4}>
              <TextField
                mono
                {...bind.trimmed('address')}
                textKey="vip.address"
                placeholder="10.0.0.100"
                testId="vip-address"
              />
              <SchemaField {...bind.field('prefixLength')} textKey="vip.prefix" />
              <TextField
                mono
                {...bind.trimmed('interface')}
                textKey="vip.interface"
                placeholder={t('vip.interfaceAuto')}
              />
              {vip.mode === 'active-passive' && (
                <TextField
                  pointer={`${pointer}/group`}
                  textKey="vipGroup.group"
                  placeholder={t('vipGroup.none')}
                  value={vip.group ?? ''}
                  onChange={(value) => edit(`${pointer}/group`, changeGroupOfVip(name, value.trim()))}
                  testId="vip-group"
                />
              )}
              <SchemaField
                {...bind.field('mode')}
                textKey="vip.mode"
                labelOf={(mode) => t(`vipMode.${mode}`)}
                testId="vip-mode"
              />
              {(vip.mode === 'active-passive' ||
                vip.virtualMac !== undefined ||
                vip.detectDuplicates !== undefined) && <TakingFields vip={vip} pointer={pointer} />}
              <SchemaField {...bind.field('description')} label={t('general.description')} />
            </Panel>
          </>
        )
      }}
    </ObjectPage>
  )
}
