/** Alarms: what is wrong and what to do next, who looks after it, what nobody wants to hear of, and who is told outside the console. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group, Select, Stack, Switch, Text, TextInput } from '@mantine/core'
import type { AlarmSeverity, AlarmSilence, AlarmsView, AlarmView } from '../../../../node/api/contract/types.ts'
import { call } from '../../api/client.ts'
import { queries, useAlarms } from '../../api/queries.ts'
import { RoleButton } from '../../display/Allowed.tsx'
import { Confirm } from '../../display/Confirm.tsx'
import { DataTable, type Column } from '../../display/DataTable.tsx'
import { useFormat } from '../../display/format.ts'
import { EmptyState, FailureNote, PageHead, Panel, Waiting } from '../../display/Panel.tsx'
import { Status, type StatusKind } from '../../display/Status.tsx'
import { Instant, Since } from '../../display/Values.tsx'
import { AlarmDestinations } from './AlarmDestinations.tsx'
import { said } from '../../words/said.ts'

const kinds: Readonly<Record<AlarmSeverity, StatusKind>> = { critical: 'bad', warning: 'warn', info: 'info' }
const silenceMinutes = [30, 120, 480, 1440, 10_080] as const
const keyOf = ({ condition, object, sinceEpochMs }: AlarmView): string => `${condition}/${object}/${sinceEpochMs}`
const renewed = () => queries.invalidateQueries({ queryKey: ['alarms'] })

export function Alarms() {
  const { t } = useTranslation()
  const alarms = useAlarms()
  const [asked, setAsked] = useState<{ readonly what: 'acknowledge' | 'silence'; readonly alarm: AlarmView }>()
  const { data } = alarms
  if (data === undefined)
    return alarms.error === null ? (
      <Waiting />
    ) : (
      <FailureNote error={alarms.error} retry={() => void alarms.refetch()} />
    )
  const close = () => setAsked(undefined)
  return (
    <>
      <PageHead title={t('nav.alarms')} note={t('alarm.note')} />
      <Stack gap="md">
        <Panel title={t('alarm.present')} flush>
          {data.present.length === 0 ? (
            <EmptyState title={t('alarm.none')} next={t('alarm.noneNext')} />
          ) : (
            <Present alarms={data.present} ask={(what, alarm) => setAsked({ what, alarm })} />
          )}
        </Panel>
        {data.silences.length > 0 && (
          <Panel title={t('alarm.silences')} flush>
            <Silences silences={data.silences} />
          </Panel>
        )}
        <AlarmDestinations view={data} />
        {data.recent.length > 0 && (
          <Panel title={t('alarm.recent')} note={t('alarm.recentNote', { node: data.node })} flush>
            <Recent alarms={data.recent} />
          </Panel>
        )}
      </Stack>
      {asked?.what === 'acknowledge' && <Acknowledge alarm={asked.alarm} close={close} />}
      {asked?.what === 'silence' && <Silence alarm={asked.alarm} close={close} />}
    </>
  )
}

function What({ alarm }: { readonly alarm: AlarmView }) {
  const { t } = useTranslation()
  const { condition, object, detail, clearedEpochMs } = alarm
  return (
    <div>
      <strong>{t(`alarm.what.${condition}`, { object })}</strong>
      {detail !== '' && <span className="h-dim"> {said(detail)}</span>}
      {clearedEpochMs === null && <div className="h-dim">{t(`alarm.next.${condition}`)}</div>}
    </div>
  )
}

function Present({
  alarms,
  ask,
}: {
  readonly alarms: AlarmsView['present']
  readonly ask: (what: 'acknowledge' | 'silence', alarm: AlarmView) => void
}) {
  const { t } = useTranslation()
  const columns: Column<AlarmView>[] = [
    {
      key: 'severity',
      title: t('alarm.severity'),
      width: 110,
      cell: ({ severity }) => <Status kind={kinds[severity]}>{t(`alarm.severities.${severity}`)}</Status>,
    },
    { key: 'what', title: t('alarm.one'), cell: (alarm) => <What alarm={alarm} /> },
    { key: 'since', title: t('alarm.since'), width: 120, cell: ({ sinceEpochMs }) => <Since at={sinceEpochMs} /> },
    {
      key: 'state',
      title: t('column.state'),
      width: 200,
      cell: ({ acknowledged, silenced }) => (
        <Stack gap={2}>
          {acknowledged !== null && (
            <Status kind="info">
              {t('alarm.lookedAfter', { name: acknowledged.by })}
              {acknowledged.comment !== '' && `: ${acknowledged.comment}`}
            </Status>
          )}
          {silenced && <Status kind="off">{t('alarm.silenced')}</Status>}
        </Stack>
      ),
    },
    {
      key: 'tools',
      title: <span className="h-hidden">{t('column.actions')}</span>,
      width: 210,
      cell: (alarm) => {
        const name = t(`alarm.what.${alarm.condition}`, { object: alarm.object })
        return (
          <Group gap={6} wrap="nowrap" justify="flex-end">
            <RoleButton
              role="operator"
              variant="default"
              size="compact-xs"
              label={`${t('alarm.acknowledge')}: ${name}`}
              onClick={() => ask('acknowledge', alarm)}
              testId={`acknowledge-${alarm.condition}`}
            >
              {t('alarm.acknowledge')}
            </RoleButton>
            <RoleButton
              role="operator"
              variant="default"
              size="compact-xs"
              label={`${t('alarm.silence')}: ${name}`}
              onClick={() => ask('silence', alarm)}
              testId={`silence-${alarm.condition}`}
            >
              {t('alarm.silence')}
            </RoleButton>
          </Group>
        )
      },
    },
  ]
  return (
    <DataTable
      caption={t('alarm.present')}
      columns={columns}
      rows={alarms}
      rowKey={keyOf}
      top
      minWidth={900}
      testId="alarm-list"
    />
  )
}

function Recent({ alarms }: { readonly alarms: AlarmsView['recent'] }) {
  const { t } = useTranslation()
  const format = useFormat()
  const columns: Column<AlarmView>[] = [
    {
      key: 'over',
      title: t('alarm.over'),
      width: 170,
      cell: ({ clearedEpochMs }) => <Instant at={clearedEpochMs ?? 0} />,
    },
    {
      key: 'lasted',
      title: t('alarm.lasted'),
      width: 130,
      cell: ({ sinceEpochMs, clearedEpochMs }) => format.span((clearedEpochMs ?? 0) - sinceEpochMs),
    },
    { key: 'what', title: t('alarm.one'), cell: (alarm) => <What alarm={alarm} /> },
  ]
  return (
    <DataTable
      caption={t('alarm.recent')}
      columns={columns}
      rows={alarms}
      rowKey={keyOf}
      top
      pageSize={20}
      minWidth={640}
      testId="alarm-recent"
    />
  )
}

function Silences({ silences }: { readonly silences: AlarmsView['silences'] }) {
  const { t } = useTranslation()
  const [ending, setEnding] = useState<AlarmSilence>()
  const nameOf = ({ condition, object }: AlarmSilence) =>
    t(`alarm.what.${condition}`, { object: object === '' ? '*' : object })
  const columns: Column<AlarmSilence>[] = [
    { key: 'what', title: t('alarm.one'), cell: nameOf },
    { key: 'until', title: t('alarm.until'), width: 170, cell: ({ untilEpochMs }) => <Instant at={untilEpochMs} /> },
    { key: 'by', title: t('column.who'), width: 120, cell: ({ by }) => by },
    { key: 'comment', title: t('column.comment'), cell: ({ comment }) => comment },
    {
      key: 'tools',
      title: <span className="h-hidden">{t('column.actions')}</span>,
      width: 110,
      cell: (silence) => (
        <RoleButton
          role="operator"
          variant="default"
          size="compact-xs"
          label={`${t('alarm.end')}: ${nameOf(silence)}`}
          onClick={() => setEnding(silence)}
          testId="end-silence"
        >
          {t('alarm.end')}
        </RoleButton>
      ),
    },
  ]
  return (
    <>
      <DataTable
        caption={t('alarm.silences')}
        columns={columns}
        rows={silences}
        rowKey={({ id }) => id}
        minWidth={700}
        testId="silence-list"
      />
      {ending !== undefined && (
        <Confirm
          opened
          title={t('alarm.endTitle')}
          action={t('alarm.end')}
          close={() => setEnding(undefined)}
          run={async () => {
            await call('DELETE', `/alarms/silences/${ending.id}`)
            await renewed()
          }}
        >
          <Text>{nameOf(ending)}</Text>
        </Confirm>
      )}
    </>
  )
}

interface AskProps {
  readonly alarm: AlarmView
  readonly close: () => void
}

function Comment({ value, onChange }: { readonly value: string; readonly onChange: (value: string) => void }) {
  const { t } = useTranslation()
  return (
    <TextInput
      label={t('column.comment')}
      description={t('alarm.commentHint')}
      value={value}
      onChange={(event) => onChange(event.currentTarget.value)}
      maxLength={300}
      autoComplete="off"
      data-testid="alarm-comment"
    />
  )
}

function Acknowledge({ alarm: { condition, object }, close }: AskProps) {
  const { t } = useTranslation()
  const [comment, setComment] = useState('')
  return (
    <Confirm
      opened
      title={t('alarm.acknowledgeTitle')}
      action={t('alarm.acknowledge')}
      close={close}
      run={async () => {
        await call('POST', '/alarms/acknowledge', { body: { condition, object, comment } })
        await renewed()
      }}
    >
      <Text fw={600}>{t(`alarm.what.${condition}`, { object })}</Text>
      <Text size="sm" c="dimmed">
        {t('alarm.acknowledgeText')}
      </Text>
      <Comment value={comment} onChange={setComment} />
    </Confirm>
  )
}

function Silence({ alarm: { condition, object }, close }: AskProps) {
  const { t } = useTranslation()
  const format = useFormat()
  const [comment, setComment] = useState('')
  const [minutes, setMinutes] = useState(String(silenceMinutes[1]))
  const [every, setEvery] = useState(false)
  return (
    <Confirm
      opened
      title={t('alarm.silenceTitle')}
      action={t('alarm.silence')}
      close={close}
      run={async () => {
        await call('POST', '/alarms/silences', {
          body: { condition, object: every ? '' : object, minutes: Number(minutes), comment },
        })
        await renewed()
      }}
    >
      <Text fw={600}>{t(`alarm.what.${condition}`, { object: every ? '*' : object })}</Text>
      <Text size="sm" c="dimmed">
        {t('alarm.silenceText')}
      </Text>
      <Select
        label={t('alarm.for')}
        data={silenceMinutes.map((value) => ({ value: String(value), label: format.span(value * 60_000) }))}
        value={minutes}
        allowDeselect={false}
        onChange={(value) => setMinutes(value ?? minutes)}
      />
      <Switch label={t('alarm.every')} checked={every} onChange={(event) => setEvery(event.currentTarget.checked)} />
      <Comment value={comment} onChange={setComment} />
    </Confirm>
  )
}
