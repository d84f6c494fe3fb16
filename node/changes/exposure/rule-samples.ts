/** Describes rules as routes, so that `probesFor` makes the requests that tell their cases apart. Pure. */
import type { Route } from '../../config/schema/document.ts'
import type { Rule, RuleCondition } from '../../config/schema/rule.ts'
import { hasConditions } from '../../config/sites/route-hosts.ts'
import { asRoute, conditionsIn } from '../../config/sites/rule-effects.ts'
import { isRefusingRule } from '../../config/values/guards.ts'
import { perPart } from '../../config/values/per-part.ts'

type Match = NonNullable<Route['match']>

/** Of a refusal's conditions with those of another rule or a route. */
const maxPairs = 64
const listsByVariable = { header: 'headers', cookie: 'cookies', query: 'query' } as const

/** Without host and path, which an earlier rule may have changed. A test of `${header.NAME}` becomes one of that header. */
function requestPartOf({ hostRegex: _host, pathRegex: _path, values = [], ...rest }: Match): Match {
  const match = { ...rest, pathsExact: [], sources: [] }
  for (const { value, ...test } of values) {
    const [, kind, name] = /^\$\{(header|cookie|query)\.([\w-]+)\}$/.exec(value) ?? []
    const list = listsByVariable[kind as keyof typeof listsByVariable]
    if (name !== undefined) match[list] = [...match[list], { name, ...test }]
  }
  return match
}

const both = (a: Match, b: Match): Match => ({
  ...b,
  ...a,
  methods: a.methods.length > 0 ? a.methods : b.methods,
  headers: [...new Set([...a.headers, ...b.headers])],
  cookies: [...new Set([...a.cookies, ...b.cookies])],
  query: [...new Set([...a.query, ...b.query])],
})

const requestPartsOf = (conditions: readonly RuleCondition[]): Match[] =>
  conditions
    .flatMap(({ match }) => (match ? requestPartOf(match) : []))
    .filter((match) => hasConditions(asRoute({ match })))

/** What the rule requires, alone and with each alternative or exception. */
const matchesOf = perPart((rule: Rule): Match[] => {
  const required: RuleCondition[] = [rule, ...(rule.allOf ?? []).filter(({ not }) => not !== true)]
  const parts = requestPartsOf(required)
  const others = requestPartsOf(conditionsIn(rule).filter((one) => !required.includes(one)))
  return [...(parts.length > 0 ? [parts.reduce(both)] : []), ...others.map((one) => parts.reduce(both, one))]
})

const emptyMatch: Match = { pathsExact: [], methods: [], headers: [], cookies: [], query: [], sources: [] }

function pathsOf({ paths = [], match = emptyMatch }: RuleCondition): Route[] {
  const { pathsExact, pathRegex, values = [] } = match
  const tests = values.filter(({ value }) => /^\$\{?(raw_|decoded_)?(path|request_uri)\b/.test(value))
  const literals = tests.flatMap(({ equals, prefix }) => equals ?? prefix ?? []).filter((one) => /^\/[^?]*$/.test(one))
  return [
    asRoute({ paths: [...paths, ...pathsExact, ...literals] }),
    ...[pathRegex, ...tests.map(({ regex }) => regex)].flatMap(withPattern),
  ]
}

const withPattern = (pathRegex: string | undefined): Route[] =>
  pathRegex === undefined ? [] : [asRoute({ match: { ...emptyMatch, pathRegex } })]

/** Most new paths replace one prefix by another. */
function rewritesOf({ setPath, match }: Rule): Route[] {
  if (setPath === undefined) return []
  const pattern = /\$\{?\d/.test(setPath.value) ? (setPath.regex ?? match?.pathRegex ?? '') : ''
  const from = /\/(?:[\w/~-]|\\\.)*/.exec(pattern)?.[0].replaceAll('\\', '') ?? '/'
  const prefix = setPath.value.replace(/[$?].*/, '') || '/'
  return [...withPattern(setPath.regex), { ...asRoute({ paths: [from] }), rewrite: { prefix } }]
}

const pathSamplesOf = perPart((rule: Rule): Route[] => [...conditionsIn(rule).flatMap(pathsOf), ...rewritesOf(rule)])

const distinct = (matches: readonly Match[]): Match[] => [
  ...new Map(matches.map((match) => [JSON.stringify(match), match])).values(),
]

export function ruleSamples(
  rules: readonly Rule[],
  routes: readonly Route[],
): { routes: Route[]; isComplete: boolean } {
  const ofValues = routes.filter(({ match }) => match?.values !== undefined).flatMap(pathsOf)
  if (rules.length === 0) return { routes: ofValues, isComplete: true }
  const refusing = distinct(rules.filter(isRefusingRule).flatMap(matchesOf))
  const others = distinct(rules.filter((rule) => !isRefusingRule(rule)).flatMap(matchesOf))
  const partners = distinct([...others, ...requestPartsOf(routes)])
  const pairs = refusing
    .slice(0, maxPairs)
    .flatMap((one) => partners.slice(0, maxPairs).map((other) => both(one, other)))
  const matches = [...refusing, ...others, ...pairs.slice(0, maxPairs)]
  return {
    routes: [...ofValues, ...rules.flatMap(pathSamplesOf), ...matches.map((match) => asRoute({ match }))],
    isComplete: refusing.length * partners.length <= maxPairs,
  }
}
