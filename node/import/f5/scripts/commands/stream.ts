/** The `STREAM::` commands, for responses. */
import { irulesMessages } from '../../../../../messages/en/irules.ts'
import { constant, quote, statement, unsupported } from '../values/code.ts'
import { regularExpression } from '../values/patterns.ts'
import { fixedValue } from '../values/variables.ts'
import { bothSides, during, taking, type Commands } from './command.ts'

const maxPairs = 100

/** Reads `@search@replacement@`, repeated. The first character is the delimiter. */
function replacementsOf(expression: string): [search: string, replacement: string][] {
  const parts = expression.split(/^[^\w\s\\]/.exec(expression)?.[0] ?? unsupported())
  if (parts.length % 3 !== 1 || parts.length > 3 * maxPairs + 1) unsupported()
  if (parts.some((part, i) => (i % 3 === 0 ? part.trim() !== '' : part === ''))) unsupported()
  return parts.flatMap((part, i): [string, string][] => (i % 3 === 1 ? [[part, parts[i + 1]!]] : []))
}

/** Whether two patterns may match at one position, where it is not documented which wins. */
function mayOverlap(a: string, b: string): boolean {
  const start = (pattern: string): string => pattern.replace(/(.?[*?{]|[[+\\]).*/s, '')
  const other = start(b)
  return start(a)
    .slice(0, other.length)
    .split('')
    .every((one, i) => one === other[i] || one === '.' || other[i] === '.')
}

export const streamCommands: Commands = {
  'STREAM::disable': during(bothSides, () => statement('flow.isStreamDisabled = true')),
  'STREAM::enable': during(['HTTP_RESPONSE'], () => statement('flow.isStreamDisabled = false')),
  'STREAM::expression': taking(1, 1, ([expression], scope) => {
    scope.requireEvent('HTTP_RESPONSE')
    // Without such a test, images would reach transformText, which takes only text.
    if (!scope.readsResponseType) unsupported()
    const pairs = replacementsOf((expression!.parts ?? [expression!]).map((part) => fixedValue(part, scope)).join(''))
    for (const [i, [search, replacement]] of pairs.entries()) {
      regularExpression(constant(search), '', true)
      if (/[($^]/.test(search.replaceAll(/\\.|\[\^/g, '')) || replacement.includes('\\')) unsupported()
      if (pairs.slice(0, i).some(([earlier]) => mayOverlap(earlier, search))) unsupported()
      if (search.replaceAll(/(\\.|\[[^\]]*\]|.)([*?]|\{0[\d,]*\})/g, '') === '') unsupported()
    }
    scope.rewritesBody = true
    scope.differs(irulesMessages.stream())
    return statement(`flow.replacements = [${pairs.map((pair) => `[${pair.map(quote).join(', ')}]`).join(', ')}]`)
  }),
}
