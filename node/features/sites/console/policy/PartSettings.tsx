/** The settings that a site and each of its paths can have. */
import { useTranslation } from 'react-i18next'
import { FieldGrid } from '../../../../../webui/src/display/Panel.tsx'
import { Hint } from '../../../../../webui/src/display/Text.tsx'
import { FoldingPart } from '../../../../../webui/src/draft/Fold.tsx'
import { inheritingForm } from '../../../../../webui/src/draft/model/filters.ts'
import { withOptional } from '../../../../../webui/src/draft/model/operations.ts'
import type { SitePart } from '../../../../../webui/src/draft/model/sites.ts'
import type { Edited } from '../../../../../webui/src/features/feature.ts'
import { slotContents, useFeatureText } from '../../../../../webui/src/features/installed.ts'
import { filterForms } from '../../../../../webui/src/pages/listeners/filters/forms.ts'
import { HeaderEditFields } from '../../../../../webui/src/pages/listeners/HeaderEditFields.tsx'
import { BodyLimitField, ResponseRewriteFields } from '../../../../../webui/src/pages/listeners/HttpSettings.tsx'
import { RateLimitFields } from '../../../../../webui/src/pages/listeners/TrafficLimits.tsx'
import type { Listener } from '../../../../api/contract/types.ts'
import { levelsAbove, type Surroundings } from './filters.ts'
import { FilterSwitch } from './FilterSwitch.tsx'
import { Sources } from './Sources.tsx'

/** The title of each of these settings, by field. */
export function useSettingTitles(): ReadonlyMap<string, string> {
  const { t } = useTranslation()
  const text = useFeatureText()
  return new Map<string, string>([
    ['rateLimit', t('limit.rate')],
    ...filterForms().map(({ name, texts }) => [name, text(`${texts}.title`)] as const),
    ['scripts', text('nav.scripts')],
    ['maxRequestBodyBytes', t('http.bodyLimit')],
    ['headers', t('route.headerFields')],
    ['rewriteResponse', t('http.rewrites')],
  ])
}

/** `only`: the one field to show. */
export function PartSettings<Part extends SitePart>(
  props: Edited<Part> & { readonly around: Surroundings; readonly only?: string },
) {
  const { pointer, value: part, around, only } = props
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const titles = useSettingTitles()
  const put = (field: string, next: unknown, undoKey = `${pointer}/${field}`): void =>
    props.onChange(undoKey, withOptional(part, field as keyof Part, next as never))
  const bound = (field: string) => ({ pointer: `${pointer}/${field}`, onChange: (next: unknown) => put(field, next) })
  const fold = (field: string) => ({
    title: titles.get(field)!,
    pointers: [`${pointer}/${field}`],
    holds: [(field in part || field === only) && t('isSet')],
    testId: `site-${field}`,
  })
  const rewrites = inheritingForm<Part, Listener['rewriteResponse']>(
    part,
    'rewriteResponse',
    levelsAbove(around, 'rewriteResponse'),
  )
  const shows = (field: string): boolean => (only ?? field) === field
  const forms = filterForms().filter(({ name }) => shows(name))
  return (
    <>
      {shows('rateLimit') && (
        <div className="h-site-filter" data-testid="filter-rateLimit">
          <FieldGrid columns={part.rateLimit && 3}>
            <RateLimitFields
              requests
              limit={part.rateLimit}
              pointer={`${pointer}/rateLimit`}
              onChange={(field, limit) => put('rateLimit', limit, field && `${pointer}/rateLimit/${field}`)}
            />
          </FieldGrid>
          {part.rateLimit !== undefined && <Hint mt={4}>{t('oneBudget')}</Hint>}
          <Sources around={around} field="rateLimit" />
        </div>
      )}
      {forms.map((form) => (
        <FilterSwitch
          key={form.name}
          form={form}
          startsOpen={only !== undefined}
          around={around}
          pointer={`${pointer}/${form.name}`}
          value={part}
          onChange={props.onChange}
        />
      ))}
      <div className="h-site-filter h-site-folds">
        {slotContents('afterFilters').map(
          ({ feature: { name }, content: Fields }) =>
            shows(name) && <Fields key={name} owner={part} pointer={pointer} onChange={put} />,
        )}
        {only === 'maxRequestBodyBytes' && (
          <FoldingPart {...fold('maxRequestBodyBytes')} columns={2}>
            <BodyLimitField {...bound('maxRequestBodyBytes')} value={part.maxRequestBodyBytes} hint={t('bodyLimit')} />
          </FoldingPart>
        )}
        {shows('headers') && (
          <FoldingPart {...fold('headers')}>
            <HeaderEditFields requests {...bound('headers')} edits={part.headers} />
          </FoldingPart>
        )}
        {shows('rewriteResponse') && (
          <FoldingPart {...fold('rewriteResponse')}>
            <ResponseRewriteFields
              pointer={`${pointer}/rewriteResponse`}
              value={rewrites.value}
              onChange={(next) => props.onChange(`${pointer}/rewriteResponse`, rewrites.edited(next))}
            />
          </FoldingPart>
        )}
      </div>
    </>
  )
}
