/** Whether clients would gain if a VIP group moved between two nodes now. `damping.ts` adds time. Pure. */
import { textOf } from '../../../messages/message.ts'
import { weightOf, type Fault, type FaultKind } from '../../base/ipc/measurements.ts'
import { hasService } from '../../base/ipc/services.ts'

/** The share of a service's clients that a fault fails. Those on the VIP's own network need no gateway. */
export const failedShare: Readonly<Record<FaultKind, number>> = {
  leaving: 1,
  vip: 1,
  gateway: 0.95,
  network: 0.95,
  tracked: 0.9,
  workers: 0.5,
  loss: 0,
  listener: 1,
  pool: 1,
  move: 1,
  unspecified: 1,
}
/** If each node lacks something, a move must gain this many times the clients that it loses. */
const largeGain = 2

/** The services of one scope. Undefined for two nodes that do not number them alike. */
export interface ScopeServices {
  readonly numbers: readonly number[]
  /** The recent clients of each of `numbers`. While none has any, all count alike. */
  readonly weights: readonly number[]
}

export interface Weighing {
  /** The fault because of which clients would gain from a move; undefined if they would not. */
  readonly cause: Fault | undefined
  /** The other node would serve some service better, even if no client uses it. */
  readonly lacksAny: boolean
}

/** Weighs a move from a node with the faults `own` to one with the faults `other`. */
export function weigh(own: readonly Fault[], other: readonly Fault[], scope: string, known?: ScopeServices): Weighing {
  // Sorted, so that rounding gives the same faults the same product on both nodes.
  const [here, there] = [own, other].map((faults) =>
    faults.filter((fault) => weightOf(fault, scope) > 0).sort((a, b) => failedShare[b.kind] - failedShare[a.kind]),
  )
  const find = (faults: readonly Fault[], kind: FaultKind): Fault | undefined => faults.find((one) => one.kind === kind)
  if (here!.length === 0 || find(there!, 'leaving')) return { cause: undefined, lacksAny: false }
  if (find(here!, 'leaving')) return { cause: find(here!, 'leaving'), lacksAny: true }
  const { numbers, weights } = known ?? guessedServices([...here!, ...there!], scope)
  const affects = (fault: Fault, number: number): boolean =>
    known && fault.services !== undefined
      ? hasService(fault.services, number)
      : known !== undefined || guess(fault, scope, number)
  const served = (faults: readonly Fault[], number: number): number =>
    faults.reduce((share, fault) => (affects(fault, number) ? share * (1 - failedShare[fault.kind]) : share), 1)
  const gains = numbers.map((number) => served(there!, number) - served(here!, number))
  // The clients that a move gains (`sign` 1) or loses (-1), on the services that `of` selects.
  const total = (sign: number, of: (number: number) => boolean = () => true): number =>
    gains.reduce((sum, gain, at) => (sign * gain > 0 && of(numbers[at]!) ? sum + sign * gain * weights[at]! : sum), 0)
  // The few clients that get through a broken path are no reason to keep a service closed that the other node serves.
  const worth = (faults: readonly Fault[], sign: number): number => {
    const keepsClosed = gains.some((one, at) => -sign * one > failedShare.tracked && weights[at]! > 0)
    return total(sign, (number) => !keepsClosed || !faults.some((fault) => passesFew(fault) && affects(fault, number)))
  }
  const [gain, loss] = [worth(there!, 1), worth(here!, -1)]
  // Packet loss only breaks ties, because TCP survives it.
  const lossy = find(there!, 'loss') ? undefined : find(here!, 'loss')
  const lacksAny = gains.some((one) => one > 0)
  if (gain <= largeGain * loss) return { cause: gain + loss === 0 ? lossy : undefined, lacksAny }
  const gainFrom = (fault: Fault): number => failedShare[fault.kind] * total(1, (number) => affects(fault, number))
  return { cause: here!.reduce((a, b) => (gainFrom(b) > gainFrom(a) ? b : a)), lacksAny }
}

/** A late measurement, or another revision, gives only counts. They become one service for each VIP, and one for pools. */
function guessedServices(faults: readonly Fault[], scope: string): ScopeServices {
  const vips = Math.max(1, ...faults.filter((fault) => !isPartial(fault)).map((fault) => weightOf(fault, scope)))
  const numbers = Array.from({ length: vips + 1 }, (_, at) => at)
  return { numbers, weights: numbers.map(() => 1) }
}

/** A lost gateway, or an MTU black hole. */
const passesFew = ({ kind, reason }: Fault): boolean =>
  kind === 'gateway' || (typeof reason !== 'string' && reason.code === 'faults.largePackets')
const isPartial = ({ kind }: Fault): boolean => ['listener', 'pool', 'move', 'unspecified'].includes(kind)
const guess = (fault: Fault, scope: string, number: number): boolean =>
  isPartial(fault) ? number === 0 : fault.scopes === undefined || number <= weightOf(fault, scope)

/** The probed address, or the first VIP, pool or listener that a fault names. */
const subjectOf = ({ probe, reason }: Fault): string =>
  probe ?? (typeof reason === 'string' ? '' : textOf(reason.params['name'] ?? ''))

/** Whether `faults` has the same fault, on at least as many objects. Interface names may differ between nodes. */
export function covers(faults: readonly Fault[], fault: Fault): boolean {
  const isSame = (other: Fault): boolean => other.kind === fault.kind && subjectOf(other) === subjectOf(fault)
  const scopes = Object.keys(fault.scopes ?? {})
  return faults.some(
    (other) => isSame(other) && scopes.every((scope) => weightOf(other, scope) >= weightOf(fault, scope)),
  )
}
