/** The screen of a rule set: the share of requests that it passes, and the rules that lower the share. */
import { useTranslation } from 'react-i18next'
import { Stack, Text } from '@mantine/core'
import type { WafStatusView } from '../api-schemas.ts'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { localize } from '../../../../webui/src/words/localize.ts'

type Screen = WafStatusView['ruleSets'][number]['screen']

/** A rule that matches fewer of the requests is not worth an operator's attention. */
const minShare = 0.01

const shareOf = (requests: number, { screened, referred }: Screen): number => requests / (screened + referred)
const percent = (share: number): string => `${(100 * share).toFixed(1)}%`

function notableRules(screen: Screen): Screen['rules'] {
  if (screen.state !== 'on') return []
  return screen.rules.filter(({ requests, unsupported }) => unsupported !== '' || shareOf(requests, screen) >= minShare)
}

export function hasScreenDetails(screen: Screen): boolean {
  return screen.problem !== '' || notableRules(screen).length > 0
}

export function ScreenShare({ screen }: { readonly screen: Screen }) {
  const { t } = useTranslation('waf')
  if (screen.state === 'failed') return <Status kind="bad">{t('state.failed')}</Status>
  if (screen.state !== 'on') return t('screen.off')
  return screen.screened + screen.referred === 0 ? '–' : percent(shareOf(screen.screened, screen))
}

export function ScreenDetails({ screen }: { readonly screen: Screen }) {
  const { t } = useTranslation('waf')
  return (
    <Stack gap={6} maw={760} pb={6} className="h-edge-details">
      {screen.problem !== '' && <Text className="h-edge-text">{localize(screen.problem, screen.problemCoded)}</Text>}
      {notableRules(screen).map(({ rule, requests, unsupported }) => {
        const values = { rule: String(rule), share: percent(shareOf(requests, screen)), unsupported }
        return (
          <Text key={rule} c="dimmed" className="h-edge-text">
            {unsupported === '' ? t('screen.mayMatch', values) : t('screen.unsupported', values)}
          </Text>
        )
      })}
    </Stack>
  )
}
