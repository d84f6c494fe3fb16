/** Tries the servers that a site moves to, because a mistyped address would take it down. */
import { messageAt } from '../../../messages/message.ts'
import type { NodeContext } from '../../api/core/context.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import type { SiteDraft } from './edit/draft.ts'
import { memberText } from './edit/servers.ts'
import { siteMessages } from './messages/en.ts'

const maxServers: number = 32
const timeoutMs: number = 5000

/**
 * Probes the new servers with the check of their pool. Warns of each that fails, and refuses if all of them do.
 * @param next the draft's document after validation
 * @returns the pools in which a new server has passed
 */
export async function tryNewServers(
  { trials, isForced, out }: SiteDraft,
  next: ExpandedDocument,
  prober: Pick<NodeContext, 'tryMember'>,
): Promise<string[]> {
  const passed: string[] = []
  for (const { field, pool: name, members, isNeeded } of trials) {
    const pool = next.pools.find((one) => one.name === name)!
    // Port 0 stands for the client's port, which a probe does not have.
    const tried = pool.members
      .filter((one) => members.includes(one.name) && one.state === 'enabled' && one.port !== 0)
      .slice(0, maxServers)
    const results = await Promise.all(tried.map((member) => prober.tryMember(pool, member, timeoutMs)))
    const failures = results.flatMap((result, at) =>
      result.success ? [] : { server: memberText(pool, tried[at]!), cause: messageAt(result, 'detail') },
    )
    if (failures.length < tried.length) passed.push(name)
    else if (tried.length > 0 && isNeeded && !isForced && pool.discover === undefined) {
      out.refuse(field, siteMessages.noServerWorks(failures[0]!))
      break
    }
    for (const message of failures.map(siteMessages.serverFails))
      if (!out.warnings.some(({ text }) => text === message.text)) out.warnings.push(message)
  }
  return passed
}
