/** Validates the BGP settings and `active-active` VIPs, beyond what the schema checks. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { familyOf, kindOf } from '../values/address.ts'
import type { Bgp, BgpNeighbor } from '../schema/bgp.ts'
import type { ProblemList } from '../schema/complete.ts'
import { durationMs } from '../values/duration.ts'
import type { ExpandedDocument, Problem, Vip } from '../schema/document.ts'
import { addressKinds } from './wording.ts'

export function checkBgp(document: ExpandedDocument, out: ProblemList): void {
  const { bgp } = document
  for (const [index, vip] of document.vips.entries())
    if (vip.mode === 'active-active') checkVip(vip, bgp, `/vips/${index}`, out)
  if (bgp === undefined) return
  if (bgp.neighbors.length === 0) out.add('/bgp/neighbors', rulesMessages.noRouters())
  if (durationMs(bgp.holdTime) % 1000 !== 0)
    out.add('/bgp/holdTime', rulesMessages.wholeSeconds({ time: bgp.holdTime }))
  const intervalMs = bgp.bfd === undefined ? 100 : durationMs(bgp.bfd.interval)
  if (intervalMs < 10 || intervalMs > 10_000)
    out.add('/bgp/bfd/interval', rulesMessages.bfdInterval({ time: bgp.bfd?.interval ?? '' }))
  unique(
    bgp.neighbors.map(({ name }) => name),
    '/bgp/neighbors',
    'name',
    (name) => rulesMessages.routerTwice({ name }),
    out,
  )
  for (const [index, neighbor] of bgp.neighbors.entries()) checkNeighbor(document, neighbor, index, out)
  checkNodes(bgp, out)
}

/** The IP versions whose routes a session carries. A link-local session also carries IPv4 (RFC 8950). */
function familiesOf({ address }: BgpNeighbor): readonly (4 | 6)[] {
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
  if (kindOf(address) === 'loopback') out.add(`${field}/address`, rulesMessages.routedLoopback({ address }))
  if (device !== '') out.add(`${field}/interface`, rulesMessages.routedInterface())
  if ((prefixLength ?? whole) !== whole) {
    out.add(`${field}/prefixLength`, rulesMessages.routedPrefixLength({ length: whole, found: prefixLength ?? whole }))
  }
  if (bgp === undefined) out.add(`${field}/mode`, rulesMessages.bgpMissing())
  else if (bgp.neighbors.length > 0 && !bgp.neighbors.some((neighbor) => familiesOf(neighbor).includes(family))) {
    out.add(`${field}/mode`, rulesMessages.noRouterForFamily({ family }))
  }
}

function checkNeighbor(document: ExpandedDocument, neighbor: BgpNeighbor, index: number, out: ProblemList): void {
  const field = `/bgp/neighbors/${index}`
  const { address, interface: device, nodes } = neighbor
  if (address === undefined) {
    if (device === undefined) out.add(`${field}/address`, rulesMessages.neighborAddressMissing())
  } else {
    const kind = kindOf(address)
    const vip = document.vips.find((one) => one.address === address)
    if (kind === 'link-local') {
      if (device === undefined) out.add(`${field}/interface`, rulesMessages.neighborInterfaceMissing({ address }))
    } else if (kind !== 'unicast')
      out.add(`${field}/address`, rulesMessages.neighborKind({ address, kind: addressKinds[kind] }))
    else if (device !== undefined) out.add(`${field}/interface`, rulesMessages.neighborInterfaceUnused({ address }))
    if (vip !== undefined) out.add(`${field}/address`, rulesMessages.neighborIsVip({ address, name: vip.name }))
  }
  unique(nodes ?? [], `${field}/nodes`, '', (name) => rulesMessages.nodeTwice({ name }), out)
  const shares = (other: BgpNeighbor): boolean =>
    nodes === undefined || other.nodes === undefined || other.nodes.some((node) => nodes.includes(node))
  const same = document
    .bgp!.neighbors.slice(0, index)
    .find((other) => other.address === address && other.interface === device && shares(other))
  if (same !== undefined)
    out.add(
      `${field}/${address === undefined ? 'interface' : 'address'}`,
      rulesMessages.sameNeighbor({ name: same.name }),
    )
}

function checkNodes({ nodes = [] }: Bgp, out: ProblemList): void {
  unique(
    nodes.map(({ name }) => name),
    '/bgp/nodes',
    'name',
    (name) => rulesMessages.nodeTwice({ name }),
    out,
  )
  for (const [index, { routerId }] of nodes.entries()) {
    if (routerId === undefined) continue
    const field = `/bgp/nodes/${index}/routerId`
    if (familyOf(routerId) !== 4 || routerId === '0.0.0.0') out.add(field, rulesMessages.routerId({ id: routerId }))
    const other = nodes.slice(0, index).find((node) => node.routerId === routerId)
    if (other !== undefined) out.add(field, rulesMessages.routerIdTaken({ id: routerId, name: other.name }))
  }
}

function unique(
  names: readonly string[],
  field: string,
  key: string,
  duplicate: (name: string) => Message,
  out: ProblemList,
): void {
  for (const [index, name] of names.entries()) {
    if (names.indexOf(name) < index) out.add(`${field}/${index}${key === '' ? '' : `/${key}`}`, duplicate(name))
  }
}

/**
 * Reports each node that uses AS path prepending with an iBGP router, which would discard such routes (RFC 4271
 * §9.1.2).
 * @param current the applied document; a problem that it already has does not block other changes
 */
export function prependProblems(document: ExpandedDocument, current?: ExpandedDocument): Problem[] {
  const known = new Set(current === undefined ? [] : internalPrepends(current).map(({ key }) => key))
  return internalPrepends(document)
    .filter(({ key }) => !known.has(key))
    .map(({ index, router, localAs }) => ({
      field: `/bgp/nodes/${index}/prepend`,
      ...coded('message', rulesMessages.prependWithIbgp({ router, localAs })),
    }))
}

interface InternalPrepend {
  readonly key: string
  readonly index: number
  readonly router: string
  readonly localAs: number
}

function internalPrepends({ bgp }: ExpandedDocument): InternalPrepend[] {
  if (bgp === undefined) return []
  return (bgp.nodes ?? []).flatMap(({ name, prepend = 0, localAs = bgp.localAs }, index) => {
    if (prepend === 0) return []
    const router = bgp.neighbors.find(({ remoteAs, nodes }) => remoteAs === localAs && (nodes?.includes(name) ?? true))
    return router === undefined ? [] : [{ key: `${name} ${prepend}`, index, router: router.name, localAs }]
  })
}
