/** Links to the listeners, routes and other sites that set a filter. */
import { Fragment } from 'react'
import { useTranslation } from 'react-i18next'
import { Hint, InlineLink } from '../../../../../webui/src/display/Text.tsx'
import { isOn, type Settings } from '../../../../../webui/src/draft/model/filters.ts'
import { useFeatureText } from '../../../../../webui/src/features/installed.ts'
import { guardNames, sourcesOf, type Surroundings } from './filters.ts'

const maxShown = 6

export function Sources({ around, field }: { readonly around: Surroundings; readonly field: string }) {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const text = useFeatureText()
  const sources = sourcesOf(around, field)
  if (sources.length === 0) return null
  const detailOf = (settings: Settings): string => {
    if (!isOn(settings)) return ` (${t('off')})`
    if (field === 'rateLimit') return ` (${String(settings['requests'])}/${String(settings['per'])})`
    return field === 'waf' ? ` (${text(`waf:choices.${String(settings['mode'])}`)})` : ''
  }
  return (
    <Hint mt={2} data-testid="filter-sources">
      {t(guardNames.includes(field) ? 'enforcedBy' : 'setBy')}
      {sources.slice(0, maxShown).map(({ kind, name, href, settings }, at) => (
        <Fragment key={kind + name}>
          {at === 0 ? ' ' : ', '}
          <InlineLink href={href}>{t(`source.${kind}`, { name })}</InlineLink>
          {detailOf(settings)}
        </Fragment>
      ))}
      {sources.length > maxShown && ` (+${sources.length - maxShown})`}
    </Hint>
  )
}
