/** The stream block of an nginx.conf: listeners of tcp, udp and tls-passthrough. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Message } from '../../../messages/message.ts'
import { isWildcard } from '../../config/values/address.ts'
import { duration, given, type Draft, type Part } from '../draft/draft.ts'
import { addressRules } from './access.ts'
import { poolDirectives, poolSettings } from './actions.ts'
import { reportBlock } from './directives.ts'
import { healthCheckDirectives, readHealthChecks } from './health-checks.ts'
import { connectionLimitOf, listenerConnectionLimit, zonesOf } from './limits.ts'
import type { Directive } from './lines.ts'
import { readListens, type Listen } from './listen.ts'
import { addressFault, countOf, lock, lockGuards, proxyProtocolOf, Scope, transparentFor } from './scope.ts'
import { certificatesOf, tlsDirectives, tlsOf } from './tls.ts'
import { Upstreams } from './upstreams.ts'
import { perDatagram } from '../draft/layer4.ts'
import { byHello, routesWithoutTls, testsHello } from './preread.ts'
import { byEndpoint, routesOn, testsSource } from './stream-routes.ts'

/** The directives that the stream importer reads. */
const translated = new Set([
  'server',
  'upstream',
  'map',
  'geo',
  'limit_conn_zone',
  'listen',
  'allow',
  'deny',
  'set_real_ip_from',
  'limit_conn',
  'limit_conn_dry_run',
  'access_log',
  'ssl_preread',
  'proxy_timeout',
  'proxy_responses',
  'proxy_requests',
  'proxy_protocol',
  'proxy_ssl',
  ...poolDirectives.map((name) => `proxy_${name}`),
  ...tlsDirectives,
  ...healthCheckDirectives,
])

interface Stream {
  readonly draft: Draft
  readonly upstreams: Upstreams
  readonly maps: ReadonlyMap<string | undefined, Directive>
  readonly zones: ReadonlyMap<string, Directive>
}

export function readStream(block: readonly Directive[], draft: Draft): void {
  const upstreams = new Upstreams(draft)
  for (const directive of block) if (directive.name === 'upstream') upstreams.read(directive)
  const maps = new Map(
    block.filter(({ name }) => name === 'map' || name === 'geo').map((map) => [map.args.at(-1), map]),
  )
  const outer = new Scope(draft, translated, block)
  readHealthChecks(block, outer, upstreams, draft)
  const servers = block
    .filter(({ name }) => name === 'server')
    .map((server) => {
      const scope = outer.inner(server.block)
      return { server, scope, listens: withoutTwins(readListens(scope.all('listen'), draft)) }
    })
  const byPort = Map.groupBy(
    servers.flatMap(({ listens }) => listens),
    ({ port, udp }) => `${port}/${udp}`,
  )
  // UDP cannot have a wildcard beside another address, and `::` takes IPv4 too; the narrower listener stays.
  const isPossible = (listen: Listen): boolean => {
    const isShadowed =
      isWildcard(listen.address) &&
      byPort
        .get(`${listen.port}/${listen.udp}`)!
        .some(({ address }) => address !== listen.address && address !== '::' && (listen.udp || isWildcard(address)))
    if (isShadowed) {
      draft.note('skipped', listen.source, nginxMessages.wildcardConflict())
    }
    return !isShadowed
  }
  const stream: Stream = { draft, upstreams, maps, zones: zonesOf(block) }
  for (const { server, scope, listens } of servers) readServer(server, scope, listens.filter(isPossible), stream)
  upstreams.noteUnused()
}

/** `0.0.0.0` and `::` on one port are one listener: `::` takes IPv4 too. */
function withoutTwins(listens: readonly Listen[]): Listen[] {
  const has = (address: string, { port, udp }: Listen): boolean =>
    listens.some((one) => one.address === address && one.port === port && one.udp === udp)
  return listens
    .filter((listen) => listen.address !== '0.0.0.0' || !has('::', listen))
    .map((listen) => ({ ...listen, dualStack: listen.dualStack || has('0.0.0.0', listen) }))
}

