/** Decides whether this machine may return to the release in its other slot, and selects that slot. */
import { applianceMessages } from '../../messages/en/appliance.ts'
import { coded, type Message } from '../../messages/message.ts'
import type { RollbackView } from '../../node/operations/updates/agent.ts'
import { rollbackNetwork } from '../settings/rollback-network.ts'
import type { ClusterLink } from './cluster-link.ts'
import { reserveObstacle } from './log-reserve.ts'
import { readSlotRelease, type SlotRelease } from './other-slot.ts'
import type { Run } from './program.ts'
import { type Slots, slots } from './rauc.ts'
import { readRecord, type Release, undecidedRecord } from './record.ts'
import { Refusal } from './refusal.ts'
import type { MachineSettings } from './settings.ts'
import type { SigningKey } from './signing-key.ts'
import type { Updates } from './updates.ts'
import { matchesHashTree } from './verity.ts'
import { isDowngrade } from './version.ts'

/** The command levels of the first releases that enforce interface roles, and a key that was trusted at the menu. */
const rolesLevel = 7
const signingKeyLevel = 8

export interface RollbackOptions {
  /** `/data/appliance`. */
  readonly directory: string
  readonly release: Release
  readonly bootId: string
  readonly run: Run
  readonly isDataLost: boolean
  readonly updates: Updates
  readonly settings: MachineSettings
  readonly signingKey: SigningKey
  readonly cluster: ClusterLink
}

type Target = SlotRelease & { readonly commandLevel: number }

export class Rollback {
  readonly #options: RollbackOptions

  constructor(options: RollbackOptions) {
    this.#options = options
  }

  async view(found: Slots): Promise<RollbackView> {
    const target = await this.#target(found)
    if ('code' in target) return { target: null, ...coded('obstacle', target) }
    const { version, commandLevel } = target
    return { target: { version, commandLevel }, ...coded('obstacle', (await this.#obstacle(target)) ?? '') }
  }

  /** Also reads the whole slot. Rejects with a `Refusal`. */
  async check(version: string): Promise<void> {
    if (!(await matchesHashTree(this.#options.run, await this.#allowedTarget(version))))
      throw new Refusal('no-rollback', applianceMessages.slotDamaged({ version }))
  }

  /** Selects the other slot for the next boot, where it goes on trial. Rejects with a `Refusal`. */
  async select(version: string): Promise<void> {
    const { signingKey, updates } = this.#options
    await updates.selectOtherSlot(version, async () => {
      await this.#allowedTarget(version)
      // The other image may contain a key that has been replaced since.
      await signingKey.keep()
    })
  }

  async #allowedTarget(version: string): Promise<Target> {
    const target = await this.#target(await slots(this.#options.run))
    if ('code' in target) throw new Refusal('no-rollback', target)
    const obstacle =
      target.version === version
        ? await this.#obstacle(target)
        : applianceMessages.slotHasOther({ version: target.version, wanted: version })
    if (obstacle !== undefined) throw new Refusal('no-rollback', obstacle)
    return target
  }

  /** The complete, older release in the other slot, or why there is none. */
  async #target({ other, otherDevice, isOtherGood }: Slots): Promise<Target | Message> {
    const { directory, release } = this.#options
    if (other === '') return applianceMessages.slotsUnknown()
    const [found, record] = await Promise.all([readSlotRelease(otherDevice), readRecord(directory)])
    if (found === undefined) return applianceMessages.slotEmpty()
    const hasFailed = record?.slot === other && record.state === 'rolled-back' && record.wasWithdrawn !== true
    if (!isOtherGood || hasFailed) return applianceMessages.slotUnusable()
    const { version, commandLevel } = found
    if (!isDowngrade(version, release.version)) return applianceMessages.slotNotOlder({ version })
    return commandLevel === undefined ? applianceMessages.slotTooOld({ version }) : { ...found, commandLevel }
  }

  async #obstacle({ version, commandLevel }: Target): Promise<Message | undefined> {
    const { directory, isDataLost, settings, signingKey, cluster } = this.#options
    if (isDataLost) return applianceMessages.needsDataPartition()
    const undecided = await undecidedRecord(directory, this.#options)
    if (undecided !== undefined) return applianceMessages.onTrial({ version: undecided.version })
    const level = await cluster.commandLevel()
    if (level > commandLevel) return applianceMessages.dataTooNew({ version, level, supported: commandLevel })
    if (settings.trialRemainingMs !== null) return applianceMessages.networkOnTrial()
    const { network } = (await settings.view()).settings
    if (commandLevel < rolesLevel && JSON.stringify(network) !== JSON.stringify(rollbackNetwork(network)))
      return applianceMessages.settingsTooNew({ version })
    if (commandLevel < signingKeyLevel && (await signingKey.isReplaced()))
      return applianceMessages.keyTooNew({ version })
    return reserveObstacle(directory, version)
  }
}
