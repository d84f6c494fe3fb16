/**
 * The kernel's forwarding rules as nft text: one dedicated table, built from the services and replaced in one
 * transaction. Pure. What it does to a packet, in the order of the hooks:
 *
 *   arrive    counts client traffic, and minimizes the cost of tracking the proxy's own connections
 *   choose    selects the member for a new connection; `local` does so for connections from this node
 *   forward   accepts these connections, and drops all others if Haechi was the one to enable IP forwarding
 *   source    members see the VIP as the client, so that they respond to its holder; not for a transparent service
 *   leave     counts response traffic
 *   input     keeps untranslated packets from the node's TCP stack, whose reset would end the connection
 */
import { connectionMark, forwardedMark } from '../../../../vip/fence/ruleset.ts'
import type { Helper, Service } from './plan.ts'
import { isWatched, watchCounters, watchRules } from './return-path.ts'

/** The nftables table. */
export const natTable = 'haechi-nat'
/** The same on every node, so that all of them choose the same member for a client. */
const hashSeed = 0x68616563

export interface Ruleset {
  /** Counters, sets and timeouts by kind and name. Each keeps its state while its definition is unchanged. */
  readonly objects: ReadonlyMap<string, string>
  readonly chains: ReadonlyMap<string, readonly string[]>
}

export type IpVersion = 4 | 6

export interface RulesetOptions {
  /** IP versions that the node did not route before. All their other forwarded traffic is dropped. */
  readonly closed: readonly IpVersion[]
  /** Names of the services that are at their connection limit. */
  readonly full: ReadonlySet<string>
  /** Connections without SNAT may exist. Their responses do not go to the VIP, so the fence needs them marked. */
  readonly marksResponses?: boolean
  /** The packet marks that select the routing table for responses, by VIP address. */
  readonly routeMarks?: Readonly<Record<string, number>>
}

const versions = [
  { version: 4, ip: 'ip' },
  { version: 6, ip: 'ip6' },
] as const
type Version = (typeof versions)[number]

const versionOf = (address: string): Version => versions[address.includes(':') ? 1 : 0]
const list = (items: readonly string[]): string => `{ ${items.join(', ')} }`
const portsOf = ({ port, portEnd }: Service): string => (port === portEnd ? String(port) : `${port}-${portEnd}`)

/**
 * Rules that look a packet's address and port up among the services. Ranges have a lookup per protocol, because
 * nft 1.0.6 cannot load an interval set whose key includes the protocol.
 * @param side of the packet: source or destination
 * @param rule writes a rule from the lookup's key and elements
 */
function lookups(
  services: readonly Service[],
  side: 's' | 'd',
  rule: (key: string, elements: string) => string,
  valueOf?: (service: Service) => string,
): string[] {
  const groups = Map.groupBy(services, ({ port, portEnd, protocol }) => (port === portEnd ? undefined : protocol))
  return [...groups].map(([protocol, group]) => {
    const address = `${versionOf(group[0]!.vip).ip} ${side}addr`
    const elements = group.map((service) => {
      const end = [service.vip, ...(protocol === undefined ? [service.protocol] : []), portsOf(service)].join(' . ')
      return valueOf === undefined ? end : `${end} : ${valueOf(service)}`
    })
    return protocol === undefined
      ? rule(`${address} . meta l4proto . th ${side}port`, list(elements))
      : `meta l4proto ${protocol} ${rule(`${address} . ${protocol} ${side}port`, list(elements))}`
  })
}

/** Matches the forwarded packets of a service, in both directions. */
const connectionsOf = (service: Service): string =>
  `ct mark ${connectionMark} meta l4proto ${service.protocol} ct original ${versionOf(service.vip).ip} daddr ${service.vip} ct original proto-dst ${portsOf(service)}`

/** Ends the open connections of clients that the access lists refuse. Each side is reset when it next sends. */
function refusalsOf(service: Service): string[] {
  const { name, vip, allow, deny, protocol } = service
  const client = `${connectionsOf(service)} ct original ${versionOf(vip).ip} saddr`
  const verdict = protocol === 'tcp' ? 'reject with tcp reset' : 'drop'
  return [
    ...(deny.length === 0 ? [] : [`${client} @deny-${name} ${verdict}`]),
    ...(allow === undefined ? [] : [`${client} != @allow-${name} ${verdict}`]),
  ]
}

