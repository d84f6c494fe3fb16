/** `del-header NAME -m METHOD`, which removes headers by a part of their names. Pure. */
import { regexOf } from '../../config/values/regex.ts'
import { patternFault } from '../draft/draft.ts'
import { patternsOf } from './patterns.ts'

/** The regular expression of such an action. undefined: it is another action, or cannot be translated. */
export function removedPattern([kind, name = '', flag, how = '', ...more]: readonly string[]): string | undefined {
  if (kind !== 'del-header' || flag !== '-m' || more.length > 0 || !/^(beg|end|sub|reg)$/.test(how)) return undefined
  const [pattern = ''] = patternsOf({ how, values: [name], ignoresCase: false })!
  return patternFault(pattern) === undefined ? pattern : undefined
}

/** A test of whether the subject of a change (see `Change`) includes a header. */
export function includesHeader(subject = ''): (name: string) => boolean {
  if (!subject.startsWith('headers:')) return (name) => subject === `header:${name.toLowerCase()}`
  const regex = regexOf(subject.slice('headers:'.length), true)
  return (name) => regex.test(new TextEncoder().encode(name), 0, name.length)
}
