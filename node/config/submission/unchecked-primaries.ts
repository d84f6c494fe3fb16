/** Warns of settings that send writes to a member whose check has not confirmed that it is the primary. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded } from '../../../messages/message.ts'
import type { ExpandedDocument, Pool, Problem } from '../schema/document.ts'
import { roleOfPath } from '../values/role-path.ts'

function selectsPrimary({ healthCheck, additionalChecks = [], members, discover = [] }: Pool): boolean {
  if (members.length === 0 && discover.length === 0) return false
  return [healthCheck, ...additionalChecks].some(
    (check) => check.type !== 'none' && (check.role ?? roleOfPath(check)) === 'primary',
  )
}

export function uncheckedPrimaries({ pools }: ExpandedDocument): Problem[] {
  return pools.flatMap((pool, at) => {
    const fields = [
      ...(pool.serveWhenSlow === true ? ['serveWhenSlow'] : []),
      ...((pool.panicThreshold ?? 0) > 0 ? ['panicThreshold'] : []),
    ]
    if (fields.length === 0 || !selectsPrimary(pool)) return []
    return fields.map((name) => ({
      field: `/pools/${at}/${name}`,
      ...coded('message', rulesMessages.writesToReplica()),
    }))
  })
}
