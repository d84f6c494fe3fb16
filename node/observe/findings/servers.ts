/** Finds the common cause of members that are down: a network, a machine, or one port of it. Pure. */
import ipaddr from 'ipaddr.js'
import { healthMessages } from '../../../messages/en/health.ts'
import { messageAt } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { joinHostPort } from '../../config/values/address.ts'
import { isUnixAddress } from '../../config/values/unix-address.ts'
import type { MemberView, PoolView } from '../schemas.ts'
import { type Finding, finding } from './finding.ts'
import { isBroken } from './member-state.ts'

/** Results of a check to which no machine has replied. */
export const silentResults: readonly string[] = [
  healthMessages.hostUnreachable(),
  healthMessages.networkUnreachable(),
  healthMessages.connectionTimedOut(),
  healthMessages.connectTimeout({ ms: 0 }),
].map(({ code }) => code)

/** Results of a replica whose primary has died. */
const lostPrimary = [healthMessages.replicationStopped().code, healthMessages.patroniNoLeader().code]

interface Failure {
  readonly pool: PoolView
  readonly member: MemberView
  /** It went down last in its pool, so it is the one that left the pool empty or without a standby. */
  readonly isLast: boolean
  readonly isEmpty: boolean
}

/** The broken members, without the replicas that have only lost their broken primary. */
export function failedMembers({ members, up }: PoolView): MemberView[] {
  const broken = members.filter(isBroken)
  const causes = up > 0 ? [] : broken.filter(({ lastProbeCoded }) => !lostPrimary.includes(lastProbeCoded?.code ?? ''))
  return causes.length > 0 ? causes : broken
}

export function lastToFail(members: readonly MemberView[]): MemberView | undefined {
  let last: MemberView | undefined
  for (const one of members) if (isBroken(one) && one.healthSinceEpochMs > (last?.healthSinceEpochMs ?? -1)) last = one
  return last
}

/** Whether every member that should take traffic is down. */
export const isPoolEmpty = ({ members }: PoolView): boolean =>
  members.every(({ health }) => health === 'down' || health === 'disabled' || health === 'draining') &&
  members.some(({ health }) => health === 'down')

export const serverOf = ({ address, port }: MemberView): string =>
  port === 0 || isUnixAddress(address) ? address : joinHostPort(address, port)

/** The servers' real prefix length is unknown, so this assumes the usual one. */
function networkOf(address: string): string {
  if (isUnixAddress(address)) return address
  if (!address.includes(':')) return `${address.slice(0, address.lastIndexOf('.'))}.0/24`
  return `${ipaddr.IPv6.networkAddressFromCIDR(`${address}/64`).toString()}/64`
}

/** Whether two views of a pool give the same findings here. Most changes are only those of traffic. */
export function hasSameHealth(a: PoolView, b: PoolView): boolean {
  const isSame = (one: MemberView, at: number): boolean => {
    const { health, standby, address, port, lastProbeCoded } = b.members[at]!
    const isSameResult =
      health !== 'down' || (one.standby === standby && one.lastProbeCoded?.code === lastProbeCoded?.code)
    return one.health === health && one.address === address && one.port === port && isSameResult
  }
  return a.name === b.name && a.members.length === b.members.length && a.members.every(isSame)
}

export function* checkServers(faulty: readonly PoolView[], all: readonly PoolView[]): Steps<Finding[]> {
  const failed: Failure[] = []
  for (const pool of faulty) yield void failed.push(...failuresIn(pool))
  const findings: Finding[] = []
  if (failed.length < 2) return findings
  const byAddress = Map.groupBy(failed, ({ member }) => member.address)
  yield
  const alive: MemberView[] = []
  for (const { members } of all) for (const one of members) if (one.health === 'up' || one.standby) alive.push(one)
  const aliveAt = Map.groupBy(alive, ({ address }) => address)
  let reached: ReadonlySet<string> | undefined
  for (const [network, servers] of Map.groupBy(byAddress, ([address]) => networkOf(address))) {
    yield
    const failures = servers.flatMap(([, list]) => list)
    if (servers.length < 2 || !areSilent(failures)) continue
    reached ??= new Set(Array.from(aliveAt.keys(), networkOf))
    if (!reached.has(network)) findings.push(commonCause('server-network-down', network, failures))
  }
  for (const [address, failures] of byAddress)
    if (spansPools(failures)) yield void findings.push(...checkMachine(address, failures, aliveAt.get(address)))
  return findings
}

function checkMachine(address: string, failures: Failure[], alive: readonly MemberView[] = []): Finding[] {
  const byPort = [...Map.groupBy(failures, ({ member }) => member.port)]
  if (alive.length === 0 && byPort.length > 1) return [commonCause('server-down', address, failures)]
  const openPorts = new Set(alive.map(({ port }) => port))
  return byPort
    .filter(([port, same]) => spansPools(same) && !openPorts.has(port))
    .map(([, same]) => commonCause('server-down', serverOf(same[0]!.member), same))
}

const spansPools = (failures: readonly Failure[]): boolean => failures.some(({ pool }) => pool !== failures[0]!.pool)

function failuresIn(pool: PoolView): Failure[] {
  const broken = pool.maintenance === undefined ? failedMembers(pool) : []
  const [last, isEmpty] = [lastToFail(broken), isPoolEmpty(pool)]
  return broken.map((member) => ({ pool, member, isLast: member === last, isEmpty }))
}

/** A report has the codes of its first results only. */
function areSilent(failures: readonly Failure[]): boolean {
  const known = failures.filter(({ member }) => member.lastProbeCoded !== undefined)
  return known.length > 0 && known.every(({ member }) => silentResults.includes(member.lastProbeCoded!.code))
}

function commonCause(code: 'server-down' | 'server-network-down', object: string, failures: Failure[]): Finding {
  const { pool, member, isEmpty } = failures[0]!
  const network = `server-network-down/${networkOf(member.address)}`
  const explains: string[] = []
  for (const { pool, member, isLast, isEmpty } of failures) {
    if (!isEmpty) explains.push(`down/${pool.name}/${member.name}`)
    if (isLast) explains.push(`${isEmpty ? 'pool-empty' : 'standby-lost'}/${pool.name}`)
  }
  // If another node reaches the pool, the fault is that of the node that checks it.
  const dueTo = isEmpty ? [network, `unreachable/${pool.name}`] : [network]
  const scope = { pools: failures.map((one) => one.pool.name), servers: failures.map((one) => serverOf(one.member)) }
  return finding('warning', code, object, { detail: messageAt(member, 'lastProbe'), explains, dueTo, ...scope })
}
