/** The settings as the files that systemd and sshd read. Pure: cards come in, files go out. */
import { routeMarksFile } from '../../node/config/values/appliance-network.ts'
import { planAccess } from './access.ts'
import type { NumberedCard } from './cards.ts'
import { bondName, effectiveCards, type NamedInterface, primaryInterface, vlanName } from './interfaces.ts'
import { usesSlaac } from '../../node/config/values/gateways.ts'
import { Routing } from './routing.ts'
import { normalMac } from './rules.ts'
import type { Addressing, NetworkSettings, Settings } from './schema.ts'

export interface RenderedFile {
  readonly path: string
  readonly text: string
  readonly mode: number
}

/** The directory of the systemd-networkd files. Haechi manages all files with the prefix below. */
export const networkDirectory = '/run/systemd/network'
export const networkPrefix = '10-haechi-'

/** Read by `haechi.service` when it starts. */
export const nodeEnvironmentFile = '/run/haechi/node.env'

/** Included by sshd's configuration. */
export const sshListenFile = '/run/haechi/sshd-listen.conf'

export interface Rendered {
  readonly interfaces: readonly NamedInterface[]
  /** The bodies of nftables tables, by name. Empty: the table is not needed. */
  readonly tables: Readonly<Record<string, string>>
  readonly files: readonly RenderedFile[]
  /** Messages about configured interfaces that the machine does not have. */
  readonly missing: readonly string[]
}

const heading = '# Generated from the settings of this machine at each boot. Do not edit.\n'

/** Everything but the host name, which is no file. `cards`: those of this machine. */
export function renderSettings(settings: Settings, cards: readonly NumberedCard[], isLegacy = false): Rendered {
  const { files, missing, interfaces, routing } = interfaceFiles(settings.network, cards)
  const { rules, sshAddresses } = planAccess(settings, interfaces, isLegacy)
  const { dns, search } = settings.network
  files.push(
    {
      path: '/run/systemd/resolved.conf.d/haechi.conf',
      text: `${heading}[Resolve]\n${lines('DNS', dns)}${search.length === 0 ? '' : `Domains=${search.join(' ')}\n`}`,
      mode: 0o644,
    },
    {
      path: '/run/systemd/timesyncd.conf.d/haechi.conf',
      // A Windows domain controller without an upstream reports a root dispersion of 10 s; the default limit is 5 s.
      text: `${heading}[Time]\nRootDistanceMaxSec=30\n${settings.time.servers.length === 0 ? '' : `NTP=${settings.time.servers.join(' ')}\n`}`,
      mode: 0o644,
    },
    { path: nodeEnvironmentFile, text: `${heading}HAECHI_TRANSPORT=${settings.transport ?? ''}\n`, mode: 0o644 },
    {
      path: '/data/appliance/ssh/authorized_keys',
      text: settings.ssh.keys.map((key) => `${key}\n`).join(''),
      mode: 0o600,
    },
    { path: sshListenFile, text: heading + lines('ListenAddress', sshAddresses), mode: 0o644 },
    { path: routeMarksFile, text: `${JSON.stringify(routing.marks())}\n`, mode: 0o644 },
  )
  return { files, missing, interfaces, tables: { 'haechi-access': rules, 'haechi-routing': routing.markingRules() } }
}

/** A port of a bond, or a card that only carries VLANs: up, with no address. `links.ts` puts a port into its bond. */
const unaddressedFile = (name: string): string =>
  `${heading}[Match]\nName=${name}\n[Link]\nRequiredForOnline=no\n` +
  '[Network]\nKeepMaster=yes\nDHCP=no\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n'

function interfaceFiles(
  given: NetworkSettings,
  cards: readonly NumberedCard[],
): Pick<Rendered, 'missing' | 'interfaces'> & { readonly files: RenderedFile[]; readonly routing: Routing } {
  const network = { ...given, cards: [...effectiveCards(given)] }
  const { bonds = [], vlans = [] } = network
  const primary = primaryInterface(network)
  const texts = new Map<string, string>()
  const missing = new Set<string>()
  const named = new Map<Addressing, NamedInterface>()
  const add = (name: string, addressing: Addressing, rank: number): void => {
    named.set(addressing, { ...addressing, name, rank })
    // Reserves the name. The text depends on the gateways of all interfaces.
    texts.set(name, '')
  }
  for (const bond of bonds) {
    for (const number of bond.cards) {
      const port = cards.find((one) => one.number === number)
      if (port === undefined) missing.add(`card ${number}`)
      else texts.set(port.name, unaddressedFile(port.name))
    }
    add(bondName(bond), bond, 100 + bond.bond)
  }
  for (const card of network.cards) {
    const found = cards.find((one) =>
      card.card === undefined ? one.mac === normalMac(card.mac ?? '') : one.number === card.card,
    )
    if (found === undefined)
      missing.add(card.card === undefined ? `the card with the MAC address ${card.mac}` : `card ${card.card}`)
    else if (texts.has(found.name))
      missing.add(`a second card beside ${found.name}, which is named twice: by its number and by its MAC address`)
    else add(found.name, card, found.number)
  }
  for (const [index, vlan] of vlans.entries()) {
    const { parent } = vlan
    if (!texts.has(parent)) {
      if (cards.some(({ name }) => name === parent)) texts.set(parent, unaddressedFile(parent))
      else missing.add(parent.replace('card', 'card '))
    }
    add(vlanName(vlan), vlan, 200 + index)
  }
  const interfaces = [...network.cards, ...bonds, ...vlans].flatMap((one) => named.get(one) ?? [])
  const routing = new Routing(interfaces)
  for (const one of interfaces) texts.set(one.name, networkFile(one, routing, one === named.get(primary)))
  const pathOf = (name: string): string => `${networkDirectory}/${networkPrefix}${name}.network`
  return {
    files: [...texts].map(([name, text]) => ({ path: pathOf(name), text, mode: 0o644 })),
    missing: [...missing],
    interfaces,
    routing,
  }
}

/** `isFirst`: the start of the machine waits for this interface, and for no other. */
function networkFile(card: NamedInterface, routing: Routing, isFirst: boolean): string {
  const { name, dhcp = card.addresses.length === 0 } = card
  const routeMetric = routing.fallbackMetric(card, 4) ?? 1000 + card.rank
  const routeMetric6 = routing.fallbackMetric(card, 6)
  return [
    `${heading}[Match]\nName=${name}\n`,
    `[Link]\n${card.mtu === undefined ? '' : `MTUBytes=${card.mtu}\n`}RequiredForOnline=${isFirst ? 'yes' : 'no'}\n`,
    `[Network]\nDHCP=${dhcp ? 'yes' : 'no'}\n`,
    // Keeps the VIPs when this file changes. Also keeps a lease, or a DHCP outage would cost the cluster its quorum.
    'KeepConfiguration=yes\n',
    lines('Address', card.addresses),
    `IPv6AcceptRA=${usesSlaac(card) ? 'yes' : 'no'}\n`,
    routing.sections(card),
    usesSlaac(card) && routeMetric6 !== undefined ? `\n[IPv6AcceptRA]\nRouteMetric=${routeMetric6}\n` : '',
    // Reservations use the MAC address, the settings give the host name, and the first interface's default route wins.
    dhcp ? `\n[DHCPv4]\nClientIdentifier=mac\nUseHostname=no\nUseDomains=yes\nRouteMetric=${routeMetric}\n` : '',
  ].join('')
}

function lines(key: string, values: readonly string[]): string {
  return values.map((value) => `${key}=${value}\n`).join('')
}