function readServer(
  server: Directive,
  scope: Scope,
  listens: readonly Listen[],
  { draft, upstreams, maps, zones }: Stream,
): void {
  const target = scope.last('proxy_pass')
  if (target === undefined) return reportBlock(server, draft, nginxMessages.noProxyPass())
  const [written = ''] = target.args
  const place = written.replace(/(?<=^[\d.]+:|\]:)\$server_port$/, String(listens[0]?.port))
  const pool = poolSettings(scope, scope.value('proxy_ssl') === 'on' ? place : undefined, draft)
  if (scope.value('proxy_protocol') === 'on') pool['sendProxyProtocol'] = 'v1'
  const map = maps.get(place)
  const routes: Part[] = []
  if (map !== undefined && !listens.every((listen) => canRoute(map, listen, scope))) {
    return draft.note('skipped', target, nginxMessages.onlySniRouting())
  }
  if (map === undefined && place.includes('$')) {
    return draft.note('skipped', target, nginxMessages.variableTarget())
  }
  const poolOf = (name: string, line = map ?? target): string | undefined => upstreams.use(name, line, pool)
  const result = map === undefined ? poolOf(place) : routerFor(map)(map, routes, poolOf, draft)
  if (typeof result === 'object') lock(draft, map!, result)
  const fallback = typeof result === 'string' ? result : undefined
  if (map === undefined && upstreams.serverCount(fallback) === 0) draft.loseService(target)
  const isLocked = Array.isArray(connectionLimitOf(scope, { draft, zones })) || typeof result === 'object'
  const logs = scope.all('access_log').filter(({ args }) => args[0] !== 'off')
  for (const log of logs) draft.note('differs', log, nginxMessages.jsonAccessLog())
  const responses = scope.last('proxy_responses')
  for (const listen of listens) {
    const protocol = listen.udp ? 'udp' : map?.args[0]?.startsWith('$ssl_preread_') ? 'tls-passthrough' : 'tcp'
    const own = routesOn(listen, routes)
    if (own.length === 0 && fallback === undefined) {
      draft.note('skipped', listen.source, nginxMessages.noUsableTarget())
      continue
    }
    const tls = listen.tls ? tlsOf(scope, draft) : undefined
    const idleMs =
      (listen.udp ? scope.time('proxy_timeout', 24 * 3600_000, 100) : scope.time('proxy_timeout')) ?? 600_000
    const name = draft.fresh('listener', `${protocol === 'tls-passthrough' ? 'tls' : protocol}-${listen.port}`)
    const access = isLocked || tls?.isLocked === true ? undefined : accessOf(scope, listen, name, draft)
    draft.listeners.push(
      draft.from(
        () => [server, ...(server.block ?? []), ...(map?.block ?? [])],
        given({
          name,
          address: listen.address,
          port: listen.port,
          portEnd: listen.portEnd,
          protocol,
          routes: own.length === 0 ? undefined : own,
          memberPort: place === written ? undefined : 'same',
          ...(listen.udp && udpBalanceOf(scope, fallback, draft)),
          pool: fallback,
          ...(access ?? { deny: [draft.accessList(`locked-${name}`, everybody)] }),
          accessLog: logs.length === 0 ? undefined : { format: 'json' },
          maxConnectionsPerSource: listenerConnectionLimit([scope], { draft, zones }),
          [listen.udp ? 'udpTimeout' : 'tunnelTimeout']: duration(idleMs),
          tcpKeepalive: listen.udp ? undefined : listen.tcpKeepalive,
          udpResponses:
            listen.udp && responses !== undefined ? countOf(responses.args[0], responses, draft, 0, 1000) : undefined,
          ...proxyProtocolOf(scope, listen.proxyProtocol, 'proxy_protocol', draft),
          ...transparentFor([{ server, scope }], draft),
          tls: tls && { certificates: certificatesOf(tls.certificates, listen.source, draft), ...tls.settings },
        }),
      ),
    )
  }
}

/** Whether the routes of a listener can test the same value as a `map` or `geo`. */
function canRoute(table: Directive, { udp, tls, proxyProtocol }: Listen, scope: Scope): boolean {
  if (udp) return false
  if (testsSource(table)) return addressFault(scope, proxyProtocol, 'proxy_protocol') === undefined
  if (table.args[0] === '$server_port') return !proxyProtocol
  if (table.args[0] === '$ssl_server_name') return tls
  return (
    (table.args[0] === '$ssl_preread_server_name' || (testsHello(table) && !tls)) && scope.value('ssl_preread') === 'on'
  )
}

