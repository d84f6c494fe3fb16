/** Tries a new health path before it is applied, because a mistyped one would take all servers down. */
import { messageAt } from '../../../messages/message.ts'
import type { NodeContext } from '../../api/core/context.ts'
import { same } from '../../config/values/same.ts'
import { SiteDraft } from './edit/draft.ts'
import { mainPoolsOf } from './edit/pool-settings.ts'
import { memberText } from './edit/servers.ts'
import { siteMessages } from './messages/en.ts'
import type { Revision } from '../../config/revision/revision.ts'

const maxServers = 8
const timeoutMs = 5000

/**
 * Warns of each server that passes only the old check, and refuses if no other would be left. New servers are not tried.
 * @param next the draft's document after validation
 */
export async function tryHealthPath(
  { original, host, store, out }: SiteDraft,
  next: Revision,
  prober: Pick<NodeContext, 'tryMember'>,
): Promise<void> {
  const poolsIn = (revision: Revision, name: string) => mainPoolsOf(new SiteDraft(revision, name, store))
  const before = poolsIn(original.revision, original.hosts[0]!)
  for (const pool of poolsIn(next, host)) {
    const old = before.find(({ members }) => same(members, pool.members))
    if (old === undefined || same(old.healthCheck, pool.healthCheck)) continue
    const tried = await Promise.all(
      pool.members.slice(0, maxServers).map(async (member) => {
        const result = await prober.tryMember(pool, member, timeoutMs)
        const isLost = !result.success && (await prober.tryMember(old, member, timeoutMs)).success
        return { server: memberText(pool, member), result, isLost }
      }),
    )
    for (const { server, result } of tried.filter(({ isLost }) => isLost)) {
      const names = { server, path: pool.healthCheck.path, cause: messageAt(result, 'detail') }
      if (!tried.some((one) => one.result.success)) return out.refuse('/healthPath', siteMessages.allFailPath(names))
      out.warnings.push(siteMessages.failsPath(names))
    }
  }
}
