/** The members of an `ltm pool`, with the settings of their `ltm node`. Pure. */
import { ltmPoolsMessages } from '../../../../messages/en/ltm-pools.ts'
import { given, Names, type Part } from '../../draft/draft.ts'
import { routedAddress, splitEndpoint } from '../file/addresses.ts'
import type { Context } from '../file/context.ts'
import { descriptionOf } from '../../draft/description.ts'
import { entryOf, shortName, valueOf, type Entry, type F5Object } from '../file/objects.ts'
import { numberOf, properties, reportRest, type Block } from './properties.ts'

const common = 'address fqdn ratio dynamic-ratio connection-limit session state ephemeral logging'
const memberProperties = properties(`${common} priority-group monitor inherit-profile`, 'rate-limit profiles')
const nodeProperties = properties(common, 'rate-limit monitor=default')
const maxWeight = 256

interface Member {
  readonly entry: Entry
  readonly node: F5Object | undefined
  readonly address: string
  readonly port: number
}

/** @param mode the pool's `load-balancing-mode` */
export function membersOf(pool: F5Object, mode: string, usesPriorities: boolean, context: Context): Part[] {
  const members = (entryOf(pool, 'members')?.entries ?? []).flatMap((entry) => readMember(entry, pool, context) ?? [])
  const weights = scaled(
    members.map((member) => ratioOf(member, mode, context)),
    pool,
    context,
  )
  const groups = members.map(({ entry }) =>
    usesPriorities ? numberOf(entry, 'priority-group', 0, 2 ** 32, context) : 0,
  )
  // BIG-IP prefers the highest group, and Haechi the lowest.
  const ranks = [...new Set(groups)].toSorted((a, b) => b - a)
  const names = new Names()
  return members.map((member, index) =>
    given({
      name: names.fresh(shortName(member.entry.key), 'member'),
      description: descriptionOf(valueOf(member.entry, 'description') ?? valueOf(member.node, 'description')),
      address: member.address,
      port: member.port,
      weight: weights[index] === 1 ? undefined : weights[index],
      priority: ranks.indexOf(groups[index]!) || undefined,
      maxConnections: limitOf(member, context),
      state: stateOf([member.entry, member.node]),
    }),
  )
}

function readMember(entry: Entry, pool: F5Object, context: Context): Member | undefined {
  const { host, port } = splitEndpoint(entry.key)
  // An ephemeral member is one resolved address of an FQDN member.
  if (valueOf(entry, 'ephemeral') === 'true' || /(^|\/)_auto_/.test(host)) return undefined
  const node = context.config.find('ltm node', host, pool)
  reportRest(entry, memberProperties, 'locks', context)
  reportRest(node, nodeProperties, 'locks', context)
  const name = valueOf(entryOf(entry, 'fqdn'), 'name') ?? valueOf(entryOf(node, 'fqdn'), 'name')
  const routed = routedAddress(
    valueOf(entry, 'address') ?? valueOf(node, 'address') ?? host,
    node ?? pool,
    context.config,
  )
  const address = name?.toLowerCase() ?? routed?.address
  if (address === undefined || port === undefined)
    return void context.note('skipped', entry, ltmPoolsMessages.memberAddress({ name: entry.key }))
  if (name !== undefined) context.note('differs', entry, ltmPoolsMessages.fqdn({ name }))
  else if (routed?.routeDomain)
    context.note('differs', entry, ltmPoolsMessages.routeDomain({ address, domain: routed.routeDomain }))
  return { entry, node, address, port }
}

/** Only the ratio methods use ratios, and the weighted methods use the connection limit in their place. */
function ratioOf({ entry, node }: Member, mode: string, context: Context): number {
  const owner = mode.endsWith('-node') ? node : entry
  if (mode.startsWith('weighted-')) return numberOf(owner, 'connection-limit', 1, 1_000_000, context) || 1
  return mode.startsWith('ratio-') ? numberOf(owner, 'ratio', 1, 65535, context) : 1
}

const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b))

function scaled(ratios: readonly number[], pool: F5Object, context: Context): readonly number[] {
  const largest = ratios.reduce((a, b) => Math.max(a, b), 1)
  if (largest <= maxWeight) return ratios
  const exact = ratios.reduce(gcd)
  const divisor = Math.max(exact, largest / maxWeight)
  if (divisor !== exact) context.note('differs', pool, ltmPoolsMessages.ratios())
  return ratios.map((ratio) => ratio && Math.max(1, Math.round(ratio / divisor)))
}

function limitOf({ entry, node }: Member, context: Context): number | undefined {
  const limits = [entry, node]
    .map((owner) => numberOf(owner, 'connection-limit', 0, 1_000_000, context))
    .filter((limit) => limit > 0)
  if (limits.length === 0) return undefined
  context.note('differs', entry, ltmPoolsMessages.limit())
  return Math.min(...limits)
}

/** "Forced offline" is `state user-down`, and "disabled" is `session user-disabled`. */
function stateOf(owners: readonly Block[]): string | undefined {
  if (owners.some((owner) => valueOf(owner, 'state') === 'user-down')) return 'disabled'
  return owners.some((owner) => valueOf(owner, 'session') === 'user-disabled') ? 'drain' : undefined
}
