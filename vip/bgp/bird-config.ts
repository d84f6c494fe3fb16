/**
 * Generates the BIRD 2 configuration that advertises a node's active-active VIPs. BIRD imports no routes, exports only
 * these host routes, and does not touch the kernel's routing table. Every value is validated again here, so that user
 * input cannot inject configuration.
 */
import ipaddr from 'ipaddr.js'

export interface BirdNeighbor {
  /** Display name. It does not appear in BIRD's configuration. */
  readonly name: string
  /** Undefined: BGP unnumbered, which accepts any router that connects from a link-local address on `interface`. */
  readonly address: string | undefined
  /** The interface through which a link-local neighbor is reached. */
  readonly interface: string | undefined
  readonly remoteAs: number
  readonly password: string | undefined
}

export interface BirdPlan {
  /** The BGP router ID, written as an IPv4 address. */
  readonly routerId: string
  readonly localAs: number
  readonly holdTimeS: number
  readonly bfd: { readonly intervalMs: number; readonly multiplier: number } | undefined
  readonly med: number | undefined
  /** How often the local AS number is prepended to the AS path on eBGP sessions. */
  readonly prepend: number
  /** Adds the GRACEFUL_SHUTDOWN community (RFC 8326), so that routers move traffic away before the withdrawal. */
  readonly leaving: boolean
  readonly neighbors: readonly BirdNeighbor[]
  /** The VIPs to advertise over BGP. */
  readonly addresses: readonly string[]
  /** The other nodes, with which this node has BFD sessions if `bfd` is set. */
  readonly peers: readonly { readonly address: string; readonly interface: string }[]
}

/** BIRD's protocol name for `neighbors[index]`. BIRD appends a number for each unnumbered session. */
export function protocolName(index: number): string {
  return `router_${index + 1}`
}

/** Returns BIRD's configuration. @throws Error for an invalid value, which is a bug in the caller. */
export function birdConfig(plan: BirdPlan): string {
  const { bfd, neighbors, addresses } = plan
  const of = (family: 4 | 6): string[] => addresses.map(address).filter((text) => text.includes(':') === (family === 6))
  const lines = [
    '# Written by Haechi at each change of its configuration.',
    'log stderr { warning, error, fatal, bug, auth, remote, trace };',
    `router id ${ipv4(plan.routerId)};`,
    'timeformat protocol iso long ms;',
    'protocol device { scan time 2; }',
  ]
  if (bfd !== undefined) {
    const interval = `${integer(bfd.intervalMs)} ms`
    lines.push(
      'protocol bfd {',
      `  interface "*" { min rx interval ${interval}; min tx interval ${interval}; idle tx interval ${interval}; multiplier ${integer(bfd.multiplier)}; };`,
    )
    // `Bird` reads the event trace to learn at once that a peer's BFD session is down.
    lines.push(
      ...plan.peers.map((one) => `  neighbor ${address(one.address)} dev "${device(one.interface)}";`),
      '  debug { events };',
      '}',
    )
  }
  for (const family of [4, 6] as const) {
    // These routes exist only to be advertised. No protocol exports them to the kernel.
    const routes = of(family).map((one) => ` route ${one}/${family === 4 ? 32 : 128} blackhole;`)
    lines.push(`protocol static vips${family} { ipv${family};${routes.join('')} }`)
  }
  // A router in our own AS would discard a path with that AS in it as a loop (RFC 4271 §9.1.2).
  const skipsPrepend = ({ remoteAs }: BirdNeighbor): boolean => plan.prepend > 0 && remoteAs === plan.localAs
  lines.push(...exportFilter('announce', plan))
  if (neighbors.some(skipsPrepend)) lines.push(...exportFilter('announce_internal', { ...plan, prepend: 0 }))
  // No graceful restart: routers would keep sending clients to a node that is down.
  const common = `graceful restart off; long lived graceful restart off; hold time ${integer(plan.holdTimeS)}; direct;`
  const retry = 'connect delay time 1; connect retry time 2; error wait time 1, 10;'
  for (const [index, neighbor] of neighbors.entries()) {
    lines.push(
      `protocol bgp ${protocolName(index)} {`,
      `  local as ${integer(plan.localAs)};`,
      `  ${peer(neighbor, index)}`,
      `  ${common}`,
      `  ${retry}`,
    )
    if (bfd !== undefined) lines.push('  bfd on;')
    if (neighbor.password !== undefined) lines.push(`  password ${quoted(neighbor.password)};`)
    const filter = skipsPrepend(neighbor) ? 'announce_internal' : 'announce'
    for (const family of channels(neighbor)) {
      const extended = family === 4 && linkLocal(neighbor) ? ' extended next hop on;' : ''
      lines.push(`  ipv${family} { import none; export filter ${filter}; next hop self;${extended} };`)
    }
    lines.push('}')
  }
  // Routers discover an unnumbered peer by its router advertisements. Lifetime 0 means "not a default router".
  const unnumbered = neighbors.flatMap((neighbor) =>
    neighbor.address === undefined ? [device(neighbor.interface)] : [],
  )
  if (unnumbered.length > 0) {
    const each = [...new Set(unnumbered)].map(
      (name) => ` interface "${name}" { default lifetime 0; min ra interval 3; max ra interval 10; };`,
    )
    lines.push(`protocol radv {${each.join('')} }`)
  }
  return `${lines.join('\n')}\n`
}

