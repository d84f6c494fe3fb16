/** The Backup page: backup, restore and the support bundle. */
import { useState, type FormEvent, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Box, Button, Checkbox, Group, MultiSelect, PasswordInput, Stack, Text } from '@mantine/core'
import type { RestoreView } from '../../../../node/api/contract/types.ts'
import { call, send } from '../../api/client.ts'
import { saveResponse } from '../../api/download.ts'
import { confirmedPreview } from '../../api/preview.ts'
import { queries } from '../../api/queries.ts'
import { useMay } from '../../api/session.ts'
import { RoleButton } from '../../display/Allowed.tsx'
import { ChangeList } from '../../display/Changes.tsx'
import { useFormat } from '../../display/format.ts'
import { useLongChoices } from '../../display/long-choices.ts'
import { EmptyState, FailureNote, PageHead, Panel } from '../../display/Panel.tsx'
import { Callout, Status } from '../../display/Status.tsx'
import { Instant } from '../../display/Values.tsx'
import { useAction } from '../../display/use-action.ts'
import { FileChooser } from '../../display/FileChooser.tsx'
import { Slot } from '../../features/Slot.tsx'
import { Hint, PageLink } from '../../display/Text.tsx'
import { EffectList } from '../../display/Effects.tsx'
import { localize } from '../../words/localize.ts'

const leastPassphrase = 12
/** Long enough for a large cluster or a slow connection. */
const patienceMs = 600_000

export function BackupPage() {
  const { t } = useTranslation()
  const may = useMay('administrator')
  return (
    <>
      <PageHead title={t('nav.backup')} note={t('backup.note')} />
      {may ? (
        <div className="h-columns">
          <div>
            <Backup />
            <Support />
          </div>
          <div>
            <Restore />
          </div>
        </div>
      ) : (
        <Panel>
          <EmptyState title={t('backup.notAllowed')} next={t('role.needed', { role: t('role.administrator') })} />
        </Panel>
      )}
      <Box mt="md">
        <Slot name="backup" />
      </Box>
    </>
  )
}

/** Saves the response under the file name that the node gives. `arrived` gets the bytes received so far. */
async function download(
  method: 'GET' | 'POST',
  path: string,
  body: unknown,
  arrived: (bytes: number) => void,
): Promise<string> {
  const response = await send(method, path, '*/*', { ...(body === undefined ? {} : { body }), patienceMs })
  return saveResponse(response, arrived)
}

function Backup() {
  const { t } = useTranslation()
  const format = useFormat()
  const { busy, failure, run } = useAction()
  const [passphrase, setPassphrase] = useState('')
  const [again, setAgain] = useState('')
  const [made, setMade] = useState('')
  const short = passphrase !== '' && passphrase.length < leastPassphrase
  const differs = again !== '' && again !== passphrase
  const make = (event: FormEvent) => {
    event.preventDefault()
    void run(async () => {
      let size = 0
      const name = await download('POST', '/backup', { passphrase }, (bytes) => (size = bytes))
      const { value, unit } = format.memory(size)
      setMade(t('backup.saved', { name, size: `${value} ${unit}` }))
      setPassphrase('')
      setAgain('')
    })
  }
  return (
    <Panel title={t('backup.title')} testId="backup">
      <form onSubmit={make}>
        <Stack gap="sm" align="stretch">
          <Text>{t('backup.text')}</Text>
          <Passphrase
            label={t('backup.passphrase')}
            hint={t('backup.passphraseHint', { min: leastPassphrase })}
            value={passphrase}
            onChange={setPassphrase}
            error={short ? t('password.short', { min: leastPassphrase }) : undefined}
            testId="backup-passphrase"
            fresh
          />
          <Passphrase
            label={t('backup.again')}
            value={again}
            onChange={setAgain}
            error={differs ? t('password.differs') : undefined}
            testId="backup-again"
            fresh
          />
          {failure !== undefined && <FailureNote error={failure} />}
          <Group justify="space-between">
            <span role="status">{made !== '' && <Status kind="ok">{made}</Status>}</span>
            <Button
              type="submit"
              loading={busy}
              disabled={passphrase.length < leastPassphrase || again !== passphrase}
              data-testid="backup-make"
            >
              {t('backup.make')}
            </Button>
          </Group>
        </Stack>
      </form>
    </Panel>
  )
}

function Support() {
  const { t } = useTranslation()
  const format = useFormat()
  const { busy, failure, run } = useAction()
  const [state, setState] = useState('')
  const sized = (bytes: number): string => {
    const { value, unit } = format.memory(bytes)
    return `${value} ${unit}`
  }
  const make = () =>
    void run(async () => {
      let size = ''
      const name = await download('GET', '/support-bundle', undefined, (bytes) =>
        setState(t('backup.arrived', { size: (size = sized(bytes)) })),
      )
      setState(t('backup.saved', { name, size }))
    })
  return (
    <Panel title={t('backup.support')} testId="support">
      <Stack gap="sm" align="stretch">
        <Text>{t('backup.supportText')}</Text>
        <Text c="dimmed">{t('backup.supportNote')}</Text>
        {failure !== undefined && <FailureNote error={failure} />}
        <Group justify="space-between">
          <span role="status">{state !== '' && <Status kind={busy ? 'busy' : 'ok'}>{state}</Status>}</span>
          <Button loading={busy} onClick={make} data-testid="support-make">
            {t('backup.makeBundle')}
          </Button>
        </Group>
      </Stack>
    </Panel>
  )
}

