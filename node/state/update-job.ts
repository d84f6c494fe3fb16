/**
 * The rolling update of a cluster's machines, as all of them know it. There is one at a time, and one machine has its turn at a time: both
 * are decided here, by the order of the log. Every machine acts for itself (`node/updates`) and says here how far it is. Pure.
 */
import { storedAt } from './audit-content.ts'
import { auditMessages } from '../../messages/en/audit.ts'
import { coded, type Coded, textOf, type Message } from '../../messages/message.ts'
import { Fields } from './codec/fields.ts'
import type { ReadCommand } from './command.ts'
import type { Actor, OutcomeCode } from './types.ts'

/** Level of commands from which on there are rolling updates. */
export const updateLevel = 2

/**
 * `waiting`: it has not looked yet. `fetching`: gets the release from another machine. `ready`: has it, and could install it. Then its turn:
 * `leaving` hands over what it holds, `installing`, `restarting` until the new release has proved fit. `done`, `failed` and `rolled-back` are ends.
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

/** Steps of which one machine at a time may have one. */
const turnSteps: ReadonlySet<UpdateStep> = new Set(['leaving', 'installing', 'restarting'])
const endSteps: ReadonlySet<UpdateStep> = new Set(['done', 'failed', 'rolled-back'])

export interface UpdateMachine {
  readonly id: string
  readonly role: 'node' | 'witness'
  /** That it had when the update began. */
  readonly version: string
  readonly step: UpdateStep
  /** Of the step, 0 to 100. */
  readonly percent: number
  /** What it waits for, or why it ended; may be empty. */
  readonly text: string
  /** Stored from level 5. */
  readonly textCoded?: Message
  /** When it said so, by its clock. */
  readonly atEpochMs: number
}

export interface UpdateJob {
  readonly id: string
  readonly version: string
  /** Of the bundle, hex. */
  readonly sha256: string
  readonly bytes: number
  readonly allowDowngrade: boolean
  /** Clients may be without the VIPs while a machine restarts. */
  readonly allowInterruption: boolean
  readonly actor: Actor
  readonly atEpochMs: number
  /** `stopped`: at a machine that failed or went back; `cancelled`: by somebody. */
  readonly state: 'running' | 'done' | 'stopped' | 'cancelled'
  /** Why it was stopped, or who cancelled it; may be empty. */
  readonly reason: string
  readonly endedEpochMs: number
  readonly machines: readonly UpdateMachine[]
}

export type UpdateCommand = Extract<ReadCommand, { kind: 'update-start' | 'update-step' | 'update-cancel' }>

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
  // Of one that was cancelled or stopped a machine may still be on its way; one that was lost and removed from the cluster is not waited for.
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
  // Whoever has its turn ends it, whatever has become of the update; nobody else begins one.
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
    job: job.state === 'running' ? judged(moved, atEpochMs) : moved,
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

/** The first machine that does not take the release ends the update: the others keep what they have. */
function judged(job: UpdateJob, atEpochMs: number): UpdateJob {
  const failed = job.machines.find(({ step: at }) => at === 'failed' || at === 'rolled-back')
  if (failed !== undefined) {
    const what = failed.step === 'failed' ? 'could not take the release' : 'went back to its old release'
    return { ...job, state: 'stopped', reason: `${failed.id} ${what}: ${failed.text}`, endedEpochMs: atEpochMs }
  }
  return job.machines.every(({ step: at }) => at === 'done') ? { ...job, state: 'done', endedEpochMs: atEpochMs } : job
}

// — reading, of commands and snapshots —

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

/** Of a snapshot. Throws `FormatError`. */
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
