/** Checks that the clients which an edit allows get in. Guards add up, so another one may still refuse them. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import { isListed } from '../../../traffic/proxy/guards/address-lists.ts'
import { clientsFor } from '../../../changes/exposure/clients.ts'
import { Model } from '../../../changes/exposure/model.ts'
import { type Probe, probesFor, unnamed } from '../../../changes/exposure/probes.ts'
import { describeGuard, urlOf } from '../../../changes/exposure/texts.ts'
import { isServed, type Trace, type View } from '../../../changes/exposure/view.ts'
import { isBelow, prefixOf } from '../../../config/sites/route-paths.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import type { Revision } from '../../../config/revision/revision.ts'

/** A network passes if one of its addresses gets in on one listener, because deny lists and listeners may narrow it. */
export function* checkAllowedClients(draft: SiteDraft, next: Revision): Steps {
  const { allowed, host, out } = draft
  if (allowed === undefined) return
  const [before, after] = [yield* Model.of(draft.original.revision), yield* Model.of(next)]
  const requests: (readonly [View, Probe])[] = []
  for (const view of yield* after.viewsOf(host)) {
    const former = before.view(
      before.listeners.find(({ name }) => name === view.listener.name)!,
      host,
    )
    for (const probe of yield* servedProbes(former, allowed.path)) requests.push([view, probe])
  }
  const lists = [...new Set(requests.map(([view]) => view))].flatMap(({ prefixes }) => prefixes)
  for (const [at, client] of allowed.clients.entries()) {
    const prefixes = after.lists.get(client) ?? [client]
    const { clients } = yield* clientsFor([...lists, prefixes], [])
    const traces: Trace[] = []
    for (const one of clients.filter(({ address }) => isListed(prefixes, address)))
      for (const [view, probe] of requests) if (!traces.some(isServed)) yield void traces.push(view.trace(probe, one))
    const refused = traces.find(({ guards }) => guards.some(({ verdict }) => verdict === 'refuses'))
    const guard = refused?.guards.find(({ verdict }) => verdict === 'refuses')
    if (guard === undefined || guard.kind === 'maintenance' || traces.some(isServed)) continue
    const url = urlOf(refused!).replace(unnamed, '')
    out.refuse(`/allow/${at}`, siteMessages.lockedOut({ client, url, guard: describeGuard(guard), host }))
  }
}

/** An ordinary request below the path. If that is closed to everybody, the path itself, or else all longer paths. */
function* servedProbes(view: View, path: string): Steps<Probe[]> {
  const below = (yield* probesFor(view.routes, view.sites, [path])).filter(
    (probe) => isBelow(probe.path, path) && probe.spellingOf === undefined,
  )
  const { clients } = yield* clientsFor(view.prefixes, [])
  for (const wanted of [`${path}/${unnamed}`, path]) {
    const probes = below.filter((probe) => prefixOf(probe.path) === wanted)
    for (const probe of probes)
      for (const client of clients) {
        if (isServed(view.trace(probe, client))) return probes
        yield
      }
  }
  return below
}
