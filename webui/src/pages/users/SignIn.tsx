/** The sign-in page. Shows errors and, after too many attempts, the time to wait. */
import { useEffect, useState, type SyntheticEvent } from 'react'
import type { TFunction } from 'i18next'
import { useTranslation } from 'react-i18next'
import { Button, Group, Paper, PasswordInput, Stack, Text, TextInput, Title } from '@mantine/core'
import { useInputState } from '@mantine/hooks'
import type { ProviderOffer } from '../../../../node/api/contract/types.ts'
import { ApiFailure, call } from '../../api/client.ts'
import { expectSession, signIn } from '../../api/session.ts'
import { useFailureText } from '../../display/Panel.tsx'
import { LanguageMenu, Mark, ThemeMenu } from '../../display/Menus.tsx'
import { Callout } from '../../display/Status.tsx'
import { Hint } from '../../display/Text.tsx'

/** Explains why a sign-in through the identity provider failed. */
function refusedText(t: TFunction<'console'>): string {
  const why = new URLSearchParams(location.search).get('refused')
  if (why === null) return ''
  return why === 'groups' || why === 'role' || why === 'name' || why === 'quorum' || why === 'cancelled'
    ? t(`signIn.refused.${why}`)
    : t('signIn.refused.failed')
}

/** The label of the identity provider; empty if there is none. */
function useProviderLabel(): string {
  const [provider, setProvider] = useState('')
  useEffect(() => {
    // If this request fails, the password form is still shown.
    call<ProviderOffer>('GET', '/session/provider').then(
      ({ label }) => setProvider(label ?? ''),
      () => undefined,
    )
  }, [])
  return provider
}

/** The seconds that remain, and a function that starts the countdown. */
function useCountdown(): [number, (seconds: number) => void] {
  const [waitSeconds, setWaitSeconds] = useState(0)
  const waiting = waitSeconds > 0
  useEffect(() => {
    if (!waiting) return
    const timer = setInterval(() => setWaitSeconds((seconds) => seconds - 1), 1000)
    return () => clearInterval(timer)
  }, [waiting])
  return [waitSeconds, setWaitSeconds]
}

export function SignIn({ ended }: { readonly ended: boolean }) {
  const { t } = useTranslation()
  const failureText = useFailureText()
  // Plain state keeps the form library out of the first load.
  const [name, setName] = useInputState('')
  const [password, setPassword] = useInputState('')
  const [code, setCode] = useInputState('')
  const [busy, setBusy] = useState(false)
  const [failure, setFailure] = useState<unknown>()
  /** The password was right, and the second step is next. */
  const [asksCode, setAsksCode] = useState(false)
  const provider = useProviderLabel()
  // Clear the provider's error after a successful sign-in.
  useEffect(
    () => () => {
      if (location.search.startsWith('?refused=')) history.replaceState(null, '', location.pathname)
    },
    [],
  )
  const [waitSeconds, setWaitSeconds] = useCountdown()
  const waiting = waitSeconds > 0
  useEffect(() => {
    document.title = `${t('signIn.title')} · Haechi`
  }, [t])

  const submit = async (event: SyntheticEvent) => {
    event.preventDefault()
    setBusy(true)
    setFailure(undefined)
    try {
      await signIn(name.trim(), password, asksCode ? code : undefined)
    } catch (error) {
      const { code: problem } = error as ApiFailure
      if (problem === 'second-factor-required') return setAsksCode(true)
      setFailure(error)
      setCode('')
      if (error instanceof ApiFailure && error.status === 429) setWaitSeconds(Math.max(1, error.retryAfterSeconds))
      if (problem !== 'wrong-code') {
        setAsksCode(false)
        setPassword('')
      }
    } finally {
      setBusy(false)
    }
  }
  const message = waiting
    ? t('signIn.wait', { seconds: waitSeconds })
    : failure instanceof ApiFailure && failure.code === 'wrong-credentials'
      ? t('signIn.wrong')
      : failure instanceof ApiFailure && failure.status === 429
        ? ''
        : failure === undefined
          ? refusedText(t)
          : failureText(failure)

  return (
    <main className="h-sign-in">
      <Group className="h-sign-in-tools" gap={4}>
        <LanguageMenu />
        <ThemeMenu />
      </Group>
      <Paper
        component="form"
        onSubmit={(event) => void submit(event)}
        className="h-sign-in-card"
        aria-label={t('signIn.title')}
      >
        <Stack gap="sm">
          <Group gap="xs">
            <Mark />
            <Title order={1}>{t('signIn.heading')}</Title>
          </Group>
          <Text c="dimmed">{t('signIn.node', { host: location.host })}</Text>
          {ended && message === '' && (
            <Callout kind="info" role="status">
              {t('signIn.ended')}
            </Callout>
          )}
          {message !== '' && (
            <Callout kind="bad" role="alert" data-testid="sign-in-error">
              {message}
            </Callout>
          )}
          {asksCode && (
            <TextInput
              label={t('signIn.code')}
              description={t('signIn.codeHint')}
              autoComplete="one-time-code"
              autoFocus
              required
              withAsterisk={false}
              data-testid="sign-in-code"
              value={code}
              onChange={setCode}
            />
          )}
          <TextInput
            display={asksCode ? 'none' : undefined}
            label={t('signIn.name')}
            autoComplete="username"
            autoFocus
            required
            withAsterisk={false}
            value={name}
            onChange={setName}
          />
          <PasswordInput
            display={asksCode ? 'none' : undefined}
            label={t('signIn.password')}
            autoComplete="current-password"
            required
            withAsterisk={false}
            visibilityToggleButtonProps={{ 'aria-label': t('signIn.show') }}
            value={password}
            onChange={setPassword}
          />
          <Button type="submit" size="sm" mt={4} loading={busy} disabled={waiting} data-testid="sign-in">
            {t('signIn.action')}
          </Button>
          {!asksCode && provider !== '' && (
            <Button
              component="a"
              variant="default"
              href={`/api/v1/session/provider/begin?to=${encodeURIComponent(location.pathname)}`}
              onClick={expectSession}
              data-testid="sign-in-provider"
            >
              {t('signIn.through', { label: provider })}
            </Button>
          )}
          {asksCode && (
            <Button variant="default" onClick={() => setAsksCode(false)}>
              {t('action.cancel')}
            </Button>
          )}
          {!asksCode && <Hint>{t('signIn.help')}</Hint>}
        </Stack>
      </Paper>
    </main>
  )
}
