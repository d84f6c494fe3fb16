/**
 * The health gate. A new release is on trial at its first boot: it stays if the machine is healthy, else the machine
 * reboots into the old one. A release that never gets this far uses up its tries in GRUB. One that was good before is
 * accepted at once, so that a cluster outage does not make machines switch releases.
 *
 * GRUB also counts power cuts, so a proven release gets its tries back, but only once. Without the data partition,
 * nothing is marked good. Either case reboots at most once, because it is first recorded in GRUB's state.
 */
import { textOf, type Message } from '../../messages/message.ts'
import { applianceMessages } from '../../messages/en/appliance.ts'
import type { UpdateRecord } from '../../node/operations/updates/agent.ts'
import { isRunning, isSettled, reasonOf, withReason, type Running } from '../agent/record.ts'
import { type BootMemory, otherSlot, type SlotName } from './boot-memory.ts'

export interface GateOptions extends Running {
  readonly record: UpdateRecord | undefined
  /** `/data` is memory: the data partition could not be mounted. */
  readonly isDataLost: boolean
  /** The version in the other slot; empty if unknown. */
  readonly otherVersion: string
  /** GRUB's state at this boot; undefined if it is unreadable. */
  readonly bootMemory: BootMemory | undefined
  /** Writes GRUB's state. Resolves with an error text, or ''. */
  readonly remember: (values: Readonly<Record<string, string>>) => Promise<string>
  /** How long a new release has to become healthy. */
  readonly limitMs: number
  /** Why the machine is not healthy yet; empty if it is. */
  readonly obstacle: () => Promise<Message | string>
  /** Stores the record. Resolves with an error text, or ''. */
  readonly write: (record: UpdateRecord) => Promise<string>
  /** Makes GRUB boot this slot; with `stay`, never the other one. Both resolve with an error text, or ''. */
  readonly markGood: () => Promise<string>
  readonly stay: () => Promise<string>
  /** Selects the other slot for the next boot. Resolves with an error text, or ''. */
  readonly leave: () => Promise<string>
  readonly restart: () => Promise<void>
  readonly now: () => number
  /** Monotonic milliseconds. */
  readonly clock: () => number
  readonly sleep: (ms: number) => Promise<unknown>
  readonly log: (text: string) => void
  /** Logs a failure. */
  readonly warn: (text: string) => void
}

const lookEveryMs = 2000
/** How long the node must stay healthy, since it may fail just after starting. */
const steadyMs = 10_000

export type GateResult = 'good' | 'rolled-back' | 'unfit'

/** How long to wait for a full disk. systemd stops this program after an hour. */
const writableMs = 45 * 60_000

/** Waits if the data partition is full: no other update can begin until this one's outcome is recorded. */
async function decide({ write, clock, sleep, warn }: GateOptions, record: UpdateRecord): Promise<void> {
  for (let sinceMs: number | undefined; ; await sleep(lookEveryMs)) {
    const fault = await write(record)
    if (fault === '') return
    sinceMs ??= clock()
    if (clock() - sinceMs > writableMs) return warn(`the outcome of the update could not be recorded: ${fault}`)
  }
}

export async function passGate(options: GateOptions): Promise<GateResult> {
  const { record, version, warn, now } = options
  if (options.isDataLost) return withoutData(options)
  if (record === undefined || isSettled(record, options)) return settled(options)
  const isNew = isRunning(record, options)
  // The old slot was selected, so GRUB has returned to this one only because the old one does not boot.
  if (isNew && record.state === 'unfit') {
    warn(`release ${record.version} failed its trial, but stays because ${record.from} does not start`)
    await marked(options, true)
    await decide(
      options,
      withReason(
        { ...record, state: 'good', atEpochMs: now() },
        applianceMessages.previousDidNotStart({ version: record.from }),
      ),
    )
    return 'good'
  }
  if (!isNew) {
    const reason =
      record.state === 'unfit'
        ? reasonOf(record)
        : record.state === 'on-trial'
          ? record.reason === ''
            ? applianceMessages.stoppedOnTrial()
            : applianceMessages.stoppedOnTrialWaiting({ reason: reasonOf(record) })
          : leftByItself(options)
            ? applianceMessages.dataUnreadable()
            : applianceMessages.didNotStart()
    warn(`release ${record.version} was given up: ${textOf(reason)}. ${version} runs again.`)
    const fault = await options.stay()
    if (fault !== '') warn(`this slot could not be selected in GRUB: ${fault}`)
    await decide(options, withReason({ ...record, state: 'rolled-back', atEpochMs: now() }, reason))
    return 'rolled-back'
  }
  return trial(options, record)
}

/** The other release ended its only boot without seeing the record; otherwise GRUB would have used up its tries. */
function leftByItself({ bootMemory, slot }: GateOptions): boolean {
  const other = otherSlot(slot as SlotName)
  return (
    bootMemory !== undefined &&
    bootMemory.first === slot &&
    bootMemory.usable.includes(other) &&
    !bootMemory.exhausted.includes(other)
  )
}

