/** Editor of a route beyond hosts and paths: its other conditions, its action and its rewrites. */
import { useRef, type ReactNode } from 'react'
import type { TFunction } from 'i18next'
import { useTranslation } from 'react-i18next'
import { ActionIcon, Box, Text, Title } from '@mantine/core'
import { IconPlus } from '@tabler/icons-react'
import type { ExpandedDocument, Listener, Route } from '../../../../node/api/contract/types.ts'
import { useEditing } from '../../draft/document.tsx'
import { bindListener, bindFields, given } from '../../draft/bind.ts'
import {
  ChoiceField,
  DurationField,
  ListField,
  namesOf,
  NumberField,
  RemoveButton,
  SwitchField,
  TextField,
} from '../../draft/Fields.tsx'
import { FoldingPart } from '../../draft/Fold.tsx'
import { inheritingForm } from '../../draft/model/filters.ts'
import { numberOf } from '../../draft/model/lines.ts'
import { SchemaField } from '../../draft/SchemaField.tsx'
import { withOptional } from '../../draft/model/operations.ts'
import { withShare } from '../../draft/model/shares.ts'
import { EdgeFilters } from './filters/Filters.tsx'
import { PoolField } from './filters/ReferenceField.tsx'
import { SettingsForm } from './filters/SettingsForm.tsx'
import { HeaderEditFields } from './HeaderEditFields.tsx'
import { GrpcStatusesField } from './Http2.tsx'
import { BodyLimitField, ErrorPageFields, ResponseRewriteFields } from './HttpSettings.tsx'
import { RouteLimits } from './TrafficLimits.tsx'
import { PoolNow, TrafficSteps, useStep } from './TrafficSteps.tsx'
import type { ListenerPart } from '../../features/feature.ts'
import { appliesAt, impliedAt, withDefaults } from '../../draft/model/metadata.ts'
import { FieldGrid } from '../../display/Panel.tsx'
import { PanelButton } from '../../display/Allowed.tsx'
import { MatchFields, RedirectFields, RespondFields } from './rules/RouteParts.tsx'
import { RuleLists } from './rules/RuleLists.tsx'
import { actionKinds, actionOf, withRouteAction, type ActionKind } from '../../draft/model/route-action.ts'

type Retries = NonNullable<Route['retries']>
type Rewrite = NonNullable<Route['rewrite']>
type Timeouts = NonNullable<Route['timeouts']>
type Edits = NonNullable<Listener['headers']>

// New objects start with the schema's defaults.
const newRetries: Retries = withDefaults('/listeners/[]/routes/[]/retries')

interface Part {
  readonly route: Route
  readonly pointer: string
  readonly document: ExpandedDocument
  /** `field`: what changes, as a pointer below the route. */
  readonly onChange: (field: string, route: Route) => void
}

export function RouteDetails({ protocol, ...props }: Part & Pick<Listener, 'protocol'>) {
  const { t } = useTranslation()
  const { route, pointer, onChange } = props
  const bind = bindFields(pointer, route, (key, value) => onChange(key, withOptional(route, key, value)))
  return (
    <div data-testid="route-details">
      <FieldGrid columns={2} mb="sm">
        <SchemaField {...bind.field('description')} label={t('general.description')} />
        <SchemaField
          {...bind.field('enabled')}
          label={t('general.enabled')}
          hint={t('general.routeOff')}
          testId="route-enabled"
        />
      </FieldGrid>
      {protocol.startsWith('http') ? (
        <HttpRoute {...props} />
      ) : (
        <ConnectionRoute {...props} isTcp={protocol === 'tcp'} />
      )}
    </div>
  )
}

