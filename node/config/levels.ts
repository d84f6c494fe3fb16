/**
 * The command level (`../state/level.ts`) from which a field is allowed. A version without the field refuses the
 * document, so all members must refuse it until all have the field, or their states would diverge for good.
 */
import { canonicalText } from './schema/canonical.ts'
import { isFields } from './values/fields.ts'
import { schemaFields } from './schema/fields.ts'
import { annotationsOf } from './schema/base/parts.ts'
import { isHostName } from './values/host-name.ts'
import { isProtocolCheck } from './schema/base/protocol-check.ts'
import type { ConfigurationDocument, Listener, Pool } from './schema/document.ts'
import { featureRules } from './feature-rules.ts'
import type { FieldLevel } from './rules/feature.ts'
import { isOlderProfile } from './values/tls-policy.ts'
import { isUnixAddress } from './values/unix-address.ts'
import { hasConnectionRoutes, hasTcpRoutes } from './rules/connection-routes.ts'
import { hasLargeRanges } from './rules/layer4.ts'
import { overbooksSessionTable } from './rules/persistence.ts'
import { hostNamesOf } from './rules/dns.ts'
import { countPatterns } from './rules/pattern-count.ts'
import { reservedPortsOf } from './rules/shared-ports.ts'
import { templateFinder } from './rules/templates.ts'
import { hasLevel7Variable, hasLevel9Variable, hasNamedVariables, hasRequestVariables } from './values/variables.ts'

export type { FieldLevel }

