/** The network settings of an appliance, as the API and the console see them. docs/reference/seed.md describes the fields. */
import type { Coded } from '../../../messages/message.ts'
import type { InterfaceRole, ManagementService } from '../../config/values/appliance-network.ts'

export interface InterfaceAddressing {
  readonly role?: InterfaceRole
  readonly preferGateway?: boolean
  readonly dhcp?: boolean
  readonly addresses: readonly string[]
  readonly gateway?: string
  readonly gateway6?: string
  readonly slaac?: boolean
  readonly mtu?: number
  readonly routes: readonly { readonly to: string; readonly via: string }[]
  readonly onLinkRoutes?: readonly { readonly to: string; readonly via?: string }[]
}

export interface CardInterface extends InterfaceAddressing {
  readonly card?: number
  readonly mac?: string
}

export interface BondInterface extends InterfaceAddressing {
  readonly bond: number
  readonly cards: readonly number[]
  readonly mode: 'active-backup' | 'lacp'
}

export interface VlanInterface extends InterfaceAddressing {
  readonly parent: string
  readonly id: number
}

export interface MachineNetwork {
  readonly cards: readonly CardInterface[]
  readonly bonds?: readonly BondInterface[]
  readonly vlans?: readonly VlanInterface[]
  readonly allowedSources?: Readonly<Partial<Record<ManagementService, readonly string[]>>>
  readonly dns: readonly string[]
  readonly search: readonly string[]
}

/** The current kernel state of a network interface, bond or VLAN. */
export interface InterfaceState {
  readonly name: string
  readonly mac: string
  readonly hasLink: boolean
  /** The bond that it is a port of. */
  readonly bond?: string
  /** With prefix lengths; VIPs included, link-local addresses not. */
  readonly addresses: readonly string[]
}

export interface NetworkView {
  /** The node that runs on this machine. */
  readonly node: string
  /** The settings on trial if there are any, else the stored ones. */
  readonly network: MachineNetwork
  readonly interfaces: readonly InterfaceState[]
  /** Parts of the last change that could not be applied. */
  readonly problems: readonly string[]
  /** What to check before the settings on trial are confirmed. */
  readonly warnings?: readonly Coded<'text'>[]
  /** Time until the previous settings return; null if nothing is on trial. */
  readonly trialRemainingMs: number | null
}

/** The settings of an interface; undefined if it has none. */
export const settingsOfInterface = (
  { cards = [], bonds = [], vlans = [] }: Partial<MachineNetwork>,
  { name, mac }: InterfaceState,
): InterfaceAddressing | undefined =>
  bonds.find(({ bond }) => name === `bond${bond}`) ??
  vlans.find(({ parent, id }) => name === `${parent}.${id}`) ??
  cards.find((one) => name === `card${one.card}` || one.mac?.toLowerCase().replaceAll('-', ':') === mac)
