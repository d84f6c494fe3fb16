/**
 * Validation is most of the cost of translating an object, so a controller keeps the results from one plan to the next.
 * They are found by content, and therefore cannot be out of date, whatever a translation depends on.
 */
import { MessageError } from '../../../../../messages/message.ts'
import { validateDocument, type ValidationResult } from '../../../../config/validate.ts'
import { same } from '../../../../config/values/same.ts'
import { reasonOf, type Translation } from '../model/candidate.ts'
import type { PlanInput } from '../model/plan.ts'

/** `Translation.validated` for one plan. The cache keeps only the results that this plan uses. */
export function cachedValidation({ active, cache = {} }: PlanInput): Translation['validated'] {
  const { discovery } = active.stored
  const previous = same(cache.discovery, discovery) ? cache.results : undefined
  const results = new Map<string, ValidationResult>()
  Object.assign(cache, { discovery, results })
  return (lists) => {
    const key = JSON.stringify(lists)
    const result = previous?.get(key) ?? results.get(key) ?? validateDocument({ discovery, ...lists })
    results.set(key, result)
    if (!result.ok) throw new MessageError(reasonOf(result.problems))
    return result.document
  }
}
