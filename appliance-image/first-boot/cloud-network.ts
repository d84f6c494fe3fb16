/**
 * Reads NoCloud's network-config (versions 1 and 2) and OpenStack's network_data.json. Bonds, bridges and VLANs are
 * rejected, because the machine would be unreachable without them; lesser parts are skipped with a notice. Pure.
 */
import { isNeighbour } from '../settings/rules.ts'
import {
  addCard,
  addGateway,
  addressOf,
  addRoute,
  type CloudNetworkResult,
  type Draft,
  type DraftCard,
  type Fields,
  isAbsent,
  NetworkFault,
  readNetworkWith,
  setAutomatic,
  setMtu,
  shown,
  withPrefix,
} from './cloud-cards.ts'

/** `value`: the parsed network-config. */
export function readNetworkConfig(value: unknown): CloudNetworkResult {
  return readNetworkWith((draft) => {
    const outer = fieldsOf(value)
    const config = outer['network'] === undefined ? outer : fieldsOf(outer['network'])
    if (config['config'] === 'disabled') {
      draft.notices.push('network configuration is disabled, so this file sets no addresses')
      return 'disabled'
    }
    if (Object.keys(config).length === 0) return 'disabled'
    if (String(config['version']) === '1') return versionOne(draft, objectsOf(config['config']))
    if (String(config['version']) === '2') return versionTwo(draft, config)
    throw new NetworkFault('expected version 1 or 2')
  })
}

/** `value`: the parsed network_data.json. */
export function readOpenStackNetwork(value: unknown): CloudNetworkResult {
  return readNetworkWith((draft) => {
    const { links, networks, services } = fieldsOf(value)
    const addServers = (list: unknown): void => {
      draft.dns.push(
        ...objectsOf(list)
          .filter(({ type }) => type === 'dns')
          .map(({ address }) => String(address)),
      )
    }
    addServers(services)
    const cards = new Map<unknown, DraftCard>()
    for (const link of objectsOf(links)) {
      const type = String(link['type'])
      if (type === 'bond' || type === 'vlan') throw new NetworkFault(`a link of type ${type} is not supported`)
      const card = addCard(draft, link['ethernet_mac_address'])
      setMtu(draft, card, link['mtu'])
      cards.set(link['id'], card)
    }
    for (const network of objectsOf(networks)) {
      const card = cards.get(network['link'])
      if (card === undefined) throw new NetworkFault(`network ${String(network['id'])} names a link that is not there`)
      const type = String(network['type'])
      const isAutomatic = /dhcp|slaac/.test(type)
      if (isAutomatic) setAutomatic(card, /6|slaac/.test(type) ? 6 : 4)
      else card.addresses.push(withPrefix(network['ip_address'], network['netmask']))
      // This file is generated, so a gateway outside its subnet is no typing error.
      addGateway(card, network['gateway'], undefined, !isAutomatic)
      addServers(network['services'])
      for (const route of objectsOf(network['routes'])) {
        addRoute(card, destinationOf(route), route['gateway'], route['metric'], !isAutomatic)
        addServers(route['services'])
      }
    }
  })
}

function versionOne(draft: Draft, entries: readonly Fields[]): void {
  for (const entry of entries) {
    const type = String(entry['type'])
    if (type === 'nameserver') {
      draft.dns.push(...textsOf(entry['address']))
      draft.search.push(...textsOf(entry['search']))
    } else if (type === 'physical') {
      const card = addCard(draft, entry['mac_address'])
      setMtu(draft, card, entry['mtu'])
      setAcceptRa(card, entry['accept-ra'])
      for (const subnet of objectsOf(entry['subnets'])) addSubnet(draft, card, subnet)
    } else if (type !== 'route' && type !== 'loopback') {
      throw new NetworkFault(`an entry of type ${type} is not supported`)
    }
  }
  // These routes name no interface: the one that reaches the router gets them.
  for (const route of entries.filter(({ type }) => type === 'route')) {
    const { gateway } = route
    const reaches = ({ addresses }: DraftCard): boolean =>
      !isAbsent(gateway) && isNeighbour(addresses, addressOf(gateway))
    const card = draft.cards.length === 1 ? draft.cards[0] : draft.cards.find(reaches)
    if (card !== undefined) addRoute(card, destinationOf(route), gateway, route['metric'])
    else draft.notices.push(`the route to ${destinationOf(route)} was skipped: its gateway is in no card's network`)
  }
}

