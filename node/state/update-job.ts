/**
 * The replicated state of a rolling update. The log order ensures that only one update runs at a time, and that only
 * one machine installs it at once. Each machine updates itself (`node/operations/updates`) and reports its progress here.
 */
import { storedAt } from './audit-content.ts'
import { auditMessages } from '../../messages/en/audit.ts'
import { coded, type Coded, textOf, type Message } from '../../messages/message.ts'
import { Fields } from './codec/fields.ts'
import type { Actor, Command, OutcomeCode } from './types.ts'

/**
 * A machine's steps. `waiting`: not started. `fetching`: downloads the release from another machine. `ready`: could
 * install it. Its turn consists of `leaving` (hands over its VIPs), `installing`, and `restarting` (until the new
 * release is healthy). `done`, `failed` and `rolled-back` are final.
 */
export const updateSteps = [
  'waiting',
  'fetching',
  'ready',
  'leaving',
  'installing',
  'restarting',
  'done',
  'failed',
  'rolled-back',
] as const
export type UpdateStep = (typeof updateSteps)[number]

/** The steps during which a machine is out of service for its update. Only one machine at a time may be in them. */
const turnSteps: ReadonlySet<UpdateStep> = new Set(['leaving', 'installing', 'restarting'])
const endSteps: ReadonlySet<UpdateStep> = new Set(['done', 'failed', 'rolled-back'])

export interface UpdateMachine {
  readonly id: string
  readonly role: 'node' | 'witness'
  /** The machine's version when the update began. */
  readonly version: string
  readonly step: UpdateStep
  /** The progress of the current step, 0 to 100. */
  readonly percent: number
  /** What the machine is waiting for, or why it ended; may be empty. */
  readonly text: string
  /** `text` as a translatable message. Stored only from cluster command level 5. */
  readonly textCoded?: Message
  /** The time of the last report, by the machine's clock. */
  readonly atEpochMs: number
}

export interface UpdateJob {
  readonly id: string
  readonly version: string
  /** The hash of the release bundle, hex. */
  readonly sha256: string
  readonly bytes: number
  readonly allowDowngrade: boolean
  /** Allows the VIPs to be unavailable while a machine restarts. */
  readonly allowInterruption: boolean
  readonly actor: Actor
  readonly atEpochMs: number
  /** `stopped`: a machine failed or rolled back. `cancelled`: a user cancelled the update. */
  readonly state: 'running' | 'done' | 'stopped' | 'cancelled'
  /** Why it was stopped, or who cancelled it; may be empty. */
  readonly reason: string
  readonly endedEpochMs: number
  readonly machines: readonly UpdateMachine[]
}

export type UpdateCommand = Extract<Command, { kind: 'update-start' | 'update-step' | 'update-cancel' }>

/**
 * A rollback is an update without a bundle. It has no field of its own, because a machine finishes its turn on the
 * older release, which must be able to read the job and keep it in its snapshots.
 */
export const rollbackFields = { sha256: '0'.repeat(64), bytes: 0, allowDowngrade: true } as const
export const isRollback = ({ sha256 }: UpdateJob): boolean => sha256 === rollbackFields.sha256

export const hasTurn = ({ step }: UpdateMachine): boolean => turnSteps.has(step)
export const isAtEnd = ({ step }: UpdateMachine): boolean => endSteps.has(step)

interface Verdict {
  readonly code: OutcomeCode
  readonly detail: string
  readonly job?: UpdateJob
  readonly audit?: { readonly action: string } & Coded<'detail'>
}

export function applyUpdateCommand(job: UpdateJob | undefined, command: UpdateCommand): Verdict {
  switch (command.kind) {
    case 'update-start':
      return start(job, command)
    case 'update-step':
      return step(job, command)
    case 'update-cancel': {
      if (job === undefined || job.id !== command.updateId || job.state !== 'running')
        return { code: 'not-found', detail: 'no update is under way' }
      const reason = `cancelled by ${command.actor.name}`
      return {
        code: 'ok',
        detail: '',
        job: { ...job, state: 'cancelled', reason, endedEpochMs: command.atEpochMs },
        audit: { action: 'update.cancel', ...coded('detail', auditMessages.updateTo({ version: job.version })) },
      }
    }
  }
}

function start(job: UpdateJob | undefined, command: Extract<UpdateCommand, { kind: 'update-start' }>): Verdict {
  if (job?.state === 'running')
    return { code: 'invalid', detail: `${job.actor.name} has started an update to ${job.version}, and it is under way` }
  // Refuse while a machine that is still in the cluster is installing a cancelled or stopped update.
  const busy = job?.machines.find((machine) => hasTurn(machine) && command.machines.some(({ id }) => id === machine.id))
  if (busy !== undefined) return { code: 'invalid', detail: `${busy.id} still has to end its turn of the last update` }
  const {
    updateId: id,
    version,
    sha256,
    bytes,
    allowDowngrade,
    allowInterruption,
    machines,
    actor,
    atEpochMs,
  } = command
  if (machines.length === 0) return { code: 'invalid', detail: 'there is no machine to update' }
  const next: UpdateJob = {
    id,
    version,
    sha256,
    bytes,
    allowDowngrade,
    allowInterruption,
    actor,
    atEpochMs,
    state: 'running',
    reason: '',
    endedEpochMs: 0,
    machines: machines.map((machine) => ({ ...machine, step: 'waiting', percent: 0, text: '', atEpochMs })),
  }
  return {
    code: 'ok',
    detail: '',
    job: next,
    audit: {
      action: 'update.start',
      ...coded(
        'detail',
        auditMessages.updateStarted({ version, machines: machines.map((machine) => machine.id), sha256 }),
      ),
    },
  }
}

