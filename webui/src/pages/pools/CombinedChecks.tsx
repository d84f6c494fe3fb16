/** What decides a member's health beside the pool's first check: more checks, another pool, and an agent. */
import { useTranslation } from 'react-i18next'
import type { HealthCheck, Pool } from '../../../../node/api/contract/types.ts'
import { AddButton, PanelAction } from '../../display/Allowed.tsx'
import { bindEdited, bindFields } from '../../draft/bind.ts'
import { useEditing } from '../../draft/document.tsx'
import { ChoiceField, SwitchField, TextField } from '../../draft/Fields.tsx'
import { FoldingPanel, setting } from '../../draft/Fold.tsx'
import { editPool, newHealthCheck, setPoolField, withOptional } from '../../draft/model/operations.ts'
import { SchemaField } from '../../draft/SchemaField.tsx'
import { HealthCheckPanel } from './PoolHealth.tsx'

interface Props {
  readonly pool: Pool
  readonly pointer: string
}

const maxAdditional = 7
const newAgent: NonNullable<Pool['agentCheck']> = { port: 3333, interval: '2s' }

function withChecks(pool: Pool, checks: HealthCheck[]): Pool {
  const next = withOptional(pool, 'additionalChecks', checks.length === 0 ? undefined : checks)
  return (pool.minimumChecks ?? 0) > checks.length ? withOptional(next, 'minimumChecks', undefined) : next
}

export function CombinedChecks({ pool, pointer }: Props) {
  const { t } = useTranslation()
  const { edit } = useEditing()
  const { additionalChecks: checks = [], agentCheck } = pool
  const change = (field: string, next: (before: HealthCheck[]) => HealthCheck[]) =>
    edit(
      field,
      editPool(pool.name, (before) => withChecks(before, next(before.additionalChecks ?? []))),
    )
  const put = <K extends keyof Pool>(field: K, value: Pool[K] | undefined) =>
    edit(`${pointer}/${field}`, setPoolField(pool.name, field, value))
  const agent = bindEdited({
    pointer: `${pointer}/agentCheck`,
    value: agentCheck ?? newAgent,
    onChange: (field, value) => edit(field, setPoolField(pool.name, 'agentCheck', value)),
  })
  return (
    <>
      {checks.map((check, at) => (
        <HealthCheckPanel
          key={at}
          title={t('combined.check', { number: at + 2 })}
          probe={check}
          pointer={`${pointer}/additionalChecks/${at}`}
          hasTls={pool.tls?.enabled === true}
          change={(field, next) => change(field, (list) => list.with(at, next(list[at]!)))}
        >
          <PanelAction mt="sm" onClick={() => change('', (list) => list.toSpliced(at, 1))}>
            {t('combined.remove')}
          </PanelAction>
        </HealthCheckPanel>
      ))}
      <FoldingPanel
        title={t('combined.title')}
        note={t('combined.note')}
        testId="combined-checks"
        pointers={[
          'minimumChecks',
          'trackPool',
          'agentCheck',
          ...pool.members.map((_, at) => `members/${at}/trackMember`),
        ].map((field) => `${pointer}/${field}`)}
        optional
        holds={[
          checks.length > 0 && `${t('combined.minimum')}: ${pool.minimumChecks ?? t('combined.all')}`,
          setting(t('combined.track'), pool.trackPool),
          setting(t('combined.agentPort'), agentCheck?.port),
        ]}
        columns={2}
      >
        {checks.length < maxAdditional && pool.healthCheck.type !== 'none' && (
          <div style={{ gridColumn: '1 / -1' }}>
            <AddButton compact testId="add-check" onClick={() => change('', (list) => [...list, newHealthCheck()])}>
              {t('combined.add')}
            </AddButton>
          </div>
        )}
        {checks.length > 0 && (
          <ChoiceField
            pointer={`${pointer}/minimumChecks`}
            textKey="combined.minimum"
            value={(pool.minimumChecks ?? Infinity) > checks.length ? '' : String(pool.minimumChecks)}
            choices={['', ...checks.map((_, at) => String(at + 1))]}
            emptyLabel={t('combined.all')}
            onChange={(value) => put('minimumChecks', Number(value) || undefined)}
          />
        )}
        <Tracking pool={pool} pointer={pointer} />
        <SwitchField {...bindFields(pointer, pool, put).toggle('agentCheck', newAgent)} textKey="combined.agent" />
        {agentCheck !== undefined && (
          <>
            <SchemaField {...agent.field('port')} textKey="combined.agentPort" />
            <SchemaField {...agent.field('interval')} textKey="probe.interval" />
            <TextField mono {...agent.optionalTrimmed('address')} textKey="probe.address" />
            <TextField mono {...agent.optional('send')} textKey="probe.send" />
          </>
        )}
      </FoldingPanel>
    </>
  )
}

/** The tracked pool, and a choice for each member that its address does not pair with one member there. */
function Tracking({ pool, pointer }: Props) {
  const { t } = useTranslation()
  const { document, edit } = useEditing()
  const others = (document?.pools ?? []).filter(({ name, trackPool }) => name !== pool.name && trackPool === undefined)
  const tracked = others.find(({ name }) => name === pool.trackPool)?.members ?? []
  const choosePool = (name: string) =>
    editPool(pool.name, (before) => ({
      ...withOptional(before, 'trackPool', name || undefined),
      members: before.members.map((member) => withOptional(member, 'trackMember', undefined)),
    }))
  return (
    <>
      <ChoiceField
        pointer={`${pointer}/trackPool`}
        textKey="combined.track"
        value={pool.trackPool ?? ''}
        choices={[...new Set(['', ...others.map(({ name }) => name), pool.trackPool ?? ''])]}
        emptyLabel={t('combined.none')}
        onChange={(name) => edit(`${pointer}/trackPool`, choosePool(name))}
      />
      {pool.members.map((member, at) => {
        const field = `${pointer}/members/${at}/trackMember`
        const isPaired =
          tracked.length === 0 || tracked.filter(({ address }) => address === member.address).length === 1
        if (isPaired && member.trackMember === undefined) return null
        const choose = (name: string) =>
          setPoolField(
            pool.name,
            'members',
            pool.members.with(at, withOptional(member, 'trackMember', name || undefined)),
          )
        return (
          <ChoiceField
            key={at}
            pointer={field}
            label={t('combined.member', { name: member.name })}
            hint={t('combined.memberHint')}
            value={member.trackMember ?? ''}
            choices={[...new Set(['', ...tracked.map(({ name }) => name), member.trackMember ?? ''])]}
            emptyLabel={t('combined.byAddress')}
            onChange={(name) => edit(field, choose(name))}
          />
        )
      })}
    </>
  )
}