function addSubnet(draft: Draft, card: DraftCard, subnet: Fields): void {
  const type = String(subnet['type'])
  if (/dhcp|slaac/.test(type)) setAutomatic(card, /6|slaac/.test(type) ? 6 : 4)
  else if (type === 'static' || type === 'static6') {
    card.addresses.push(withPrefix(subnet['address'], subnet['netmask'] ?? subnet['prefix']))
  } else if (type !== 'manual') throw new NetworkFault(`a subnet of type ${type} is not supported`)
  addGateway(card, subnet['gateway'], subnet['metric'])
  for (const route of objectsOf(subnet['routes'])) {
    addRoute(card, destinationOf(route), route['gateway'], route['metric'], isOn(route['onlink'], 'onlink'))
  }
  draft.dns.push(...textsOf(subnet['dns_nameservers']))
  draft.search.push(...textsOf(subnet['dns_search']))
}

/** Keys of an entry of `ethernets` that are used, or make no difference here. */
const ethernetKeys: ReadonlySet<string> = new Set([
  'match',
  'macaddress',
  'mtu',
  'dhcp4',
  'dhcp6',
  'accept-ra',
  'addresses',
  'gateway4',
  'gateway6',
  'routes',
  'nameservers',
  'set-name',
  'optional',
  'renderer',
])

function versionTwo(draft: Draft, config: Fields): void {
  for (const kind of ['bonds', 'bridges', 'vlans', 'wifis']) {
    if (Object.keys(fieldsOf(config[kind])).length > 0) throw new NetworkFault(`${kind} are not supported`)
  }
  for (const kind of ['tunnels', 'vrfs']) if (config[kind] !== undefined) draft.notices.push(`${kind} were skipped`)
  for (const [name, value] of Object.entries(fieldsOf(config['ethernets']))) {
    if (name === 'renderer' && typeof value === 'string') continue
    const entry = fieldsOf(value)
    const card = addCard(draft, fieldsOf(entry['match'])['macaddress'] ?? entry['macaddress'])
    setMtu(draft, card, entry['mtu'])
    setAcceptRa(card, entry['accept-ra'])
    if (isOn(entry['dhcp4'], 'dhcp4')) setAutomatic(card, 4)
    if (isOn(entry['dhcp6'], 'dhcp6')) setAutomatic(card, 6)
    // An address with a label or a lifetime is the key of an object.
    card.addresses.push(
      ...listOf(entry['addresses']).flatMap((address) =>
        typeof address === 'object' ? Object.keys(fieldsOf(address)) : [String(address)],
      ),
    )
    for (const key of ['gateway4', 'gateway6']) addGateway(card, entry[key])
    for (const route of objectsOf(entry['routes'])) {
      const { to, via, type = 'unicast', table = 254, metric } = route
      // There is only the main table (254), whose own default route comes first.
      const rank = Number(table) === 254 ? metric : Number.MAX_SAFE_INTEGER
      if (type === 'unicast') addRoute(card, String(to), via, rank, isOn(route['on-link'], 'on-link'))
      else draft.notices.push(`${name}: the ${String(type)} route to ${String(to)} was skipped`)
    }
    const servers = fieldsOf(entry['nameservers'])
    draft.dns.push(...textsOf(servers['addresses']))
    draft.search.push(...textsOf(servers['search']))
    const unused = Object.keys(entry).filter((key) => !ethernetKeys.has(key))
    if (unused.length > 0) draft.notices.push(`${name}: skipped ${unused.join(', ')}`)
  }
}

function destinationOf(route: Fields): string {
  return withPrefix(route['network'] ?? route['destination'], route['netmask'] ?? route['prefix'])
}

function setAcceptRa(card: DraftCard, value: unknown): void {
  if (!isAbsent(value)) card.fields['slaac'] = isOn(value, 'accept-ra')
}

/** YAML 1.1 has more words for it than 1.2. */
function isOn(value: unknown, name: string): boolean {
  if (value === undefined || value === null) return false
  const text = String(value).toLowerCase()
  if (/^(?:true|yes|y|on|1)$/.test(text)) return true
  if (/^(?:false|no|n|off|0)$/.test(text)) return false
  throw new NetworkFault(`${name}: expected true or false, found ${shown(value)}`)
}

function fieldsOf(value: unknown): Fields {
  if (value === undefined || value === null) return {}
  if (typeof value === 'object' && !Array.isArray(value)) return value as Fields
  throw new NetworkFault(`expected an object, found ${shown(value)}`)
}

/** A single text counts as a list of one. */
function listOf(value: unknown): readonly unknown[] {
  if (value === undefined || value === null) return []
  if (typeof value === 'string') return [value]
  if (!Array.isArray(value)) throw new NetworkFault(`expected a list, found ${shown(value)}`)
  return value
}

const objectsOf = (value: unknown): Fields[] => listOf(value).map(fieldsOf)
const textsOf = (value: unknown): string[] => listOf(value).map(String)
