/** Sets who may open a site or one of its paths, and hands the result on for its review. */
import { useState, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Group, Stack } from '@mantine/core'
import { RowButton } from '../../../../../webui/src/display/Allowed.tsx'
import { Dialog, DialogActions, DialogForm } from '../../../../../webui/src/display/Dialog.tsx'
import { LiteralInput } from '../../../../../webui/src/display/Form.tsx'
import { Status } from '../../../../../webui/src/display/Status.tsx'
import { Hint } from '../../../../../webui/src/display/Text.tsx'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { namesOf } from '../../../../../webui/src/draft/Fields.tsx'
import { sameValue } from '../../../../../webui/src/draft/model/difference.ts'
import type { SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import { wordsIn } from '../data/lists.ts'
import { clientsOf, isNetwork, partAt, prefixOf, withClients, type Clients } from './clients.ts'

const maxListsOffered = 8
const maxClientsShown = 6

interface Props {
  readonly site: SitePolicy
  /** The path whose clients are replaced; empty: the whole site. Without it, the dialog only adds clients. */
  readonly path?: string
  readonly scope: ReactNode
  readonly onChange: (site: SitePolicy, summary: string) => void
  readonly close: () => void
}

/** Describes the clients of a site or path in one line. */
export function useClientsText(): (clients: Clients) => string {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const listed = (all: readonly string[]) => ({
    clients:
      all.slice(0, maxClientsShown).join(', ') +
      (all.length > maxClientsShown ? ` (+${all.length - maxClientsShown})` : ''),
  })
  return ({ allow, deny }) =>
    [allow.length > 0 && t('only', listed(allow)), deny.length > 0 && t('blocked', listed(deny))]
      .filter(Boolean)
      .join(' · ') || t('noClients')
}

export function AccessDialog({ site, path: fixedPath, scope, onChange, close }: Props) {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const { current } = useEditing()
  const describe = useClientsText()
  const isAdding = fixedPath === undefined
  const [typed, setTyped] = useState(() => {
    const { allow, deny } = clientsOf(isAdding ? undefined : partAt(site, fixedPath))
    return { path: fixedPath ?? '', allow: allow.join(' '), deny: deny.join(' ') }
  })
  const [wasSubmitted, setSubmitted] = useState(false)
  const lists = namesOf(current?.document.accessLists ?? [])
  const path = fixedPath ?? prefixOf(typed.path)
  const before = clientsOf(path === undefined ? undefined : partAt(site, path))
  const merged = (kind: keyof Clients) => [...new Set([...(isAdding ? before[kind] : []), ...wordsIn(typed[kind])])]
  const after = { allow: merged('allow'), deny: merged('deny') }
  const unknownIn = (kind: keyof Clients) => wordsIn(typed[kind]).find((one) => !isNetwork(one) && !lists.includes(one))
  const isValid = path !== undefined && (unknownIn('allow') ?? unknownIn('deny')) === undefined
  const isChanged = !sameValue(before, after)
  const summary = `${path || t('wholeSite')}: ${describe(after)}`
  const submit = (): void => {
    setSubmitted(true)
    if (!isValid) return
    onChange(withClients(site, path, after), summary)
    close()
  }
  const clientsField = (kind: keyof Clients, placeholder: string) => {
    const client = unknownIn(kind)
    const put = (text: string): void => setTyped({ ...typed, [kind]: text })
    return (
      <Stack gap={4}>
        <LiteralInput
          label={t(kind)}
          description={t(`${kind}Hint`)}
          placeholder={placeholder}
          autoCapitalize="none"
          value={typed[kind]}
          error={wasSubmitted && client !== undefined && t('unknownClient', { client })}
          onChange={put}
          data-testid={`access-${kind}`}
        />
        {lists.length > 0 && (
          <Group gap={6}>
            <Hint>{t('lists')}</Hint>
            {lists.slice(0, maxListsOffered).map((name) => (
              <RowButton
                key={name}
                aria-label={`${t(kind)}: ${name}`}
                onClick={() => put([...new Set([...wordsIn(typed[kind]), name])].join(' '))}
              >
                {name}
              </RowButton>
            ))}
          </Group>
        )}
      </Stack>
    )
  }
  return (
    <Dialog opened onClose={close} title={t('restrict')} size="lg" closeOnClickOutside={false}>
      <DialogForm submit={submit}>
        {scope}
        <LiteralInput
          label={t('path')}
          description={t('dialogPath')}
          placeholder={t('wholeSite')}
          autoCapitalize="none"
          disabled={!isAdding}
          value={typed.path}
          error={wasSubmitted && path === undefined && t('badPath')}
          onChange={(text) => setTyped({ ...typed, path: text })}
          data-autofocus
          data-testid="access-path"
        />
        {clientsField('allow', '203.0.113.0/24')}
        {clientsField('deny', '198.51.100.7')}
        <div role="status" data-testid="access-result">
          {isValid && isChanged && <Status kind="info">{summary}</Status>}
        </div>
        <Hint>{t('othersStay')}</Hint>
        <DialogActions close={close}>
          <Button type="submit" disabled={!isChanged} data-testid="access-review">
            {t('review')}
          </Button>
        </DialogActions>
      </DialogForm>
    </Dialog>
  )
}
