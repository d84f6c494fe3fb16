/** Draws a layout of the reference datacenter and up to two faults for each node, from a seed. Pure. */
import { seededRandom } from '../drills/measure/random.ts'

export const nodeNames = ['node1', 'node2'] as const
export type NodeName = (typeof nodeNames)[number]
export const otherNode = (node: NodeName): NodeName => (node === 'node1' ? 'node2' : 'node1')

export type Family = 4 | 6

/** Each pool has one member and its own listener port. The member of `nat` is on the service LAN. */
export const pools = {
  web: { port: 8080, host: 'backend1', address: '10.81.0.21' },
  test: { port: 8081, host: 'backend2', address: '10.81.0.22' },
  shop: { port: 8082, host: 'backend3', address: '10.82.0.23' },
  nat: { port: 8083, host: 'backend2', address: '10.77.0.22' },
} as const
export type PoolName = keyof typeof pools

/** By family, for the first and the second site. */
export const vipAddresses = {
  'active-passive': { 4: ['10.77.0.100', '10.77.0.101'], 6: ['fd77::100', 'fd77::101'] },
  'active-active': { 4: ['192.0.2.100', '192.0.2.101'], 6: ['2001:db8::100', '2001:db8::101'] },
} as const

export interface DrawnVip {
  readonly name: string
  readonly address: string
  readonly family: Family
  /** What moves as one: a VIP group, `default`, or an active-active VIP. */
  readonly scope: string
}

export interface DrawnService {
  readonly name: string
  readonly vip: DrawnVip
  readonly pool: PoolName
  /** All used services get the same rate of requests. */
  readonly isUsed: boolean
}

/**
 * The gateway's ARP and neighbor caches. `short-cache` is Linux's default, and the others last 20 minutes. With
 * `requests-only`, the gateway ignores unsolicited announcements, but learns from requests for its own address.
 */
export type Learning = 'short-cache' | 'long-cache' | 'requests-only'

/** Networks that are restrictive but healthy. docs/testing/lab.md describes them. */
export const unusualNetworks = [
  'late-uplink',
  'ping-from-node2',
  'no-address',
  'retired-router',
  'port-isolation',
  'other-subnet',
  'ping-from-node1',
] as const
type NetworkKind = 'open' | (typeof unusualNetworks)[number]

export interface Layout {
  readonly mode: 'ungrouped' | 'groups' | 'active-active'
  /** `pair`: availability-first, without a witness. */
  readonly quorum: 'witness' | 'pair'
  readonly tracksGateway: boolean
  readonly vips: readonly DrawnVip[]
  readonly services: readonly DrawnService[]
  /** How the proxied listeners name their VIPs. Only an imported file can use a VIP's address: a document may not. */
  readonly binding: 'vip' | 'address' | 'wildcard'
  readonly isImported: boolean
  readonly learning: Learning
  readonly network: NetworkKind
}

export const plainSetting = { binding: 'vip', isImported: false, learning: 'short-cache', network: 'open' } as const

export const hasOnlyVipInSubnet = ({ network }: Layout): boolean =>
  network === 'other-subnet' || network === 'no-address'

/** The node whose ping the gateway drops. */
export const nodeWithoutPing = ({ network }: Layout): NodeName | undefined =>
  nodeNames.find((node) => network === `ping-from-${otherNode(node)}`)

export const preferredNodes: Readonly<Record<string, NodeName>> = { left: 'node1', right: 'node2' }

export const faultKinds = [
  'server-lan',
  'all-servers',
  'pool',
  'loss',
  'gateway4',
  'gateway6',
  'no-default-route',
  'firewall',
  'forward-drop',
  'gateway-drops',
  'gateway-filter',
  'mtu',
  'cable',
  'isolated-ports',
  'bgp',
  'bgp6',
  'drained',
] as const
export type FaultKind = (typeof faultKinds)[number]

/** Whether the fault leaves the service LAN alone. */
export const isServerFault = ({ kind }: DrawnFault): boolean => ['server-lan', 'all-servers', 'pool'].includes(kind)

export interface DrawnFault {
  readonly kind: FaultKind
  readonly node: NodeName
  readonly isSinceBoot: boolean
  /** The pool that `pool` cuts off, or whose listener port `firewall` blocks. */
  readonly pool: PoolName
}

export interface Draw {
  readonly seed: number
  readonly number: number
  readonly layout: Layout
  readonly faults: readonly DrawnFault[]
  /** The node whose later faults begin first. */
  readonly first: NodeName
  /** How active-passive VIPs are forced to the other node. */
  readonly move: 'hand-over' | 'power-off' | 'switch-reboot'
}

type Random = () => number
const pick = <T>(random: Random, list: readonly T[]): T => list[Math.floor(random() * list.length)]!

