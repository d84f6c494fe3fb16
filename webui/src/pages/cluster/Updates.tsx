/** Rolling updates and rollbacks of appliances. On other installations the page gives instructions. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Checkbox, FileButton, Group, Progress, Stack, Text } from '@mantine/core'
import type { UpdateBundle, UpdatesView } from '../../../../node/api/contract/types.ts'
import { call, sendFile } from '../../api/client.ts'
import { queries, useUpdates } from '../../api/queries.ts'
import { useMay } from '../../api/session.ts'
import { RoleButton } from '../../display/Allowed.tsx'
import { Confirm } from '../../display/Confirm.tsx'
import { DataTable, type Column } from '../../display/DataTable.tsx'
import { FailureNote, PageHead, Panel, QueryFallback } from '../../display/Panel.tsx'
import { Status, type StatusKind } from '../../display/Status.tsx'
import { Instant } from '../../display/Values.tsx'
import { Hint } from '../../display/Text.tsx'
import { localize } from '../../words/localize.ts'
import { KeptWarning } from './KeptWarning.tsx'

type Machine = UpdatesView['machines'][number]
type Job = NonNullable<UpdatesView['job']>

const refresh = () => queries.invalidateQueries({ queryKey: ['updates'] })

export function Updates() {
  const { t } = useTranslation()
  const updates = useUpdates()
  const { data, error } = updates
  if (data === undefined) return <QueryFallback query={updates} />
  const { job, machines } = data
  const hasAppliances = machines.some(({ appliance }) => appliance !== null)
  return (
    <>
      <PageHead title={t('nav.updates')} note={t('update.note')} />
      <Stack gap="md">
        {!hasAppliances && data.obstacle !== '' ? (
          <Panel testId="updates-elsewhere">
            <Status kind="info">{t('update.elsewhere')}</Status>
          </Panel>
        ) : (
          <>
            {job !== null && <Last job={job} silent={error !== null} />}
            {job?.state !== 'running' && <Release view={data} />}
            {job?.state !== 'running' && <Previous view={data} />}
          </>
        )}
        <Panel title={t('update.machines')} flush>
          <Machines machines={machines} job={job} />
        </Panel>
        <Hint>{t('update.beforeFinish')}</Hint>
      </Stack>
    </>
  )
}

const stateKinds: Readonly<Record<Job['state'], StatusKind>> = {
  running: 'busy',
  done: 'ok',
  stopped: 'bad',
  cancelled: 'warn',
}

/** `silent`: this node is not responding, possibly because it is restarting. */
function Last({ job, silent }: { readonly job: Job; readonly silent: boolean }) {
  const { t } = useTranslation()
  const [isAsked, setAsked] = useState(false)
  const done = job.machines.filter(({ step }) => step === 'done').length
  const cancel = t(job.rollback ? 'update.cancelRollback' : 'update.cancel')
  return (
    <Panel title={t(job.rollback ? 'update.rollbackTo' : 'update.to', { version: job.version })} testId="update-job">
      <Stack gap="xs" role="status" aria-live="polite">
        <Group gap="md">
          <Status kind={stateKinds[job.state]}>
            {t(`update.state.${job.state}`, { done, all: job.machines.length })}
          </Status>
          <Text c="dimmed">
            {t('update.by', { name: job.actor.name })} <Instant at={job.atEpochMs} />
          </Text>
        </Group>
        {job.reason !== '' && <Text>{localize(job.reason, job.reasonCoded)}</Text>}
        {silent && <Status kind="info">{t('update.silent')}</Status>}
        {job.state === 'running' && (
          <Group>
            <RoleButton role="administrator" variant="default" onClick={() => setAsked(true)} testId="update-cancel">
              {cancel}
            </RoleButton>
          </Group>
        )}
      </Stack>
      <Confirm
        opened={isAsked}
        title={cancel}
        action={cancel}
        dangerous
        close={() => setAsked(false)}
        run={async () => {
          await call('POST', '/updates/cancel')
          await refresh()
        }}
      >
        <Text>{t(job.rollback ? 'update.cancelRollbackNote' : 'update.cancelNote')}</Text>
      </Confirm>
    </Panel>
  )
}

