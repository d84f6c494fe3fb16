/** Filter settings that are sound for some applications only. The change that adds one gets an effect, never hard. */
import type { Steps } from '../../base/slices/steps.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { riskFinders } from '../../features/assessments.ts'
import type { Hazard } from '../review/model/hazard.ts'

/** These must leave room for the other effects of a change. */
const maxPerFinder = 5

export function* riskyFilters(active: ExpandedDocument, draft: ExpandedDocument): Steps<Hazard[]> {
  const hazards: Hazard[] = []
  for (const risksOf of riskFinders) {
    const risks = yield* risksOf(draft)
    if (risks.length === 0) continue
    const known = new Set((yield* risksOf(active)).map(({ identity }) => identity))
    const fresh = risks.filter(({ identity }) => !known.has(identity))
    const distinct = new Map(fresh.map((risk) => [risk.message.text, risk]))
    hazards.push(...[...distinct.values()].slice(0, maxPerFinder))
  }
  return hazards
}
