/** Moves saved network settings to the interfaces of another machine. Pure. */
import { systemMessages } from '../../../../messages/en/system.ts'
import type { Message } from '../../../../messages/message.ts'
import type { ApplianceSettings, SavedSettings } from '../../../operations/system/saved-settings.ts'
import type { SettingsRestore, SettingsRestoreView } from '../../../operations/system/schemas.ts'

export type Network = ApplianceSettings['network']
type Cards = SavedSettings['cards']
type Assignments = SettingsRestoreView['cards']
type Addressing = Pick<Network['cards'][number], 'addresses' | 'dhcp'>

/** The target of an interface whose settings are dropped. */
export const none = 'none'

/** A card that is selected by a MAC address which the machine lacks goes by that address. */
function nameOf({ card, mac = '' }: Network['cards'][number], cards: Cards): string {
  const address = mac.toLowerCase().replaceAll('-', ':')
  return card === undefined ? (cards.find((one) => one.mac === address)?.name ?? address) : `card${card}`
}

/** Cards, bonds and VLANs by name. With none configured, the first card uses DHCP. */
export function interfacesOf({ cards, bonds = [], vlans = [] }: Network, present: Cards): Map<string, Addressing> {
  const all = new Map<string, Addressing>([
    ...cards.map((card) => [nameOf(card, present), card] as const),
    ...bonds.map((bond) => [`bond${bond.bond}`, bond] as const),
    ...vlans.map((vlan) => [`${vlan.parent}.${vlan.id}`, vlan] as const),
  ])
  return all.size > 0 ? all : all.set('card1', { dhcp: true, addresses: [] })
}

/** The fixed addresses, without their prefix lengths. */
export const addressesOf = ({ cards, bonds = [], vlans = [] }: Network): string[] =>
  [...cards, ...bonds, ...vlans].flatMap(({ addresses }) => addresses.map((address) => address.split('/')[0]!))

/** Gives each saved card a present one: as chosen, else by MAC address, else by name. */
export function assignCards(
  saved: SavedSettings,
  present: Cards,
  chosen: SettingsRestore['cards'] = [],
): { readonly cards: Assignments; readonly obstacles: Message[] } {
  const { cards: own, bonds = [], vlans = [] } = saved.settings.network
  const used = new Set([
    ...own.map((card) => nameOf(card, saved.cards)),
    ...bonds.flatMap((bond) => bond.cards.map((number) => `card${number}`)),
    ...vlans.map(({ parent }) => parent).filter((name) => name.startsWith('card')),
  ])
  const cards = [...used]
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .map((from) => {
      const mac = saved.cards.find(({ name }) => name === from)?.mac ?? ''
      const to =
        chosen.findLast((one) => one.from === from)?.to ?? present.find((one) => one.mac === (mac || from))?.name
      return { from, mac, to: to ?? from }
    })
  const names = [...present.map(({ name }) => name), none]
  const obstacles = [
    ...chosen
      .filter(({ from }) => !used.has(from))
      .map(({ from }) => systemMessages.unusedCard({ name: from, names: [...used] })),
    ...cards
      .filter(({ to }) => !names.includes(to))
      .map(({ from, to }) => systemMessages.missingCard({ from, to, names })),
    ...[...Map.groupBy(cards, ({ to }) => to)]
      .filter(([to, sharing]) => to !== none && sharing.length > 1)
      .map(([to, sharing]) => systemMessages.sharedCard({ to, names: sharing.map(({ from }) => from) })),
  ]
  return { cards, obstacles }
}

/** A copy of the saved network on the assigned cards. A bond without ports is dropped, as is a VLAN without a parent. */
export function movedNetwork(saved: SavedSettings, assignments: Assignments): Network {
  const { cards, bonds = [], vlans = [], ...rest } = structuredClone(saved.settings.network)
  const targets = (name: string): string[] =>
    assignments.filter(({ from, to }) => from === name && to !== none).map(({ to }) => to)
  const numbers = (name: string): number[] => targets(name).map((to) => Number(to.slice('card'.length)))
  const movedCards = cards.flatMap((entry) => {
    const { mac: _mac, ...settings } = entry
    return numbers(nameOf(entry, saved.cards)).map((card) => ({ ...settings, card }))
  })
  const movedBonds = bonds
    .map((bond) => ({ ...bond, cards: bond.cards.flatMap((number) => numbers(`card${number}`)) }))
    .filter((bond) => bond.cards.length > 0)
  const movedVlans = vlans.flatMap((vlan) =>
    movedBonds.some(({ bond }) => `bond${bond}` === vlan.parent)
      ? vlan
      : targets(vlan.parent).map((parent) => ({ ...vlan, parent })),
  )
  return {
    ...rest,
    cards: movedCards,
    ...(movedBonds.length > 0 && { bonds: movedBonds }),
    ...(movedVlans.length > 0 && { vlans: movedVlans }),
  }
}