/** nginx selects a server again after `proxy_requests` datagrams, and after each one if it expects no response. */
function udpBalanceOf(scope: Scope, pool: string | undefined, draft: Draft): Part {
  const requests = scope.value('proxy_requests') ?? '0'
  if (requests === '0' && scope.value('proxy_responses') !== '0') return {}
  const line = scope.last(requests === '0' ? 'proxy_responses' : 'proxy_requests')!
  if (requests === '0' || requests === '1')
    return perDatagram(
      draft.pools.filter(({ name }) => name === pool),
      line,
      draft,
    )
  draft.note('skipped', line, nginxMessages.datagramGroups())
  return {}
}

function routerFor(table: Directive): typeof byName {
  if (/^\$ssl_(preread_)?server_name$/.test(table.args[0] ?? '') && !testsSource(table)) return byName
  return testsHello(table) ? byHello : byEndpoint
}

/** Adds routes by server name, exact ones first. @returns the default pool, or why a lost name would reach it */
function byName(
  map: Directive,
  routes: Part[],
  poolOf: (target: string, line?: Directive) => string | undefined,
  draft: Draft,
): string | undefined | Message {
  const { block = [] } = map
  const wildcards = block.some(({ name, args }) => name === 'hostnames' && args.length === 0)
  const otherwise = block.find(({ name }) => name === 'default')?.args[0]
  const orderOf = ({ name }: Directive): number => (/^\*?\./.test(name) ? 1000 - name.replace('*', '').length : 0)
  let fallback: string | undefined
  let fault: Message | undefined
  for (const entry of block.filter(({ args }) => args.length > 0).toSorted((a, b) => orderOf(a) - orderOf(b))) {
    const name = entry.name.replace(/^\\/, '').toLowerCase()
    const bare = wildcards ? name.replace(/^\*?\./, '') : name
    const isName = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(bare)
    const pool = isName ? poolOf(entry.args[0]!, entry) : undefined
    if (pool === undefined) {
      const badName = name === '' ? nginxMessages.noSniUsesDefault() : nginxMessages.unsupportedServerName()
      const why = isName ? nginxMessages.badMember() : badName
      draft.note('skipped', entry, why)
      if (otherwise !== undefined && entry.args[0] !== otherwise) fault = why
    } else if (entry.name === 'default') fallback = pool
    else routes.push({ name: `name-${routes.length + 1}`, hosts: name[0] === '.' ? [bare, `*${name}`] : [name], pool })
  }
  routes.push(...routesWithoutTls(map, fallback))
  return fault ?? fallback
}

const everybody = ['0.0.0.0/0', '::/0']

/** `allow` and `deny` as access lists, in which a denial always wins. undefined: the listener must be locked. */
function accessOf(scope: Scope, listen: Listen, name: string, draft: Draft): Part | undefined {
  if (lockGuards(draft, scope.guards) !== undefined) return undefined
  const allow: string[] = []
  const deny = listen.address === '::' && !listen.dualStack ? ['0.0.0.0/0'] : []
  const rules = addressRules(scope, addressFault(scope, listen.proxyProtocol, 'proxy_protocol'), draft)
  if (rules === undefined) return undefined
  const closed = rules.some(({ rule, sources }) => rule.name === 'deny' && sources === undefined)
  for (const { rule, sources = [] } of rules) {
    if (rule.name === 'deny' && sources.length > 0 && allow.length > 0)
      draft.note('differs', rule, nginxMessages.denyWins())
    if (rule.name === 'allow') allow.push(...sources)
    else deny.push(...sources)
  }
  if (closed && allow.length === 0) return { deny: [draft.accessList(`${name}-deny`, everybody)] }
  return {
    ...(closed ? { allow: [draft.accessList(`${name}-allow`, allow)] } : {}),
    ...(deny.length === 0 ? {} : { deny: [draft.accessList(`${name}-deny`, deny)] }),
  }
}