function ConnectionRoute({ isTcp, ...props }: Part & { readonly isTcp: boolean }) {
  const { t } = useTranslation()
  const { route, pointer, onChange } = props
  return (
    <>
      <MatchFields {...props} owner={route} subject={isTcp ? 'connection' : 'hello'} />
      {isTcp && route.pools !== undefined && <Weights {...props} />}
      <RouteLimits requests={false} route={route} pointer={pointer} onChange={onChange} />
      <Heading>{t('route.timeouts')}</Heading>
      <FieldGrid columns={4}>
        <RouteTimeouts
          route={route}
          pointer={pointer}
          onChange={onChange}
          fields={isTcp ? ['tunnel'] : ['serverIdle', 'tunnel']}
        />
      </FieldGrid>
    </>
  )
}

function HttpRoute(props: Part) {
  const { t } = useTranslation()
  const { route, pointer, document, onChange } = props
  const listener = document.listeners[Number(pointer.split('/')[2])]!
  const isHttps = listener.protocol === 'https'
  const kind = actionOf(route)
  const { current } = useEditing()
  const setAside = useRef<Partial<Route>>({})
  const bindRoute = bindFields(pointer, route, (key, value) => onChange(key, withOptional(route, key, value)))
  const choose = (next: ActionKind) => {
    const appliedRoutes = current?.document.listeners.find(({ name }) => name === listener.name)?.routes
    const applied = appliedRoutes?.find(({ name }) => name === route.name)
    const pool = applied?.pool ?? applied?.pools?.[0]?.pool ?? listener.pool ?? ''
    const switched = withRouteAction(route, next, setAside.current, pool)
    setAside.current = switched.setAside
    onChange(next, switched.route)
  }
  const shows = (field: keyof Route) => appliesAt(document, `${pointer}/${field}`)
  const edits = (headers: Edits | undefined) => onChange('headers', withOptional(route, 'headers', headers))
  return (
    <>
      {shows('match') && <MatchFields {...props} owner={route} subject="request" />}
      <Heading>{t('route.becomes')}</Heading>
      <FieldGrid columns={4}>
        <ChoiceField
          pointer={`${pointer}/action`}
          label={t('route.action')}
          hint={t(`route.${kind}Hint`)}
          value={kind}
          choices={actionKinds.map((value) => ({ value, label: t(`route.${value}`) }))}
          onChange={(value) => choose(value as ActionKind)}
          testId="route-action"
        />
        {kind === 'pool' && (
          <ChoiceField
            searchable
            pointer={`${pointer}/pool`}
            label={t('word.pool')}
            value={route.pool ?? ''}
            choices={namesOf(document.pools)}
            onChange={(pool) => onChange('pool', { ...route, pool })}
          />
        )}
        {shows('poolMap') && (document.maps ?? route.poolMap) !== undefined && (
          <ChoiceField
            searchable
            {...bindRoute.optional('poolMap')}
            textKey="route.poolMap"
            choices={['', ...namesOf(document.maps ?? [])]}
            emptyLabel={t('route.noPoolMap')}
          />
        )}
        {(route.passthrough === true || (kind === 'pool' && isHttps)) && (
          <SchemaField {...bindRoute.field('passthrough')} textKey="route.passesTls" />
        )}
        {kind === 'static' && route.pools === undefined && (
          <PoolField
            pointer={`${pointer}/pool`}
            label={t('word.pool')}
            hint={t('route.staticPoolHint')}
            inTable={false}
            value={route.pool}
            onChange={(pool) => onChange('pool', withOptional(route, 'pool', pool as string | undefined))}
          />
        )}
        {route.pools !== undefined && (
          <SchemaField
            {...bindRoute.field('split')}
            textKey="route.split"
            implied="request"
            labelOf={(value) => t(`route.${value}`)}
          />
        )}
        {route.redirect !== undefined && <RedirectFields {...props} owner={route} redirect={route.redirect} />}
        {route.respond !== undefined && <RespondFields {...props} owner={route} respond={route.respond} />}
      </FieldGrid>
      {route.static !== undefined && (
        <Box mt="sm">
          <SettingsForm
            pointer={`${pointer}/static`}
            value={route.static}
            main={['archive', 'directory', 'fallback', 'maintenance']}
            onChange={(field, value) =>
              onChange(field.slice(pointer.length + 1), { ...route, static: value as NonNullable<Route['static']> })
            }
          />
        </Box>
      )}
      {route.pools !== undefined && <Weights {...props} />}
      {shows('rules') && <RuleLists owner={route} pointer={pointer} onChange={onChange} />}
      {shows('rewrite') && <RewriteSettings {...props} />}
      {(shows('rewriteResponse') || shows('rewriteRedirects')) && <ResponseRewriteSettings {...props} />}
      {shows('maxRequestBodyBytes') && <BodyLimitSettings {...props} />}
      {(shows('timeouts') || shows('retries')) && <TimeoutAndRetrySettings {...props} />}
      {shows('mirror') && <MirrorSettings {...props} />}
      <EdgeFilters owner={route} listener={listener} pointer={pointer} onChange={onChange} />
      {shows('rateLimit') && (
        <FoldingPart
          title={t('limit.ofRoute')}
          pointers={[`${pointer}/priority`, `${pointer}/rateLimit`]}
          holds={[
            route.priority !== undefined && t('limit.priority'),
            route.rateLimit !== undefined && t('limit.rate'),
          ]}
        >
          <RouteLimits requests route={route} pointer={pointer} onChange={onChange} />
        </FoldingPart>
      )}
      {shows('headers') && (
        <FoldingPart
          title={t('route.headerFields')}
          pointers={[`${pointer}/headers`]}
          holds={editLabels(t, route.headers)}
        >
          <HeaderEditFields
            edits={route.headers}
            pointer={`${pointer}/headers`}
            requests={kind === 'pool' || (route.pool ?? route.pools) !== undefined}
            onChange={edits}
          />
        </FoldingPart>
      )}
    </>
  )
}

