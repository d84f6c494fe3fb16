/** The System page: the state, settings and diagnostics of the machine that the URL names. */
import { useTranslation } from 'react-i18next'
import { Group, NativeSelect, Text } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { saveResponse } from '../../../../webui/src/api/download.ts'
import { useOverviewPart } from '../../../../webui/src/api/queries.ts'
import { useMay } from '../../../../webui/src/api/session.ts'
import { PanelButton } from '../../../../webui/src/display/Allowed.tsx'
import { EmptyState, FailureNote, PageHead, Panel, QueryFallback } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { useUrlFilter } from '../../../../webui/src/display/url-filter.ts'
import { useAction } from '../../../../webui/src/display/use-action.ts'
import type { SystemView } from '../api-schemas.ts'
import { Diagnostics } from './Diagnostics.tsx'
import { PowerButton } from './PowerButton.tsx'
import { ask, askForFile } from './requests.ts'
import { SavedSettings } from './SavedSettings.tsx'
import { Settings } from './Settings.tsx'

const clockKinds = { synchronized: 'ok', unsynchronized: 'warn', stale: 'warn', unknown: 'off' } as const

export function SystemPage() {
  const { t } = useTranslation('system')
  const may = useMay('administrator')
  const [filter, setFilter] = useUrlFilter(['machine'])
  const machines = useOverviewPart(({ nodes }) => nodes.map(({ id }) => id)) ?? []
  const self = useOverviewPart((overview) => overview.self)
  const machine = machines.find((id) => id === filter.machine) ?? self
  return (
    <>
      <PageHead title={t('title')} note={t('note')}>
        {may && (
          <NativeSelect
            label={t('machine')}
            miw={180}
            data={machines}
            value={machine ?? ''}
            onChange={(event) => setFilter({ machine: event.currentTarget.value })}
          />
        )}
      </PageHead>
      {!may && (
        <Panel>
          <EmptyState title={t('notAllowed')} next={t('notAllowedNext')} />
        </Panel>
      )}
      {may && machine !== undefined && <Machine key={machine} machine={machine} />}
    </>
  )
}

function Machine({ machine }: { readonly machine: string }) {
  const { t, i18n } = useTranslation('system')
  const query = useQuery({
    queryKey: ['system', machine],
    queryFn: () => ask<SystemView>('GET', machine, ''),
    retry: false,
    refetchInterval: ({ state }) => (typeof state.data?.appliance?.trialRemainingMs === 'number' ? 1000 : 10_000),
  })
  const view = query.data
  const bundle = useAction()
  const saveBundle = async (): Promise<void> =>
    void (await saveResponse(await askForFile('GET', machine, '/support-bundle')))
  const time = (epochMs: number): string =>
    new Date(epochMs).toLocaleString(i18n.language, { dateStyle: 'medium', timeStyle: 'short' })
  const actions = (
    <>
      <PanelButton loading={bundle.busy} onClick={() => void bundle.run(saveBundle)}>
        {t('bundle')}
      </PanelButton>
      {view?.appliance && <PowerButton machine={machine} verb="restart" />}
      {view?.appliance && <PowerButton machine={machine} verb="power-off" />}
    </>
  )
  return (
    <>
      <Panel title={machine} actions={actions} testId="system-status">
        {view === undefined || query.error !== null ? (
          <QueryFallback query={query} lines={1} />
        ) : (
          <Group gap="lg">
            <Status kind={clockKinds[view.clock]}>{t(`clock.${view.clock}`)}</Status>
            <Text>{t('time', { time: time(view.nowEpochMs) })}</Text>
            <Text>{t('started', { time: time(view.nowEpochMs - view.uptimeSeconds * 1000) })}</Text>
          </Group>
        )}
        {view?.appliance === null && (
          <Text c="dimmed" mt="xs">
            {t('notAppliance')}
          </Text>
        )}
        {bundle.failure !== undefined && <FailureNote error={bundle.failure} />}
      </Panel>
      {view?.appliance?.trialRemainingMs === null && <SavedSettings machine={machine} />}
      {view?.appliance && <Settings machine={machine} appliance={view.appliance} />}
      <Diagnostics machine={machine} />
    </>
  )
}
