/** The exclusions that one event offers. They are added on reading, because older nodes discard events with them. */
import { asFiles, higherLimit, isForm } from './body-exclusion.ts'
import { limitedToHost } from './exclusion-host.ts'
import { fieldPatternOf, pathPatternOf, scopeOf } from './generalize.ts'
import type { WafExclusion } from './schema.ts'
import type { WafEvent } from './service/views.ts'

/** The command level of `pathPattern`, `freeText` and `files`. */
const patternLevel = 8
/** The command level of `method`, `contentType` and `maxInspectedBytes`. */
const methodLevel = 9

/** @param level the cluster's command level */
export function withOffers(event: WafEvent, level: number): WafEvent {
  const pattern = level < patternLevel ? undefined : pathPatternOf(event.path, event.method)
  const rules = event.rules.map(({ exclusion, ...rule }) => ({
    ...rule,
    exclusion: limitedToHost(exclusion && pattern ? generalized(exclusion, pattern) : exclusion, event.host),
  }))
  if (event.reason !== 'body-too-large') return { ...event, rules }
  const exclusion = pattern === undefined ? undefined : forLargeBody(event, pattern, level)
  return { ...event, rules, exclusion: limitedToHost(exclusion ?? null, event.host) }
}

function forLargeBody(event: WafEvent, pattern: string, level: number): WafExclusion | undefined {
  const { method, contentType, bodyBytes = 0 } = event
  // Older nodes do not report the type, and their `files` would cover forms.
  if (contentType === undefined || level < methodLevel) return undefined
  const body = { method, contentType, bodyBytes }
  return isForm(body) ? higherLimit(body, pattern) : asFiles(body, pattern)
}

function generalized({ path: _exact, ...exclusion }: WafExclusion, pattern: string): WafExclusion {
  const field = fieldPatternOf(exclusion.target ?? '')
  // Only `freeText` takes a name with `*`.
  return { ...(field.includes('*') ? { freeText: field } : exclusion), ...scopeOf(pattern) }
}
