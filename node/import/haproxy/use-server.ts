/** `use-server`. A route cannot name a member, so the server gets a pool that follows the backend's health. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import { isHostName } from '../../config/values/host-name.ts'
import { given, type Part } from '../draft/draft.ts'
import { everything } from '../draft/route-match.ts'
import { unsupported, type Entry, type Rule, type Scope } from './model.ts'

/** The server of a rule, and when it is available. undefined: the rule changes nothing. */
export function selectedServer({ line, action }: Rule, scope: Scope): Entry | Message | undefined {
  const { draft, proxy, isPassthrough, budget } = scope
  budget.steps -= draft.pools.length / 4
  if (budget.steps < 0) return haproxyMessages.tooManyRules()
  const poolName = draft.name('pool', proxy.section.name)
  const pool = draft.pools.find((one) => one['name'] === poolName)!
  const members = pool['members'] as Part[]
  const found = proxy.pool.find(action[1] ?? '')
  const member = members.find((one) => one['name'] === found?.name)
  if (member === undefined || !proxy.pool.isComplete) return unsupported(action.join(' '))
  if (member['state'] === 'disabled' || (members.length === 1 && member['weight'] !== 0)) return undefined

  const section = { ...proxy.section, name: `${proxy.section.name} ${found!.name}` }
  const name = draft.name('pool', section.name)
  const hasHealth =
    (pool['healthCheck'] as Part)['type'] !== 'none' || (pool['agentCheck'] ?? pool['trackPool']) !== undefined
  if (!draft.pools.some((one) => one['name'] === name))
    draft.pools.push(draft.from(() => [line, ...section.lines], { ...poolOf(member, pool, hasHealth), name }))
  draft.note('differs', line, haproxyMessages.serverPool({ pool: name }))
  if (hasHealth && isPassthrough) draft.note('differs', line, haproxyMessages.serverWithoutFallback())
  return {
    match: hasHealth && !isPassthrough ? { poolHealth: [{ pool: name }] } : everything,
    outcome: { base: name, backend: { ...proxy, section } },
  }
}

/** A copy of a pool with one of its members. */
function poolOf(member: Part, pool: Part, hasHealth: boolean): Part {
  const {
    balance: _balance,
    hash: _hash,
    persistence: _persistence,
    slowStart: _slowStart,
    ...settings
  } = structuredClone(pool)
  const { weight: _weight, backup: _backup, priority: _priority, ...own } = member
  // A pool that follows another cannot be followed itself.
  if (!hasHealth || pool['trackPool'] !== undefined) return { ...settings, members: [own] }
  // The members of a DNS name are paired by their addresses.
  const trackMember = isHostName(String(own['address'])) ? undefined : own['name']
  return given({
    ...settings,
    members: [given({ ...own, checkPort: undefined, trackMember })],
    healthCheck: { type: 'none' },
    agentCheck: undefined,
    trackPool: pool['name'],
  })
}
