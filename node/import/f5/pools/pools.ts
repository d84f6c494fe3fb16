/**
 * An `ltm pool` as a pool. BIG-IP sets persistence, source translation and server TLS per virtual server, so virtual
 * servers that differ in them get separate copies of a pool. Pure.
 */
import { ltmPoolsMessages } from '../../../../messages/en/ltm-pools.ts'
import { duration, given, type Part, type Source } from '../../draft/draft.ts'
import { natPool } from '../../draft/layer4.ts'
import type { Context, Virtual } from '../file/context.ts'
import { entryOf, valueOf, type F5Object } from '../file/objects.ts'
import { membersOf } from './members.ts'
import { descriptionOf } from '../../draft/description.ts'
import { healthOf } from './monitors.ts'
import { persistenceFields } from './persistence.ts'
import { numberOf, properties, reportRest } from './properties.ts'
import { sourceAddressesOf } from './source-translation.ts'

const poolProperties = properties(
  `members monitor load-balancing-mode min-active-members slow-ramp-time service-down-action reselect-tries
  queue-on-connection-limit queue-depth-limit queue-time-limit min-up-members min-up-members-action`,
  `allow-nat=yes allow-snat=yes ignore-persisted-weight min-up-members-checking gateway-failsafe-device profiles
  autoscale-group-id ip-tos-to-client=pass-through ip-tos-to-server=pass-through link-qos-to-client=pass-through
  link-qos-to-server=pass-through`,
)

const exactModes = /^(round-robin|ratio-(member|node)|(ratio-|weighted-)?least-connections-member)$/

/**
 * Adds a pool with the settings of a virtual server.
 * @returns its name in the document; undefined: the file lacks it, and the virtual server is locked
 */
export function poolFor(f5Name: string, source: Source, virtual: Virtual, context: Context): string | undefined {
  const pool = context.config.find('ltm pool', f5Name, virtual.object)
  if (pool === undefined) return void context.lock(source, ltmPoolsMessages.missing({ type: 'ltm pool', name: f5Name }))
  const settings = context.once(`pool settings ${pool.name}`, () => settingsOf(pool, context))
  const members = settings['members'] as Part[]
  const part = given({
    ...settings,
    ...healthOf(pool, members, virtual, context),
    queue: virtual.protocol === 'udp' ? undefined : queueOf(pool, members, context),
    ...persistenceFields(pool, virtual, context),
    sourceAddresses: sourceAddressesOf(virtual, context),
    ...virtual.poolSettings,
  })
  return context.add('pools', pool.name, virtual.isNat === true ? natPool(part, source, context) : part)
}

function settingsOf(pool: F5Object, context: Context): Part {
  reportRest(pool, poolProperties, 'locks', context)
  const mode = valueOf(pool, 'load-balancing-mode') ?? 'round-robin'
  const balance = balanceOf(mode)
  if (!exactModes.test(mode))
    context.note('differs', entryOf(pool, 'load-balancing-mode')!, ltmPoolsMessages.method({ name: mode, balance }))
  const downAction = valueOf(pool, 'service-down-action')
  if (downAction === 'reselect')
    context.note('skipped', entryOf(pool, 'service-down-action')!, ltmPoolsMessages.unsupported({ name: downAction }))
  // Priority groups have no effect without `min-active-members`.
  const minimum = numberOf(pool, 'min-active-members', 0, 4096, context)
  const rampSeconds = numberOf(pool, 'slow-ramp-time', 10, 3600, context)
  return {
    description: descriptionOf(valueOf(pool, 'description')),
    balance,
    members: membersOf(pool, mode, minimum > 0, context),
    minimumMembers: minimum > 1 ? minimum : undefined,
    slowStart: rampSeconds === 0 ? undefined : duration(rampSeconds * 1000),
    retries: numberOf(pool, 'reselect-tries', 0, 10, context) || undefined,
    closeOnDown: downAction === undefined ? undefined : true,
  }
}

function balanceOf(mode: string): string {
  if (/least-|^observed-/.test(mode)) return 'least-connections'
  if (mode.startsWith('fastest-')) return 'least-response-time'
  return /^(predictive|dynamic-ratio)-/.test(mode) ? 'adaptive' : 'round-robin'
}

function queueOf(pool: F5Object, members: readonly Part[], context: Context): Part | undefined {
  const entry = entryOf(pool, 'queue-on-connection-limit')
  if (entry?.words[0] !== 'enabled' || !members.some(({ maxConnections }) => maxConnections)) return undefined
  // 0 means unlimited on a BIG-IP.
  const maxLength = numberOf(pool, 'queue-depth-limit', 0, 100_000, context) || 100_000
  const timeout = duration(numberOf(pool, 'queue-time-limit', 0, 600_000, context) || 600_000)
  context.note('differs', entry, ltmPoolsMessages.queue({ length: maxLength, time: timeout }))
  return { maxLength, timeout }
}