function Release({ view }: { readonly view: UpdatesView }) {
  const { t } = useTranslation()
  const mayUpload = useMay('administrator')
  const [sent, setSent] = useState<number>()
  const [failure, setFailure] = useState<unknown>()
  const [isAsked, setAsked] = useState(false)
  const { bundle, obstacle, obstacleCoded } = view

  async function upload(file: File): Promise<void> {
    setFailure(undefined)
    setSent(0)
    try {
      await sendFile<UpdateBundle>('/updates/bundle', file, setSent)
    } catch (error) {
      setFailure(error)
    } finally {
      setSent(undefined)
      await refresh()
    }
  }

  return (
    <Panel title={t('update.release')}>
      <Stack gap="sm">
        {obstacle !== '' && (
          <Status kind="warn">{t('update.notHere', { reason: localize(obstacle, obstacleCoded) })}</Status>
        )}
        {bundle === null ? (
          <Text>{t('update.none')}</Text>
        ) : (
          <div data-testid="update-bundle">
            <Status kind="ok">{t('update.there', { version: bundle.version })}</Status>
            <Hint style={{ overflowWrap: 'anywhere' }}>SHA-256 {bundle.sha256}</Hint>
          </div>
        )}
        {sent !== undefined && (
          <div>
            <Text>{sent < 100 ? t('update.sending', { percent: Math.floor(sent) }) : t('update.checking')}</Text>
            <Progress value={sent} aria-label={t('update.sending', { percent: Math.floor(sent) })} />
          </div>
        )}
        {failure !== undefined && <FailureNote error={failure} />}
        <Group>
          {mayUpload && obstacle === '' ? (
            <FileButton
              accept=".raucb"
              onChange={(file) => file !== null && void upload(file)}
              inputProps={{ 'aria-label': t('update.choose') }}
            >
              {(props) => (
                <Button {...props} variant="default" loading={sent !== undefined} data-testid="update-upload">
                  {t('update.choose')}
                </Button>
              )}
            </FileButton>
          ) : (
            <RoleButton
              role="administrator"
              variant="default"
              blocked={localize(obstacle, obstacleCoded)}
              onClick={() => undefined}
              testId="update-upload"
            >
              {t('update.choose')}
            </RoleButton>
          )}
          <RoleButton
            role="administrator"
            blocked={bundle === null ? t('update.none') : sent === undefined ? undefined : t('update.checking')}
            onClick={() => setAsked(true)}
            testId="update-start"
          >
            {t('update.start')}
          </RoleButton>
        </Group>
      </Stack>
      {isAsked && bundle !== null && (
        <Start version={bundle.version} sha256={bundle.sha256} machines={view.machines} close={() => setAsked(false)} />
      )}
    </Panel>
  )
}

function Previous({ view: { rollback, machines } }: { readonly view: UpdatesView }) {
  const { t } = useTranslation()
  const [isAsked, setAsked] = useState(false)
  const { version } = rollback
  const obstacle = rollback.obstacle === '' ? undefined : localize(rollback.obstacle, rollback.obstacleCoded)
  return (
    <Panel title={t('update.previous')} testId="update-previous">
      <Stack gap="sm">
        <Text>{obstacle ?? t('update.previousThere', { version })}</Text>
        <Group>
          <RoleButton
            role="administrator"
            variant="default"
            blocked={obstacle}
            onClick={() => setAsked(true)}
            testId="update-rollback"
          >
            {t('update.rollBack')}
          </RoleButton>
        </Group>
      </Stack>
      {isAsked && obstacle === undefined && (
        <Start version={version} machines={machines} close={() => setAsked(false)} />
      )}
    </Panel>
  )
}