/** The pools that a VIP can serve. */
export const poolsFor = (mode: Layout['mode'], { family }: DrawnVip): PoolName[] =>
  family === 4 && mode !== 'active-active' ? ['web', 'shop', 'test', 'nat'] : ['web', 'shop', 'test']

function drawLayout(random: Random): Layout {
  const mode = pick(random, ['ungrouped', 'ungrouped', 'groups', 'active-active'] as const)
  const isRouted = mode === 'active-active'
  const families = pick<readonly Family[]>(random, [[4], [6], [4, 6], [4, 6]])
  const sites = mode === 'groups' ? ['left', 'right'] : ['main']
  const vips = sites.flatMap((site, at) =>
    families.map((family): DrawnVip => {
      const name = `${site}${family}`
      const address = vipAddresses[isRouted ? 'active-active' : 'active-passive'][family][at]!
      return { name, address, family, scope: { ungrouped: 'default', groups: site, 'active-active': name }[mode] }
    }),
  )
  const services = vips.flatMap((vip, at) => {
    const chances = { web: 1, shop: 0.5, test: 0.4, nat: 0.5 }
    return poolsFor(mode, vip)
      .filter((pool) => random() < chances[pool])
      .map((pool): DrawnService => {
        const isUsed = (at === 0 && pool === 'web') || (pool !== 'test' && random() < 0.8)
        return { name: `${vip.name}-${pool}`, vip, pool, isUsed }
      })
  })
  const quorum = !isRouted && random() < 0.3 ? 'pair' : 'witness'
  // A tracked address counts for all VIPs, which is right only if they all depend on it.
  const tracksGateway = random() < 0.25 && families.length === 1
  return { mode, quorum, tracksGateway, vips, services, ...plainSetting }
}

/** The kinds that mean something in this layout. Those that few layouts have are listed twice. */
function kindsFor({ mode, quorum, vips, services }: Layout): FaultKind[] {
  const has = (family: Family): boolean => vips.some((vip) => vip.family === family)
  const isRouted = mode === 'active-active'
  const counts: Partial<Record<FaultKind, number>> = {
    pool: 2,
    gateway4: Number(has(4)),
    gateway6: Number(has(6)),
    'forward-drop': services.some(({ pool }) => pool === 'nat') ? 2 : 0,
    'isolated-ports': isRouted ? 0 : quorum === 'pair' ? 2 : 1,
    bgp: isRouted ? 2 : 0,
    bgp6: isRouted && has(6) ? 2 : 0,
    drained: isRouted ? 2 : 0,
  }
  return faultKinds.flatMap((kind) => Array.from({ length: counts[kind] ?? 1 }, () => kind))
}

function drawFaults(random: Random, layout: Layout, node: NodeName): DrawnFault[] {
  const kinds = kindsFor(layout)
  const proxied = layout.services.filter(({ pool }) => pool !== 'nat')
  const drawn = new Set(Array.from({ length: pick(random, [0, 0, 1, 1, 1, 2, 2]) }, () => pick(random, kinds)))
  return [...drawn].map((kind) => ({
    kind,
    node,
    // A pair counts a heartbeat network for a minute after its last heartbeat, which is longer than a draw.
    isSinceBoot: random() < 0.35 || kind === 'isolated-ports',
    pool: pick(random, proxied).pool,
  }))
}

const randomFor = (seed: number, number: number): Random =>
  seededRandom(seededRandom(seed)() * 2 ** 32 + Math.imul(number, 0x9e3779b1))

/** A draw with hand-written listeners on an open network. */
export function plainDrawOf(seed: number, number: number, random = randomFor(seed, number)): Draw {
  const layout = drawLayout(random)
  const faults = nodeNames.flatMap((node) => drawFaults(random, layout, node))
  const first = pick(random, nodeNames)
  // Only a failure shows whether the survivor of a pair serves.
  const move = random() < (layout.quorum === 'pair' ? 0.8 : 0.25) ? 'power-off' : 'hand-over'
  return { seed, number, layout, faults, first, move }
}

/** BGP and the survivor of a pair need an own address on the service LAN, and a pair must reach its peer there. */
function isPossible(layout: Layout): boolean {
  const { network, mode, quorum } = layout
  if (hasOnlyVipInSubnet(layout) || network === 'port-isolation')
    return mode !== 'active-active' && quorum === 'witness' && !layout.tracksGateway
  return network !== 'late-uplink' || mode !== 'active-active'
}