function Heading({ children }: { readonly children: ReactNode }) {
  return (
    <Title order={3} fz="sm" mt="sm" mb={6}>
      {children}
    </Title>
  )
}

/** A weight as a percentage of the total, such as `5 %`. */
export function shareOf(weight: number, all: number): string {
  return all === 0 ? '–' : `${Math.round((weight / all) * 1000) / 10} %`
}

function Weights({ route, pointer, document, onChange }: Part) {
  const { t } = useTranslation()
  const { mayEdit } = useEditing()
  const pools = route.pools ?? []
  const all = pools.reduce((sum, { weight }) => sum + weight, 0)
  const put = (field: string, next: typeof pools) => onChange(field, { ...route, pools: next })
  const name = `${document.listeners[Number(pointer.split('/')[2])]?.name ?? ''}/${route.name}`
  const step = useStep(name, pools, put)
  const free = document.pools.find(({ name }) => !pools.some(({ pool }) => pool === name))
  return (
    <div>
      {pools.map(({ pool, weight }, index) => (
        <div key={index} className="h-shares">
          <ChoiceField
            inTable
            searchable
            pointer={`${pointer}/pools/${index}/pool`}
            label={t('route.poolNumber', { n: index + 1 })}
            value={pool}
            choices={namesOf(document.pools)}
            onChange={(value) => put(`pools/${index}/pool`, pools.with(index, { ...pools[index]!, pool: value }))}
          />
          <NumberField
            inTable
            pointer={`${pointer}/pools/${index}/weight`}
            label={t('route.weightOf', { name: pool })}
            value={weight}
            onChange={(value) => put(`pools/${index}/weight`, pools.with(index, { ...pools[index]!, weight: value }))}
          />
          <Text fz="xs" className="h-wide">
            {shareOf(weight, all)}
          </Text>
          <PoolNow name={pool} />
          {mayEdit && pools.length > 1 && (
            <PanelButton
              disabled={weight === all}
              aria-label={t('route.switchTo', { name: pool })}
              onClick={() => step(withShare(pools, index, 100))}
              data-testid="route-switch"
            >
              {t('route.switch')}
            </PanelButton>
          )}
          {mayEdit && pools.length > 1 && (
            <RemoveButton
              label={t('route.dropPool', { name: pool })}
              onClick={() => put('pools', pools.toSpliced(index, 1))}
            />
          )}
        </div>
      ))}
      {mayEdit && free !== undefined && (
        <ActionIcon
          mt="xs"
          aria-label={t('route.addPool')}
          title={t('route.addPool')}
          onClick={() => put('pools', [...pools, { pool: free.name, weight: 0 }])}
          data-testid="route-add-pool"
        >
          <IconPlus size={16} stroke={1.7} />
        </ActionIcon>
      )}
      {pools.length > 1 && <TrafficSteps route={name} shares={pools} put={put} />}
    </div>
  )
}

