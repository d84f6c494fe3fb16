/** What depends on the health of servers in HAProxy: `nbsrv`, `srv_is_up`, `track` and `agent-check`. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import { isHostName } from '../../config/values/host-name.ts'
import { given, type Part } from '../draft/draft.ts'
import type { Context, Scope, Server } from './model.ts'
import { compare, type Test, type Tested } from './patterns.ts'

/** @returns undefined: it cannot be translated */
export function healthTest(
  fetch: 'nbsrv' | 'srv_is_up',
  argument: string,
  { how, values }: Test,
  { backends, proxy, draft }: Scope,
): Tested | undefined {
  const names = argument.split('/')
  const server = fetch === 'srv_is_up' ? names.pop() : undefined
  const backend = backends.get(names[0] || proxy.section.name)
  // The members of a locked pool are disabled, which says nothing about their servers.
  if (backend?.pool.isComplete !== true || !['str', 'int', 'bool'].includes(how)) return undefined
  const member = server === undefined ? undefined : backend.pool.find(server)?.name
  const comparison = values.length === 0 && (server !== undefined || how === 'bool') ? ['ge', '1'] : values
  if ((server !== undefined && member === undefined) || compare(0, comparison) === undefined) return undefined
  const holds = (count: number): boolean => compare(count, comparison)!.length > 0
  const numbers = comparison.join(' ').match(/\d+/g)!.map(Number)
  /** The counts at which the result changes. */
  const steps = [...new Set(numbers.flatMap((number) => [number, number + 1]))]
    .filter((count) => count > 0 && count <= (server === undefined ? 4096 : 1) && holds(count) !== holds(count - 1))
    .sort((a, b) => a - b)
  if (server === undefined && !backend.pool.countsAlike(steps.at(-1) ?? 0)) return undefined
  const subject = given({ pool: draft.name('pool', backend.section.name), member })
  return [0, ...steps].flatMap((from, index) => {
    const poolHealth = [
      ...(from === 0 ? [] : [{ ...subject, minimumUp: from }]),
      ...(index === steps.length ? [] : [{ ...subject, minimumUp: steps[index], not: true }]),
    ]
    return holds(from) ? [poolHealth.length === 0 ? {} : { poolHealth }] : []
  })
}

/** The `trackPool` of these servers. Sets their `trackMember`, or else marks those that track as lost. */
export function trackPoolOf(servers: readonly Server[], { backends, draft }: Context): string | undefined {
  const backend = servers[0]!.track?.split('/')[0] ?? ''
  const targets = servers.map(({ track }) =>
    track?.startsWith(`${backend}/`) === true
      ? backends.get(backend)?.pool.find(track.slice(backend.length + 1))
      : undefined,
  )
  if (targets.some((target) => target === undefined || target.server.track !== undefined)) {
    for (const server of servers) if (server.track !== undefined) server.lost ??= haproxyMessages.trackDiffers()
    return undefined
  }
  for (const [index, { member }] of servers.entries()) {
    const { name, server } = targets[index]!
    // The members of one DNS name are paired by their addresses.
    const isSameName = isHostName(String(member['address'])) && member['address'] === server.member['address']
    if (!isSameName) member['trackMember'] = name
  }
  return draft.name('pool', backend)
}

/** The `agentCheck` of these servers. If their agents differ, marks those that have one as lost. */
export function agentCheckOf(servers: readonly Server[], { draft }: Context): Part | undefined {
  const asked = servers.filter(({ flags }) => flags.has('agent-check'))
  const [first] = asked
  if (first === undefined) return undefined
  const keyOf = ({ agent }: Server): string => JSON.stringify([agent['port'], agent['address'], agent['send']])
  // A server without an agent is asked too, which changes nothing unless the agent is on another machine.
  const fitsAll = first.agent['address'] === undefined || asked.length === servers.length
  if (first.agent['port'] === undefined || !fitsAll || asked.some((server) => keyOf(server) !== keyOf(first))) {
    for (const server of asked) server.lost ??= haproxyMessages.agentDiffers()
    return undefined
  }
  draft.note('differs', first.line, haproxyMessages.agentLimits())
  return given(first.agent)
}
