/** Moves guards from routes into the policies of their sites, as far as that changes no verdict except for ways around them. Pure. */
import { commonMessages } from '../../../../messages/en/common.ts'
import { type Message, messageAt } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { compareGuards } from '../../../changes/exposure/compare.ts'
import type { ConfigurationDocument, ExpandedDocument, Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { SitePath, SitePolicy } from '../../../config/schema/site.ts'
import { aliasesOf } from '../../../config/sites/reach.ts'
import { freeName } from '../../../config/sites/route-hosts.ts'
import { checkSteps } from '../../../config/validate.ts'
import { without } from '../../../config/values/fields.ts'
import { ownEntries, withPath } from '../edit/entries.ts'
import { siteMessages } from '../messages/en.ts'
import type { Findings } from '../edit/findings.ts'
import { type Move, SiteMoves, stays } from './guard-moves.ts'
import { withExpandedEdits } from '../../../config/expansion/write-back.ts'
import { same } from '../../../config/values/same.ts'
import { copiedSite } from '../edit/stored-copies.ts'
import type { Revision } from '../../../config/revision/revision.ts'

export interface Adoption {
  readonly document: ConfigurationDocument
  /** The number of guards that have moved. */
  readonly adoptable: number
}

/** Each trial reads the whole document. */
const maxTrials = 200

/** @param names one or more names of each site, in lower case */
export function* adoptGuards(before: Revision, names: readonly string[], out: Findings): Steps<Adoption> {
  const seen = new Set<string>()
  const candidates: Move[] = []
  const kept: Message[] = []
  for (const name of names) {
    if (seen.has(name)) continue
    const hosts = [...new Set([...aliasesOf(before.expanded, name), name])]
    for (const host of hosts) seen.add(host)
    const site = new SiteMoves(before, hosts)
    candidates.push(...site.moves)
    kept.push(...site.kept)
    yield
  }

  // Bisects to the moves that fail.
  let best: Trial = { document: before.stored, moves: [], closed: [] }
  const pending = candidates.length === 0 ? [] : [candidates]
  for (let count = 0; pending.length > 0; count++) {
    const moves = pending.pop()!
    const result =
      count < maxTrials ? yield* tryMoves(before, [...best.moves, ...moves]) : siteMessages.causeUnchecked()
    if ('document' in result) best = result
    else if (moves.length > 1) pending.push(moves.slice(moves.length >> 1), moves.slice(0, moves.length >> 1))
    else kept.push(...moves[0]!.routes.map((one) => stays(one, moves[0]!.guards, result)))
  }

  for (const { hosts, guards, routes } of best.moves) {
    const from = routes.map(({ listener, route }) => `${listener.name}/${route.name}`)
    out.steps.push(siteMessages.movesGuard({ guards, routes: from, host: hosts[0]! }))
  }
  out.steps.push(...best.closed)
  for (const warning of new Map(kept.map((one) => [one.text, one])).values()) out.warnings.push(warning)
  return { document: best.document, adoptable: best.moves.length }
}

interface Trial {
  readonly document: ConfigurationDocument
  readonly moves: readonly Move[]
  readonly closed: readonly Message[]
}

/** @returns a message: why the moves cannot be made */
function* tryMoves(before: Revision, moves: readonly Move[]): Steps<Trial | Message> {
  const moved = withExpandedEdits(before.expansion, yield* withMoves(before.expanded, moves))
  const checked = moved.ok ? yield* checkSteps(moved.document, before) : moved
  if (!checked.ok) return commonMessages.verbatim({ text: messageAt(checked.problems[0]!, 'message') })
  const { document } = checked
  const { opened, closed, isComplete } = yield* compareGuards(before, before.next(document))
  const changed = opened[0] ?? closed.find(({ isWayAround }) => !isWayAround)
  if (changed !== undefined) return siteMessages.causeVerdict({ url: changed.url })
  if (!isComplete) return siteMessages.causeUnchecked()
  const examples = [...Map.groupBy(closed, ({ host, listener }) => `${host} ${listener}`).values()].map(([first]) =>
    siteMessages.closesWayAround({ url: first!.url, listener: first!.listener }),
  )
  return { document, moves, closed: examples }
}

function* withMoves(document: ExpandedDocument, moves: readonly Move[]): Steps<ExpandedDocument> {
  const sites = new Map(document.sites?.map((entry) => [entry.name, entry]))
  for (const [hosts, own] of Map.groupBy(moves, (move) => move.hosts)) {
    const entry = ownEntries({ stored: document, hosts })[0] ?? { name: freeName(hosts[0]!, sites), hosts: [...hosts] }
    sites.set(entry.name, own.flatMap(({ parts }) => parts).reduce(withPart, entry))
    yield
  }
  const moved = Map.groupBy(
    moves.flatMap(({ routes, guards }) => routes.map((one) => ({ ...one, guards }))),
    ({ listener }) => listener,
  )
  /** The policy covers unknown hosts by itself. A deny route's copy names its `respond`. */
  const isReplacedCopy = (route: Route): boolean => {
    const { host = '', guards = [] } = copiedSite(route) ?? {}
    const own = moves.filter(({ hosts }) => hosts.includes(host)).flatMap((move) => move.guards)
    return own.length > 0 && guards.every((guard) => own.includes((guard === 'respond' ? 'deny' : guard) as never))
  }
  const listeners = document.listeners.map((listener) => {
    const byRoute = Map.groupBy(moved.get(listener) ?? [], ({ route }) => route)
    const replacements = new Map<Route, Route[]>()
    for (const [route, own] of byRoute) {
      const [guards, { fold }] = [own.flatMap((one) => one.guards), own[0]!]
      const rest = guards.includes('deny') ? [] : [without(route, ...guards)]
      if (fold === undefined) replacements.set(route, rest)
      // Other guards are no reason to reshape the routes.
      else if (!guards.includes('access') && !guards.includes('auth'))
        for (const one of fold.routes.filter(isServing)) replacements.set(one, [without(one, ...guards)])
      else
        for (const [at, one] of fold.routes.entries())
          replacements.set(one, [...(at === 0 ? rest : []), ...(fold.isPartial ? [one] : [])])
    }
    const routes = listener.routes.flatMap((route) => replacements.get(route) ?? (isReplacedCopy(route) ? [] : route))
    return same(routes, listener.routes) ? listener : { ...listener, routes }
  })
  return { ...document, listeners, sites: [...sites.values()] }
}

function withPart(entry: SitePolicy, { path, except, ...settings }: SitePath): SitePolicy {
  if (path === '') return { ...entry, ...settings }
  return withPath(entry, path, (old) => ({
    ...old,
    ...settings,
    ...(except && { except: [...new Set([...(old.except ?? []), ...except])] }),
  }))
}
