/**
 * Asks the node which route a request would take, in the draft if there is one. Nothing is sent to any member. For TLS
 * passthrough the form has only the server name.
 */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Select, Text, Textarea } from '@mantine/core'
import { keepPreviousData, useQuery } from '@tanstack/react-query'
import type { Listener, RouteTestView } from '../../../../node/api/contract/types.ts'
import { call } from '../../api/client.ts'
import { byName, DataTable, type Column } from '../../display/DataTable.tsx'
import { FailureNote, Panel } from '../../display/Panel.tsx'
import { Status } from '../../display/Status.tsx'
import { useEditing } from '../../draft/document.tsx'
import { isAddress } from '../../draft/model/checks.ts'
import { fieldsOf } from '../../draft/model/lines.ts'
import { Slot } from '../../features/Slot.tsx'
import { shareOf } from './RouteDetails.tsx'
import { RouteTestFilters } from './RouteTestFilters.tsx'
import { RouteTestRules } from './RouteTestRules.tsx'
import { RouteTestSites } from './RouteTestSites.tsx'
import { defaultPageSize } from '../../display/paging.ts'
import { Form, LiteralInput } from '../../display/Form.tsx'
import { Fact, PageLink } from '../../display/Text.tsx'

interface Question {
  readonly method: string
  readonly url: string
  readonly source: string
  /** One header per line. */
  readonly headers: string
  /** Separated by commas. */
  readonly alpn?: string
}
type Tried = RouteTestView['routes'][number]

const methods = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']