function step(job: UpdateJob | undefined, command: Extract<UpdateCommand, { kind: 'update-step' }>): Verdict {
  const { updateId, machine: id, step: next, percent, atEpochMs } = command
  const machine = job?.machines.find((one) => one.id === id)
  if (job === undefined || job.id !== updateId || machine === undefined)
    return { code: 'not-found', detail: 'there is no such update any more' }
  if (isAtEnd(machine)) return { code: 'invalid', detail: `${id} has come to its end already: ${machine.step}` }
  const isTurn = turnSteps.has(next)
  // After the update has ended, a machine may finish an installation in progress, but none may begin one.
  if (job.state !== 'running' && !hasTurn(machine)) return { code: 'invalid', detail: 'the update is over' }
  const other = job.machines.find((one) => one.id !== id && hasTurn(one))
  if (isTurn && !hasTurn(machine) && other !== undefined) return { code: 'invalid', detail: `${other.id} has its turn` }
  if (isTurn && machine.step !== 'ready' && !hasTurn(machine)) return { code: 'invalid', detail: `${id} is not ready` }
  const message = storedAt(command, 'text')
  const { textCoded: _, ...unchanged } = machine
  const reported = { ...unchanged, step: next, percent, ...coded('text', message), atEpochMs }
  const machines = job.machines.map((one) => (one.id === id ? reported : one))
  const moved = { ...job, machines }
  const name = next === machine.step ? undefined : auditedSteps[next]
  const audit =
    name === undefined ? undefined : { action: 'update.step', ...coded('detail', stepDetail(id, name, message)) }
  return {
    code: 'ok',
    detail: '',
    job: job.state === 'running' ? withFinalState(moved, atEpochMs) : moved,
    ...(audit === undefined ? {} : { audit }),
  }
}

const auditedSteps: Partial<Record<UpdateStep, Message>> = {
  leaving: auditMessages.stepLeaving(),
  installing: auditMessages.stepInstalling(),
  restarting: auditMessages.stepRestarting(),
  done: auditMessages.stepDone(),
  failed: auditMessages.stepFailed(),
  'rolled-back': auditMessages.stepRolledBack(),
}

function stepDetail(machine: string, name: Message, text: Message | string): Message {
  return textOf(text) === ''
    ? auditMessages.updateStep({ machine, step: name })
    : auditMessages.updateStepWithText({ machine, step: name, text })
}

/** Ends the update when all machines are done, or when one fails. The others then keep their current version. */
function withFinalState(job: UpdateJob, atEpochMs: number): UpdateJob {
  const failed = job.machines.find(({ step: at }) => at === 'failed' || at === 'rolled-back')
  if (failed !== undefined) {
    const what = failed.step === 'failed' ? 'could not take the release' : 'went back to its old release'
    return { ...job, state: 'stopped', reason: `${failed.id} ${what}: ${failed.text}`, endedEpochMs: atEpochMs }
  }
  return job.machines.every(({ step: at }) => at === 'done') ? { ...job, state: 'done', endedEpochMs: atEpochMs } : job
}

// Decoding of commands and snapshots

const maxMachines = 1000

export const readUpdateId = (fields: Fields): string => fields.text('updateId', 64, 1)

function readMachine(value: unknown): Pick<UpdateMachine, 'id' | 'role' | 'version'> {
  const fields = new Fields(value, 'machine')
  return {
    id: fields.text('id', 63, 1),
    role: fields.choice('role', ['node', 'witness']),
    version: fields.text('version', 128),
  }
}

function readRelease(fields: Fields) {
  return {
    version: fields.text('version', 128, 1),
    sha256: fields.text('sha256', 64, 64),
    bytes: fields.number('bytes'),
    allowDowngrade: fields.flag('allowDowngrade'),
    allowInterruption: fields.flag('allowInterruption'),
  }
}

export const readUpdateStart = (fields: Fields) => ({
  updateId: readUpdateId(fields),
  ...readRelease(fields),
  machines: fields.list('machines', maxMachines).map(readMachine),
})

const readStep = (fields: Fields) => ({
  step: fields.choice('step', updateSteps),
  percent: Math.min(fields.number('percent'), 100),
  text: fields.prose('text'),
  ...fields.message('textCoded'),
})

export const readUpdateStep = (fields: Fields) => ({
  updateId: readUpdateId(fields),
  machine: fields.text('machine', 63, 1),
  ...readStep(fields),
})

/** Reads an update from a snapshot. Throws `FormatError`. */
export function readUpdateJob(fields: Fields, readActor: (fields: Fields) => Actor): UpdateJob {
  return {
    id: fields.text('id', 64, 1),
    ...readRelease(fields),
    actor: readActor(fields.fields('actor')),
    atEpochMs: fields.number('atEpochMs'),
    state: fields.choice('state', ['running', 'done', 'stopped', 'cancelled']),
    reason: fields.prose('reason'),
    endedEpochMs: fields.number('endedEpochMs'),
    machines: fields.list('machines', maxMachines).map((value) => {
      const machine = new Fields(value, 'machine')
      return { ...readMachine(value), ...readStep(machine), atEpochMs: machine.number('atEpochMs') }
    }),
  }
}
