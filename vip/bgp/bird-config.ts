/**
 * The configuration of BIRD 2 for a node that tells routers the way to its active-active VIPs: it takes no routes, gives none but
 * those host routes, and leaves the kernel's routes alone. Pure. Every text that gets in is checked here once more: nothing that
 * somebody typed can be more than the value that it is meant to be.
 */
import ipaddr from 'ipaddr.js'

export interface BirdNeighbor {
  /** For people; not in BIRD's configuration. */
  readonly name: string
  /** Undefined: whatever router opens a session from a link-local address on `interface`. */
  readonly address: string | undefined
  /** Of link-local addresses. */
  readonly interface: string | undefined
  readonly remoteAs: number
  readonly password: string | undefined
}

export interface BirdPlan {
  /** As an IPv4 address. */
  readonly routerId: string
  readonly localAs: number
  readonly holdTimeS: number
  readonly bfd: { readonly intervalMs: number; readonly multiplier: number } | undefined
  readonly med: number | undefined
  /** So many times more the AS number stands in the path, on eBGP sessions. */
  readonly prepend: number
  /** With the community GRACEFUL_SHUTDOWN (RFC 8326): routers move to other ways before this one ends. */
  readonly leaving: boolean
  readonly neighbors: readonly BirdNeighbor[]
  /** VIPs to be announced. */
  readonly addresses: readonly string[]
  /** Other nodes that are watched by BFD, when there is any: they watch this one, too. */
  readonly peers: readonly { readonly address: string; readonly interface: string }[]
}

/** The protocol of the router at this place of `neighbors`; unnumbered sessions have a number after it. */
export function protocolName(index: number): string {
  return `router_${index + 1}`
}

/** Text of bird.conf. @throws Error for a value that is none of its kind: a bug of whoever made the plan. */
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
    const interval = `${whole(bfd.intervalMs)} ms`
    lines.push(
      'protocol bfd {',
      `  interface "*" { min rx interval ${interval}; min tx interval ${interval}; idle tx interval ${interval}; multiplier ${whole(bfd.multiplier)}; };`,
    )
    // What it traces is how `Bird` hears at once that a node has gone.
    lines.push(
      ...plan.peers.map((one) => `  neighbor ${address(one.address)} dev "${device(one.interface)}";`),
      '  debug { events };',
      '}',
    )
  }
  for (const family of [4, 6] as const) {
    // No protocol takes these to the kernel: they are only there to be told.
    const routes = of(family).map((one) => ` route ${one}/${family === 4 ? 32 : 128} blackhole;`)
    lines.push(`protocol static vips${family} { ipv${family};${routes.join('')} }`)
  }
  // A router in our own AS would discard a path with that AS in it as a loop (RFC 4271 §9.1.2).
  const skipsPrepend = ({ remoteAs }: BirdNeighbor): boolean => plan.prepend > 0 && remoteAs === plan.localAs
  lines.push(...exportFilter('announce', plan))
  if (neighbors.some(skipsPrepend)) lines.push(...exportFilter('announce_internal', { ...plan, prepend: 0 }))
  // A router that kept the routes of a node that has ended would send clients to nobody.
  const common = `graceful restart off; long lived graceful restart off; hold time ${whole(plan.holdTimeS)}; direct;`
  const retry = 'connect delay time 1; connect retry time 2; error wait time 1, 10;'
  for (const [index, neighbor] of neighbors.entries()) {
    lines.push(
      `protocol bgp ${protocolName(index)} {`,
      `  local as ${whole(plan.localAs)};`,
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
  // Routers find the other end of an unnumbered session by its advertisements. Lifetime 0: nobody's way to the internet.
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
  if (med !== undefined) lines.push(`  bgp_med = ${whole(med)};`)
  for (let i = 0; i < prepend; i++) lines.push(`  bgp_path.prepend(${whole(localAs)});`)
  if (leaving) lines.push('  bgp_community.add((65535, 0));')
  return [...lines, '  accept;', '}']
}

function peer(neighbor: BirdNeighbor, index: number): string {
  const as = whole(neighbor.remoteAs)
  if (neighbor.address === undefined) {
    return `neighbor range fe80::/10 as ${as}; interface "${device(neighbor.interface)}"; dynamic name "${protocolName(index)}_"; passive;`
  }
  return `neighbor ${address(neighbor.address)}${linkLocal(neighbor) ? `%'${device(neighbor.interface)}'` : ''} as ${as};`
}

function linkLocal(neighbor: BirdNeighbor): boolean {
  return neighbor.address === undefined || ipaddr.parse(neighbor.address).range() === 'linkLocal'
}

function channels(neighbor: BirdNeighbor): readonly (4 | 6)[] {
  if (linkLocal(neighbor)) return [4, 6]
  return neighbor.address!.includes(':') ? [6] : [4]
}

function whole(value: number): string {
  if (!Number.isSafeInteger(value) || value < 0) throw new Error(`${value} is no whole number`)
  return String(value)
}

function address(text: string): string {
  // Parsed and written anew: only the address itself remains.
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

/** BIRD's strings know no escapes. */
function quoted(text: string): string {
  if (!/^[ !#-~]{1,80}$/.test(text)) throw new Error('a password has characters that BIRD cannot take')
  return `"${text}"`
}
