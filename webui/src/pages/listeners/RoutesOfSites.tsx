/** The routes that sites give a listener. Only those that an entry has in `routes` can be edited here. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group, Text } from '@mantine/core'
import { IconAdjustments } from '@tabler/icons-react'
import type { ExpandedDocument, Route } from '../../../../node/api/contract/types.ts'
import { BlockedContext } from '../../display/Allowed.tsx'
import { actionsColumn, DataTable, type Column } from '../../display/DataTable.tsx'
import { IconButton } from '../../display/IconButton.tsx'
import { defaultPageSize } from '../../display/paging.ts'
import { Panel } from '../../display/Panel.tsx'
import { Status } from '../../display/Status.tsx'
import { Hint, PageLink } from '../../display/Text.tsx'
import { useUrlFilter } from '../../display/url-filter.ts'
import { EditingContext, invalidIndexes, readOnly, useEditing } from '../../draft/document.tsx'
import { RemoveButton } from '../../draft/Fields.tsx'
import { pathsOfRoute, poolsOfRoute } from '../../draft/model/operations.ts'
import { sharesText } from '../../draft/model/shares.ts'
import { SiteLinks, useOrigin } from '../../draft/SiteMark.tsx'
import type { ListenerPart } from '../../features/feature.ts'
import { Names } from '../certificates/Names.tsx'
import { RouteFilterSummary } from './filters/Filters.tsx'
import { RouteDetails } from './RouteDetails.tsx'
import { actionOf } from '../../draft/model/route-action.ts'
import { useConditionColumn } from './rules/condition-column.tsx'

export const routeSearchText = ({ route }: { readonly route: Route }): string =>
  [route.name, route.description, ...route.hosts, ...route.paths, ...poolsOfRoute(route)].join(' ')

export function RoutesOfSites(props: ListenerPart & { readonly document: ExpandedDocument }) {
  const { listener, pointer, set, document } = props
  const { t } = useTranslation()
  const editing = useEditing()
  const originOf = useOrigin()
  const [{ search, route: linked }] = useUrlFilter(['search', 'route'])
  const [chosen, setChosen] = useState(linked)
  const rows = listener.routes.flatMap((route, at) => {
    const origin = originOf(route)
    return origin === undefined ? [] : { route, at, site: origin.site, isWritten: origin.field.startsWith('/routes/') }
  })
  const invalid = invalidIndexes(editing.problems, `${pointer}/routes`)
  const opened =
    rows.find(({ route }) => route.name === chosen) ?? rows.find(({ at, isWritten }) => isWritten && invalid.has(at))
  const columns: Column<(typeof rows)[number]>[] = [
    { title: t('route.order'), width: 52, numeric: true, cell: ({ at }) => at + 1 },
    { title: t('column.name'), cell: ({ route }) => route.name },
    { title: t('fromSite.site'), cell: ({ site }) => <SiteLinks sites={[site]} /> },
    { title: t('route.hosts'), wide: true, cell: ({ route }) => <Names names={route.hosts} /> },
    { title: t('fromSite.paths'), cell: ({ route }) => pathsOfRoute(route).join(', ') || t('route.anyPath') },
    ...useConditionColumn(rows),
    {
      title: t('route.actionTitle'),
      cell: ({ route }) => (
        <div>
          {actionOf(route) === 'pool' && <PageLink href={`/pools/${route.pool}`}>{route.pool}</PageLink>}
          {actionOf(route) !== 'pool' && (route.pools ? sharesText(route.pools) : t(`route.${actionOf(route)}`))}
          <RouteFilterSummary route={route} />
          {route.enabled === false && <Status kind="off">{t('memberState.disabled')}</Status>}
        </div>
      ),
    },
    actionsColumn(80, ({ route, at, isWritten }) => (
      <Group gap={2} wrap="nowrap" justify="flex-end">
        <IconButton
          icon={IconAdjustments}
          label={t('route.details', { name: route.name })}
          aria-expanded={opened?.at === at}
          onClick={() => setChosen(opened?.at === at ? '' : route.name)}
        />
        {isWritten && (
          <RemoveButton
            label={t('route.removeOf', { name: route.name })}
            onClick={() => set('', (old) => ({ ...old, routes: old.routes.toSpliced(at, 1) }))}
          />
        )}
      </Group>
    )),
  ]
  const details = opened && (
    <RouteDetails
      key={opened.route.name}
      protocol={listener.protocol}
      route={opened.route}
      pointer={`${pointer}/routes/${opened.at}`}
      document={document}
      onChange={(field, route) => {
        setChosen(opened.route.name)
        set(field && `routes/${opened.at}/${field}`, (old) => ({ ...old, routes: old.routes.with(opened.at, route) }))
      }}
    />
  )
  return (
    <Panel title={t('fromSite.routes')} note={t('fromSite.routesNote')} flush testId="routes-of-sites">
      <DataTable
        stacked
        keepOrder
        caption={t('fromSite.routes')}
        columns={columns}
        rows={rows}
        rowKey={({ route }) => route.name}
        {...(rows.length > defaultPageSize && { searchText: routeSearchText, search, pageSize: 15 })}
        severity={({ at }) => Number(invalid.has(at))}
      />
      {opened !== undefined && (
        <div style={{ padding: '0 12px 12px' }}>
          <Text fw={600} mt="sm">
            {t('route.details', { name: opened.route.name })}
          </Text>
          <Hint mb="sm">
            {t(opened.isWritten ? 'fromSite.writtenRoute' : 'fromSite.route')} <SiteLinks sites={[opened.site]} />
          </Hint>
          {opened.isWritten ? (
            details
          ) : (
            <EditingContext value={{ ...editing, ...readOnly }}>
              <BlockedContext value={t('fromSite.routesNote')}>{details}</BlockedContext>
            </EditingContext>
          )}
        </div>
      )}
    </Panel>
  )
}