function Restore() {
  const { t } = useTranslation()
  const { busy, failure, run } = useAction()
  const [file, setFile] = useState<File>()
  const [passphrase, setPassphrase] = useState('')
  const [replaceCertificates, setReplace] = useState(false)
  const [users, setUsers] = useState(true)
  const [passive, setPassive] = useState(false)
  const [plan, setPlan] = useState<RestoreView>()
  const [undeleted, setUndeleted] = useState<readonly string[]>([])
  const ask = async (dryRun: boolean, undelete = undeleted): Promise<void> => {
    const body = { backup: file === undefined ? '' : await base64Of(file), passphrase, replaceCertificates, users }
    const request = () =>
      call<RestoreView>('POST', dryRun ? '/restore?dryRun=true' : '/restore', {
        // The preview holds, even if the original is just restarting now.
        body: { ...body, ...(undelete.length > 0 && { undelete }), passive: passive || plan?.mode?.passive === true },
        patienceMs,
        ...(dryRun || plan === undefined ? {} : { baseRevision: plan.revision, shown: plan.effects }),
      })
    setPlan(await (dryRun ? confirmedPreview(request, changesNothing) : request()))
    setUndeleted(undelete)
    if (!dryRun) void queries.invalidateQueries()
  }
  if (plan !== undefined) {
    return (
      <Plan
        plan={plan}
        busy={busy}
        failure={failure}
        undeleted={undeleted}
        undelete={(keys) => void run(() => ask(true, keys))}
        back={() => setPlan(undefined)}
        restore={() => void run(() => ask(false))}
      />
    )
  }
  const look = (event: FormEvent) => {
    event.preventDefault()
    void run(() => ask(true, []))
  }
  return (
    <Panel title={t('backup.restore')} testId="restore">
      <form onSubmit={look}>
        <Stack gap="sm" align="stretch">
          <Text>{t('backup.restoreText')}</Text>
          <Group gap="xs">
            <FileChooser accept=".backup" onChange={(chosen) => setFile(chosen ?? undefined)}>
              {t('certificate.chooseFile')}
            </FileChooser>
            <Text c={file === undefined ? 'dimmed' : 'inherit'}>{file?.name ?? t('certificate.noFile')}</Text>
          </Group>
          <Passphrase
            label={t('backup.itsPassphrase')}
            value={passphrase}
            onChange={setPassphrase}
            testId="restore-passphrase"
          />
          <Checkbox
            label={t('backup.passive')}
            description={t('backup.passiveHint')}
            checked={passive}
            onChange={(event) => setPassive(event.currentTarget.checked)}
          />
          <Checkbox
            label={t('backup.users')}
            description={t('backup.usersHint')}
            checked={users}
            onChange={(event) => setUsers(event.currentTarget.checked)}
          />
          <Checkbox
            label={t('backup.replace')}
            description={t('backup.replaceHint')}
            checked={replaceCertificates}
            onChange={(event) => setReplace(event.currentTarget.checked)}
          />
          {failure !== undefined && <FailureNote error={failure} />}
          <Group justify="flex-end">
            <Button
              type="submit"
              loading={busy}
              disabled={file === undefined || passphrase === ''}
              data-testid="restore-look"
            >
              {t('backup.look')}
            </Button>
          </Group>
        </Stack>
      </form>
    </Panel>
  )
}

const isChange = (action: string | null): boolean => action === 'added' || action === 'replaced'

function changesNothing(plan: RestoreView): boolean {
  const { certificates, signingRequests = [], activeMembers = [], files = [], users, grants = [] } = plan
  const items = [...certificates, ...signingRequests, ...activeMembers, ...files, ...users, ...grants]
  if (items.some(({ action }) => isChange(action)) || isChange(plan.provider)) return false
  return plan.changes.length + textsOf(plan.additions).length === 0 && plan.mode?.changes !== true
}