function exportFilter(name: string, { med, prepend, localAs, leaving }: BirdPlan): string[] {
  const lines = [`filter ${name} {`, '  if source != RTS_STATIC then reject;']
  if (med !== undefined) lines.push(`  bgp_med = ${integer(med)};`)
  for (let i = 0; i < prepend; i++) lines.push(`  bgp_path.prepend(${integer(localAs)});`)
  if (leaving) lines.push('  bgp_community.add((65535, 0));')
  return [...lines, '  accept;', '}']
}

function peer(neighbor: BirdNeighbor, index: number): string {
  const as = integer(neighbor.remoteAs)
  if (neighbor.address === undefined) {
    return `neighbor range fe80::/10 as ${as}; interface "${device(neighbor.interface)}"; dynamic name "${protocolName(index)}_"; passive;`
  }
  return `neighbor ${address(neighbor.address)}${linkLocal(neighbor) ? `%'${device(neighbor.interface)}'` : ''} as ${as};`
}

function linkLocal(neighbor: { readonly address?: string | undefined }): boolean {
  return neighbor.address === undefined || ipaddr.parse(neighbor.address).range() === 'linkLocal'
}

/** The address families whose routes a router gets. */
export function channels(neighbor: { readonly address?: string | undefined }): readonly (4 | 6)[] {
  if (linkLocal(neighbor)) return [4, 6]
  return neighbor.address!.includes(':') ? [6] : [4]
}

function integer(value: number): string {
  if (!Number.isSafeInteger(value) || value < 0) throw new Error(`${value} is no whole number`)
  return String(value)
}

function address(text: string): string {
  // Parsing and reformatting the address keeps any other text out of BIRD's configuration.
  return ipaddr.parse(text).toString()
}

function ipv4(text: string): string {
  return ipaddr.IPv4.parse(text).toString()
}

function device(name: string | undefined): string {
  if (name === undefined || !/^[A-Za-z0-9][A-Za-z0-9._-]{0,14}$/.test(name))
    throw new Error(`${JSON.stringify(name)} is no name of an interface`)
  return name
}

/** BIRD's strings have no escape sequences, so quotes and control characters are refused. */
function quoted(text: string): string {
  if (!/^[ !#-~]{1,80}$/.test(text)) throw new Error('a password has characters that BIRD cannot take')
  return `"${text}"`
}
