/** Offers the saved settings of former machines to a replacement. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Group, NativeSelect, Stack, Table } from '@mantine/core'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { queries } from '../../../../webui/src/api/queries.ts'
import { notify } from '../../../../webui/src/display/notify.ts'
import { FailureNote, FieldGrid, Panel, QueryFallback } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { useAction } from '../../../../webui/src/display/use-action.ts'
import { localize } from '../../../../webui/src/words/localize.ts'
import type { SavedView, SettingsRestoreView } from '../api-schemas.ts'
import { ask } from './requests.ts'

export function SavedSettings({ machine }: { readonly machine: string }) {
  const { t, i18n } = useTranslation('system')
  const [chosen, setChosen] = useState<string>()
  const [isOpen, setOpen] = useState(false)
  const { data = [] } = useQuery({
    queryKey: ['system-saved', machine],
    queryFn: () => ask<SavedView[]>('GET', machine, '/saved'),
  })
  const offers = data.filter(({ inUse }) => !inUse)
  const from = chosen ?? (offers.find((offer) => offer.machine === machine) ?? offers[0])?.id
  if (from === undefined) return null
  const options = offers.map(({ id, machine: name, addresses, atEpochMs }) => {
    const time = new Date(atEpochMs).toLocaleString(i18n.language, { dateStyle: 'medium', timeStyle: 'short' })
    return { value: id, label: [name, ...addresses.slice(0, 1), time].join(' · ') }
  })
  return (
    <Panel title={t('restore.title')} note={t('restore.note')} testId="system-saved">
      <Stack gap="sm">
        <Group gap="xs" align="flex-end">
          <NativeSelect
            label={t('restore.from')}
            data={options}
            value={from}
            onChange={(event) => setChosen(event.currentTarget.value)}
          />
          <Button variant="default" onClick={() => setOpen(!isOpen)}>
            {t(isOpen ? 'restore.close' : 'restore.preview')}
          </Button>
        </Group>
        {isOpen && <Preview key={from} machine={machine} from={from} close={() => setOpen(false)} />}
      </Stack>
    </Panel>
  )
}

function Preview({
  machine,
  from,
  close,
}: {
  readonly machine: string
  readonly from: string
  readonly close: () => void
}) {
  const { t } = useTranslation('system')
  const [targets, setTargets] = useState<Record<string, string>>({})
  const { busy, failure, run } = useAction()
  const body = { from, cards: Object.entries(targets).map(([card, to]) => ({ from: card, to })) }
  const query = useQuery({
    queryKey: ['system-restore', machine, body],
    queryFn: () => ask<SettingsRestoreView>('POST', machine, '/restore?dryRun=true', body),
    placeholderData: keepPreviousData,
    retry: false,
    gcTime: 0,
  })
  const apply = async (): Promise<void> => {
    const { system } = await ask<SettingsRestoreView>('POST', machine, '/restore', body)
    await queries.cancelQueries({ queryKey: ['system', machine] })
    queries.setQueryData(['system', machine], system)
    if (system?.appliance?.trialRemainingMs === null) notify(t('saved', { machine }))
    close()
  }
  if (query.data === undefined) return <QueryFallback query={query} lines={2} />
  const { cards, presentCards, changes, notes, obstacles } = query.data
  const options = [
    ...presentCards.map(({ name, mac }) => ({ value: name, label: `${name} (${mac})` })),
    { value: 'none', label: t('restore.none') },
  ]
  return (
    <>
      <FieldGrid columns={4}>
        {cards.map(({ from: card, mac, to }) => (
          <NativeSelect
            key={card}
            label={t('restore.card', { card })}
            description={mac}
            data={
              options.some(({ value }) => value === to)
                ? options
                : [{ value: to, label: t('restore.choose') }, ...options]
            }
            value={targets[card] ?? to}
            onChange={(event) => setTargets({ ...targets, [card]: event.currentTarget.value })}
          />
        ))}
      </FieldGrid>
      {changes.length > 0 && <Changes changes={changes} />}
      {changes.length + obstacles.length === 0 && <Status kind="ok">{t('restore.same')}</Status>}
      {[...obstacles, ...notes].map(({ text, textCoded }, at) => (
        <Status key={text} kind={at < obstacles.length ? 'warn' : 'info'}>
          {localize(text, textCoded)}
        </Status>
      ))}
      {failure !== undefined && <FailureNote error={failure} />}
      <Group>
        <Button
          loading={busy}
          disabled={query.isFetching || obstacles.length > 0 || changes.length === 0}
          onClick={() => void run(apply)}
        >
          {t('restore.apply')}
        </Button>
      </Group>
    </>
  )
}

function Changes({ changes }: Pick<SettingsRestoreView, 'changes'>) {
  const { t } = useTranslation('system')
  return (
    <Table layout="fixed" style={{ overflowWrap: 'anywhere' }}>
      <Table.Thead>
        <Table.Tr>
          <Table.Th>{t('restore.field')}</Table.Th>
          <Table.Th>{t('restore.before')}</Table.Th>
          <Table.Th>{t('restore.after')}</Table.Th>
        </Table.Tr>
      </Table.Thead>
      <Table.Tbody className="h-mono">
        {changes.map(({ field, before, after }) => (
          <Table.Tr key={field}>
            <Table.Td>{field}</Table.Td>
            <Table.Td>{before.join(', ') || '–'}</Table.Td>
            <Table.Td>{after.join(', ') || '–'}</Table.Td>
          </Table.Tr>
        ))}
      </Table.Tbody>
    </Table>
  )
}
