/** Rules for the document's `servers`, and for the deadlines of drains. Pure. */
import { coded } from '../../../messages/message.ts'
import { serverKey } from '../../config/schema/effective.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { Member } from '../../config/schema/document.ts'
import { isHostName, isServiceName } from '../../config/values/host-name.ts'
import { serversMessages } from './messages/en.ts'

type Stated = Pick<Member, 'state' | 'disableAt' | 'overrides'>

/** A deadline that outlived its drain would cut the next one short. */
function checkDeadlines(entries: readonly Stated[], field: string, out: ProblemList): void {
  for (const [at, { state, disableAt, overrides }] of entries.entries()) {
    if (disableAt !== undefined && state !== 'drain')
      out.add(`${field}/${at}/disableAt`, serversMessages.deadlineNeedsDrain())
    if (overrides !== undefined) checkDeadlines(overrides, `${field}/${at}/overrides`, out)
  }
}

export const serversRules: FeatureRules = {
  check({ servers = [], pools }, out) {
    checkDeadlines(servers, '/servers', out)
    for (const [at, pool] of pools.entries()) {
      if (out.unchanged.has(pool)) continue
      checkDeadlines(pool.members, `/pools/${at}/members`, out)
      if (pool.discover !== undefined) checkDeadlines(pool.discover, `/pools/${at}/discover`, out)
    }
    const seen = new Set<string>()
    for (const [at, { address }] of servers.entries()) {
      const field = `/servers/${at}/address`
      if (isServiceName(address)) out.add(field, serversMessages.serviceName({ address }))
      else if (seen.has(serverKey(address))) out.add(field, serversMessages.listedTwice({ address }))
      seen.add(serverKey(address))
    }
  },
  warnings({ servers = [], pools }) {
    if (servers.length === 0) return []
    const used = new Set(pools.flatMap(({ members }) => members.map(({ address }) => serverKey(address))))
    const discovers = pools.some(({ discover = [] }) => discover.length > 0) || [...used].some(isHostName)
    return servers.flatMap(({ address }, at) =>
      used.has(serverKey(address)) || (discovers && !isHostName(address))
        ? []
        : { field: `/servers/${at}/address`, ...coded('message', serversMessages.unused({ address })) },
    )
  },
}
