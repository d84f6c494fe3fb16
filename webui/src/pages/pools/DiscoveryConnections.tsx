/** The connections to service registries that the discovery sources of pools use. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group, Stack, Title } from '@mantine/core'
import type { ExpandedDocument } from '../../../../node/api/contract/types.ts'
import { useCertificates } from '../../api/queries.ts'
import { AddButton, RowButton } from '../../display/Allowed.tsx'
import { FieldGrid } from '../../display/Panel.tsx'
import { Hint } from '../../display/Text.tsx'
import { bindFields, given } from '../../draft/bind.ts'
import { EditingFor, useEditing } from '../../draft/document.tsx'
import { ChoiceField, DurationField, RemoveButton, TextField } from '../../draft/Fields.tsx'
import { FoldingPanel } from '../../draft/Fold.tsx'
import { freeName, withOptional } from '../../draft/model/operations.ts'
import { poolsUsing, withDiscovery } from '../../draft/model/sources.ts'
import { NameDialog } from '../../draft/NameDialog.tsx'
import type { Connection, ConnectionType, Discovery, DiscoveryType } from '../../features/feature.ts'
import { useFeatureText } from '../../features/installed.ts'
import { registries } from './PoolSources.tsx'
import '../../words/discovery.ts'

export function DiscoveryConnections({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation('discovery')
  return (
    <FoldingPanel
      title={t('connection.title')}
      note={t('connection.note')}
      testId="discovery"
      pointers={['/discovery']}
      holds={registries().flatMap(({ type }) => document.discovery?.[type].map(({ name }) => name) ?? [])}
    >
      <EditingFor role="administrator">
        <Connections document={document} />
      </EditingFor>
    </FoldingPanel>
  )
}

function Connections({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation('discovery')
  const { edit } = useEditing()
  const [{ type, title }, setAdded] = useState(registries()[0]!)
  const [isAdding, setAdding] = useState(false)
  const listOf = (kind: ConnectionType): readonly Connection[] => document.discovery?.[kind] ?? []
  const put = (pointer: string, change: Partial<Discovery>) => edit(pointer, (old) => withDiscovery(old, change))
  return (
    <Stack gap="md">
      {registries().flatMap((registry) => {
        const kind = registry.type
        return listOf(kind).map((connection, at) => (
          <ConnectionFields
            key={`${kind}/${at}`}
            registry={registry}
            pointer={`/discovery/${kind}/${at}`}
            connection={connection}
            pools={poolsUsing(document, kind, connection.name)}
            onChange={(pointer, next) => put(pointer, { [kind]: listOf(kind).with(at, next) })}
            onRemove={() => put('', { [kind]: listOf(kind).toSpliced(at, 1) })}
          />
        ))
      })}
      <Group gap="xs">
        {registries().map((registry) => (
          <AddButton
            key={registry.type}
            compact
            role="administrator"
            onClick={() => {
              setAdded(registry)
              setAdding(true)
            }}
            testId={`add-${registry.type}-connection`}
          >
            {t('connection.add', { type: registry.title })}
          </AddButton>
        ))}
      </Group>
      {document.discovery !== undefined && (
        <FieldGrid columns={3}>
          <DurationField
            pointer="/discovery/emptyGrace"
            textKey="discovery:connection.emptyGrace"
            value={document.discovery.emptyGrace}
            onChange={(emptyGrace) => put('/discovery/emptyGrace', { emptyGrace })}
          />
        </FieldGrid>
      )}
      <NameDialog
        opened={isAdding}
        title={t('connection.add', { type: title })}
        note={t('connection.addNote')}
        initial={freeName(type, listOf(type))}
        taken={listOf(type)}
        close={() => setAdding(false)}
        done={(name) => put('', { [type]: [...listOf(type), { name, url: '' }] })}
      />
    </Stack>
  )
}

interface ConnectionProps {
  readonly registry: DiscoveryType
  readonly pointer: string
  readonly connection: Connection
  /** The pools that use it. It cannot be removed while there are any. */
  readonly pools: readonly string[]
  readonly onChange: (pointer: string, next: Connection) => void
  readonly onRemove: () => void
}

function ConnectionFields({ registry, pointer, connection, pools, onChange, onRemove }: ConnectionProps) {
  const { type } = registry
  const text = useFeatureText()
  const { t } = useTranslation('discovery')
  const { mayEdit } = useEditing()
  const stored = useCertificates().data ?? []
  const { name, url, token = '' } = connection
  const set = <K extends keyof Connection>(key: K, value: Connection[K] | undefined) =>
    onChange(`${pointer}/${key}`, withOptional(connection, key, value))
  const bind = bindFields(pointer, connection, set)
  const heading = t('connection.heading', { type: registry.title, name })
  // The encrypted token stays out of the input, where typing would append to it.
  const isTokenStored = token.startsWith('sealed:')
  const storeChoice = (field: 'authority' | 'certificate', kind: string) => {
    const value = connection[field] ?? ''
    if (value === '' && !url.startsWith('https:')) return undefined
    const names = new Set(['', ...stored.filter((one) => one.kind === kind).map((one) => one.name), value])
    return (
      <ChoiceField
        key={field}
        {...bind.optional(field)}
        textKey={`discovery:connection.${field}`}
        choices={[...names]}
        emptyLabel={t(`connection.${field}None`)}
      />
    )
  }
  return (
    <Stack gap="xs" role="group" aria-label={heading} data-testid={`connection-${type}-${name}`}>
      <Group gap="sm">
        <Title order={3} fz="sm">
          {heading}
        </Title>
        <Hint>{pools.length === 0 ? t('connection.unused') : t('connection.usedBy', { pools: pools.join(', ') })}</Hint>
        {mayEdit && isTokenStored && (
          <RowButton onClick={() => set('token', undefined)}>{t('connection.removeToken')}</RowButton>
        )}
        {mayEdit && pools.length === 0 && <RemoveButton label={t('connection.remove', { name })} onClick={onRemove} />}
      </Group>
      <FieldGrid columns={3}>
        <TextField
          mono
          {...bind.trimmed('url')}
          label={t('connection.url')}
          hint={text(`${type}:urlHint`)}
          placeholder={registry.exampleUrl}
          testId="connection-url"
        />
        <TextField
          secret
          pointer={`${pointer}/token`}
          label={t('connection.token')}
          hint={text(`${type}:tokenHint`)}
          placeholder={isTokenStored ? t('connection.tokenStored') : ''}
          value={isTokenStored ? '' : token}
          onChange={(value) => set('token', given(value.trim()))}
          testId="connection-token"
        />
        <registry.ConnectionFields
          pointer={pointer}
          value={connection}
          onChange={onChange}
          tls={[storeChoice('authority', 'authority'), storeChoice('certificate', 'key-pair')]}
        />
      </FieldGrid>
    </Stack>
  )
}
