/**
 * The groups of nginx's patterns as variables. A route has only the groups of its own patterns, which are known last.
 * Until then a group is the placeholder `${capture.N}`; one that the route does not have becomes a map. Pure.
 */
import type { Draft, Part } from '../draft/draft.ts'
import { decodedPath } from './patterns.ts'
import type { Variables } from './variables.ts'

export interface Capture {
  /** The template that the pattern is applied to. */
  readonly subject: string
  readonly regex: string
  readonly group: number
}

/** The names of the groups of a PCRE pattern, in order; undefined for a group without a name. */
export function groupNames(pattern: string): (string | undefined)[] {
  return [...pattern.slice(0, 2000).matchAll(/\\.|\[\^?\]?(?:\\.|[^\]\\])*\]|\((?:\?P?<(\w+)>|(?!\?))/g)]
    .filter(([text]) => text.startsWith('('))
    .map(([, name]) => name?.toLowerCase())
}

function bound<T extends Variables>(context: T, written: string, valueOf: (group: number) => string): T {
  const variables = new Map([...context.variables].map(([name, value]) => [name, /^\d$/.test(name) ? '' : value]))
  for (const [at, name] of groupNames(written).entries()) {
    const value = at < 9 ? valueOf(at + 1) : '${unknown}'
    variables.set(String(at + 1), value)
    if (name !== undefined) variables.set(name, value)
  }
  return { ...context, variables }
}

/** For a value that stands beside its pattern, where `$1` is that pattern's group. */
export function withOwnGroups<T extends Variables>(context: T, written: string): T {
  return bound(context, written, (group) => `\${group_${group}}`)
}

/** The variables after a match. @param written nginx's pattern @param regex its translation */
export function withCaptures<T extends Variables>(
  context: T,
  written: string,
  subject: string | undefined,
  regex: string,
): T {
  return bound(context, written, (group) =>
    subject === undefined ? '${unknown}' : `\${capture_${context.captures.push({ subject, regex, group }) - 1}}`,
  )
}

/** The name of a variable that holds the group on any route. */
export function captureMap({ subject, regex, group }: Capture, draft: Draft, base = 'capture'): string {
  return `map.${draft.map(base, { key: subject, entries: [{ regex, value: `$${group}` }] })}`
}

/** Conditions, rules and maps are evaluated without a route, so they get no placeholder. */
export function captureTemplate(
  index: number,
  { captures, draft, depth, reads, isInRule }: Variables,
): string | undefined {
  const capture = captures[index]
  if (capture === undefined) return undefined
  return (depth ?? reads ?? isInRule) === undefined ? `capture.${index}` : captureMap(capture, draft)
}

/** Replaces the placeholders in a route. */
export function resolveCaptures(route: Part, { captures, draft }: Variables): Part {
  const text = JSON.stringify(route)
  if (!text.includes('${capture.')) return route
  const { match, rewrite } = route as { match?: Part; rewrite?: Part }
  const resolve = (whole: string, index?: string): string => {
    const capture = captures[Number(index)]
    if (capture === undefined) return whole
    const { subject, regex, group } = capture
    if (subject === decodedPath && regex === match?.['pathRegex'] && rewrite?.['regex'] === undefined)
      return `\${decoded.${group}}`
    if (subject === '$host' && regex === match?.['hostRegex']) return `\${host.${group}}`
    return `\${${captureMap(capture, draft)}}`
  }
  return JSON.parse(text.replace(/\$\$|\$\{capture\.(\d+)\}/g, resolve)) as Part
}
