/** What a draft would do to recent requests, and which of its changes were not assessed. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Message } from '../../../messages/message.ts'
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import { inSlices } from '../../base/slices/slices.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { coverageOf } from './coverage.ts'
import type { Circumstances } from './harmless-refusals.ts'
import type { AssessmentContext } from './model/assessment.ts'
import type { Hazard } from './model/hazard.ts'
import type { Sample, SampledRequest } from './model/request.ts'
import { proxiedClients } from './proxied-clients.ts'
import { Replay } from './replay.ts'
import { weightOf } from './sample/reservoir.ts'
import { RequestSamples } from './sample/service.ts'
import { sharesOf } from './shares.ts'
import type { SiteChanges } from './site-changes.ts'
import type { Outlook } from './outlook.ts'

export interface Review {
  /** Empty only if every change was assessed, and none affects a sampled request. */
  readonly hazards: readonly Hazard[]
  /** Absent if no request was replayed. */
  readonly replay?: { readonly samples: number; readonly requests: number; readonly minutes: number }
  readonly outlook?: Outlook
}

/** A sample of this size misses a change to 3 % of the requests once in 20 times. */
const minSamples = 100
const maxNames = 8

/** Reports that something was not assessed. */
export const gap = (what: Message, isMinor: boolean = true): Hazard => ({
  kind: 'not-assessed',
  object: '',
  message: reviewMessages.notAssessed({ what }),
  ...(isMinor && { isMinor }),
  isHard: false,
})

function gapFor(all: readonly string[], describe: (params: { names: string[] }) => Message, isMinor = true): Hazard[] {
  const names = all.length > maxNames ? [...all.slice(0, maxNames), `… (${all.length})`] : [...all]
  return all.length === 0 ? [] : [gap(describe({ names }), isMinor)]
}

/** @param draft a document with its secrets sealed, as they are in `active` */
export async function reviewDraft(
  active: EffectiveDocument,
  draft: EffectiveDocument,
  services: AssessmentContext['services'],
  circumstances: Circumstances = {},
): Promise<Review> {
  const coverage = await inSlices(coverageOf(active, draft))
  const { replayed, sites, settings, members, newListeners, restricted } = coverage
  const gaps = [
    ...gapFor(settings, reviewMessages.settings),
    ...gapFor(members, reviewMessages.members, coverage.movedPools.length === 0),
    ...gapFor(newListeners, reviewMessages.newListeners),
    ...gapFor(restricted, reviewMessages.refusedClients),
  ]
  if (replayed.length + sites.listeners.length === 0) return { hazards: gaps }
  const sample = await services.get(RequestSamples).read()
  const review = await inSlices(replayAll(new Replay(active, draft, services, circumstances), replayed, sites, sample))
  return { ...review, hazards: [...review.hazards, ...proxiedClients(active, draft, sample), ...gaps] }
}

function* replayAll(replay: Replay, listeners: readonly Listener[], sites: SiteChanges, sample: Sample): Steps<Review> {
  const { minutes, missingNodes } = sample
  const byListener = Map.groupBy(sample.requests, ({ listener }) => listener)
  const hazards: Hazard[] = []
  const changed = new Set(listeners)
  const idle = listeners.map(({ name }) => name).filter((name) => !byListener.has(name))
  const sampled = [...listeners, ...sites.listeners].filter(({ name }) => byListener.has(name))
  const samples = new Map(sampled.map((listener) => [listener, byListener.get(listener.name)!]))
  const untestedLayers = new Set(sites.layers)
  const [quiet, routes]: [string[], string[]] = [[], []]
  for (const { listener, differences, untestedRoutes, layers } of yield* replay.run(samples)) {
    // A site holds on all listeners, but few of them get its requests.
    const isAffected = changed.has(listener) || !layers.isDisjointFrom(sites.layers)
    if (isAffected && effectiveSize(samples.get(listener)!) < minSamples) quiet.push(listener.name)
    for (const id of layers) untestedLayers.delete(id)
    hazards.push(...(yield* sharesOf(listener.name, differences, minutes)))
    for (const route of untestedRoutes) routes.push(`${listener.name}/${route}`)
  }
  hazards.push(
    ...gapFor(missingNodes, reviewMessages.missingNodes, false),
    ...gapFor(idle, reviewMessages.noSamples),
    ...gapFor(quiet, reviewMessages.fewSamples),
    ...gapFor(routes, reviewMessages.untestedRoutes),
    ...gapFor(
      [...untestedLayers].map((id) => id.replace(/^sites\/([^/]+)(?:\/paths\/)?/, '$1 ').trim()),
      reviewMessages.untestedSites,
    ),
  )
  const all = [...samples.values()].flat()
  if (all.length === 0) return { hazards }
  return {
    hazards,
    outlook: replay.outlook,
    replay: { samples: all.length, requests: Math.round(weightOf(all)), minutes },
  }
}

/** Kish's effective sample size: a few heavy samples among many light ones count as few. */
const effectiveSize = (requests: readonly SampledRequest[]): number =>
  weightOf(requests) ** 2 / requests.reduce((sum, { weight }) => sum + weight ** 2, 0)
