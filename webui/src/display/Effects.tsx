/** What a change does to guards, open connections and recent requests, and what the node could not assess. */
import { useTranslation } from 'react-i18next'
import { Text } from '@mantine/core'
import type { Effect, ValidateResult } from '../../../node/api/contract/types.ts'
import { localizeEffect } from '../words/field-names.ts'
import { localize } from '../words/localize.ts'
import { Status } from './Status.tsx'
import { Hint } from './Text.tsx'

/** These come first, and none of them is left out. */
const opensAccess = new Set<Effect['kind']>(['guard-removed', 'guard-bypassed'])
const notable = new Set<Effect['kind']>([
  'not-assessed',
  'pool-down',
  'pool-empty',
  'host-without-certificate',
  'vip-without-interface',
  'managed-removed',
  'server-enabled',
  'state-extended',
  'requests-admitted',
  'route-shadowed',
  'risky-setting',
  'access-widened',
  'unknown-hosts-guarded',
])

export function EffectList({
  effects,
  replay,
}: {
  readonly effects: readonly Effect[]
  readonly replay?: ValidateResult['replay']
}) {
  const { t } = useTranslation()
  const minor = effects.filter(({ isMinor }) => isMinor)
  return (
    <section aria-label={t('effect.title')} data-testid="effects" data-count={effects.length}>
      <Text fw={600}>{t('effect.title')}</Text>
      {effects.length === 0 && (
        <Status kind="ok">{t(replay === undefined ? 'effect.none' : 'effect.noneReplayed')}</Status>
      )}
      <Rows effects={effects.filter(({ kind }) => opensAccess.has(kind))} limit={Infinity} />
      <Rows effects={effects.filter(({ kind }) => kind !== 'not-assessed' && !opensAccess.has(kind))} />
      <Rows effects={effects.filter(({ kind, isMinor }) => kind === 'not-assessed' && !isMinor)} />
      {minor.length > 0 && (
        <details data-testid="review-limits">
          <summary className="h-dim">{t('effect.limits', { total: minor.length })}</summary>
          <Rows effects={minor} />
        </details>
      )}
      {replay !== undefined && <Hint>{localize(replay.text, replay.textCoded)}</Hint>}
    </section>
  )
}

/** No hard effect is left out, because a confirmation accepts it. They come first in `effects`. */
function Rows({ effects, limit = 12 }: { readonly effects: readonly Effect[]; readonly limit?: number }) {
  const { t } = useTranslation()
  const shown = Math.max(limit, effects.findLastIndex(({ isHard }) => isHard) + 1)
  if (effects.length === 0) return null
  return (
    <ul className="h-effects" tabIndex={0}>
      {effects.slice(0, shown).map(({ kind, isHard, isMinor, text, textCoded, examples = [] }) => (
        <li key={text}>
          <Status kind={isHard ? 'bad' : notable.has(kind) && !isMinor ? 'warn' : 'info'}>
            {localizeEffect(text, textCoded)}
          </Status>
          {kind !== 'not-assessed' &&
            examples.map(({ method, host, path, client }, at) => (
              <Hint key={at} ff="monospace" pl="lg" truncate>
                {`${client} → ${method} ${host}${path}`}
              </Hint>
            ))}
        </li>
      ))}
      {effects.length > shown && <li className="h-dim">{t('revision.more', { count: effects.length - shown })}</li>}
    </ul>
  )
}
