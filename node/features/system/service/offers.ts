/** The saved settings that a machine can take over. */
import type { Peer } from '../../../../consensus/core/types.ts'
import { applianceMessages } from '../../../../messages/en/appliance.ts'
import { coded } from '../../../../messages/message.ts'
import {
  savedMachines,
  type ApplianceSettings,
  type SettingsReport,
} from '../../../operations/system/saved-settings.ts'
import type { SavedView, SettingsRestore, SettingsRestoreView } from '../../../operations/system/schemas.ts'
import type { ClusterState } from '../../../state/machine/state.ts'
import { hostOf } from './collector.ts'
import { addressesOf } from './interfaces.ts'
import { planReplacement } from './replacement.ts'
import { restoreMessages } from '../../../../messages/en/restore.ts'

/** All saved settings but the machine's own, newest first. */
export function offersFor(name: string, state: ClusterState): SavedView[] {
  return savedMachines(state)
    .filter(({ machine, inUse }) => !inUse || machine !== name)
    .map(({ id, machine, atEpochMs, inUse, settings }) => ({
      id,
      machine,
      atEpochMs,
      inUse,
      addresses: addressesOf(settings.network),
    }))
}

/** Undefined if `from` names no saved settings. */
export function planOffer(
  target: Peer,
  report: SettingsReport,
  { from = target.id, cards }: SettingsRestore,
  state: ClusterState,
): (SettingsRestoreView & { readonly settings: ApplianceSettings }) | undefined {
  const all = savedMachines(state).filter(({ id }) => id !== `${target.id}/${report.installation}`)
  const isOfOther = ({ inUse, machine }: Pick<SavedView, 'inUse' | 'machine'>): boolean =>
    inUse && machine !== target.id
  const named = all.filter(({ id, machine }) => id === from || machine === from)
  const saved = named.find((one) => !isOfOther(one)) ?? named[0]
  if (saved === undefined) return undefined
  const peers = [...state.membership.voters, ...state.membership.learners].filter(({ id }) => id !== target.id)
  const others = new Map(peers.map((peer) => [hostOf(peer), peer.id]))
  for (const { machine, settings } of all.filter(isOfOther))
    for (const address of addressesOf(settings.network)) others.set(address, machine)
  const { notes, obstacles, ...plan } = planReplacement(saved, { ...report, address: hostOf(target), others }, cards)
  if (state.isPassive) obstacles.push(restoreMessages.passiveSettings())
  if (report.isOnTrial) obstacles.push(applianceMessages.networkOnTrial())
  return {
    ...plan,
    from: saved.id,
    notes: notes.map((note) => coded('text', note)),
    obstacles: obstacles.map((obstacle) => coded('text', obstacle)),
  }
}
