/** The authentication providers that listeners and routes use. Only administrators can change them. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group } from '@mantine/core'
import type { ExpandedDocument } from '../../../api/contract/types.ts'
import { AddButton, RowAction } from '../../../../webui/src/display/Allowed.tsx'
import { Hint } from '../../../../webui/src/display/Text.tsx'
import { EditingFor, useEditing } from '../../../../webui/src/draft/document.tsx'
import { FoldingPanel, FoldingPart } from '../../../../webui/src/draft/Fold.tsx'
import {
  addProvider,
  freeProviderName,
  providersOf,
  providerTypes,
  renameProvider,
  usersOfProvider,
  withProviders,
  type ProviderEntry,
  type ProviderType,
} from './model.ts'
import { NameDialog } from '../../../../webui/src/draft/NameDialog.tsx'
import { ProviderSettings } from './ProviderSettings.tsx'

export function AuthProviders({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation('auth')
  const { edit } = useEditing()
  const [type, setType] = useState<ProviderType>('oidc')
  const [isAdding, setAdding] = useState(false)
  // Those of a Kubernetes controller are read-only, and can be thousands.
  const providers = providersOf(document).filter(({ provider }) => !('managedBy' in provider))
  const add = (name: string) => edit('', (old) => addProvider(old, type, name))
  return (
    <FoldingPanel
      title={t('providers.title')}
      note={t('providers.note')}
      testId="auth-providers"
      pointers={['/authProviders']}
      holds={providers.map(({ name }) => name)}
    >
      <Group gap="xs">
        {providerTypes.map((one) => (
          <AddButton
            key={one}
            compact
            role="administrator"
            label={t('providers.add', { type: t(`types.${one}.title`) })}
            testId={`add-provider-${one}`}
            onClick={() => {
              setType(one)
              setAdding(true)
            }}
          >
            {t(`types.${one}.title`)}
          </AddButton>
        ))}
      </Group>
      <EditingFor role="administrator">
        {providers.map((entry) => (
          <Provider key={`${entry.type}/${entry.name}`} entry={entry} document={document} />
        ))}
      </EditingFor>
      <NameDialog
        opened={isAdding}
        title={t('providers.add', { type: t(`types.${type}.title`) })}
        note={t(`types.${type}.note`)}
        initial={freeProviderName(document, type)}
        taken={providers}
        close={() => setAdding(false)}
        done={add}
      />
    </FoldingPanel>
  )
}

function Provider({ entry, document }: { readonly entry: ProviderEntry; readonly document: ExpandedDocument }) {
  const { t } = useTranslation('auth')
  const { t: common } = useTranslation()
  const { edit, editStored, current } = useEditing()
  const [isRenaming, setRenaming] = useState(false)
  const { type, at, name } = entry
  const pointer = `/authProviders/${type}/${at}`
  const names = usersOfProvider(document, name).join(', ')
  const usage = names === '' ? t('providers.unused') : t('providers.usedBy', { names })
  return (
    <FoldingPart
      folded={current?.document.authProviders?.[type]?.some((applied) => applied.name === name) === true}
      title={name}
      note={t(`types.${type}.title`)}
      testId={`provider-${name}`}
      pointers={[pointer]}
      holds={[usage]}
    >
      <Group gap="xs" mb="xs">
        <Hint mr="auto">{usage}</Hint>
        <RowAction role="administrator" onClick={() => setRenaming(true)}>
          {common('action.rename')}
        </RowAction>
        <RowAction
          role="administrator"
          blocked={names === '' ? undefined : common('object.inUse', { names })}
          onClick={() => edit('', (old) => withProviders(old, type, (list) => list.toSpliced(at, 1)))}
        >
          {common('action.remove')}
        </RowAction>
      </Group>
      <ProviderSettings entry={entry} />
      <NameDialog
        opened={isRenaming}
        title={common('object.renameTitle', { name })}
        action={common('action.rename')}
        note={t('providers.renameNote')}
        initial={name}
        taken={providersOf(document)}
        close={() => setRenaming(false)}
        done={(next) => editStored('', (old) => renameProvider(old, entry, next))}
      />
    </FoldingPart>
  )
}
