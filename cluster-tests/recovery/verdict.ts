/** Judges what happened in one draw of the recovery drill. Pure. */
import { isKeyDamage, rolesOf, type Draw, type Fault } from './draw.ts'

/** An advised command that the operator ran. */
export interface Step {
  readonly command: string
  /** The advice said that changes are, or may be, lost. */
  readonly warnsOfLoss: boolean
  readonly resolvesFork: boolean
  /** The changes of the history that the operator chose to keep. */
  readonly chosen?: readonly string[]
  /** Whether the client was served just before. */
  readonly wasServing: boolean
  /** The output of a command that failed. */
  readonly refusal?: string
}

export interface Observation {
  readonly acknowledged: readonly string[]
  /** The changes in the client's last response. Undefined: it was not served. */
  readonly served: readonly string[] | undefined
  readonly steps: readonly Step[]
  /** `hopeless`: Haechi said that nothing can be saved. `stuck`: the cluster is not whole, and no advice is left. */
  readonly outcome: 'whole' | 'hopeless' | 'stuck'
  /** What the cluster lacked in the end. */
  readonly detail: string
}

export interface Violation {
  readonly rule: string
  readonly text: string
}

/** The most commands after which the cluster must serve again. */
const maxCommandsToServe = 3

/** The faults that coincide. A running member has time to rewrite its files, and faults in turn are each repaired. */
const lastingFaults = ({ faults, restart }: Draw): Fault[] =>
  faults.slice(restart === 'in-turn' ? -1 : 0).filter(({ isLive }) => !isLive)

const keysSurvive = (draw: Draw): boolean =>
  lastingFaults(draw).filter((fault) => isKeyDamage(fault) && fault.role !== 'witness').length < 2

const logFaults = (draw: Draw): Fault[] => lastingFaults(draw).filter((fault) => !isKeyDamage(fault))
const revertCount = (draw: Draw): number => lastingFaults(draw).filter(({ kind }) => kind === 'reverted').length
const hasCurrentCopy = (draw: Draw): boolean => logFaults(draw).length < rolesOf(draw.layout).length

/** Whether one whole copy, of any age, and the keys survive. */
const isRecoverable = (draw: Draw): boolean => keysSurvive(draw) && (hasCurrentCopy(draw) || revertCount(draw) > 0)

/** A reverted majority, with no whole later copy beside it, looks like a cluster that was only off. */
const isLossUndetectable = (draw: Draw): boolean => !hasCurrentCopy(draw) && revertCount(draw) >= 2

export function verdictOf(draw: Draw, { acknowledged, served, steps, outcome, detail }: Observation): Violation[] {
  const violations: Violation[] = []
  const report = (rule: string, text: string): void => void violations.push({ rule, text })
  const commands = steps.map(({ command }) => command).join('; ')
  const refused = steps.find(({ refusal }) => refusal !== undefined)
  if (refused !== undefined) report('advice-refused', `${refused.command}: ${refused.refusal}`)
  else if (outcome === 'stuck') report(steps.length === 0 ? 'no-advice' : 'advice-useless', detail)
  if (outcome === 'hopeless' && isRecoverable(draw)) report('gave-up', detail)
  if (steps.findLastIndex(({ wasServing }) => !wasServing) >= maxCommandsToServe) report('too-many-commands', commands)
  if (steps.length > 0 && lastingFaults(draw).length < 2) report('no-self-repair', commands)

  const chosen = steps.at(-1)?.chosen?.join(' ')
  if (outcome === 'whole' && chosen !== undefined && chosen !== served?.join(' '))
    report('wrong-history', `the operator chose "${chosen}", and the client gets "${served?.join(' ')}"`)

  const lost = acknowledged.filter((change) => served?.includes(change) === false).join(' ')
  if (lost === '' || outcome !== 'whole' || isLossUndetectable(draw)) return violations
  if (!steps.some(({ warnsOfLoss }) => warnsOfLoss)) report('silent-loss', lost)
  else if (hasCurrentCopy(draw) && !steps.some(({ resolvesFork }) => resolvesFork)) report('needless-loss', lost)
  return violations
}