function RouteTimeouts({
  route,
  pointer,
  onChange,
  fields,
}: Omit<Part, 'document'> & { readonly fields: readonly (keyof Timeouts)[] }) {
  const put = (field: keyof Timeouts, value: string | undefined) => {
    const next = withOptional(route.timeouts ?? {}, field, value)
    onChange(`timeouts/${field}`, withOptional(route, 'timeouts', Object.keys(next).length === 0 ? undefined : next))
  }
  return fields.map((field) => (
    <DurationField
      key={field}
      pointer={`${pointer}/timeouts/${field}`}
      textKey={`route.${field}Time`}
      value={route.timeouts?.[field] ?? ''}
      onChange={(value) => put(field, given(value))}
    />
  ))
}

function RewriteSettings({ route, pointer, onChange }: Part) {
  const { t } = useTranslation()
  const { rewrite } = route
  const putRewrite = (field: keyof Rewrite, value: Rewrite[keyof Rewrite]) => {
    const next = withOptional(rewrite ?? {}, field, value)
    onChange(`rewrite/${field}`, withOptional(route, 'rewrite', Object.keys(next).length === 0 ? undefined : next))
  }
  const bindRewrite = bindFields<Rewrite>(`${pointer}/rewrite`, rewrite ?? {}, putRewrite)
  return (
    <FoldingPart
      title={t('route.rewrite')}
      pointers={[`${pointer}/rewrite`]}
      holds={[
        rewrite?.prefix !== undefined && t('route.toPrefix'),
        rewrite?.regex !== undefined && t('route.pathRegex'),
        rewrite?.target !== undefined && t('route.target'),
        rewrite?.host !== undefined && t('route.toHost'),
        rewrite?.decodeSlashes === true && t('route.decodeSlashes'),
      ]}
      columns={4}
    >
      <TextField
        mono
        {...bindRewrite.optionalTrimmed('prefix')}
        label={t('route.toPrefix')}
        hint={t('route.prefixHint')}
      />
      <TextField
        mono
        {...bindRewrite.optional('regex')}
        label={t('route.pathRegex')}
        hint={t('route.rewriteRegexHint')}
      />
      <TextField mono {...bindRewrite.optionalTrimmed('replacement')} textKey="route.replacement" />
      <TextField mono {...bindRewrite.optionalTrimmed('target')} textKey="route.target" />
      <TextField
        mono
        {...bindRewrite.optionalTrimmed('host')}
        label={t('route.toHost')}
        hint={t('route.asAskedHint')}
      />
      <SchemaField {...bindRewrite.field('decodeSlashes')} textKey="route.decodeSlashes" />
      <SchemaField {...bindRewrite.field('last')} textKey="route.last" />
    </FoldingPart>
  )
}