/** The name and definition of a helper's nft object. */
export const helperObject = (helper: Helper): [string, string] => [
  `ct helper use-${helper}`,
  `{\ntype "${helper}" protocol ${helper === 'ftp' ? 'tcp' : 'udp'}\nl3proto inet\n}`,
]

/** Matches the data connections that a helper has admitted. They inherit the mark of their control connection. */
const dataConnections = `ct mark ${connectionMark} ct status expected`

/** A member opens the data connections of active FTP and TFTP, so their original direction leads to the client. */
function dataRouteMarks({ helper, vip, targets }: Service, mark: number | undefined): string[] {
  if (helper === undefined || mark === undefined || targets.length === 0) return []
  const { ip } = versionOf(vip)
  const match = `${dataConnections} ct original ${ip} saddr ${list(targets.map(({ address }) => address))} ct reply ${ip} daddr ${vip}`
  return [`${match} ct direction original meta mark set ${mark}`, `${match} ct direction reply meta mark set 0`]
}

const isSyn = 'tcp flags & (fin | syn | rst | ack) == syn'
const isNotSyn = 'tcp flags & (fin | syn | rst | ack) != syn'

/** The rule that drops all other forwarded traffic. */
export const closes = (version: IpVersion): string => `meta nfproto ipv${version} drop`

/** The slot table as nft map ranges: `0-3 : 10.0.0.1 . 80`. */
function ranges(places: readonly number[], text: (target: number) => string): string[] {
  const found: string[] = []
  for (let from = 0; from < places.length;) {
    let to = from
    while (places[to + 1] === places[from]) to++
    found.push(`${from === to ? from : `${from}-${to}`} : ${text(places[from]!)}`)
    from = to + 1
  }
  return found
}

/** The DNAT statement that selects the member for a new connection. */
function translation(service: Service, { ip, version }: Version): string {
  const { protocol, places, targets, samePort, hashed } = service
  const address = (target: number): string => targets[target]!.address
  const start = `meta l4proto ${protocol} dnat ${ip} to`
  const [first] = places
  if (first !== undefined && places.every((place) => place === first)) {
    if (samePort) return `${start} ${address(first)}`
    return `${start} ${version === 6 ? `[${address(first)}]` : address(first)}:${targets[first]!.port}`
  }
  const key = hashed ? `jhash ${ip} saddr mod ${places.length} seed ${hashSeed}` : `numgen inc mod ${places.length}`
  return `${start} ${key} map ${list(ranges(places, (target) => (samePort ? address(target) : `${address(target)} . ${targets[target]!.port}`)))}`
}

/** The rules for a new connection to a service. An untranslated one reaches `input`, which refuses it. */
function chainOf(service: Service, version: Version, { full }: RulesetOptions): string[] {
  const { name, places, allow, deny, maxConnectionsPerSource, protocol, helper } = service
  if (places.length === 0 || full.has(name)) return []
  const { ip } = version
  // IPv6 clients count by their network, within which they change their addresses.
  const source = version.version === 4 ? 'ip saddr' : 'ip6 saddr & ffff:ffff:ffff:ffff::'
  return [
    // The FTP helper shifts sequence numbers, so no other node can continue a control connection. `input` resets it.
    ...(helper === 'ftp' ? [`${isNotSyn} return`] : []),
    ...(deny.length === 0 ? [] : [`${ip} saddr @deny-${name} return`]),
    ...(allow === undefined ? [] : [`${ip} saddr != @allow-${name} return`]),
    ...(maxConnectionsPerSource === 0
      ? []
      : [`add @sources-${name} { ${source} ct count over ${maxConnectionsPerSource} } return`]),
    `ct mark set ${connectionMark} ct event set assured,protoinfo,destroy ct timeout set "idle-${protocol}${version.version}-${service.idleS}"`,
    ...(helper === undefined ? [] : [`ct helper set "use-${helper}"`]),
    translation(service, version),
  ]
}

/** Short timeouts keep closed connections from filling the table. A late packet gets a reset. */
const ended = 'time_wait : 1, close : 1'
const timeout = (protocol: string, ip: string, policy: string): string =>
  `{\nprotocol ${protocol}\nl3proto ${ip}\npolicy = { ${policy} }\n}`

