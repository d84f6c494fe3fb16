/**
 * Creates, changes and deletes bonds and VLANs in the kernel; systemd-networkd then gives them their addresses.
 * networkd could create them too, but it neither deletes one nor changes its mode, so a trial could not be reverted.
 * It would also reconfigure the parent of each new VLAN, which takes the VIPs off that parent.
 */
import type { NumberedCard } from './cards.ts'
import { bondName, defaultMtu, vlanName } from './interfaces.ts'
import type { BondSettings, NetworkSettings } from './schema.ts'

/** An entry of `ip -details -json link show`. */
export interface KernelLink {
  readonly ifname: string
  readonly flags: readonly string[]
  readonly mtu: number
  readonly address?: string
  /** The bond of a port. */
  readonly master?: string
  /** The parent of a VLAN. */
  readonly link?: string
  readonly linkinfo?: { readonly info_kind?: string; readonly info_data?: { readonly mode?: string } }
}

/** Arguments of `ip`, and the interface that they are for. */
export interface LinkCommand {
  readonly name: string
  readonly argv: readonly string[]
}

/** Names of the interfaces that this file manages. Others, made by hand in a shell, are left alone. */
export const isManagedLink = (name: string): boolean => /^(?:bond\d+|(?:bond|card)\d+\.\d+)$/.test(name)

const kernelModes = { 'active-backup': 'active-backup', lacp: '802.3ad' } as const
const modeOptions = { 'active-backup': '', lacp: ' lacp_rate fast xmit_hash_policy layer3+4' } as const
/** How often a bond checks the carrier of its ports. */
const monitorIntervalMs = 100

/** The commands that turn `present` into what `network` says, in order. An unchanged interface gets none. Pure. */
export function linkCommands(
  network: NetworkSettings,
  cards: readonly NumberedCard[],
  present: readonly KernelLink[],
): LinkCommand[] {
  const commands: LinkCommand[] = []
  const ip = (name: string, line: string): void => void commands.push({ name, argv: line.split(' ') })
  const links = new Map(present.map((link) => [link.ifname, link]))
  const portsOf = (bond: BondSettings): NumberedCard[] =>
    bond.cards.flatMap((number) => cards.filter((card) => card.number === number))
  const bonds = new Map(
    (network.bonds ?? []).filter((bond) => portsOf(bond).length > 0).map((bond) => [bondName(bond), bond]),
  )
  const vlans = (network.vlans ?? []).filter(
    ({ parent }) => bonds.has(parent) || cards.some(({ name }) => name === parent),
  )

  // The kernel cannot change the mode of a bond with ports, and a card that leaves must not share its MAC address.
  const isReusable = ({ ifname, address, linkinfo }: KernelLink): boolean => {
    const bond = bonds.get(ifname)
    return (
      bond !== undefined &&
      linkinfo?.info_data?.mode === kernelModes[bond.mode] &&
      portsOf(bond).some(({ mac }) => mac === address)
    )
  }
  const ofKind = (kind: string): KernelLink[] =>
    present.filter(({ ifname, linkinfo }) => isManagedLink(ifname) && linkinfo?.info_kind === kind)
  const oldBonds = ofKind('bond').filter((link) => !isReusable(link))
  const oldVlans = ofKind('vlan').filter(
    ({ ifname, link }) =>
      !vlans.some((vlan) => vlanName(vlan) === ifname) || oldBonds.some((bond) => bond.ifname === link),
  )
  for (const { ifname } of [...oldVlans, ...oldBonds]) {
    ip(ifname, `link delete dev ${ifname}`)
    links.delete(ifname)
  }
  for (const { name, number } of cards) {
    const link = links.get(name)
    if (link?.master === undefined || !isManagedLink(link.master)) continue
    const isBondKept = links.has(link.master)
    if (isBondKept && bonds.get(link.master)!.cards.includes(number)) continue
    if (isBondKept) ip(name, `link set dev ${name} nomaster`)
    // A released port is down.
    links.set(name, { ifname: name, flags: [], mtu: defaultMtu })
  }

  /** Brings an interface up, with this MTU if one is given. */
  const activate = (name: string, mtu: number | undefined): void => {
    const link = links.get(name)
    if (link?.flags.includes('UP') === true && (mtu ?? link.mtu) === link.mtu) return
    ip(name, `link set dev ${name}${mtu === undefined ? '' : ` mtu ${mtu}`} up`)
    links.set(name, { ifname: name, flags: ['UP'], mtu: mtu ?? link?.mtu ?? defaultMtu })
  }
  for (const [name, bond] of bonds) {
    const ports = portsOf(bond)
    if (!links.has(name)) {
      // The first card's MAC address, so that its DHCP reservation stays valid.
      const options = `mode ${kernelModes[bond.mode]} miimon ${monitorIntervalMs}${modeOptions[bond.mode]}`
      ip(name, `link add name ${name} address ${ports[0]!.mac} type bond ${options}`)
    }
    for (const port of ports.filter((card) => links.get(card.name)?.master !== name)) {
      ip(name, `link set dev ${port.name} down`)
      ip(name, `link set dev ${port.name} master ${name}`)
      // Last, because the node may give the card a route anchor until it is a port.
      ip(name, `address flush dev ${port.name}`)
    }
    activate(name, bond.mtu ?? defaultMtu)
  }
  for (const vlan of vlans) {
    const { parent, id } = vlan
    const name = vlanName(vlan)
    // A VLAN cannot come up before its parent, nor have a larger MTU.
    if (!bonds.has(parent)) activate(parent, network.cards.find(({ card }) => `card${card}` === parent)?.mtu)
    if (!links.has(name)) ip(name, `link add link ${parent} name ${name} type vlan id ${id}`)
    activate(name, vlan.mtu ?? links.get(parent)!.mtu)
  }
  return commands
}
