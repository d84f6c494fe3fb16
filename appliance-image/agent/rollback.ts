/** Decides whether this machine may return to the release in its other slot, and selects that slot. */
import { applianceMessages } from '../../messages/en/appliance.ts'
import { coded, type Message } from '../../messages/message.ts'
import type { RollbackView } from '../../node/operations/updates/agent.ts'
import { oldestPeer } from '../../node/state/level.ts'
import type { ClusterLink } from './cluster-link.ts'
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

  async #allowedTarget(version: string): Promise<SlotRelease> {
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
  async #target({ other, otherDevice, isOtherGood }: Slots): Promise<SlotRelease | Message> {
    const { directory, release } = this.#options
    if (other === '') return applianceMessages.slotsUnknown()
    const [found, record] = await Promise.all([readSlotRelease(otherDevice), readRecord(directory)])
    if (found === undefined) return applianceMessages.slotEmpty()
    const hasFailed = record?.slot === other && record.state === 'rolled-back' && record.wasWithdrawn !== true
    if (!isOtherGood || hasFailed) return applianceMessages.slotUnusable()
    const { version } = found
    if (!isDowngrade(version, release.version)) return applianceMessages.slotNotOlder({ version })
    const oldest = oldestPeer.product
    return isDowngrade(version, oldest) ? applianceMessages.releaseTooOld({ version, oldest }) : found
  }

  async #obstacle({ version, commandLevel }: SlotRelease): Promise<Message | undefined> {
    const { directory, isDataLost, settings, cluster } = this.#options
    if (isDataLost) return applianceMessages.needsDataPartition()
    const undecided = await undecidedRecord(directory, this.#options)
    if (undecided !== undefined) return applianceMessages.onTrial({ version: undecided.version })
    const level = await cluster.commandLevel()
    if (level > commandLevel) return applianceMessages.dataTooNew({ version, level, supported: commandLevel })
    return settings.trialRemainingMs === null ? undefined : applianceMessages.networkOnTrial()
  }
}
