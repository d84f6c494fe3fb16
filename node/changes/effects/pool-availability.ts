/** Whether the pools of a draft can serve, judged by the present health of their members. Pure. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { EffectiveDocument, ExpandedDocument, Pool } from '../../config/schema/document.ts'
import { configuredNameOf } from '../../config/values/host-name.ts'
import { same } from '../../config/values/same.ts'
import type { MemberView } from '../../observe/schemas.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'
import { gainsOf, type Shares, type Shift } from './traffic-shifts.ts'

export interface LivePool {
  readonly name: string
  readonly members: readonly Pick<MemberView, 'name' | 'health'>[]
}

/** A member, or a source of members. */
type Entry = Pick<Pool['members'][number], 'name' | 'state' | 'disableAt' | 'overrides'> & { readonly weight?: number }

const entriesOf = ({ members, discover = [] }: Pool): Entry[] => [...members, ...discover]
const targetOf = ({
  name: _name,
  state: _state,
  disableAt: _disableAt,
  overrides: _overrides,
  weight: _weight,
  ...target
}: Entry): string => JSON.stringify(target)

const probeFields = ['healthCheck', 'additionalChecks', 'minimumChecks', 'trackPool', 'agentCheck', 'tls'] as const

/**
 * A member that has not been probed with its new settings counts as available.
 * @param active the pool as it is applied, which `live` describes
 * @param unavailable the states in which a running member does not count
 */
export function canServe(
  pool: Pool,
  active: Pool | undefined,
  live: LivePool | undefined,
  unavailable: readonly MemberView['health'][] = ['down', 'ejected'],
): boolean {
  const enabled = entriesOf(pool).filter(({ state, weight }) => state === 'enabled' && weight !== 0)
  if (active === undefined || live === undefined || probeFields.some((field) => !same(active[field], pool[field])))
    return enabled.length > 0
  const probed = Map.groupBy(live.members, ({ name }) => configuredNameOf(name))
  const known = Map.groupBy(entriesOf(active), targetOf)
  return enabled.some((entry) => {
    const alike = known.get(targetOf(entry))
    const old = alike?.find(({ name }) => name === entry.name) ?? alike?.[0]
    if (old?.state !== 'enabled') return true
    const withdrawn = new Set(entry.overrides?.map(({ name }) => name))
    const members = probed.get(old.name) ?? []
    return members.some(({ name, health }) => !withdrawn.has(name) && !unavailable.includes(health))
  })
}

/** Tests whether a pool of the active document serves nobody, because all its members are down. */
export function outagesIn({ pools }: EffectiveDocument, live: readonly LivePool[]): (pool: string) => boolean {
  const verdicts = new Map<string, boolean>()
  return (name) =>
    verdicts.getOrInsertComputed(name, () => {
      const [pool, view] = [pools.find((one) => one.name === name), live.find((one) => one.name === name)]
      return pool !== undefined && view !== undefined && view.members.length > 0 && !canServe(pool, pool, view)
    })
}

/** The pools without an available member that gain traffic which did not fail before. For a new site, it is a warning. */
export function* downPools(
  before: ExpandedDocument,
  after: ExpandedDocument,
  shifts: readonly Shift[],
  live: readonly LivePool[],
): Steps<Hazard[]> {
  if (shifts.length === 0) return []
  const views = new Map(live.map((pool) => [pool.name, pool]))
  const active = new Map(before.pools.map((pool) => [pool.name, pool]))
  const positions = new Map(after.pools.map(({ name }, at) => [name, at]))
  const verdicts = new Map<Pool, boolean>()
  const fails = (pool: Pool | undefined): boolean => {
    // A maintenance page needs no member.
    if (pool === undefined || pool.maintenance?.enabled === true) return false
    return verdicts.getOrInsertComputed(pool, () => !canServe(pool, active.get(pool.name), views.get(pool.name)))
  }
  const wasDown = (name: string): boolean => fails(active.get(name))
  const isDown = (name: string): boolean => fails(after.pools[positions.get(name) ?? -1])
  const hazards = new Map<string, Hazard>()
  for (const shift of shifts.toSorted((a, b) => Number(a.isNew === true) - Number(b.isNew === true))) {
    yield
    if (shareOf(shift.after, isDown) <= shareOf(shift.before, wasDown)) continue
    for (const [pool] of gainsOf(shift)) {
      if (!isDown(pool) || hazards.has(pool) || hazards.size === maxHazards) continue
      const { listener, route } = shift
      const message =
        route === undefined
          ? reviewMessages.defaultPoolDown({ listener, pool })
          : reviewMessages.poolDown({ listener, route, pool })
      hazards.set(pool, {
        kind: 'pool-down',
        object: pool,
        field: `/pools/${positions.get(pool)}`,
        isHard: shift.isNew !== true,
        // The route in the message can depend on the sample.
        identity: '',
        message,
      })
    }
  }
  return [...hazards.values()]
}

const shareOf = (shares: Shares, counts: (pool: string) => boolean): number =>
  [...shares].reduce((sum, [pool, share]) => sum + (counts(pool) ? share : 0), 0)
