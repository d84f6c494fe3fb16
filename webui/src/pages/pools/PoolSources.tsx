/** The `discover` sources of a pool: their settings and their live state. */
import { useTranslation } from 'react-i18next'
import { Group, SimpleGrid, Stack, Text, Title } from '@mantine/core'
import type { Pool, PoolView } from '../../../../node/api/contract/types.ts'
import { useOverviewPart } from '../../api/queries.ts'
import { AddButton } from '../../display/Allowed.tsx'
import { Status } from '../../display/Status.tsx'
import { PageLink } from '../../display/Text.tsx'
import { bindEdited } from '../../draft/bind.ts'
import { useEditing } from '../../draft/document.tsx'
import { ChoiceField, ListField, RemoveButton, TextField } from '../../draft/Fields.tsx'
import { FoldingPanel } from '../../draft/Fold.tsx'
import { liveMembersOf } from '../../draft/model/discovered.ts'
import { editPool, withOptional } from '../../draft/model/operations.ts'
import { newSource, withSourceName, withSources } from '../../draft/model/sources.ts'
import { SchemaField } from '../../draft/SchemaField.tsx'
import type { DiscoveryType, Edited, Source } from '../../features/feature.ts'
import { slotContents } from '../../features/installed.ts'
import { MemberActions } from '../../members/MemberActions.tsx'
import { MembersState } from '../../overview/health.tsx'
import type { discoveryEn } from '../../words/catalogs/discovery-en.ts'
import '../../words/discovery.ts'
import { localize } from '../../words/localize.ts'
import { useGranted } from '../../api/grants.ts'
import { EditingGranted, useGrantedEditing } from '../../draft/EditingGranted.tsx'

/** The service registries that features support. */
export const registries = (): DiscoveryType[] => slotContents('discovery').map(({ content }) => content)

/** Undefined for self-registration. */
export const registryOf = (type: Source['type']) => registries().find((registry) => registry.type === type)