function objectsOf(service: Service): [string, string][] {
  const { name, vip, idleS, protocol, allow, deny, maxConnectionsPerSource } = service
  const { version, ip } = versionOf(vip)
  const prefixes = (all: readonly string[]): string => {
    const own = all.filter((prefix) => versionOf(prefix).version === version)
    return `{ type ipv${version}_addr; flags interval; auto-merge; ${own.length === 0 ? '' : `elements = ${list(own)}; `}}`
  }
  const policy = protocol === 'tcp' ? `established : ${idleS}, ${ended}` : `unreplied : ${idleS}, replied : ${idleS}`
  return [
    [`counter in-${name}`, '{ }'],
    [`counter out-${name}`, '{ }'],
    ...(service.helper === undefined ? [] : [helperObject(service.helper)]),
    ...(isWatched(service) ? watchCounters(service) : []).map((counter): [string, string] => [
      `counter ${counter}`,
      '{ }',
    ]),
    [`ct timeout idle-${protocol}${version}-${idleS}`, timeout(protocol, ip, policy)],
    ...(deny.length === 0 ? [] : [[`set deny-${name}`, prefixes(deny)] as [string, string]]),
    ...(allow === undefined ? [] : [[`set allow-${name}`, prefixes(allow)] as [string, string]]),
    ...(maxConnectionsPerSource === 0
      ? []
      : [[`set sources-${name}`, `{ type ipv${version}_addr; size 65535; flags dynamic; }`] as [string, string]]),
  ]
}

/** The whole table. */
export function rulesetOf(services: readonly Service[], options: RulesetOptions): Ruleset {
  const chains = new Map<string, string[]>(
    services.map((service) => [`to-${service.name}`, chainOf(service, versionOf(service.vip), options)]),
  )
  const perVersion = (text: (own: readonly Service[], version: Version) => readonly string[]): string[] =>
    versions.flatMap((version) => {
      const own = services.filter(({ vip }) => versionOf(vip) === version)
      return own.length === 0 ? [] : text(own, version)
    })
  const choose = perVersion((own) =>
    lookups(
      own,
      'd',
      (key, map) => `${key} vmap ${map}`,
      ({ name }) => `goto to-${name}`,
    ),
  )
  // With SNAT, a member's response can go to a port within a range, so the direction matters.
  const count = (which: 'in' | 'out', side: 's' | 'd', direction: string): string[] =>
    perVersion((own) =>
      lookups(
        own,
        side,
        (key, map) => `ct direction ${direction} counter name ${key} map ${map}`,
        ({ name }) => `"${which}-${name}"`,
      ),
    )
  // Selecting only the `label` event, which never occurs, turns off events for other connections. Those of a busy
  // HTTP listener would cost more than the forwarded ones.
  chains.set('others', [
    'ct event set label',
    ...versions.map(({ version, ip }) => `meta nfproto ipv${version} meta l4proto tcp ct timeout set "brief-${ip}"`),
  ])
  const others = 'ct state new jump others'
  chains.set('arrive', [
    'type filter hook prerouting priority -150',
    others,
    ...count('in', 'd', 'original'),
    ...perVersion((_own, version) => {
      const marks = Object.entries(options.routeMarks ?? {}).filter(([vip]) => versionOf(vip) === version)
      const mark = `ct original ${version.ip} daddr map ${list(marks.map(([vip, value]) => `${vip} : ${value}`))}`
      return marks.length === 0 ? [] : [`ct mark ${connectionMark} ct direction reply meta mark set ${mark}`]
    }),
    ...services.flatMap((service) => dataRouteMarks(service, options.routeMarks?.[service.vip])),
  ])
  chains.set('choose', ['type nat hook prerouting priority -100', ...choose])
  chains.set('local', ['type nat hook output priority -100', ...choose.map((rule) => `fib daddr type local ${rule}`)])
  const watched = services.filter(isWatched)
  for (const service of watched) chains.set(`watch-${service.name}`, watchRules(service, versionOf(service.vip).ip))
  chains.set('forward', [
    'type filter hook forward priority 0',
    ...(options.marksResponses === true
      ? [
          `ct mark ${connectionMark} ct direction reply meta mark set ${forwardedMark}`,
          `${dataConnections} meta mark set ${forwardedMark}`,
        ]
      : []),
    ...services.flatMap(refusalsOf),
    ...watched.map((service) => `${connectionsOf(service)} jump watch-${service.name}`),
    `ct mark ${connectionMark} accept`,
    ...options.closed.map(closes),
  ])
  chains.set('source', [
    'type nat hook postrouting priority 100',
    ...services.filter(({ transparent }) => transparent).map((service) => `${connectionsOf(service)} accept`),
    ...perVersion((own, { ip }) => {
      const vips = [...new Set(own.map(({ vip }) => vip))]
      return [
        `ct mark ${connectionMark} snat ${ip} to ct original ${ip} daddr map ${list(vips.map((vip) => `${vip} : ${vip}`))}`,
      ]
    }),
  ])
  chains.set('leave', ['type filter hook postrouting priority 300', ...count('out', 's', 'reply')])
  // Suppress ICMP redirects, which would make clients on the same network bypass NAT.
  chains.set('output', [
    'type filter hook output priority -150',
    others,
    'icmp type redirect drop',
    'icmpv6 type nd-redirect drop',
  ])
  chains.set('unserved', [`${isSyn} reject with tcp reset`, 'drop'])
  chains.set('input', [
    'type filter hook input priority 0',
    'ct state established accept',
    ...perVersion((own, { ip }) => [
      ...own
        .filter(({ helper }) => helper === 'ftp')
        .map((service) => `${ip} daddr ${service.vip} tcp dport ${portsOf(service)} reject with tcp reset`),
      ...lookups(own, 'd', (key, set) => `${key} ${set} goto unserved`),
      ...answersOf(own, ip),
    ]),
  ])
  const brief = versions.map(({ ip }): [string, string] => [`ct timeout brief-${ip}`, timeout('tcp', ip, ended)])
  return { objects: new Map([...brief, ...services.flatMap(objectsOf)]), chains }
}