/** An unproven release may be the cause. If the other cannot read the data either, the disk is: then stay up. */
async function withoutData({ slot, bootMemory, remember, restart, warn }: GateOptions): Promise<GateResult> {
  const other = otherSlot(slot as SlotName)
  warn('the data partition cannot be read: this release is not marked good')
  if (slot === '' || bootMemory === undefined || bootMemory.proven === slot || !bootMemory.usable.includes(other))
    return 'unfit'
  const fault = await remember({ ORDER: `${other} ${slot}`, [`${other}_TRY`]: '0', PROVEN: other })
  if (fault === '') {
    warn('The machine restarts with the release in the other slot, which may be able to read it.')
    await restart()
  } else warn(`the other slot could not be selected in GRUB: ${fault}`)
  return 'unfit'
}

async function settled(options: GateOptions): Promise<GateResult> {
  const { record, slot, version, otherVersion, bootId, bootMemory, remember, restart, stay, now, warn } = options
  const first = bootMemory?.first ?? ''
  if (slot !== '' && first !== slot && bootMemory?.exhausted.includes(first) === true) {
    const given =
      record?.slot === first ? record : { version: otherVersion, from: version, slot: first, bootId, before: null }
    if (bootMemory.proven === first) {
      const fault = await remember({ [`${first}_TRY`]: '0', [`${slot}_TRY`]: '0', PROVEN: slot })
      if (fault === '') {
        warn(
          `Three boots of release ${given.version} ended early. Power cuts may be the cause, so the machine restarts and tries it once more.`,
        )
        await restart()
        return 'unfit'
      }
      warn(`the other slot could not be selected in GRUB: ${fault}`)
    } else {
      const reason = applianceMessages.noLongerStarts()
      warn(`release ${given.version} was given up: ${textOf(reason)}. ${version} runs again.`)
      const fault = await stay()
      if (fault !== '') warn(`this slot could not be selected in GRUB: ${fault}`)
      // A release that was already rolled back keeps its original reason.
      if (given !== record || record.state === 'good')
        await decide(
          options,
          withReason({ ...given, from: version, state: 'rolled-back', hadProved: true, atEpochMs: now() }, reason),
        )
      return 'rolled-back'
    }
  }
  // Do not reboot a serving machine just because RAUC does not respond.
  await marked(options).catch((error: Error) => warn(error.message))
  return 'good'
}

async function trial(options: GateOptions, record: UpdateRecord): Promise<GateResult> {
  const { limitMs, clock, sleep, log, warn, write, now } = options
  const startedMs = clock()
  let fitSinceMs: number | undefined
  let told: string | undefined
  log(`release ${record.version} is on trial: it has ${Math.round(limitMs / 60_000)} min to become healthy`)
  for (;;) {
    const obstacle = await options.obstacle()
    const reason = textOf(obstacle)
    if (reason !== told) {
      told = reason
      if (reason !== '') log(`waiting: ${reason}`)
      await write(withReason({ ...record, state: 'on-trial', atEpochMs: now() }, obstacle))
    }
    fitSinceMs = reason === '' ? (fitSinceMs ?? clock()) : undefined
    if (fitSinceMs !== undefined && clock() - fitSinceMs >= steadyMs) {
      await marked(options)
      await decide(options, withReason({ ...record, state: 'good', atEpochMs: now() }, ''))
      log(`release ${record.version} is good`)
      return 'good'
    }
    if (reason !== '' && clock() - startedMs > limitMs) {
      const why = applianceMessages.notHealthyInTime({ minutes: Math.round(limitMs / 60_000), reason: obstacle })
      warn(`release ${record.version} is given up: ${why.text}. The machine restarts with ${record.from}.`)
      const fault = await options.leave()
      // On failure, this release goes on trial again at each boot until GRUB's tries are used up.
      if (fault !== '') warn(`the other slot could not be selected in GRUB: ${fault}`)
      await write(withReason({ ...record, state: fault === '' ? 'unfit' : 'on-trial', atEpochMs: now() }, why))
      await options.restart()
      return 'unfit'
    }
    await sleep(lookEveryMs)
  }
}

/** Retries, because otherwise the other slot boots next. `isFirst`: also puts this slot first in GRUB's order. */
async function marked(
  { markGood, slot, bootMemory, remember, sleep, warn }: GateOptions,
  isFirst = bootMemory?.first === slot,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const fault = await markGood()
    if (fault === '') {
      if (slot === '' || !isFirst || (bootMemory?.first === slot && bootMemory.proven === slot)) return
      const forgotten = await remember({ ORDER: `${slot} ${otherSlot(slot as SlotName)}`, PROVEN: slot })
      if (forgotten !== '') warn(`GRUB's environment cannot be written: ${forgotten}`)
      return
    }
    warn(`this release could not be marked good: ${fault}`)
    if (attempt === 10) throw new Error(`this release could not be marked good: ${fault}`)
    await sleep(lookEveryMs)
  }
}
