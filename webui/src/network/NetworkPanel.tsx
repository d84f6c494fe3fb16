/**
 * Interfaces, bonds and VLANs of the appliance that serves this console. Edits are collected, tried, then confirmed.
 */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Group, Stack, Text } from '@mantine/core'
import type {
  BondInterface,
  MachineNetwork,
  NetworkView,
  VlanInterface,
} from '../../../node/api/contract/network-types.ts'
import { ApiFailure, call } from '../api/client.ts'
import { queries, useGet } from '../api/queries.ts'
import { type Column, DataTable } from '../display/DataTable.tsx'
import { FailureNote, Panel, QueryFallback } from '../display/Panel.tsx'
import { Status } from '../display/Status.tsx'
import { PanelButton } from '../display/Allowed.tsx'
import { localize } from '../words/localize.ts'
import { addWords } from '../words/words.ts'
import {
  explicit,
  fieldName,
  freeBondNumber,
  gatewaysOf,
  type Interface,
  interfacesOf,
  isBond,
  isVlan,
  managementServices,
  nameOf,
  unaddressed,
  without,
} from './edit.ts'
import { InterfaceDialog } from './InterfaceDialog.tsx'
import { SourcesDialog } from './SourcesDialog.tsx'

await addWords('network', {
  en: async () => (await import('../words/catalogs/network-en.ts')).networkEn,
  ko: async () => (await import('../words/catalogs/network-ko.ts')).networkKo,
})

const queryKey = ['network']

export function NetworkPanel() {
  const { t } = useTranslation('network')
  const {
    data: view,
    error,
    refetch,
  } = useGet<NetworkView>(queryKey, '/network', {
    refetchInterval: ({ state }) => (typeof state.data?.trialRemainingMs === 'number' || state.error ? 1000 : 30_000),
  })
  const [pending, setPending] = useState<MachineNetwork>()
  const [editing, setEditing] = useState<{ network: MachineNetwork; entry: Interface; isNew: boolean }>()
  const [isEditingSources, setEditingSources] = useState(false)
  const [failure, setFailure] = useState<unknown>()
  const [busy, setBusy] = useState(false)
  if (view === undefined) return <QueryFallback query={{ error, refetch }} />

  const isOnTrial = view.trialRemainingMs !== null
  const network = (isOnTrial ? undefined : pending) ?? explicit(view.network)
  const cardNumbers = view.interfaces.flatMap(({ name }) => /^card(\d+)$/.exec(name)?.slice(1).map(Number) ?? [])
  const change = (next: MachineNetwork | undefined): void => {
    setPending(next)
    setEditing(undefined)
    setEditingSources(false)
    setFailure(undefined)
  }
  async function send(method: 'PUT' | 'POST', path: string, body?: MachineNetwork): Promise<void> {
    setBusy(true)
    setFailure(undefined)
    try {
      queries.setQueryData(queryKey, await call<NetworkView>(method, path, { body, patienceMs: 30_000 }))
      setPending(undefined)
    } catch (refusal) {
      setFailure(refusal)
      // The response may have been lost in the change itself.
      void refetch()
    } finally {
      setBusy(false)
    }
  }

  const add = (label: 'addVlan' | 'addBond', entry: Interface) => (
    <PanelButton disabled={isOnTrial} onClick={() => setEditing({ network, entry, isNew: true })}>
      {t(label)}
    </PanelButton>
  )
  const actions = (
    <Group gap="xs">
      <PanelButton disabled={isOnTrial} onClick={() => setEditingSources(true)}>
        {t('allowedSources')}
      </PanelButton>
      {add('addVlan', { parent: '', id: 0, ...unaddressed })}
      {add('addBond', { bond: freeBondNumber(network), cards: [], mode: 'active-backup', ...unaddressed })}
    </Group>
  )
  const problems = failure instanceof ApiFailure ? (failure.problem?.problems ?? []) : []
  const title = t('title', { node: view.node })
  return (
    <Panel title={title} actions={actions} flush testId="network">
      <InterfaceTable
        title={title}
        view={view}
        network={network}
        cardNumbers={cardNumbers}
        edit={(entry) => setEditing({ network, entry, isNew: false })}
        remove={(entry) => change(without(network, entry))}
      />
      <Stack gap="xs" p="md">
        {managementServices.map((service) => {
          const sources = network.allowedSources?.[service]?.join(', ')
          return (
            sources && <Text key={service}>{t('allowedFrom', { service: t(`services.${service}`), sources })}</Text>
          )
        })}
        <Text c="dimmed">{t('note')}</Text>
        {view.problems.map((text) => (
          <Status key={text} kind="warn">
            {t('notApplied', { text })}
          </Status>
        ))}
        {view.warnings?.map(({ text, textCoded }) => (
          <Status key={text} kind="warn">
            {localize(text, textCoded)}
          </Status>
        ))}
        {error !== null && <Status kind="warn">{t('silent')}</Status>}
        {failure !== undefined && problems.length === 0 && <FailureNote error={failure} />}
        {problems.map(({ field, message, messageCoded }) => (
          <div key={field + message} role="alert">
            <Status kind="bad">
              {fieldName(network, field)}: {localize(message, messageCoded)}
            </Status>
          </div>
        ))}
        {view.trialRemainingMs !== null ? (
          <>
            <Status kind="busy">{t('trial', { seconds: Math.ceil(view.trialRemainingMs / 1000) })}</Status>
            <Text>{t('trialCheck')}</Text>
            <Group gap="xs">
              <Button disabled={busy} onClick={() => void send('POST', '/network/confirm')}>
                {t('keep')}
              </Button>
              <Button variant="default" disabled={busy} onClick={() => void send('POST', '/network/revert')}>
                {t('revert')}
              </Button>
            </Group>
          </>
        ) : (
          pending !== undefined && (
            <div>
              <Text mb="xs">{t('pending')}</Text>
              <Group gap="xs">
                <Button loading={busy} onClick={() => void send('PUT', '/network', pending)}>
                  {t('try')}
                </Button>
                <Button variant="default" onClick={() => change(undefined)}>
                  {t('discard')}
                </Button>
              </Group>
            </div>
          )
        )}
      </Stack>
      {editing !== undefined && (
        <InterfaceDialog {...editing} cardNumbers={cardNumbers} done={change} close={() => setEditing(undefined)} />
      )}
      {isEditingSources && <SourcesDialog network={network} done={change} close={() => setEditingSources(false)} />}
    </Panel>
  )
}

