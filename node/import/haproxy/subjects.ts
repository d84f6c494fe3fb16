/**
 * What rules read and change, which decides where their order matters. A subject is `path` (with the query), `source`,
 * `var.NAME`, `header.name` or `response.name`. `headers.PATTERN` stands for the request headers that match. Pure.
 */
import { regexOf } from '../../config/values/regex.ts'
import type { Draft, Part } from '../draft/draft.ts'

/** The fields of conditions and the variables that read each subject. */
const readers = Object.entries({
  path: /^(prefixes|suffixes|pathsExact|pathRegex|(raw_)?path$|query|redirect)/,
  source: /^(sources|client_ip)$/,
  'header.host': /^(hosts|hostRegex|(http_)?host|redirect)$/,
  'header.cookie': /^cookie/,
})

/** The subjects that the conditions and templates in a value read, also through maps. */
export function subjectsIn(value: unknown, draft: Draft): Set<string> {
  const names = new Set<string>()
  const visit = (key: string, item: unknown): void => {
    if (item === undefined) return
    names.add(key)
    if (typeof item === 'string') for (const [, name] of item.matchAll(/\$\{([^${}]+)\}/g)) names.add(name!)
    else if (Array.isArray(item)) for (const one of item) visit(key, one)
    else if (typeof item === 'object' && item !== null) {
      const family = key === 'headers' ? 'header' : key === 'responseHeaders' ? 'response' : undefined
      if (family !== undefined && 'name' in item) names.add(`${family}.${String(item.name).toLowerCase()}`)
      for (const [field, inner] of Object.entries(item)) visit(field, inner)
    }
  }
  visit('', value)
  const subjects = new Set<string>()
  for (const name of names) {
    if (name.startsWith('map.')) visit('', draft.maps.find((map) => map['name'] === name.slice(4))?.['key'])
    if (/^(var|header|response)\./.test(name)) subjects.add(name)
    for (const [subject, pattern] of readers) if (pattern.test(name)) subjects.add(subject)
  }
  return subjects
}

/** The subject that the action of a rule changes; empty: none. */
export function subjectOf(
  { setHeader, removeHeader, setVariable, setPath, setQuery }: Part,
  isResponse = false,
): string {
  const header = ((setHeader as Part | undefined)?.['name'] ?? removeHeader) as string | undefined
  if (header !== undefined) return `${isResponse ? 'response' : 'header'}.${header.toLowerCase()}`
  if (setVariable !== undefined) return `var.${String((setVariable as Part)['name'])}`
  return (setPath ?? setQuery) === undefined ? '' : 'path'
}

/** Whether a subject that is read is among the changed ones. */
export function overlap(read: Iterable<string>, changed: ReadonlySet<string>): boolean {
  const matches = (name: string): boolean =>
    [...changed].some(
      (one) =>
        one.startsWith('headers.') && regexOf(one.slice(8), true).test(new TextEncoder().encode(name), 0, name.length),
    )
  return [...read].some((one) => changed.has(one) || (one.startsWith('header.') && matches(one.slice(7))))
}
