/** The exclusions that one event offers. They are added when the event is read. */
import { asFiles, higherLimit, isForm } from './body-exclusion.ts'
import { limitedToHost } from './exclusion-host.ts'
import { fieldPatternOf, pathPatternOf, scopeOf } from './generalize.ts'
import type { WafExclusion } from './schema.ts'
import type { WafEvent } from './service/views.ts'

export function withOffers(event: WafEvent): WafEvent {
  const pattern = pathPatternOf(event.path, event.method)
  const rules = event.rules.map(({ exclusion, ...rule }) => ({
    ...rule,
    exclusion: limitedToHost(exclusion && pattern ? generalized(exclusion, pattern) : exclusion, event.host),
  }))
  if (event.reason !== 'body-too-large') return { ...event, rules }
  const exclusion = pattern === undefined ? undefined : forLargeBody(event, pattern)
  return { ...event, rules, exclusion: limitedToHost(exclusion ?? null, event.host) }
}

function forLargeBody(event: WafEvent, pattern: string): WafExclusion | undefined {
  const { method, contentType, bodyBytes = 0 } = event
  if (contentType === undefined) return undefined
  const body = { method, contentType, bodyBytes }
  return isForm(body) ? higherLimit(body, pattern) : asFiles(body, pattern)
}

function generalized({ path: _exact, ...exclusion }: WafExclusion, pattern: string): WafExclusion {
  const field = fieldPatternOf(exclusion.target ?? '')
  // Only `freeText` takes a name with `*`.
  return { ...(field.includes('*') ? { freeText: field } : exclusion), ...scopeOf(pattern) }
}
