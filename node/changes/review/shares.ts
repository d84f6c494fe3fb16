/** Sums the differences of a listener's requests into hazards, each with its share and a few examples. */
import { reviewMessages } from '../../../messages/en/review.ts'
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import type { Difference } from './comparison.ts'
import type { Hazard } from './model/hazard.ts'
import type { SampledRequest } from './model/request.ts'
import type { Replayed } from './replay.ts'
import { weightOf } from './sample/reservoir.ts'

interface Total extends Omit<Difference, 'share'> {
  readonly weight: number
  readonly sampled: readonly SampledRequest[]
  readonly isMinor: boolean
  readonly isAbridged?: boolean
}

const maxExamples = 3
/** Further hazards of a listener and a kind are summed into one. */
const maxPerKind = 5

/** These doubts only repeat the diff, or arise with any change of the listener. */
const minorDoubts: ReadonlySet<string> = new Set(
  [
    reviewMessages.routeSettings({ name: '', fields: [] }),
    reviewMessages.siteSetting({ field: '', owner: '' }),
    reviewMessages.rerouted(),
    reviewMessages.staticFiles(),
    reviewMessages.truncated(),
  ].map(({ code }) => code),
)

export function* sharesOf(listener: string, differences: Replayed['differences'], minutes: number): Steps<Hazard[]> {
  const rows = [...differences].flatMap(([request, list]) => list.map((difference) => ({ request, difference })))
  const totals = yield* mapSteps(
    Map.groupBy(rows, ({ difference }) => `${difference.harmless} ${difference.what.text}`).values(),
    (group): Total => ({
      ...group[0]!.difference,
      isMinor: minorDoubts.has(group[0]!.difference.what.code),
      weight: group.reduce((sum, { request, difference }) => sum + request.weight * difference.share, 0),
      sampled: group.map(({ request }) => request),
    }),
  )
  const byKind = Map.groupBy(
    totals.toSorted((a, b) => b.weight - a.weight),
    ({ kind, harmless, isMinor }) => `${kind} ${harmless} ${isMinor}`,
  )
  const all = weightOf([...differences.keys()])
  return yield* mapSteps(
    [...byKind.values()].flatMap(abridge),
    ({ kind, what, weight, sampled, harmless, isMinor, isAbridged }) => {
      const percent = Number(((100 * weight) / all).toPrecision(3))
      const params = { listener, what, percent: percentText(percent) }
      const message =
        kind === 'not-assessed'
          ? reviewMessages.shareNotAssessed(params)
          : reviewMessages.share({ ...params, count: minutes })
      return {
        kind,
        object: listener,
        message,
        // Shares change with the traffic, and so do the causes that an abridged list names.
        identity: isAbridged ? (harmless ?? '') : what.text,
        percent,
        requests: Math.round(weight),
        examples: examplesOf(sampled),
        ...(isMinor && { isMinor }),
        isHard: kind === 'requests-refused' && harmless === undefined,
        ...(harmless === 'requested' && { isAccepted: true }),
      }
    },
  )
}

function abridge(totals: readonly Total[]): readonly Total[] {
  const rest = totals.slice(maxPerKind)
  if (rest.length < 2) return totals
  const first = rest[0]!
  const sampled = [...new Set(rest.flatMap((total) => total.sampled))]
  // One request can have several doubts.
  const weight = Math.min(
    weightOf(sampled),
    rest.reduce((sum, total) => sum + total.weight, 0),
  )
  return [
    ...totals.slice(0, maxPerKind),
    { ...first, weight, sampled, what: others[first.kind]({ count: rest.length }) },
  ].map((total) => ({ ...total, isAbridged: true }))
}

const others = {
  'requests-refused': reviewMessages.otherRefusals,
  'requests-redirected': reviewMessages.otherReplies,
  'requests-responded': reviewMessages.otherReplies,
  'requests-moved': reviewMessages.otherMoves,
  'requests-admitted': reviewMessages.otherAdmissions,
  'not-assessed': reviewMessages.otherDoubts,
}

/** Rounding never turns some requests into none, or most into all. */
function percentText(percent: number): string {
  if (percent < 1) return '<1'
  return percent > 99 && percent < 100 ? '>99' : String(Math.round(percent))
}

/** The most frequent URLs. */
function examplesOf(requests: readonly SampledRequest[]): NonNullable<Hazard['examples']> {
  return [...Map.groupBy(requests, ({ method, host, path }) => `${method} ${host}${path}`).values()]
    .toSorted((a, b) => b.length - a.length)
    .slice(0, maxExamples)
    .map((group) => group.at(-1)!)
    .map(({ method, host, path, client }) => ({ method, host: visible(host), path: visible(path), client }))
}

const visible = (text: string): string =>
  text.replaceAll(/[^!-~]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`)
