/** Finds the servers that a site had before its last move. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { same } from '../../../config/values/same.ts'
import type { SiteSettings } from '../api-schemas.ts'
import { SiteDraft } from './draft.ts'
import { mainPoolOf, serversOf } from './servers.ts'

export interface History {
  readonly revision: number
  documentSteps(revision: number): Steps<ConfigurationDocument | undefined>
}

/** Each revision is rebuilt and its routes are read, so more would delay the console's dialog on a large site. */
const maxRevisions: number = 25

/** Undefined: the site has not moved in the last revisions. */
export function* previousOf(history: History, draft: SiteDraft): Steps<SiteSettings['previous']> {
  const pool = mainPoolOf(draft)
  if (pool === undefined) return undefined
  const present = serversOf(draft, pool).toSorted()
  for (let revision = history.revision - 1; revision >= Math.max(1, history.revision - maxRevisions); revision--) {
    yield
    const document = yield* history.documentSteps(revision)
    yield
    const version = document && draft.original.revision.next(document)
    if (version !== undefined) yield* version.expand()
    const earlier = version && SiteDraft.of(version, draft.host, draft.store)
    if (earlier === undefined) return undefined
    const old = mainPoolOf(earlier)
    if (old === undefined || same(serversOf(earlier, old).toSorted(), present)) continue
    const servers = serversOf(earlier, old)
    const kept = draft.poolNamed(old.name)
    if (kept !== undefined && same(serversOf(draft, kept), servers)) return { pool: old.name, servers }
    return servers.length === 0 ? undefined : { servers }
  }
  return undefined
}
