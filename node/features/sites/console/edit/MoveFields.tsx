/** The fields that move a site: its servers or another pool, the way back, and what happens to the old sessions. */
import { useTranslation } from 'react-i18next'
import { Checkbox, Group, Select, Textarea } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { call } from '../../../../../webui/src/api/client.ts'
import { PanelButton } from '../../../../../webui/src/display/Allowed.tsx'
import { useLongChoices } from '../../../../../webui/src/display/long-choices.ts'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import type { EditBody, SiteSettings } from '../../api-schemas.ts'
import { wordsIn } from '../data/lists.ts'
import { sitePath } from '../data/queries.ts'
import type { SiteProps, useChange } from './change.tsx'

type Problems = ReturnType<typeof useChange>['problems']

export interface Move {
  readonly servers: string
  /** Null: the site keeps its pool. */
  readonly pool: string | null
  readonly drains: boolean
  readonly force: boolean
}

export const noMove = ({ servers }: SiteSettings): Move => ({
  servers: servers.join(' '),
  pool: null,
  drains: true,
  force: false,
})

/** Whether a server with sticky visitors would leave the pool. */
const endsSessions = ({ sticky = 'none', servers }: SiteSettings, move: Move): boolean =>
  sticky !== 'none' && move.pool === null && !new Set(servers).isSubsetOf(new Set(wordsIn(move.servers)))

export function moveBodyOf(settings: SiteSettings, move: Move): EditBody {
  const force = move.force && { force: true }
  if (move.pool !== null) return { pool: move.pool, ...force }
  if (move.servers === noMove(settings).servers) return {}
  const drain = !move.drains && endsSessions(settings, move) && { drain: '0s' }
  return { servers: wordsIn(move.servers), ...drain, ...force }
}

export function MoveFields(
  props: SiteProps & { readonly problems: Problems; readonly value: Move; readonly onChange: (move: Move) => void },
) {
  const { host, settings, isInRoutes, problems, value, onChange } = props
  const { t } = useTranslation('sites')
  const longChoices = useLongChoices()
  const all = useEditing().current?.document.pools ?? []
  const pools = all.map(({ name }) => name).filter((name) => name !== settings.pool)
  const previous = useQuery({
    queryKey: ['site-previous', host, settings.revision],
    queryFn: () => call<SiteSettings>('GET', `${sitePath(host)}/settings?previous=true`),
    staleTime: Number.POSITIVE_INFINITY,
  }).data?.previous
  const setTarget = (target: Partial<Move>): void => onChange({ ...value, force: false, ...target })
  const isWrong = (pointer: string): boolean => problems.some(({ field }) => field.startsWith(pointer))
  const chosen = all.find(({ name }) => name === value.pool)
  return (
    <>
      <Textarea
        rows={2}
        resize="vertical"
        spellCheck={false}
        label={t('publish.servers')}
        description={
          settings.pool === null ? t('edit.noSinglePool') : t('edit.serversHint', { pool: value.pool ?? settings.pool })
        }
        disabled={settings.pool === null || chosen !== undefined}
        value={chosen?.members.map(({ address, port }) => `${address}:${port}`).join(' ') ?? value.servers}
        error={isWrong('/servers')}
        onChange={(event) => setTarget({ servers: event.currentTarget.value })}
        autoCapitalize="none"
        data-testid="site-servers"
      />
      {previous !== undefined && (
        <Group>
          <PanelButton
            onClick={() =>
              setTarget(
                previous.pool === undefined || isInRoutes
                  ? { pool: null, servers: previous.servers.join(' ') }
                  : { pool: previous.pool },
              )
            }
            data-testid="site-move-back"
          >
            {t('edit.moveBack', {
              target: previous.pool ?? previous.servers[0] + (previous.servers.length > 1 ? ', …' : ''),
            })}
          </PanelButton>
        </Group>
      )}
      {!isInRoutes && settings.pool !== null && pools.length > 0 && (
        <Select
          {...longChoices(pools.length)}
          label={t('edit.movePool')}
          data={[{ value: '', label: t('edit.keepPool', { pool: settings.pool }) }, ...pools]}
          value={value.pool ?? ''}
          error={isWrong('/pool')}
          onChange={(pool) => setTarget({ pool: pool || null })}
          data-testid="site-pool"
        />
      )}
      {endsSessions(settings, value) && (
        <Checkbox
          label={t('edit.drain', { minutes: settings.drainMinutes })}
          checked={value.drains}
          onChange={(event) => onChange({ ...value, drains: event.currentTarget.checked })}
          data-testid="site-drain"
        />
      )}
      <ForceField problems={problems} value={value.force} onChange={(force) => onChange({ ...value, force })} />
    </>
  )
}

/** Appears once the new servers have failed their trial. */
export function ForceField(props: {
  readonly problems: Problems
  readonly value: boolean
  readonly onChange: (force: boolean) => void
}) {
  const { t } = useTranslation('sites')
  if (!props.value && !props.problems.some(({ messageCoded }) => messageCoded?.code === 'site.noServerWorks'))
    return null
  return (
    <Checkbox
      label={t('edit.force')}
      checked={props.value}
      onChange={(event) => props.onChange(event.currentTarget.checked)}
      data-testid="site-force"
    />
  )
}