function ResponseRewriteSettings({ route, pointer, document, onChange }: Part) {
  const { t } = useTranslation()
  const listener = document.listeners[Number(pointer.split('/')[2])]!
  const { value, edited } = inheritingForm<Route, Listener['rewriteResponse']>(route, 'rewriteResponse', [listener])
  return (
    <FoldingPart
      title={t('http.rewrites')}
      pointers={[`${pointer}/rewriteResponse`, `${pointer}/rewriteRedirects`]}
      holds={[
        route.rewriteResponse !== undefined && t('http.ownRewrites'),
        route.rewriteRedirects === true && t('http.rewriteRedirects'),
      ]}
    >
      <SchemaField
        pointer={`${pointer}/rewriteRedirects`}
        textKey="http.rewriteRedirects"
        value={route.rewriteRedirects}
        onChange={(next) => onChange('rewriteRedirects', withOptional(route, 'rewriteRedirects', next))}
      />
      <ResponseRewriteFields
        pointer={`${pointer}/rewriteResponse`}
        value={value}
        onChange={(next) => onChange('rewriteResponse', edited(next))}
      />
    </FoldingPart>
  )
}

function BodyLimitSettings({ route, pointer, onChange }: Part) {
  const { t } = useTranslation()
  return (
    <FoldingPart
      title={t('http.body')}
      pointers={[`${pointer}/maxRequestBodyBytes`]}
      holds={[route.maxRequestBodyBytes !== undefined && t('http.bodyLimit')]}
      columns={4}
    >
      <BodyLimitField
        pointer={`${pointer}/maxRequestBodyBytes`}
        hint={t('http.routeBodyLimitHint')}
        value={route.maxRequestBodyBytes}
        onChange={(value) => onChange('maxRequestBodyBytes', withOptional(route, 'maxRequestBodyBytes', value))}
      />
    </FoldingPart>
  )
}

function TimeoutAndRetrySettings({ route, pointer, onChange }: Part) {
  const { t } = useTranslation()
  const { timeouts, retries } = route
  const putRetries = <K extends keyof Retries>(field: K, value: Retries[K]) =>
    onChange(`retries/${field}`, { ...route, retries: { ...newRetries, ...retries, [field]: value } })
  const after = retries?.after ?? newRetries.after
  const bindRoute = bindFields(pointer, route, (key, value) => onChange(key, withOptional(route, key, value)))
  const bindRetries = bindFields(`${pointer}/retries`, retries ?? newRetries, putRetries)
  return (
    <FoldingPart
      title={t('route.timeoutsAndRetries')}
      pointers={[`${pointer}/timeouts`, `${pointer}/retries`]}
      holds={[
        ...(['request', 'serverIdle', 'tunnel'] as const).map(
          (field) => timeouts?.[field] !== undefined && t(`route.${field}Time`),
        ),
        retries !== undefined && t('route.retries'),
      ]}
      columns={4}
    >
      <RouteTimeouts route={route} pointer={pointer} onChange={onChange} fields={['request', 'serverIdle', 'tunnel']} />
      <SwitchField {...bindRoute.toggle('retries', newRetries)} textKey="route.retries" testId="route-retries" />
      {retries !== undefined && (
        <>
          <SchemaField {...bindRetries.field('attempts')} label={t('route.attempts')} />
          {(['connect-failure', 'reset', 'timeout'] as const).map((reason) => (
            <SwitchField
              key={reason}
              pointer={`${pointer}/retries/after/${reason}`}
              label={t(`route.${reason}`)}
              value={after.includes(reason)}
              onChange={(value) =>
                putRetries('after', value ? [...after, reason] : after.filter((one) => one !== reason))
              }
            />
          ))}
          <ListField
            pointer={`${pointer}/retries/statuses`}
            textKey="route.statuses"
            placeholder="503"
            values={retries.statuses.map(String)}
            onChange={(values) =>
              putRetries(
                'statuses',
                values.map((value) => numberOf(value) ?? 0),
              )
            }
          />
          <GrpcStatusesField
            pointer={`${pointer}/retries/grpcStatuses`}
            value={retries.grpcStatuses}
            onChange={(value) =>
              onChange('retries/grpcStatuses', { ...route, retries: withOptional(retries, 'grpcStatuses', value) })
            }
          />
          <SchemaField {...bindRetries.field('budgetPercent')} textKey="route.budget" />
          <SchemaField {...bindRetries.field('maxBodyBytes')} textKey="route.keptBody" />
        </>
      )}
    </FoldingPart>
  )
}

