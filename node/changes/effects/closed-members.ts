/**
 * Finds the pools whose clients would go only to addresses that accept no connection, as after a mistyped port.
 * A probe only connects, so it carries none of the pool's credentials. It counts only if a server that has these clients
 * now passes it, which rules out UDP, direct forwarding and this node's own network.
 */
import { reviewMessages } from '../../../messages/en/review.ts'
import { messageAt } from '../../../messages/message.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { validateInput } from '../../config/typed.ts'
import type { Member, Pool } from '../../config/schema/document.ts'
import { joinHostPort } from '../../config/values/address.ts'
import { isUnixAddress } from '../../config/values/unix-address.ts'
import type { ClusterOverview } from '../../observe/schemas.ts'
import type { ProbeResult } from '../../traffic/health/probes.ts'
import type { Hazard } from '../review/model/hazard.ts'
import { listenerChanges } from './predecessors.ts'
import { gainsOf, poolUsers, type Shift, trafficShifts } from './traffic-shifts.ts'
import type { Revision } from '../../config/revision/revision.ts'

type Endpoint = Pick<Member, 'address' | 'port'>

interface Prober {
  tryMember(pool: Pool, member: Member, limitMs: number): Promise<ProbeResult>
  log?(level: 'info', message: string): void
}

/** Larger changes are not probed. All probes run at once, so a change waits for one timeout at most. */
const maxProbes = 64
const timeoutMs = 2000
/** A read-only token can ask for plans, and must not scan a network with them. The change itself is always probed. */
const maxPlanProbesPerMinute = 128
const planProbeTimes = new WeakMap<Prober, number[]>()

const textOf = ({ address, port }: Endpoint): string => joinHostPort(address, port)
/** Port 0 stands for the client's port. Only administrators may connect to a Unix socket. */
const canProbe = ({ address, port }: Endpoint): boolean => port !== 0 && !isUnixAddress(address)

/** `replayed`: the moves of traffic that a replay has found. `isPlan`: the change is only shown. */
export async function closedMembers(
  activeRevision: Revision,
  draft: Revision,
  replayed: readonly Shift[],
  live: ClusterOverview['pools'],
  prober: Prober,
  isPlan: boolean,
): Promise<Hazard[]> {
  const [before, after] = [activeRevision.expanded, draft.expanded]
  const active = new Map(before.pools.map((pool) => [pool.name, pool]))
  const views = new Map(live.map((view) => [view.name, view]))
  const healthyIn = (pool: string): Endpoint[] => {
    const view = views.get(pool)
    return view === undefined || view.maintenance !== undefined
      ? []
      : view.members.filter(({ health }) => health === 'up')
  }
  const shifts = [...replayed]
  if (after.pools.some(({ name }) => !active.has(name))) {
    const [was, now] = [activeRevision.effective, draft.effective]
    shifts.push(...(await inSlices(trafficShifts(was, now, await inSlices(listenerChanges(was, now))))))
  }
  const formerPools = new Map<string, string[]>()
  for (const shift of shifts.filter(({ isNew }) => isNew !== true))
    for (const [pool] of gainsOf(shift)) formerPools.getOrInsert(pool, []).push(...shift.before.keys())

  const moves = after.pools.flatMap((pool, at) => {
    const old = active.get(pool.name)
    if (old === pool || pool.discover?.length || pool.maintenance?.enabled === true) return []
    const known = new Set(old?.members.map(textOf))
    const targets = pool.members.filter(({ state, weight }) => state === 'enabled' && weight !== 0)
    if (targets.every((one) => known.has(textOf(one))) || !targets.every(canProbe)) return []
    const serving = [pool.name, ...new Set(formerPools.get(pool.name))].flatMap(healthyIn)
    const healthy = new Set(serving.map(textOf))
    const former = serving.find(canProbe)
    if (former === undefined || targets.some((one) => healthy.has(textOf(one)))) return []
    return [{ name: pool.name, field: `/pools/${at}`, former, targets }]
  })
  const probes = moves.reduce((sum, { targets }) => sum + targets.length + 1, 0)
  if (probes === 0 || probes > maxProbes || (isPlan && !takePlanProbes(prober, probes))) return []

  const users = await inSlices(poolUsers(draft.effective))
  const connect = ({ address, port }: Endpoint) => {
    const pool = plainPoolOf(address, port)
    return pool && prober.tryMember(pool, pool.members[0]!, timeoutMs)
  }
  const hazards = moves
    .filter(({ name }) => users.has(name))
    .map(async ({ name, field, former, targets }): Promise<Hazard[]> => {
      prober.log?.('info', `a review tries the members of pool ${name}: ${targets.map(textOf).join(', ')}`)
      const [control, ...results] = await Promise.all([former, ...targets].map(async (one) => connect(one)))
      if (control?.success !== true || results.some((one) => one?.success !== false)) return []
      const cause = messageAt(results[0]!, 'detail')
      const message = reviewMessages.membersClosed({ pool: name, server: textOf(targets[0]!), cause })
      return [{ kind: 'pool-down', object: name, field, isHard: true, identity: '', message }]
    })
  return (await Promise.all(hazards)).flat()
}

function takePlanProbes(prober: Prober, count: number): boolean {
  const nowMs = performance.now()
  const recent = (planProbeTimes.get(prober) ?? []).filter((atMs) => nowMs - atMs < 60_000)
  if (recent.length + count > maxPlanProbesPerMinute) return false
  planProbeTimes.set(prober, [...recent, ...Array.from({ length: count }, () => nowMs)])
  return true
}

/** A pool with the default health check, which opens a TCP connection. */
function plainPoolOf(address: string, port: number): Pool | undefined {
  const result = validateInput({ haechi: 1, pools: [{ name: 'probe', members: [{ name: 'probe', address, port }] }] })
  return result.ok ? result.document.pools[0] : undefined
}