/** Splits a URL into host and raw target. A URL parser would normalize `/a/../b` into a different request. */
export function partsOf(url: string): { readonly host: string; readonly target: string } | undefined {
  const found = /^(?:https?:\/\/)?([^/?#\s]+)([/?][^#\s]*)?$/i.exec(url.trim())
  if (found === null) return undefined
  const target = found[2] ?? '/'
  return { host: found[1] ?? '', target: target.startsWith('/') ? target : `/${target}` }
}

/** The form's initial URL, which matches the first route. */
function proposedUrl({ protocol, routes }: Listener): string {
  const host = (routes.flatMap(({ hosts }) => hosts)[0] ?? 'www.example.com').replace(/^\*\./, 'www.')
  return protocol.startsWith('http') ? `${protocol}://${host}/` : host
}

const requestOf = ({ name }: Listener, { method, url, source, headers, alpn }: Question): object => ({
  listener: name,
  method,
  ...partsOf(url),
  headers: fieldsOf(headers),
  ...(alpn && { alpn: alpn.match(/[^,\s]+/g) ?? [] }),
  ...(source === '' ? {} : { source }),
})

export function RouteTest({ listener }: { readonly listener: Listener }) {
  const { t } = useTranslation()
  const { draft, validation, current, problems } = useEditing()
  const [typed, setTyped] = useState<Question>({ method: 'GET', url: proposedUrl(listener), source: '', headers: '' })
  const [asked, setAsked] = useState<Question>()
  const requests = listener.protocol.startsWith('http')
  const put = (fields: Partial<Question>) => setTyped((before) => ({ ...before, ...fields }))
  const parts = partsOf(typed.url)
  const badSource = typed.source !== '' && !isAddress(typed.source)
  const document = draft !== undefined && draft.differences.length > 0 ? draft.document : undefined
  const answer = useQuery({
    queryKey: ['route-test', listener.name, asked, asked === undefined ? undefined : (document ?? current?.revision)],
    queryFn: ({ signal }) => {
      const body = { ...requestOf(listener, asked!), ...(document === undefined ? {} : { document }) }
      return call<RouteTestView>('POST', '/route-test', { body, signal })
    },
    enabled: asked !== undefined && (document === undefined || validation?.valid === true),
    placeholderData: keepPreviousData,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 30_000,
  })
  return (
    <Panel
      title={t('routeTest.title')}
      note={t(document === undefined ? 'routeTest.note' : 'routeTest.draftNote')}
      testId="route-test"
    >
      <Form
        submit={() => {
          if (parts !== undefined && !badSource) setAsked(typed)
        }}
        className="h-try"
        data-short={!requests}
      >
        {requests && (
          <Select
            label={t('routeTest.method')}
            data={methods}
            value={typed.method}
            onChange={(method) => put({ method: method ?? 'GET' })}
          />
        )}
        <LiteralInput
          mono
          label={t(requests ? 'routeTest.url' : 'routeTest.name')}
          error={parts === undefined && t('routeTest.urlRule')}
          value={typed.url}
          onChange={(value) => put({ url: value })}
          data-testid="route-test-url"
        />
        {listener.protocol !== 'tls-passthrough' && (
          <LiteralInput
            mono
            label={t('routeTest.source')}
            placeholder="192.0.2.1"
            error={badSource && t('check.address')}
            value={typed.source}
            onChange={(value) => put({ source: value.trim() })}
            data-testid="route-test-source"
          />
        )}
        {listener.routes.some(({ match }) => match?.alpn !== undefined) && (
          <LiteralInput
            mono
            label={t('route.alpn')}
            placeholder="h2,http/1.1"
            value={typed.alpn ?? ''}
            onChange={(alpn) => put({ alpn })}
          />
        )}
        {requests && (
          <Textarea
            label={t('routeTest.headers')}
            placeholder="Cookie: group=beta"
            autosize
            minRows={1}
            maxRows={6}
            value={typed.headers}
            onChange={(event) => put({ headers: event.currentTarget.value })}
            classNames={{ input: 'h-mono' }}
            spellCheck={false}
            data-testid="route-test-headers"
          />
        )}
        <Button type="submit" variant="default" data-testid="route-test-run">
          {t('routeTest.run')}
        </Button>
      </Form>
      {asked !== undefined && (
        <Slot
          name="routeTest"
          request={requestOf(listener, asked)}
          view={problems.length > 0 ? undefined : answer.data}
        />
      )}
      {asked !== undefined && document !== undefined && problems.length > 0 ? (
        <Text mt="sm" c="dimmed">
          {t('routeTest.problems')}
        </Text>
      ) : answer.error !== null ? (
        <FailureNote error={answer.error} />
      ) : (
        answer.data !== undefined && <Answer view={answer.data} listener={listener} />
      )}
    </Panel>
  )
}

function Answer({ view, listener }: { readonly view: RouteTestView; readonly listener: Listener }) {
  const { t } = useTranslation(['console', 'requests'])
  const requests = listener.protocol.startsWith('http')
  // A redirect to HTTPS comes before route matching.
  const redirects = listener.redirectToHttps !== undefined && view.action === 'redirect'
  const isUnrouted = view.outcome === 'default' && view.action !== 'pools'
  const all = view.pools.reduce((sum, { weight }) => sum + weight, 0)
  const chosen = view.routes.findIndex(({ name }) => view.outcome === 'route' && name === view.route)
  const columns: Column<Tried & { readonly at: number }>[] = [
    { title: t('route.order'), width: 52, cell: ({ at }) => at + 1 },
    { title: t('routeTest.route'), width: '28%', cell: ({ name }) => name },
    {
      title: t('routeTest.verdict'),
      cell: ({ at, matches, fails }) =>
        at === chosen ? (
          <Status kind="ok">{t('routeTest.takes')}</Status>
        ) : matches ? (
          <Status kind="off">{t('routeTest.later')}</Status>
        ) : (
          <span>{t('routeTest.fails', { rules: fails.map((kind) => t(`routeTest.rule.${kind}`)).join(', ') })}</span>
        ),
    },
  ]
  const denied = view.action === 'respond' && view.sites?.find(({ applied }) => applied.includes('deny'))
  const bad = view.outcome === 'none' || view.outcome === 'refused' || view.outcome === 'malformed'
  return (
    <div role="status" data-testid="route-test-answer" data-outcome={view.outcome}>
      {(denied || view.filters.some(({ refuses }) => refuses === true)) && (
        <Text mt="sm">
          <Status kind="bad">
            {denied
              ? t('requests:tester.pathDenied', { site: denied.site, path: denied.path })
              : t('requests:tester.denied')}
          </Status>
        </Text>
      )}
      {view.maskedRoutes !== undefined && (
        <Text mt="sm">{t('requests:tester.masked', { routes: view.maskedRoutes.join(', ') })}</Text>
      )}
      <dl className="h-facts" style={{ margin: '14px 0' }}>
        {view.client !== undefined && (
          <Fact label={t('clientAddress.title')}>{view.client || t('clientAddress.malformed')}</Fact>
        )}
        <Fact label={t('routeTest.takenBy')}>
          {bad ? (
            <Status kind="bad">
              {t(
                view.outcome === 'malformed' && !requests ? 'routeTest.noName' : `routeTest.${view.outcome as 'none'}`,
              )}
            </Status>
          ) : (
            <Status kind="ok">
              {redirects
                ? t('routeTest.bySelf')
                : view.outcome === 'route'
                  ? t('routeTest.byRoute', { name: view.route })
                  : t(isUnrouted ? 'requests:listener' : 'routeTest.byListener')}
            </Status>
          )}
        </Fact>
        {view.pools.length > 0 && (
          <Fact label={t('routeTest.goesTo')}>
            {view.pools.map(({ pool, weight }, at) => (
              <span key={pool}>
                {at > 0 && ' · '}
                <PageLink href={`/pools/${pool}`}>{pool}</PageLink>
                {view.pools.length > 1 && ` ${shareOf(weight, all)}`}
              </span>
            ))}
          </Fact>
        )}
        {view.stickyPools !== undefined && (
          <Fact label={t('routeTest.stickyPools')}>{view.stickyPools.join(' · ')}</Fact>
        )}
        {view.status > 0 && <Fact label={t('routeTest.answered')}>{view.status}</Fact>}
        {view.location !== '' && (
          <Fact label={t('routeTest.location')} className="h-mono">
            {view.location}
          </Fact>
        )}
        {view.target !== '' && (
          <Fact label={t(view.action === 'static' ? 'route.static' : 'routeTest.target')} className="h-mono">
            {view.target}
          </Fact>
        )}
        {requests && view.memberHost !== '' && (
          <Fact label={t('routeTest.host')} className="h-mono">
            {view.memberHost}
          </Fact>
        )}
      </dl>
      {view.rules !== undefined && <RouteTestRules rules={view.rules} />}
      {view.sites !== undefined && <RouteTestSites sites={view.sites} />}
      <RouteTestFilters filters={view.filters} />
      {view.routes.length > 0 && !redirects && view.outcome !== 'refused' && (
        <DataTable
          caption={t('routeTest.verdict')}
          columns={columns}
          rows={view.routes.map((route, at) => ({ ...route, at }))}
          rowKey={byName}
          searchText={view.routes.length > defaultPageSize ? ({ name }) => name : undefined}
          testId="route-test-routes"
        />
      )}
    </div>
  )
}
