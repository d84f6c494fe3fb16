/** The filters of a site as switches. They edit the site's routes in the draft, and never a listener. */
import { Fragment, useState, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Select, SimpleGrid, Text } from '@mantine/core'
import { Panel } from '../../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../../webui/src/display/Status.tsx'
import { Hint } from '../../../../../webui/src/display/Text.tsx'
import { EditingManaged, useEditing } from '../../../../../webui/src/draft/document.tsx'
import { Names } from '../../../../../webui/src/pages/certificates/Names.tsx'
import { filterForms } from '../../../../../webui/src/pages/listeners/filters/forms.ts'
import { RateLimitFields } from '../../../../../webui/src/pages/listeners/TrafficLimits.tsx'
import { FilterSwitch } from './FilterSwitch.tsx'
import { allEqual, withField, type SiteRoute } from './model.ts'
import { keepsSharedSetting } from './shared-routes.ts'

const wholeSite = '*'

export function SiteFilters({ routes: all }: { readonly routes: readonly SiteRoute[] }) {
  const { t } = useTranslation(['sites', 'filterForms', 'console'])
  const [scope, setScope] = useState<string | null>(wholeSite)
  // A redirect comes before most filters.
  const serving = all.filter(({ route }) => route.redirect === undefined)
  const offered = serving.length > 0 ? serving : all
  const chosen = offered.find(({ id }) => id === scope)
  const routes = chosen === undefined ? offered : [chosen]
  const otherHosts = [...new Set(routes.flatMap((one) => one.otherHosts))]
  const owner = routes.find(({ listener }) => listener.managedBy !== undefined)?.listener.managedBy
  const choice = offered.length > 1 && (
    <Select
      size="xs"
      w={260}
      aria-label={t('page.scope')}
      value={chosen?.id ?? wholeSite}
      onChange={setScope}
      data={[{ value: wholeSite, label: t('page.allRoutes', { all: offered.length }) }, ...offered.map(({ id }) => id)]}
      data-testid="site-scope"
    />
  )
  const row = (field: string, control: (switched: readonly SiteRoute[]) => ReactNode): ReactNode => {
    const kept = chosen === undefined ? routes.filter((one) => keepsSharedSetting(one, field)) : []
    const switched = routes.filter((one) => !kept.includes(one))
    return (
      <Fragment key={field}>
        {switched.length > 0 && control(switched)}
        {kept.length > 0 && (
          <Hint px="sm" pb="sm">
            {t('page.keptSetting', { field, routes: kept.map(({ id }) => id).join(', ') })}
          </Hint>
        )}
      </Fragment>
    )
  }
  return (
    <Panel
      title={t('filterForms:title')}
      note={owner === undefined ? t('page.filtersNote') : t('console:object.managed', { owner })}
      actions={choice}
      flush
      testId="site-filters"
    >
      {otherHosts.length > 0 && (
        <div className="h-site-filter" data-testid="site-shared">
          <Status kind="info">
            {t('page.shared')} <Names names={otherHosts} />
          </Status>
        </div>
      )}
      <EditingManaged managedBy={owner}>
        {row('rateLimit', (switched) => (
          <RateLimit routes={switched} />
        ))}
        {filterForms()
          .filter(({ name }) => name !== 'maintenance')
          .map((form) => row(form.name, (switched) => <FilterSwitch form={form} routes={switched} />))}
      </EditingManaged>
    </Panel>
  )
}

/** Unlike other filters, a route's rate limit applies in addition to its listener's. */
function RateLimit({ routes }: { readonly routes: readonly SiteRoute[] }) {
  const { t } = useTranslation(['sites', 'console'])
  const { edit } = useEditing()
  const limits = routes.map(({ route }) => route.rateLimit)
  const pointer = `${routes[0]!.pointer}/rateLimit`
  const notes = [...new Set(routes.map(({ listener }) => listener))].flatMap(({ name, rateLimit }): string[] =>
    rateLimit === undefined
      ? []
      : [t('page.listenerLimit', { name, requests: rateLimit.requests, per: rateLimit.per })],
  )
  if (routes.length > 1 && limits[0] !== undefined) notes.push(t('page.limitPerRoute'))
  return (
    <div className="h-site-filter" data-testid="filter-rateLimit">
      {allEqual(limits) ? (
        <SimpleGrid cols={limits[0] === undefined ? 1 : { base: 1, xs: 2, lg: 3 }} spacing="sm">
          <RateLimitFields
            requests
            limit={limits[0]}
            pointer={pointer}
            onChange={(field, limit) =>
              edit(field && `${pointer}/${field}`, (old) => withField(old, routes, 'rateLimit', () => limit))
            }
          />
        </SimpleGrid>
      ) : (
        <Text>
          {t('console:limit.rate')}: {t('page.differs')}
        </Text>
      )}
      {notes.length > 0 && <Hint mt={4}>{notes.join(' ')}</Hint>}
    </div>
  )
}