/** Confirms an update to the bundle `sha256`, or without one, a rollback. */
function Start({
  version,
  sha256,
  machines,
  close,
}: {
  readonly version: string
  readonly sha256?: string
  readonly machines: readonly Machine[]
  readonly close: () => void
}) {
  const { t } = useTranslation()
  const [allowDowngrade, setDowngrade] = useState(false)
  const [allowInterruption, setInterruption] = useState(false)
  const [left, setLeft] = useState<readonly string[]>([])
  // Machines that have not reported yet. They join the update if they report in time.
  const silent = machines.filter(({ appliance }) => appliance === null).map(({ id }) => id)
  const without = silent.filter((id) => left.includes(id))
  const isRollback = sha256 === undefined
  return (
    <Confirm
      opened
      title={t(isRollback ? 'update.rollBackConfirm' : 'update.confirm', { version })}
      action={t(isRollback ? 'update.rollBack' : 'update.start')}
      disabled={without.length < silent.length}
      close={close}
      run={async () => {
        const common = { allowInterruption, ...(without.length === 0 ? {} : { without }) }
        if (isRollback) await call('POST', '/updates/rollback', { body: { version, ...common } })
        else await call('POST', '/updates', { body: { sha256, allowDowngrade, ...common } })
        await refresh()
      }}
    >
      <Text>{t(isRollback ? 'update.rollBackHow' : 'update.how')}</Text>
      {machines.map(({ id }) => !without.includes(id) && <KeptWarning key={id} node={id} />)}
      {silent.map((id) => (
        <Checkbox
          key={id}
          checked={left.includes(id)}
          onChange={(event) =>
            setLeft(event.currentTarget.checked ? [...left, id] : left.filter((other) => other !== id))
          }
          label={t('update.leaveOut', { name: id })}
          description={t('update.leaveOutNote')}
          data-testid={`leave-out-${id}`}
        />
      ))}
      <Checkbox
        checked={allowInterruption}
        onChange={(event) => setInterruption(event.currentTarget.checked)}
        label={t('update.interruption')}
        description={t('update.interruptionNote')}
      />
      {!isRollback && (
        <Checkbox
          checked={allowDowngrade}
          onChange={(event) => setDowngrade(event.currentTarget.checked)}
          label={t('update.downgrade')}
          description={t('update.downgradeNote')}
        />
      )}
    </Confirm>
  )
}

type UpdateMachine = NonNullable<UpdatesView['job']>['machines'][number]

const stepKinds: Readonly<Record<UpdateMachine['step'], StatusKind>> = {
  waiting: 'off',
  fetching: 'busy',
  ready: 'info',
  leaving: 'busy',
  installing: 'busy',
  restarting: 'busy',
  done: 'ok',
  failed: 'bad',
  'rolled-back': 'bad',
}

function Machines({ machines, job }: { readonly machines: readonly Machine[]; readonly job: Job | null }) {
  const { t } = useTranslation()
  const columns: Column<Machine>[] = [
    { title: t('column.name'), width: 170, cell: ({ id }) => <strong>{id}</strong> },
    { title: t('update.version'), width: 130, cell: ({ appliance }) => appliance?.version ?? '–' },
    { title: t('update.slot'), width: 90, cell: ({ appliance }) => appliance?.slot || '–' },
    { title: t('update.otherSlot'), width: 130, cell: ({ appliance }) => appliance?.otherVersion || '–' },
    {
      title: t('update.progress'),
      cell: (machine) => <Step machine={machine} own={job?.machines.find(({ id }) => id === machine.id)} />,
    },
  ]
  return (
    <DataTable
      caption={t('update.machines')}
      columns={columns}
      rows={machines}
      rowKey={({ id }) => id}
      top
      minWidth={760}
      testId="update-machines"
    />
  )
}

function Step({ machine, own }: { readonly machine: Machine; readonly own: UpdateMachine | undefined }) {
  const { t } = useTranslation()
  const { appliance, reachable } = machine
  // Do not repeat a rollback that the update's status already shows.
  const isTold = own?.step === 'rolled-back'
  return (
    <Stack gap={4}>
      {!reachable && <Status kind={own?.step === 'restarting' ? 'info' : 'bad'}>{t('update.away')}</Status>}
      {own !== undefined ? (
        <Status kind={stepKinds[own.step]}>{t(`update.step.${own.step}`)}</Status>
      ) : (
        appliance === null && <Status kind="off">{t('update.noAppliance')}</Status>
      )}
      {own?.step === 'installing' && <Progress value={own.percent} aria-label={t('update.step.installing')} />}
      {own !== undefined && own.text !== '' && <Text size="xs">{localize(own.text, own.textCoded)}</Text>}
      {!isTold && appliance !== null && appliance.failure !== '' && (
        <Status kind="warn">
          {t('update.failure', { text: localize(appliance.failure, appliance.failureCoded) })}
        </Status>
      )}
    </Stack>
  )
}
