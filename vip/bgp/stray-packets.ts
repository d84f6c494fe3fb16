/**
 * Packets of TCP connections that another node has. When the ways to an active-active VIP change, routers send some connections to
 * another node than before; it knows nothing of them and would end them with a reset. Instead it passes such a packet on to the next
 * node on the same network, which does the same, until one has the connection. Text for nft; pure.
 *
 * How a node tells its own: a SYN gets a bit of the packet mark, and the socket that comes of it keeps that (net.ipv4.tcp_fwmark_accept).
 * A packet that meets a listener without the bit, or nothing at all, is a stray one.
 *
 * Why it ends: the TTL. The first node lowers it to one more than there are nodes, and each takes one off. So the packet comes back to
 * where it began at the latest, with a TTL of 1, and that node has the last word: a reset, or a connection of a SYN cookie.
 */

/** Of the packet mark; operators who use marks leave it alone. */
const own = '0x40000000'
export const strayTable = 'haechi_stray'

export interface StrayPlan {
  /** Active-active VIPs, in canonical form. */
  readonly addresses: readonly string[]
  /** Nodes in the ring, this one included. */
  readonly nodes: number
  /** Where packets of each family go; undefined: there is nobody, and this node answers for itself. */
  readonly next: { readonly 4: NextNode | undefined; readonly 6: NextNode | undefined }
}

export interface NextNode {
  /** On a network that this node is on, too. */
  readonly address: string
  readonly interface: string
}

/** The script replaces what was there before in one transaction. */
export function strayScript(plan: StrayPlan): string {
  return [...family(plan, 4), ...family(plan, 6), ''].join('\n')
}

function family({ addresses, nodes, next }: StrayPlan, version: 4 | 6): string[] {
  const ip = version === 4 ? 'ip' : 'ip6'
  const ttl = version === 4 ? 'ip ttl' : 'ip6 hoplimit'
  // To delete what is not there would be an error.
  const clean = [`table ${ip} ${strayTable}`, `delete table ${ip} ${strayTable}`]
  const vips = addresses.filter((address) => address.includes(':') === (version === 6))
  const to = next[version]
  if (vips.length === 0 || to === undefined) return clean
  return [
    ...clean,
    `table ${ip} ${strayTable} {`,
    `  set vips { type ipv${version}_addr; elements = { ${vips.join(', ')} } }`,
    '  chain arriving {',
    '    type filter hook prerouting priority -150; policy accept;',
    `    ${ip} daddr @vips meta l4proto tcp goto known`,
    '  }',
    '  chain known {',
    `    tcp flags & (syn | ack) == syn meta mark set meta mark | ${own} accept`,
    `    socket mark & ${own} == 0 goto stray`,
    // Half open, or just closed: such a socket has no mark to be read.
    '    socket transparent <= 1 accept',
    '    goto stray',
    '  }',
    '  chain stray {',
    `    ${ttl} 1 meta mark set meta mark | ${own} accept`,
    `    ${ttl} > ${nodes + 1} ${ttl} set ${nodes + 1}`,
    `    counter dup to ${to.address} device "${to.interface}" drop`,
    '  }',
    '}',
  ]
}

/** Which node comes after this one: all nodes of one network make one ring. */
export function nextInRing<T extends { readonly id: string }>(self: string, others: readonly T[]): T | undefined {
  const sorted = others.filter(({ id }) => id !== self).toSorted((a, b) => (a.id < b.id ? -1 : 1))
  return sorted.find(({ id }) => id > self) ?? sorted[0]
}
