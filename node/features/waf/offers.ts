/** The exclusions that one event offers. They are added on reading, because older nodes discard events with them. */
import { limitedToHost } from './exclusion-host.ts'
import { fieldPatternOf, pathPatternOf, scopeOf } from './generalize.ts'
import type { WafExclusion } from './schema.ts'
import type { WafEvent } from './service/views.ts'

/** The command level of `pathPattern`, `freeText` and `files`. */
const patternLevel = 8

/** @param level the cluster's command level */
export function withOffers(event: WafEvent, level: number): WafEvent {
  const pattern = level < patternLevel ? undefined : pathPatternOf(event.path, event.method)
  const rules = event.rules.map(({ exclusion, ...rule }) => ({
    ...rule,
    exclusion: limitedToHost(exclusion && pattern ? generalized(exclusion, pattern) : exclusion, event.host),
  }))
  if (event.reason !== 'body-too-large') return { ...event, rules }
  const files = pattern === undefined || pattern === '/' ? null : { files: true as const, ...scopeOf(pattern) }
  return { ...event, rules, exclusion: limitedToHost(files, event.host) }
}

function generalized({ path: _exact, ...exclusion }: WafExclusion, pattern: string): WafExclusion {
  const field = fieldPatternOf(exclusion.target ?? '')
  // Only `freeText` takes a name with `*`.
  return { ...(field.includes('*') ? { freeText: field } : exclusion), ...scopeOf(pattern) }
}
