/** ACL tests of variables and of expressions with converters, as `match.values`. Pure. */
import { constantOf } from '../draft/templates.ts'
import type { Part, Source } from '../draft/draft.ts'
import type { RouteMatch } from '../draft/route-match.ts'
import { readExpression } from './expressions.ts'
import { isFailure, type Scope } from './model.ts'
import { checked, compare, constant, patternsOf, type Test, type Tested } from './patterns.ts'
import { absent, normalized, type Sample } from './sample.ts'

function testText(text: string, { how, values, ignoresCase }: Test): Tested | undefined {
  const number = /^\d+$/.test(text) ? Number(text) : undefined
  if (how === 'found') return constant(true)
  if (how === 'bool') return number === undefined || values.length > 0 ? undefined : constant(number !== 0)
  if (how === 'int') return number === undefined ? undefined : compare(number, values)
  const fold = (one: string): string => (ignoresCase ? one.toLowerCase() : one)
  if (how === 'str') return constant(values.map(fold).includes(fold(text)))
  const method = how === 'beg' ? 'startsWith' : how === 'end' ? 'endsWith' : how === 'sub' ? 'includes' : undefined
  return method && constant(values.some((value) => fold(text)[method](fold(value))))
}

function testSample(sample: Sample, test: Test): Tested | undefined {
  const { template: value, isOptional = false, isLowered = false } = normalized(sample, test.values)
  const { how, values } = test
  const text = constantOf(value)
  if (value === absent.template && isOptional) return []
  if (text !== undefined) return testText(text, test)
  const rule = (...parts: Part[]): RouteMatch => ({ values: parts.map((part) => ({ value, ...part })) })
  if (how === 'found') return isOptional ? [rule({})] : constant(true)
  if (how === 'int' || how === 'bool') {
    const results = sample.values?.map((one) => testText(one, test))
    if (results === undefined || results.includes(undefined)) return undefined
    const passing = sample.values!.filter((_, i) => (results[i] as readonly RouteMatch[]).length > 0)
    return testSample(sample, { how: 'str', values: passing, ignoresCase: false })
  }
  if (values.includes('') || (isLowered && !test.ignoresCase && values.some((one) => /[A-Z]/.test(one))))
    return undefined
  const ignoresCase = test.ignoresCase || isLowered
  if (how === 'str' && !ignoresCase && values.length === 1) return [rule({ equals: values[0] })]
  const patterns = patternsOf({ how, values, ignoresCase })
  return patterns && checked(patterns, (regex) => (isOptional && how === 'reg' ? rule({}, { regex }) : rule({ regex })))
}

/** undefined: the test cannot be translated. */
export function valueTest(expression: string, test: Test, scope: Scope, source: Source): Tested | undefined {
  const sample = readExpression(expression, scope, source)
  if (isFailure(sample)) return sample
  // An ACL tries every occurrence, but a template holds one.
  const hasOccurrences = /^(req\.)?(f?hdr(?!\(host\))|cook|urlp|url_param)\([^,)]*\)/i.test(expression)
  return hasOccurrences && scope.decidesAccess === true ? undefined : testSample(sample, test)
}