/** The interfaces of `network`, which may have pending edits, with their live state from `view`. */
function InterfaceTable({
  title,
  view,
  network,
  cardNumbers,
  edit,
  remove,
}: {
  readonly title: string
  readonly view: NetworkView
  readonly network: MachineNetwork
  readonly cardNumbers: readonly number[]
  readonly edit: (entry: Interface) => void
  readonly remove: (entry: BondInterface | VlanInterface) => void
}) {
  const { t } = useTranslation('network')
  const isOnTrial = view.trialRemainingMs !== null
  const configured = interfacesOf(network)
  const unconfigured = cardNumbers.filter((card) => !network.cards.some((one) => one.card === card))
  const rows: Interface[] = [...configured, ...unconfigured.map((card) => ({ card, ...unaddressed }))].toSorted(
    (a, b) => nameOf(a).localeCompare(nameOf(b), 'en', { numeric: true }),
  )
  const bondOf = (entry: Interface) =>
    network.bonds?.find(({ cards }) => 'card' in entry && cards.includes(entry.card!))
  const stateOf = (entry: Interface) => view.interfaces.find(({ name }) => name === nameOf(entry))
  const kindOf = (entry: Interface): string => {
    if (isBond(entry)) return t('kind.bond', { mode: t(`modes.${entry.mode}`) })
    if (isVlan(entry)) return t('kind.vlan', { id: entry.id, parent: entry.parent })
    const bond = bondOf(entry)
    return bond === undefined ? t('kind.card') : t('kind.port', { bond: nameOf(bond) })
  }
  const columns: Column<Interface>[] = [
    { title: t('column.name'), width: 130, cell: (entry) => <strong>{nameOf(entry)}</strong> },
    { title: t('column.kind'), width: 200, cell: kindOf },
    { title: t('role'), width: 120, cell: ({ role }) => (role === undefined ? '–' : t(`roles.${role}`)) },
    {
      title: t('column.link'),
      width: 130,
      cell: (entry) => {
        const hasLink = stateOf(entry)?.hasLink
        if (hasLink === undefined) return <Status kind="off">{t('link.absent')}</Status>
        return <Status kind={hasLink ? 'ok' : 'warn'}>{t(hasLink ? 'link.up' : 'link.down')}</Status>
      },
    },
    {
      title: t('column.addresses'),
      cell: (entry) => {
        const shown = entry.dhcp === true ? ['DHCP', ...(stateOf(entry)?.addresses ?? [])] : entry.addresses
        return <span className="h-mono">{shown.join(' ') || '–'}</span>
      },
    },
    {
      title: t('column.gateways'),
      cell: (entry) => <span className="h-mono">{gatewaysOf(entry).join(' ') || '–'}</span>,
    },
    {
      title: t('column.actions'),
      width: 170,
      cell: (entry) =>
        (bondOf(entry) === undefined || configured.includes(entry)) && (
          <Group gap="xs" wrap="nowrap">
            <PanelButton
              disabled={isOnTrial}
              aria-label={t('editOf', { name: nameOf(entry) })}
              onClick={() => edit(entry)}
            >
              {t('edit')}
            </PanelButton>
            {(isBond(entry) || isVlan(entry)) && (
              <PanelButton
                disabled={isOnTrial}
                aria-label={t('removeOf', { name: nameOf(entry) })}
                onClick={() => remove(entry)}
              >
                {t('remove')}
              </PanelButton>
            )}
          </Group>
        ),
    },
  ]
  return <DataTable caption={title} columns={columns} rows={rows} rowKey={nameOf} minWidth={1020} />
}