function MirrorSettings({ route, pointer, document, onChange }: Part) {
  const { t } = useTranslation()
  const { mirror } = route
  const bindMirror =
    mirror &&
    bindFields(`${pointer}/mirror`, mirror, (key, value) =>
      onChange(`mirror/${key}`, { ...route, mirror: { ...mirror, [key]: value } }),
    )
  return (
    <FoldingPart
      title={t('route.mirror')}
      pointers={[`${pointer}/mirror`]}
      holds={[mirror !== undefined && `${mirror.pool} ${mirror.percent} %`]}
      columns={4}
    >
      <ChoiceField
        searchable
        pointer={`${pointer}/mirror/pool`}
        label={t('route.mirrorPool')}
        hint={t('route.mirrorHint')}
        value={mirror?.pool ?? ''}
        choices={['', ...namesOf(document.pools)]}
        onChange={(pool) =>
          onChange(
            'mirror',
            withOptional(
              route,
              'mirror',
              pool === '' ? undefined : withDefaults('/listeners/[]/routes/[]/mirror', { ...mirror, pool }),
            ),
          )
        }
        emptyLabel={t('route.noMirror')}
      />
      {bindMirror !== undefined && (
        <>
          <SchemaField {...bindMirror.field('percent')} label={t('route.share')} />
          <SchemaField
            {...bindMirror.field('maxBodyBytes')}
            label={t('route.keptBody')}
            hint={t('route.mirrorBodyHint')}
          />
        </>
      )}
    </FoldingPart>
  )
}

/** Labels of the header rewrites that are set. */
function editLabels(t: TFunction, edits: Edits | undefined): (string | false)[] {
  return (
    [
      'setRequest',
      'removeRequest',
      'setResponse',
      'removeResponse',
      'removeRequestMatching',
      'removeResponseMatching',
    ] as const
  ).map((field) => (edits?.[field]?.length ?? 0) > 0 && t(`route.${field}`))
}

/** Settings for all requests of a listener: path normalization, redirect to HTTPS, and header rewrites. */
export function ListenerRequests({ listener, pointer, set }: ListenerPart) {
  const { t } = useTranslation()
  const mode = listener.normalizePath ?? impliedAt('/listeners/[]/normalizePath')
  const bind = bindListener({ listener, pointer, set })
  return (
    <>
      <FieldGrid columns={4}>
        <SchemaField
          {...bind.field('normalizePath')}
          label={t('route.normalizePath')}
          hint={t(`normalize.${mode}Hint`)}
          labelOf={(value) => t(`normalize.${value}`)}
        />
        <TextField
          mono
          pointer={`${pointer}/redirectToHttps`}
          textKey="route.toHttps"
          placeholder="443"
          value={String(listener.redirectToHttps ?? '')}
          onChange={(value) => set('redirectToHttps', (old) => withOptional(old, 'redirectToHttps', numberOf(value)))}
          testId="listener-redirect-to-https"
        />
        <BodyLimitField {...bind.field('maxRequestBodyBytes')} hint={t('http.bodyLimitHint')} />
        <SchemaField {...bind.field('via')} textKey="http.via" testId="listener-via" />
        <SchemaField {...bind.field('keepDestinationScheme')} textKey="http.keepDestinationScheme" />
      </FieldGrid>
      <Heading>{t('route.headerFields')}</Heading>
      <HeaderEditFields
        requests
        edits={listener.headers}
        pointer={`${pointer}/headers`}
        onChange={bind.field('headers').onChange}
      />
      <Heading>{t('http.rewrites')}</Heading>
      <ResponseRewriteFields {...bind.field('rewriteResponse')} />
      <Heading>{t('http.errorPages')}</Heading>
      <ErrorPageFields {...bind.field('errorPages')} />
    </>
  )
}
