/** The WAF view: the engines of each node, and the events. */
import { useTranslation } from 'react-i18next'
import { Stack, Text } from '@mantine/core'
import type { WafStatusView } from '../api-schemas.ts'
import { DataTable, type Column } from '../../../../webui/src/display/DataTable.tsx'
import { Panel } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { CodeLine } from '../../../../webui/src/display/Values.tsx'
import { localize } from '../../../../webui/src/words/localize.ts'
import { Loaded, MissingNodes, NotInUse, useListenersWith, usePolled } from '../../../../webui/src/pages/edge/parts.tsx'
import { WafEvents } from './WafEvents.tsx'
import { hasScreenDetails, ScreenDetails, ScreenShare } from './WafScreen.tsx'
import './waf.css'

type RuleSet = WafStatusView['ruleSets'][number]

const stateKinds = { ready: 'ok', loading: 'busy', failed: 'bad' } as const
/** By the code of the problem. */
const installCommands: Readonly<Record<string, string>> = {
  'waf.libraryMissing': 'apt install libmodsecurity3 modsecurity-crs',
  'waf.rulesMissing': 'apt install modsecurity-crs',
}

export function Waf() {
  const listeners = useListenersWith('waf')
  if (listeners.length === 0) return <NotInUse feature="waf" />
  return (
    <>
      <Engines />
      <WafEvents listeners={listeners} />
    </>
  )
}

function Engines() {
  const { t } = useTranslation(['console', 'waf'])
  const status = usePolled<WafStatusView>('/waf')
  const columns: Column<RuleSet>[] = [
    { title: t('word.node'), width: 160, cell: (row) => row.node },
    {
      title: t('column.state'),
      width: 160,
      cell: (row) => <Status kind={stateKinds[row.state]}>{t(`waf:state.${row.state}`)}</Status>,
    },
    { title: t('waf:ruleSet'), cell: (row) => row.name || t('waf:installed') },
    { title: t('waf:version'), cell: (row) => row.version || '–' },
    { title: t('waf:processes'), numeric: true, width: 100, cell: (row) => row.engines },
    { title: t('waf:screen.title'), numeric: true, width: 140, cell: (row) => <ScreenShare screen={row.screen} /> },
  ]
  return (
    <Panel title={t('waf:engines')} flush>
      <Loaded query={status}>
        {({ ruleSets, missing }) => (
          <>
            <DataTable
              caption={t('waf:engines')}
              columns={columns}
              rows={ruleSets.toSorted((a, b) => a.node.localeCompare(b.node))}
              rowKey={(row) => `${row.node}/${row.name}`}
              below={(row) =>
                (row.problem !== '' || hasScreenDetails(row.screen)) && (
                  <>
                    {row.problem !== '' && <EngineProblem ruleSet={row} />}
                    {hasScreenDetails(row.screen) && <ScreenDetails screen={row.screen} />}
                  </>
                )
              }
              testId="waf-engines"
            />
            <MissingNodes nodes={missing} />
          </>
        )}
      </Loaded>
    </Panel>
  )
}

function EngineProblem({ ruleSet: { node, problem, problemCoded } }: { readonly ruleSet: RuleSet }) {
  const { t } = useTranslation('waf')
  const command = installCommands[problemCoded?.code ?? '']
  return (
    <Stack gap={6} maw={760} pb={6} className="h-edge-details">
      <Text className="h-edge-text">{localize(problem, problemCoded)}</Text>
      {command !== undefined && (
        <>
          <Text c="dimmed">{t('install', { node })}</Text>
          <CodeLine text={command} label={t('copy')} />
        </>
      )}
    </Stack>
  )
}