export function PoolSources({ pool, pointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation('discovery')
  const isGranted = useGranted('members', { pool: pool.name })
  const { edit, document } = useGrantedEditing(isGranted)
  const sources = pool.discover ?? []
  const put = (field: string, next: readonly Source[]) =>
    edit(
      field,
      editPool(pool.name, (before) => withSources(before, next)),
    )
  const titleOf = (type: Source['type']) => registryOf(type)?.title ?? t('registration')
  const hasRegistration = sources.some(({ type }) => type === 'registration')
  return (
    <FoldingPanel
      title={t('source.title')}
      note={t('source.note')}
      testId="sources"
      pointers={[`${pointer}/discover`]}
      // Stays open with sources: it shows their live state, as the member table does.
      folded={false}
      optional
      holds={sources.map(({ name }) => name)}
    >
      <Stack gap="md">
        {sources.map((source, at) => (
          <Stack
            key={at}
            gap="xs"
            role="group"
            aria-label={t('source.heading', { type: titleOf(source.type), name: source.name })}
            data-testid={`source-${at}`}
          >
            <Group gap="sm">
              <Title order={3} fz="sm">
                {t('source.heading', { type: titleOf(source.type), name: source.name })}
              </Title>
              <LiveState pool={pool.name} name={source.name} />
              <MemberActions menu pool={pool.name} member={source.name} />
              <RemoveButton
                label={t('source.remove', { name: source.name })}
                onClick={() => put('', sources.toSpliced(at, 1))}
              />
            </Group>
            <SourceFields
              isGranted={isGranted}
              value={source}
              pointer={`${pointer}/discover/${at}`}
              onChange={(field, next) => put(field, sources.with(at, next))}
            />
          </Stack>
        ))}
        <Group gap="xs">
          {[...registries().map(({ type }) => type), ...(hasRegistration ? [] : (['registration'] as const))].map(
            (type) => (
              <AddButton
                key={type}
                compact
                onClick={() => put('', [...sources, newSource(registryOf(type), pool, document?.discovery)])}
                testId={`add-${type}-source`}
              >
                {t('source.add', { type: titleOf(type) })}
              </AddButton>
            ),
          )}
        </Group>
      </Stack>
    </FoldingPanel>
  )
}

/** Stands in for the empty state of the member table, which would say that requests fail. */
export function NoStaticMembers() {
  const { t } = useTranslation('discovery')
  return (
    <Text c="dimmed" p="sm">
      {t('source.noStaticMembers')}
    </Text>
  )
}

function LiveState({ pool, name }: { readonly pool: string; readonly name: string }) {
  const live = useOverviewPart((overview) => overview.pools.find((one) => one.name === pool))
  return <SourceState live={live} name={name} />
}

/** How many members of the source `name` are up, and its problem. */
export function SourceState({ live, name }: { readonly live: PoolView | undefined; readonly name: string }) {
  const { t } = useTranslation('discovery')
  const { t: common } = useTranslation()
  const view = live?.discovery?.find(({ member }) => member === name)
  if (live === undefined || view === undefined) return <Status kind="off">{common('state.notApplied')}</Status>
  if (view.state === 'pending') return <Status kind="off">{t('source.pending')}</Status>
  const members = liveMembersOf(name, live.members)
  return (
    <>
      <MembersState members={members} />
      {view.state === 'failing' && (
        <Text fz="xs" className="h-status-bad">
          {t('source.failing', { detail: localize(view.error, view.errorCoded) })}
        </Text>
      )}
    </>
  )
}

function SourceFields({
  value: source,
  pointer,
  onChange,
  isGranted,
}: Edited<Source> & { readonly isGranted: boolean }) {
  const { t } = useTranslation('discovery')
  const { t: common } = useTranslation()
  const { document } = useEditing()
  const registry = registryOf(source.type)
  const bind = bindEdited({ pointer, value: source, onChange })
  const bindWithoutDeadline = bindEdited({ pointer, value: withOptional(source, 'disableAt', undefined), onChange })
  const texts = (key: keyof Source & keyof typeof discoveryEn.source) => ({
    label: t(`source.${key}`),
    hint: t(`source.${key}Hint`),
    testId: `source-${key}`,
  })
  const connections = (registry && document?.discovery?.[registry.type].map(({ name }) => name)) ?? []
  const members = (
    <>
      <EditingGranted when={isGranted}>
        <SchemaField
          {...bindWithoutDeadline.field('state')}
          {...texts('state')}
          labelOf={(value) => common(`memberState.${value}`)}
        />
        <SchemaField {...bind.field('weight')} {...texts('weight')} />
      </EditingGranted>
      <SchemaField {...bind.field('maxConnections')} {...texts('maxConnections')} />
      <SchemaField {...bind.field('priority')} {...texts('priority')} />
    </>
  )
  return (
    <>
      {registry !== undefined && connections.length === 0 && (
        <Text>
          {t('source.noConnection', { type: registry.title })}{' '}
          <PageLink href="/pools" underline="always">
            {t('source.openConnections')}
          </PageLink>
        </Text>
      )}
      <SimpleGrid cols={{ base: 1, xs: 2, md: 3, lg: 4 }} spacing="sm" verticalSpacing="sm">
        <TextField
          {...bind.field('name')}
          {...texts('name')}
          onChange={(name) => onChange(`${pointer}/name`, withSourceName(source, name))}
        />
        {registry !== undefined ? (
          <>
            <ChoiceField {...bind.optional('connection')} {...texts('connection')} choices={connections} />
            <registry.SourceFields
              pointer={pointer}
              value={source}
              onChange={onChange}
              service={<TextField {...bind.optionalTrimmed('service')} {...texts('service')} />}
              members={members}
            />
          </>
        ) : (
          <>
            <SchemaField {...bind.field('maxTtl')} {...texts('maxTtl')} />
            <SchemaField {...bind.field('maxMembers')} {...texts('maxMembers')} />
            <ListField {...bind.list('networks')} {...texts('networks')} placeholder="10.0.0.0/8" />
            {members}
          </>
        )}
        <SchemaField {...bind.field('backup')} {...texts('backup')} />
      </SimpleGrid>
    </>
  )
}
