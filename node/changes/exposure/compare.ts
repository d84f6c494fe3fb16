/** Compares the guards of two documents request by request, for a change that must keep every verdict. Pure. */
import { exposureMessages } from '../../../messages/en/exposure.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { unknownHost } from '../../config/sites/derived-guards.ts'
import { setsOf } from '../../traffic/proxy/guards/address-lists.ts'
import { visitChangedViews } from './changed-views.ts'
import { lossesOf, type GuardLoss } from './losses.ts'
import { Model } from './model.ts'
import { describeGuard, exampleOf, placeOf, urlOf } from './texts.ts'
import type { View } from './view.ts'
import { samplesFor } from './samples.ts'
import type { Revision } from '../../config/revision/revision.ts'

interface Difference {
  /** Empty: unknown hosts. */
  readonly host: string
  readonly listener: string
  readonly url: string
  readonly message: Message
  /** For a closed request: the same content had this guard already, by another spelling, listener or name. */
  readonly isWayAround: boolean
}

interface GuardComparison {
  /** One example for each name, listener and guard that requests no longer pass, or that admits more. */
  readonly opened: Difference[]
  readonly closed: Difference[]
  /** False: a name has too many paths or lists to try them all. */
  readonly isComplete: boolean
}

/** It covers the listeners that both documents have. */
export function* compareGuards(active: Revision, draft: Revision): Steps<GuardComparison> {
  const [before, after] = [yield* Model.of(active), yield* Model.of(draft)]
  const [opened, closed] = [new Map<string, Difference>(), new Map<string, Difference>()]
  let isComplete = true
  const add = (list: typeof opened, { guard, open }: GuardLoss, isWayAround: boolean): void => {
    const place = placeOf(open.view)
    const key = [place.host, place.listener, guard.setting, guard.kind, isWayAround].join()
    if (list.has(key)) return
    const params = { listener: place.listener, urls: exampleOf(open), guard: describeGuard(guard) }
    const message = list === opened ? exposureMessages.removed(params) : exposureMessages.added(params)
    list.set(key, { ...place, url: urlOf(open), message, isWayAround })
  }
  yield* visitChangedViews(before, after, function* ({ view, former, focus }): Steps {
    if (former === undefined) return
    const samples = yield* samplesFor([former, view], focus)
    isComplete &&= samples.isComplete
    let relatives: View[] | undefined
    for (const [probe, client] of samples.requests) {
      const [old, next] = [former.trace(probe, client), view.trace(probe, client)]
      for (const loss of lossesOf(old, next)) add(opened, loss, false)
      for (const loss of lossesOf(next, old))
        add(closed, loss, loss.guard.isDerived || wasGuarded(loss, (relatives ??= yield* relativesOf(view, before))))
      yield
    }
  })
  return { opened: [...opened.values()], closed: [...closed.values()], isComplete }
}

/** The earlier views of all names of a view's sites. */
function* relativesOf({ host, sites }: View, before: Model): Steps<View[]> {
  const views: View[] = []
  for (const name of new Set([host, ...sites.flatMap(({ hosts }) => hosts)]))
    if (name !== unknownHost) views.push(...(yield* before.viewsOf(name.toLowerCase())))
  for (const list of views.flatMap(({ prefixes }) => prefixes)) yield* setsOf(list)
  return views
}

function wasGuarded({ guard, open }: GuardLoss, relatives: readonly View[]): boolean {
  const { probe, client, target } = open
  const paths = [...new Set([probe.path, probe.spellingOf ?? probe.path, target, target.toLowerCase()])]
  // Servers treat a directory alike with and without its slash.
  if (!target.endsWith('/')) paths.push(`${target}/`, `${target.toLowerCase()}/`)
  return relatives
    .flatMap((view) => paths.flatMap((path) => lossesOf(view.trace({ ...probe, path }, client), open)))
    .some(({ guard: old }) => old.kind === guard.kind || old.verdict === 'refuses')
}
