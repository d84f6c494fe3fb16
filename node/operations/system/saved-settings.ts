/** The settings of appliances as the table `machines` stores them. `appliance-image/settings` defines the rest. */
import { type Static, Type } from 'typebox'
import { Check } from 'typebox/schema'
import { parseJson } from '../../base/json/parse.ts'
import type { ClusterState } from '../../state/machine/state.ts'

const Texts = Type.Array(Type.String())
const addressing = { addresses: Texts, dhcp: Type.Optional(Type.Boolean()) }

/** The fields that a node reads. It passes all others to the agent unchanged. */
const Settings = Type.Object({
  network: Type.Object({
    cards: Type.Array(
      Type.Object({ card: Type.Optional(Type.Integer()), mac: Type.Optional(Type.String()), ...addressing }),
    ),
    bonds: Type.Optional(
      Type.Array(Type.Object({ bond: Type.Integer(), cards: Type.Array(Type.Integer()), ...addressing })),
    ),
    vlans: Type.Optional(Type.Array(Type.Object({ parent: Type.String(), id: Type.Integer(), ...addressing }))),
  }),
  ssh: Type.Object({ enabled: Type.Boolean(), keys: Texts }),
  shell: Type.Object({ enabled: Type.Boolean() }),
  menu: Type.Object({ signIn: Type.Boolean() }),
})
export type ApplianceSettings = Static<typeof Settings>

const card = { name: Type.String(), mac: Type.String() }

const Report = Type.Object({
  /** Tells a machine from its replacement, which may have the same name and hardware. */
  installation: Type.String({ pattern: '^[0-9a-f]{8}$' }),
  settings: Settings,
  isOnTrial: Type.Boolean(),
  interfaces: Type.Array(Type.Object({ ...card, addresses: Texts })),
})
export type SettingsReport = Static<typeof Report>
export const isSettingsReport = (value: unknown): value is SettingsReport => Check(Report, value)

const Saved = Type.Object({
  clusterId: Type.String(),
  /** The address at which the cluster reached the machine. */
  address: Type.String(),
  atEpochMs: Type.Integer(),
  settings: Settings,
  cards: Type.Array(Type.Object(card)),
})
export type SavedSettings = Static<typeof Saved>

interface SavedMachine extends SavedSettings {
  /** The record's key: `MACHINE/INSTALLATION`. */
  readonly id: string
  readonly machine: string
  /** These are the last known settings of a machine that is in the cluster. */
  readonly inUse: boolean
}

export const machineOfKey = (key: string): string => key.split('/', 1)[0]!

/** The physical interfaces of a machine. */
export const cardsOf = ({ interfaces }: SettingsReport): SavedSettings['cards'] =>
  interfaces.filter(({ name }) => /^card\d+$/.test(name)).map(({ name, mac }) => ({ name, mac }))

/** All saved settings, newest first. */
export function savedMachines(state: ClusterState): SavedMachine[] {
  const members = new Set([...state.membership.voters, ...state.membership.learners].map(({ id }) => id))
  return [...state.records('machines').entries]
    .sort(([, a], [, b]) => b.version - a.version)
    .flatMap(([id, { value }]) => {
      const [saved, machine] = [parseJson(value), machineOfKey(id)]
      if (!Check(Saved, saved)) return []
      return { ...saved, id, machine, inUse: saved.clusterId === state.clusterId && members.delete(machine) }
    })
    .sort((a, b) => b.atEpochMs - a.atEpochMs)
}
