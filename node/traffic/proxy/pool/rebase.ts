/** Translates what a request knows about the members of one version of a pool into another version. */
import type { PoolPlan } from '../route/table.ts'
import { planOfHost } from './persistence-by-host.ts'
import { numbersOf } from './persistence-entries.ts'
import { Stick } from './stick.ts'

/** The index in `to` of the server at `index` in `from`; -1: it has left, or `index` is -1. */
export function rebaseIndex(index: number, from: PoolPlan, to: PoolPlan): number {
  if (index < 0) return -1
  const { slot, address, port } = from.members[index]!
  return to.members.findIndex((member) => member.slot === slot && member.address === address && member.port === port)
}

/** A copy of a client's persistence state for `to`. It is empty if the pool now recognizes clients in another way. */
export function rebaseStick(stick: Stick | undefined, former: PoolPlan, current: PoolPlan): Stick {
  const host = stick?.host ?? ''
  const [from, to] = [planOfHost(former, host), planOfHost(current, host)]
  const [before, after] = [from.persistence, to.persistence]
  const isComparable =
    before?.type === after?.type &&
    before?.cookieName === after?.cookieName &&
    before?.header === after?.header &&
    before?.numbers?.slot === after?.numbers?.slot &&
    before?.groupNumbers?.slot === after?.groupNumbers?.slot
  if (stick === undefined || !isComparable) return Object.assign(new Stick(), { host })
  if (after?.groupNumbers === undefined) return followMember(stick, from, to)
  const own = followMember(stick.own ?? new Stick(), from, to)
  const named = after.groupNumbers.servers.indexOf(stick.slot)
  return Object.assign(new Stick(), stick, { own, named: named < 0 ? own.named : named })
}

/** Outside groups, persistence follows a member's name, and so its number, whatever its address. */
function followMember(stick: Stick, from: PoolPlan, to: PoolPlan): Stick {
  const number = stick.named < 0 ? stick.slot : numbersOf(from).servers[stick.named]!
  return Object.assign(new Stick(), stick, { named: numbersOf(to).servers.indexOf(number) })
}

/** For `Attempts.preferred`: a member of `plan`, in whichever version of the pool is current at the pick. */
export function preferMember(index: number, plan: PoolPlan): { pinnedMember(pool: { plan: PoolPlan }): number } {
  return { pinnedMember: (pool) => (pool.plan === plan ? index : rebaseIndex(index, plan, pool.plan)) }
}