/** A larger UDP range may include the source ports from which members use the VIP's proxied listeners. */
const maxDroppedUdpPorts = 1000

/** Rules for packets from members to a VIP, which can only belong to forwarded connections. */
function answersOf(services: readonly Service[], ip: string): string[] {
  const ends = new Set<string>()
  // The elements of a set must not overlap, so each range has its own rule.
  const rules: string[] = []
  for (const service of services) {
    const { vip, protocol, samePort, port, portEnd, targets } = service
    if (!samePort || port === portEnd) {
      for (const target of targets)
        ends.add(`${vip} . ${target.address} . ${protocol} . ${samePort ? port : target.port}`)
    } else if (targets.length > 0 && (protocol === 'tcp' || portEnd - port < maxDroppedUdpPorts)) {
      const from = `${ip} saddr ${list(targets.map(({ address }) => address))} ${protocol} sport ${portsOf(service)}`
      rules.push(`${ip} daddr ${vip} ${from} ${protocol === 'tcp' ? `${isNotSyn} drop` : 'drop'}`)
    }
  }
  if (ends.size > 0) rules.push(`${ip} daddr . ${ip} saddr . meta l4proto . th sport ${list([...ends])} drop`)
  return rules
}

export function isSame(a: Ruleset, b: Ruleset): boolean {
  return transaction(undefined, a) === transaction(undefined, b)
}

/**
 * The nft script for an update.
 * @param before the applied rules; undefined: replace any table that an earlier process left
 * @param next undefined: delete the table
 */
export function transaction(before: Ruleset | undefined, next: Ruleset | undefined): string {
  const table = `inet ${natTable}`
  const lines: string[] = []
  if (before === undefined || next === undefined) lines.push(`add table ${table}`, `delete table ${table}`)
  if (next === undefined) return `${lines.join('\n')}\n`
  if (before !== undefined) {
    for (const chain of before.chains.keys()) lines.push(`flush chain ${table} ${chain}`)
    for (const chain of before.chains.keys()) if (!next.chains.has(chain)) lines.push(`delete chain ${table} ${chain}`)
    for (const [object, text] of before.objects) {
      if (next.objects.get(object) !== text) lines.push(`delete ${object.replace(/ (\S+)$/, ` ${table} $1`)}`)
    }
  }
  lines.push(`table ${table} {`)
  for (const [object, text] of next.objects) if (before?.objects.get(object) !== text) lines.push(`${object} ${text}`)
  // Declare each chain before a rule jumps to it.
  for (const [chain, rules] of [...next.chains].toSorted(([, a], [, b]) => Number(isHook(a[0])) - Number(isHook(b[0]))))
    lines.push(`chain ${chain} {`, ...rules, '}')
  lines.push('}')
  return `${lines.join('\n')}\n`
}

function isHook(rule: string | undefined): boolean {
  return rule?.startsWith('type ') === true
}
