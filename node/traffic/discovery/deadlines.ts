/** Turns the drains whose `disableAt` has passed into the state `disabled`, or removes a server that was leaving. Pure. */
import type { EffectiveDocument, Member, Pool } from '../../config/schema/document.ts'

type Stated = Pick<Member, 'state' | 'disableAt' | 'overrides'>

export interface Deadlines {
  /** Parts without a deadline stay the same objects. */
  readonly document: EffectiveDocument
  /** The earliest deadline that has not passed; Infinity: there is none. */
  readonly nextEpochMs: number
}

const hasDeadline = ({ disableAt, overrides }: Stated): boolean =>
  disableAt !== undefined || overrides?.some(hasDeadline) === true
const poolHasDeadline = ({ members, discover }: Pool): boolean =>
  members.some(hasDeadline) || discover?.some(hasDeadline) === true

export function applyDeadlines(document: EffectiveDocument, nowEpochMs: number): Deadlines {
  let nextEpochMs = Infinity
  const apply = <Entry extends Stated>(entry: Entry): Entry => {
    if (!hasDeadline(entry)) return entry
    const { disableAt, overrides } = entry
    const atEpochMs = disableAt === undefined ? Infinity : Date.parse(disableAt)
    if (atEpochMs <= nowEpochMs) return { ...entry, state: 'disabled' }
    nextEpochMs = Math.min(nextEpochMs, atEpochMs)
    return overrides === undefined ? entry : { ...entry, overrides: overrides.map(apply) }
  }
  const applyInPool = (pool: Pool): Pool =>
    poolHasDeadline(pool)
      ? { ...pool, members: pool.members.map(apply), ...(pool.discover && { discover: pool.discover.map(apply) }) }
      : pool
  let result = document
  if (document.servers?.some(hasDeadline) === true) result = { ...result, servers: document.servers.map(apply) }
  if (document.pools.some(poolHasDeadline)) result = { ...result, pools: document.pools.map(applyInPool) }
  return { document: withoutRetiredServers(result), nextEpochMs }
}

/** Removes the disabled members that no file declares any more, and their marks. */
function withoutRetiredServers(document: EffectiveDocument): EffectiveDocument {
  let { pools } = document
  const operationalState = document.operationalState?.filter(({ name, declared }) => {
    const [, poolName, memberName] = /^pools\/([^/]+)\/members\/([^/]+)\/state$/.exec(name) ?? []
    const at = declared === undefined && poolName !== undefined ? pools.findIndex((one) => one.name === poolName) : -1
    const member = pools[at]?.members.find((one) => one.name === memberName)
    if (member?.state !== 'disabled') return true
    pools = pools.with(at, { ...pools[at]!, members: pools[at]!.members.filter((one) => one !== member) })
    return false
  })
  return pools === document.pools ? document : { ...document, pools, operationalState: operationalState! }
}
