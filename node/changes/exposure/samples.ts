/** The requests and names with which views are compared. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import type { Route } from '../../config/schema/document.ts'
import { unknownHost } from '../../config/sites/derived-guards.ts'
import { isUnconditional } from '../../config/sites/route-hosts.ts'
import { clientsFor, type Client } from './clients.ts'
import { listedNames } from './model.ts'
import { pathsAsRules } from './path-samples.ts'
import { maxProbes, probesFor, type Probe } from './probes.ts'
import { ruleSamples } from './rule-samples.ts'
import type { View } from './view.ts'

const maxRequests = 30_000

interface Samples {
  readonly requests: readonly (readonly [Probe, Client])[]
  readonly isComplete: boolean
}

/** The requests that tell all cases of these views apart. Those of the public come first. */
export function* samplesFor(views: readonly View[], focus?: readonly Route[]): Steps<Samples> {
  const routes = views.flatMap((view) => view.selectors)
  const ofRules = ruleSamples(
    [...new Set(views.flatMap(({ rules, sites }) => [...rules, ...sites.flatMap(pathsAsRules)]))],
    routes,
  )
  const probes = yield* probesFor(
    [...routes, ...ofRules.routes],
    views.flatMap(({ sites }) => sites),
    views.flatMap(({ wafGaps }) => wafGaps).flatMap(({ path, pathPattern }) => path ?? pathPattern ?? []),
    focus,
  )
  const refused = views[0]!.refused.filter((list) => views.every((view) => view.refused.includes(list)))
  const { clients: all, isComplete } = yield* clientsFor(
    views.flatMap(({ prefixes }) => prefixes),
    refused,
  )
  const clients = all.slice(0, maxRequests / probes.length)
  const requests = clients.flatMap((client) => probes.map((probe) => [probe, client] as const))
  return {
    requests,
    isComplete: isComplete && ofRules.isComplete && probes.length < maxProbes && clients.length === all.length,
  }
}

/** A name, and the others whose paths have the same content. */
export function namesOfSite({ host, routes }: View): string[] {
  if (host === unknownHost) return []
  const aliases = routes.filter((route) => isUnconditional(route) && route.hosts.length <= 8).flatMap(listedNames)
  return [...new Set([host, host.startsWith('www.') ? host.slice(4) : `www.${host}`, ...aliases])]
}