const isVia = (name: unknown): boolean => String(name).toLowerCase() === 'via'
const isUpgrade = (name: unknown): boolean => String(name).toLowerCase() === 'upgrade'
const hasUnderscoreOrBracket = (host: unknown): boolean => /[_[]/.test(String(host))

const isLongerThan =
  (max: number) =>
  (list: unknown): boolean =>
    (list as unknown[]).length > max

/** The limits of one listener below level 6. */
export const level5Limits = { routes: 1024, certificates: 256 } as const

const exceedsLevel5Pools = (pools: readonly Pool[]): boolean =>
  pools.length > 4096 || pools.reduce((sum, { members }) => sum + members.length, 0) > 20_000
const exceedsLevel5Bytes = (document: ConfigurationDocument): boolean =>
  Buffer.byteLength(canonicalText(document)) > 8 * 1024 * 1024
const exceedsLevel5RateLimits = (listeners: readonly Listener[]): boolean =>
  listeners.flatMap((listener) => [listener, ...listener.routes].filter(({ rateLimit }) => rateLimit)).length > 256
const exceedsLevel5Sources = (pools: readonly Pool[]): boolean =>
  pools.reduce((sum, { discover }) => sum + (discover?.length ?? 0), 0) > 1024
const hasSharedPort = (document: ConfigurationDocument): boolean =>
  document.listeners.some((listener) => reservedPortsOf(listener, document).length > 0)
const hasBothWildcards = (document: ConfigurationDocument): boolean =>
  document.listeners.some((listener) =>
    reservedPortsOf(listener, document).some(({ address }) => address === '0.0.0.0'),
  )

function hasTemplate(test: (text: string) => boolean): (document: unknown) => boolean {
  const find = templateFinder(test)
  return (document) => find(document as ConfigurationDocument).next().done !== true
}

const annotatedLevels = schemaFields().flatMap(({ path, schema }) => {
  const { level } = annotationsOf(schema)
  return level === undefined ? [] : [{ field: path, level }]
})

/**
 * Every field and value added after the first release. Such a field is optional and has no default, because older
 * versions would not fill it in. A new field has a `level` annotation in the schema; a new value of an existing field
 * needs a line here. The contents of a new object or list need neither.
 */
export const fieldLevels: readonly FieldLevel[] = [
  { field: '/bgp', level: 2 },
  { field: '/vips/[]/mode', value: 'active-active', level: 2 },
  { field: '/failover/timing', level: 2 },
  { field: '/vips/[]/group', level: 2 },
  { field: '/failover/groups', level: 2 },
  { field: '/failover/spread', level: 2 },
  { field: '/failover/membersOutOfReach', level: 2 },
  { field: '/vips/[]/detectDuplicates', level: 2 },
  { field: '/vips/[]/virtualMac', level: 2 },
  { field: '/failover/pair', level: 2 },
  { field: '/failover/gateway', level: 2 },
  { field: '/failover/drainTimeout', level: 5 },
  { field: '/alarms', level: 2 },
  { field: '/alarms/webhooks/[]/format', level: 5 },
  { field: '/alarms/webhooks/[]/routingKey', level: 5 },
  { field: '/pools/[]/alarms', level: 5 },
  { field: '/listeners/[]/alarms', level: 5 },
  { field: '/console', level: 2 },
  { field: '/failover/dynamicQuorum', level: 5 },
  { field: '/pools/[]/healthCheck/type', when: isProtocolCheck, level: 5 },
  { field: '/pools/[]/healthCheck/type', value: 'grpc', level: 5 },
  { field: '/pools/[]/healthCheck/type', value: 'radius', level: 7 },
  ...annotatedLevels,
  { field: '/dns', level: 5 },
  { field: '/pools/[]/members/[]/address', when: (address) => isHostName(address as string), level: 5 },
  { field: '/pools/[]/members/[]/overrides', level: 5 },
  { field: '/pools/[]/members/[]/port', when: (port) => port === 0, level: 5 },
  { field: '/pools/[]/balance', value: 'adaptive', level: 5 },
  { field: '/pools/[]/connectionReuse', level: 5 },
  { field: '/listeners/[]/routes/[]/hosts/[]', when: hasUnderscoreOrBracket, level: 5 },
  { field: '/listeners/[]/routes/[]/redirect/host', when: hasUnderscoreOrBracket, level: 5 },
  { field: '/listeners/[]/routes/[]/rewrite/host', when: hasUnderscoreOrBracket, level: 5 },
  { field: '/listeners/[]/routes/[]/retries/grpcStatuses', level: 5 },
  { field: '/listeners/[]/forward', value: 'direct', level: 5 },
  { field: '/listeners/[]/protocol', value: 'dns', level: 5 },
  { field: '/listeners/[]/via', level: 5 },
  { field: '/listeners/[]/errorPages', level: 5 },
  { field: '/pools', when: (pools) => exceedsLevel5Pools(pools as readonly Pool[]), level: 6 },
  { field: '', when: (document) => exceedsLevel5Bytes(document as ConfigurationDocument), level: 6 },
  { field: '/pools', when: (pools) => overbooksSessionTable(pools as readonly Pool[]), level: 7 },
  { field: '/pools/[]/members/[]/address', when: (address) => isUnixAddress(address as string), level: 6 },
  { field: '', when: (document) => hasSharedPort(document as ConfigurationDocument), level: 6 },
  ...featureRules.flatMap(({ levels = [] }) => levels),
  { field: '/listeners/[]/routes', when: isLongerThan(level5Limits.routes), level: 6 },
  { field: '/listeners/[]/tls/certificates', when: isLongerThan(level5Limits.certificates), level: 6 },
  { field: '/listeners', when: (listeners) => exceedsLevel5RateLimits(listeners as readonly Listener[]), level: 6 },
  { field: '/pools', when: (pools) => exceedsLevel5Sources(pools as readonly Pool[]), level: 6 },
  { field: '/listeners/[]', when: (listener) => hasConnectionRoutes(listener as Listener), level: 6 },
  { field: '/listeners/[]', when: (listener) => hasTcpRoutes(listener as Listener), level: 7 },
  { field: '/listeners', when: (listeners) => hasLargeRanges(listeners as readonly Listener[]), level: 7 },
  { field: '/pools/[]/persistence/type', value: 'rdp-cookie', level: 7 },
  { field: '/pools/[]/persistence/type', value: 'prefix-cookie', level: 9 },
  { field: '/listeners/[]/accessLog/format', value: 'haproxy', level: 10 },
  { field: '/vips', when: isLongerThan(256), level: 7 },
  { field: '/pools/[]/tls/profile', when: isOlderProfile, level: 7 },
  { field: '/listeners/[]/tls/profile', when: isOlderProfile, level: 7 },
  { field: '/pools/[]/sendProxyProtocol', value: 'v2-tls', level: 7 },
  { field: '/accessLists', when: isLongerThan(256), level: 7 },
  { field: '/pools', when: (pools) => hostNamesOf({ pools: pools as Pool[] }).size > 1024, level: 7 },
  { field: '', when: (document) => countPatterns(document as ConfigurationDocument) > 2000, level: 7 },
  { field: '', when: (document) => hasBothWildcards(document as ConfigurationDocument), level: 7 },
  { field: '', when: hasTemplate(hasLevel7Variable), level: 7 },
  { field: '', when: hasTemplate(hasLevel9Variable), level: 9 },
  ...schemaFields()
    .filter(({ path }) => path.endsWith('/headers/removeRequest'))
    .map(({ path }) => ({ field: `${path}/[]`, when: isUpgrade, level: 9 })),
  { field: '/pools/[]/hash/on', value: 'value', level: 6 },
  { field: '/listeners/[]/routes/[]/rewrite/replacement', when: (text) => hasNamedVariables(String(text)), level: 6 },
  { field: '/listeners/[]/routes/[]/rewrite/host', when: (text) => String(text).includes('$'), level: 6 },
  ...['/listeners/[]', '/listeners/[]/routes/[]'].flatMap((owner) => [
    { field: `${owner}/maxRequestBodyBytes`, level: 5 },
    { field: `${owner}/rateLimit/key`, value: 'value', level: 6 },
    { field: `${owner}/rewriteResponse`, level: 5 },
    ...['Request', 'Response'].flatMap((message) => [
      { field: `${owner}/headers/set${message}/[]/variables`, level: 5 },
      { field: `${owner}/headers/set${message}/[]/value`, when: isLongerThan(1024), level: 6 },
      { field: `${owner}/headers/set${message}/[]/name`, when: isVia, level: 5 },
      {
        field: `${owner}/headers/set${message}/[]`,
        when: (header: unknown) => hasRequestVariables(header as { value: string }),
        level: 6,
      },
      { field: `${owner}/headers/remove${message}/[]`, when: isVia, level: 5 },
    ]),
  ]),
]

/** The fields and values of a valid document that need a higher level than `level`. */
export function newerFields(
  document: ConfigurationDocument,
  level: number,
  levels: readonly FieldLevel[] = fieldLevels,
): { readonly field: string; readonly level: number }[] {
  const found: { field: string; level: number }[] = []
  for (const rule of levels) {
    if (rule.level <= level) continue
    const steps = rule.field.split('/').slice(1)
    const keys: (string | number)[] = []
    const visit = (value: unknown, depth: number): void => {
      const step = steps[depth]
      if (step === undefined) {
        const isNew =
          value !== undefined && (rule.when?.(value, document) ?? (rule.value === undefined || rule.value === value))
        if (isNew) found.push({ field: ['', ...keys].join('/'), level: rule.level })
      } else if (Array.isArray(value)) {
        for (let index = 0; index < value.length; index++) visit(value[(keys[depth] = index)], depth + 1)
      } else if (isFields(value)) visit(value[(keys[depth] = step)], depth + 1)
    }
    visit(document, 0)
  }
  return found
}