function servicesFor(layout: Layout): DrawnService[] {
  const drawn = layout.services.filter(({ pool }) => pool !== 'nat' || !hasOnlyVipInSubnet(layout))
  return layout.vips.flatMap((vip) =>
    poolsFor(layout.mode, vip).flatMap((pool) => {
      const own = drawn.find((one) => one.vip === vip && one.pool === pool)
      const isShared = layout.binding === 'wildcard' && pool !== 'nat' && drawn.some((one) => one.pool === pool)
      // Only clients can tell a gateway that drops ping from one that drops everything.
      const isUsed = own?.isUsed === true || (pool === 'web' && nodeWithoutPing(layout) !== undefined)
      return own !== undefined || isShared ? { name: `${vip.name}-${pool}`, vip, pool, isUsed } : []
    }),
  )
}

/** Whether a node could know the right reaction to a fault, with the probes that this network admits. */
function isDecidable(layout: Layout, fault: DrawnFault): boolean {
  if (layout.network === 'retired-router') return true
  if (layout.network === 'late-uplink') return false
  return isServerFault(fault) && fault.node === (nodeWithoutPing(layout) ?? fault.node)
}

/**
 * The draw with that number. It does not depend on the draws before it. Even numbers take the unusual networks in
 * turn. Every second round of those has no fault, because only then must the whole status be green.
 */
export function drawOf(seed: number, number: number): Draw {
  const random = randomFor(seed, number)
  const turn = number / 2 - 1
  const network = number % 2 === 0 ? unusualNetworks[turn % unusualNetworks.length]! : 'open'
  let plain = plainDrawOf(seed, number, random)
  while (!isPossible({ ...plain.layout, network })) plain = plainDrawOf(seed, number, random)
  const isImported = random() < 0.5
  const binding = pick(random, ['wildcard', isImported ? 'address' : 'vip'] as const)
  const isShort = random() < 0.2 && network !== 'late-uplink'
  const learning = isShort ? 'short-cache' : pick(random, ['long-cache', 'requests-only'] as const)
  const drawn: Layout = { ...plain.layout, network, isImported, binding, learning }
  const layout = { ...drawn, services: servicesFor(drawn) }
  if (network === 'open') return { ...plain, layout }
  const hasFaults = Math.floor(turn / unusualNetworks.length) % 2 === 1
  const faults = plain.faults.filter((fault) => hasFaults && isDecidable(layout, fault))
  const move = network === 'late-uplink' ? 'switch-reboot' : hasFaults ? plain.move : 'hand-over'
  return { ...plain, layout, faults, move }
}

export interface DrawnListener {
  readonly name: string
  readonly address: string
  readonly pool: PoolName
  readonly services: readonly DrawnService[]
}

/** A wildcard listener has the services of its pool on all VIPs. `forward: nat` needs a VIP. */
export function listenersOf({ binding, vips, services }: Layout): DrawnListener[] {
  const isWildcard = (pool: PoolName): boolean => binding === 'wildcard' && pool !== 'nat'
  const wildcard = vips.some(({ family }) => family === 6) ? '::' : '0.0.0.0'
  return [...Map.groupBy(services, ({ name, pool }) => (isWildcard(pool) ? `any-${pool}` : name))].map(
    ([name, own]) => {
      const { pool, vip } = own[0]!
      return { name, address: isWildcard(pool) ? wildcard : vip.address, pool, services: own }
    },
  )
}

/** The faults that begin while the cluster runs: those of one node, then those of the other. */
export function laterFaults({ faults, first }: Draw): DrawnFault[][] {
  return [first, otherNode(first)]
    .map((node) => faults.filter((fault) => fault.node === node && !fault.isSinceBoot))
    .filter((step) => step.length > 0)
}

export const scopesOf = ({ vips }: Layout): string[] => [...new Set(vips.map(({ scope }) => scope))]

export const usedServices = ({ services }: Layout, scope?: string): DrawnService[] =>
  services.filter(({ isUsed, vip }) => isUsed && (scope === undefined || vip.scope === scope))

/** One line with the layout, the network, the services and the faults. Unused services are in parentheses. */
export function describeDraw(draw: Draw): string {
  const { mode, quorum, tracksGateway, services, isImported, binding, network, learning } = draw.layout
  const faults = [...draw.faults.filter(({ isSinceBoot }) => isSinceBoot), ...laterFaults(draw).flat()].map(
    ({ node, kind, pool, isSinceBoot }) =>
      `${node}: ${kind}${kind === 'pool' || kind === 'firewall' ? ` ${pool}` : ''}${isSinceBoot ? ' since boot' : ''}`,
  )
  return [
    `${mode}, ${quorum}${tracksGateway ? ', tracked gateway' : ''}${isImported ? ', imported' : ''}, by ${binding}`,
    `${network}, ${learning}`,
    services.map(({ name, isUsed }) => (isUsed ? name : `(${name})`)).join(' '),
    faults.join(', ') || 'no fault',
  ].join('; ')
}
