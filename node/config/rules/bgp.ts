/** What BGP and VIPs of mode `active-active` must fulfil beyond their shape. */
import { familyOf, kindOf } from '../values/address.ts'
import type { Bgp, BgpNeighbor } from '../schema/bgp.ts'
import type { ProblemList } from '../schema/complete.ts'
import { durationMs } from '../values/duration.ts'
import type { ConfigurationDocument, Vip } from '../schema/document.ts'

/** Adds a problem for every rule that the document breaks. */
export function checkBgp(document: ConfigurationDocument, out: ProblemList): void {
  const { bgp } = document
  for (const [index, vip] of document.vips.entries())
    if (vip.mode === 'active-active') checkVip(vip, bgp, `/vips/${index}`, out)
  if (bgp === undefined) return
  if (bgp.neighbors.length === 0) out.add('/bgp/neighbors', 'expected at least one router')
  if (durationMs(bgp.holdTime) % 1000 !== 0) out.add('/bgp/holdTime', `expected whole seconds, found ${bgp.holdTime}`)
  const intervalMs = bgp.bfd === undefined ? 100 : durationMs(bgp.bfd.interval)
  if (intervalMs < 10 || intervalMs > 10_000)
    out.add('/bgp/bfd/interval', `expected 10ms to 10s, found ${bgp.bfd?.interval}`)
  unique(
    bgp.neighbors.map(({ name }) => name),
    '/bgp/neighbors',
    'name',
    'the router name',
    out,
  )
  for (const [index, neighbor] of bgp.neighbors.entries()) checkNeighbor(document, neighbor, index, out)
  checkNodes(bgp, out)
}

/** The versions of IP whose routes a session carries. Over link-local addresses IPv4 goes as well (RFC 8950). */
function carried({ address }: BgpNeighbor): readonly (4 | 6)[] {
  return address === undefined || kindOf(address) === 'link-local' ? [4, 6] : [familyOf(address)]
}

function checkVip(
  { address, interface: device, prefixLength }: Vip,
  bgp: Bgp | undefined,
  field: string,
  out: ProblemList,
): void {
  const family = familyOf(address)
  const whole = family === 4 ? 32 : 128
  if (kindOf(address) === 'loopback')
    out.add(`${field}/address`, `expected an address that routers can have a route to; ${address} is loopback`)
  if (device !== '')
    out.add(
      `${field}/interface`,
      'expected none with mode active-active: the address stands on the loopback interface of every node',
    )
  if ((prefixLength ?? whole) !== whole) {
    out.add(
      `${field}/prefixLength`,
      `expected ${whole} or none with mode active-active: routers get a route to this one address; found ${prefixLength}`,
    )
  }
  if (bgp === undefined)
    out.add(`${field}/mode`, 'active-active needs `bgp`, with the routers that are told the way to the VIP')
  else if (bgp.neighbors.length > 0 && !bgp.neighbors.some((neighbor) => carried(neighbor).includes(family))) {
    const instead = 'name one by its IPv6 address or by `interface`'
    out.add(
      `${field}/mode`,
      `no router of \`bgp\` gets IPv${family} routes: ${family === 6 ? instead : 'name one by its IPv4 address or by `interface`'}`,
    )
  }
}

function checkNeighbor(document: ConfigurationDocument, neighbor: BgpNeighbor, index: number, out: ProblemList): void {
  const field = `/bgp/neighbors/${index}`
  const { address, interface: device, nodes } = neighbor
  if (address === undefined) {
    if (device === undefined)
      out.add(`${field}/address`, 'is missing; expected either `address`, or `interface` for an unnumbered session')
  } else {
    const kind = kindOf(address)
    const vip = document.vips.find((one) => one.address === address)
    if (kind === 'link-local') {
      if (device === undefined)
        out.add(`${field}/interface`, `is missing; ${address} is link-local and means nothing without its interface`)
    } else if (kind !== 'unicast')
      out.add(`${field}/address`, `expected the address of a router; ${address} is ${kind}`)
    else if (device !== undefined)
      out.add(`${field}/interface`, `expected none: ${address} says by itself where the router is`)
    if (vip !== undefined)
      out.add(`${field}/address`, `expected the address of a router; ${address} is VIP ${vip.name}`)
  }
  unique(nodes ?? [], `${field}/nodes`, '', 'the node', out)
  const shares = (other: BgpNeighbor): boolean =>
    nodes === undefined || other.nodes === undefined || other.nodes.some((node) => nodes.includes(node))
  const same = document
    .bgp!.neighbors.slice(0, index)
    .find((other) => other.address === address && other.interface === device && shares(other))
  if (same !== undefined)
    out.add(`${field}/${address === undefined ? 'interface' : 'address'}`, `this is the router ${same.name} already`)
}

function checkNodes({ nodes = [] }: Bgp, out: ProblemList): void {
  unique(
    nodes.map(({ name }) => name),
    '/bgp/nodes',
    'name',
    'the node',
    out,
  )
  for (const [index, { routerId }] of nodes.entries()) {
    if (routerId === undefined) continue
    const field = `/bgp/nodes/${index}/routerId`
    if (familyOf(routerId) !== 4 || routerId === '0.0.0.0')
      out.add(field, `expected a router identifier such as 192.0.2.1, found ${routerId}`)
    const other = nodes.slice(0, index).find((node) => node.routerId === routerId)
    if (other !== undefined) out.add(field, `${routerId} is the router identifier of ${other.name} already`)
  }
}

function unique(names: readonly string[], field: string, key: string, what: string, out: ProblemList): void {
  for (const [index, name] of names.entries()) {
    if (names.indexOf(name) < index)
      out.add(`${field}/${index}${key === '' ? '' : `/${key}`}`, `${what} ${JSON.stringify(name)} is here already`)
  }
}