function Plan({
  plan,
  busy,
  failure,
  undeleted,
  undelete,
  back,
  restore,
}: {
  readonly plan: RestoreView
  readonly busy: boolean
  readonly failure: unknown
  /** The removed objects that the plan restores. */
  readonly undeleted: readonly string[]
  readonly undelete: (keys: readonly string[]) => void
  readonly back: () => void
  readonly restore: () => void
}) {
  const { t } = useTranslation()
  const { backup, changes, certificates, users, grants = [], provider, revision, applied } = plan
  const items = [
    ...certificates.map((one) => ({ ...one, what: t('backup.certificate', { name: one.name }) })),
    ...(plan.signingRequests ?? []).map((one) => ({ ...one, what: t('signing.named', { name: one.name }) })),
    ...(plan.activeMembers ?? []).map((one) => ({
      ...one,
      what: t('backup.activeMember', { name: `${one.name}/${one.member}` }),
    })),
    ...(plan.files ?? []).map((one) => ({ ...one, what: t('backup.storedFile', { name: one.name }) })),
    ...users.map((one) => ({ ...one, what: t('backup.user', { name: one.name, role: t(`role.${one.role}`) }) })),
    ...grants.map((one) => ({ ...one, what: t('backup.grant', { name: one.name }) })),
    ...(provider === null ? [] : [{ action: provider, what: t('backup.provider') }]),
  ]
  const brought = items.filter(({ action }) => isChange(action))
  const kept = items.filter(({ action }) => action === 'kept')
  const additions = textsOf(plan.additions)
  const nothing = changesNothing(plan)
  const removed = [...undeleted, ...(plan.removed ?? [])]
  const longChoices = useLongChoices()
  return (
    <Panel
      title={t(applied ? 'backup.restored' : 'backup.plan')}
      note={
        <>
          {t('backup.from', { cluster: backup.clusterId.slice(0, 8), revision: backup.revision })}{' '}
          <Instant at={backup.atEpochMs} />
        </>
      }
      testId="restore-plan"
    >
      <Stack gap="sm" align="stretch">
        {applied && <Status kind="ok">{t('backup.inForce', { revision })}</Status>}
        {nothing && !applied && <Status kind="info">{t('backup.nothing')}</Status>}
        {!applied && plan.mode !== undefined && (
          <Callout kind="warn">{localize(plan.mode.text, plan.mode.textCoded)}</Callout>
        )}
        {!applied && plan.activeMembers?.some(({ action }) => action === 'added') === true && (
          <Callout kind="warn">{t('backup.activeMemberWarning')}</Callout>
        )}
        {changes.length > 0 && (
          <div className="h-scroll">
            <ChangeList changes={changes} />
          </div>
        )}
        {!applied && plan.effects !== undefined && <EffectList effects={plan.effects} />}
        <Items
          title={t('backup.comes')}
          items={brought
            .map(({ what, action }) => `${what}: ${t(action === 'replaced' ? 'backup.replaced' : 'changes.added')}`)
            .concat(additions)}
        />
        <Items title={t('backup.stays')} items={kept.map(({ what }) => what)} />
        <Items title={t('backup.leftOut')} items={textsOf(plan.leftOut)} />
        {!applied && removed.length > 0 && (
          <MultiSelect
            label={t('backup.undelete')}
            description={t('backup.undeleteHint')}
            data={removed}
            value={[...undeleted]}
            onChange={undelete}
            disabled={busy}
            data-testid="restore-undelete"
            {...longChoices(removed.length)}
          />
        )}
        {failure !== undefined && <FailureNote error={failure} />}
        <Group justify="space-between">
          {applied ? (
            <PageLink href="/revisions" underline="always">
              {t('backup.wayBack')}
            </PageLink>
          ) : (
            <Hint>{t('backup.wayBackNote')}</Hint>
          )}
          <Group gap="xs">
            <Button variant="default" onClick={back}>
              {t(applied ? 'action.close' : 'action.cancel')}
            </Button>
            {!applied && (
              <RoleButton
                role="administrator"
                loading={busy}
                blocked={nothing ? t('backup.nothing') : undefined}
                onClick={restore}
                testId="restore-apply"
              >
                {t('backup.restoreNow')}
              </RoleButton>
            )}
          </Group>
        </Group>
      </Stack>
    </Panel>
  )
}

const textsOf = (notes: RestoreView['leftOut'] = []): string[] =>
  notes.map(({ text, textCoded }) => localize(text, textCoded))

function Items({ title, items }: { readonly title: string; readonly items: readonly string[] }) {
  if (items.length === 0) return null
  return (
    <div>
      <Text fw={600}>{title}</Text>
      <ul className="h-problems">
        {items.map((item) => (
          <li key={item}>
            {item.split('`').map((part, at) => (at % 2 === 0 ? part : <code key={part}>{part}</code>))}
          </li>
        ))}
      </ul>
    </div>
  )
}

function Passphrase(props: {
  readonly label: string
  readonly hint?: string
  readonly value: string
  readonly onChange: (value: string) => void
  readonly error?: ReactNode
  readonly testId: string
  /** A new password, which the browser must not autofill. */ readonly fresh?: boolean
}) {
  const { t } = useTranslation()
  return (
    <PasswordInput
      label={props.label}
      description={props.hint}
      value={props.value}
      error={props.error}
      data-testid={props.testId}
      autoComplete={props.fresh === true ? 'new-password' : 'off'}
      onChange={(event) => props.onChange(event.currentTarget.value)}
      visibilityToggleButtonProps={{ 'aria-label': t('signIn.show') }}
    />
  )
}

/** Uses FileReader, because a backup may have megabytes. */
function base64Of(file: File): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader()
    reader.addEventListener('load', () => resolve(String(reader.result).replace(/^data:[^,]*,/, '')))
    reader.addEventListener('error', () => reject(reader.error ?? new Error(file.name)))
    reader.readAsDataURL(file)
  })
}
