/** Adapts saved settings to the machine that replaces their owner, without cutting it off from the cluster. */
import { systemMessages } from '../../../../messages/en/system.ts'
import type { Message } from '../../../../messages/message.ts'
import { addressBytes, contains, maskAt } from '../../../config/values/cidr.ts'
import { same } from '../../../config/values/same.ts'
import {
  cardsOf,
  type ApplianceSettings,
  type SavedSettings,
  type SettingsReport,
} from '../../../operations/system/saved-settings.ts'
import type { SettingsRestore, SettingsRestoreView } from '../../../operations/system/schemas.ts'
import { addressesOf, assignCards, interfacesOf, movedNetwork, none, type Network } from './interfaces.ts'

interface Replacement extends SettingsReport {
  /** The address at which the cluster reaches it. */
  readonly address: string
  /** The other machines of the cluster, by each of their addresses. */
  readonly others: ReadonlyMap<string, string>
}

interface Remarks {
  readonly notes: Message[]
  readonly obstacles: Message[]
}

type Plan = Remarks &
  Pick<SettingsRestoreView, 'cards' | 'presentCards' | 'changes'> & { readonly settings: ApplianceSettings }

/** The plan's settings may be applied only if it has no obstacles. */
export function planReplacement(saved: SavedSettings, machine: Replacement, chosen: SettingsRestore['cards']): Plan {
  const presentCards = cardsOf(machine)
  const { cards, obstacles } = assignCards(saved, presentCards, chosen)
  if (obstacles.length > 0)
    return { cards, presentCards, obstacles, notes: [], changes: [], settings: machine.settings }
  const notes = cards
    .filter(({ from, to }) => from !== to)
    .map(({ from, to }) =>
      to === none ? systemMessages.droppedCard({ from }) : systemMessages.renamedCard({ from, to }),
    )
  const network = movedNetwork(saved, cards)
  keepClusterAddress(network, saved.address, machine, { notes, obstacles })
  for (const address of addressesOf(network)) {
    const name = machine.others.get(address)
    if (name !== undefined) obstacles.push(systemMessages.addressInUse({ address, name }))
  }
  // The agent does not let a node change these. Present keys stay, so that their owners are not locked out.
  const { ssh, shell, menu } = machine.settings
  const keys = [...new Set([...saved.settings.ssh.keys, ...ssh.keys])]
  const settings = { ...machine.settings, ...saved.settings, network, ssh: { ...ssh, keys }, shell, menu }
  const names = changesOf(settings, saved.settings, presentCards)
    .map(({ field }) => field)
    .filter((field) => /^(ssh\.enabled|shell\.|menu\.)/.test(field))
  if (names.length > 0) notes.push(systemMessages.localOnly({ names }))
  return {
    cards,
    presentCards,
    obstacles,
    notes,
    settings,
    changes: changesOf(machine.settings, settings, presentCards),
  }
}

/** Puts the machine's fixed cluster address in place of the saved one, if both are in the same subnet. */
function keepClusterAddress(
  network: Network,
  saved: string,
  machine: Replacement,
  { notes, obstacles }: Remarks,
): void {
  const { address } = machine
  const carrier = machine.interfaces.find(({ addresses }) => addresses.some((one) => one.startsWith(`${address}/`)))
  if (carrier === undefined || addressesOf(network).includes(address)) return
  const interfaces = interfacesOf(network, [])
  const isFixed = addressesOf(machine.settings.network).includes(address)
  if (!isFixed && interfaces.get(carrier.name)?.dhcp === true) return
  for (const { addresses } of isFixed ? interfaces.values() : []) {
    const at = addresses.findIndex((one) => one.startsWith(`${saved}/`) && isInSubnet(address, one))
    if (at < 0) continue
    addresses[at] = address + addresses[at]!.slice(saved.length)
    return void notes.push(systemMessages.addressKept({ address, saved }))
  }
  obstacles.push(systemMessages.addressLost({ address, saved }))
}

function isInSubnet(address: string, prefixed: string): boolean {
  const [host = '', length] = prefixed.split('/')
  const bits = Number(length)
  const bytes = (addressBytes(host) ?? []).map((byte, at) => byte & maskAt(at, bits))
  return contains({ bytes, bits }, addressBytes(address) ?? [])
}

function changesOf(
  before: ApplianceSettings,
  after: ApplianceSettings,
  cards: SavedSettings['cards'],
): Plan['changes'] {
  const [old, next] = [fieldsOf(before, cards), fieldsOf(after, cards)]
  return [...new Set([...next.keys(), ...old.keys()])]
    .map((field) => ({ field, before: old.get(field) ?? [], after: next.get(field) ?? [] }))
    .filter((change) => !same(change.before, change.after))
}

/** The values by dotted path, such as `bond1.20.addresses`. */
function fieldsOf({ network, ...others }: ApplianceSettings, cards: SavedSettings['cards']): Map<string, string[]> {
  const { cards: _cards, bonds: _bonds, vlans: _vlans, ...shared } = network
  const fields = flatten({ ...Object.fromEntries(interfacesOf(network, cards)), ...shared, ...others }, '')
  // The name of an interface already shows these.
  return new Map(fields.filter(([field]) => !/\.(card|mac|bond|parent|id)$/.test(field)))
}

function flatten(group: object, prefix: string): [string, string[]][] {
  const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null
  const textOf = (item: unknown): string => (isObject(item) ? Object.values(item).join(' via ') : String(item))
  return Object.entries(group).flatMap(([key, value]): [string, string[]][] =>
    isObject(value) && !Array.isArray(value)
      ? flatten(value, `${prefix}${key}.`)
      : [[prefix + key, [value].flat().map(textOf)]],
  )
}
