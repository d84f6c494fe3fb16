/** What `config/overlap` predicts about two routes agrees with the matcher, and is more than "may overlap, never covers". */
import test, { type ExecutionContext } from 'ava'
import * as fc from 'fast-check'
import { randomness } from '../../../config/fixture/documents.ts'
import { covers, matchesHost, matchesPath, mayOverlap } from '../../../config/overlap/overlap.ts'
import { partsOfRoute, RouteSequence } from '../../../config/overlap/route-sequence.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { takesAll } from '../../../config/sites/route-paths.ts'
import { canonicalPath } from '../../../config/values/path.ts'
import * as samples from '../testing/route-samples.ts'
import { matcherOf, routeOf, type Request, type Route } from '../testing/route-samples.ts'
import { noRoute, refusedPath } from './matcher.ts'
import type { PathMode } from './path.ts'

const draw = async <T>(t: ExecutionContext, arbitrary: fc.Arbitrary<T>, count: number): Promise<T[]> =>
  (await fc.sample(arbitrary, randomness(t, count))).map((item) => Object.freeze(item))

/** The requests that a route matches and misses. One that the proxy refuses is in neither set. */
function outcomesOf(route: Route, requests: readonly Request[], mode: PathMode) {
  const byResult = Map.groupBy(requests, matcherOf([route], mode))
  return { route, matched: new Set(byResult.get(0)), missed: new Set(byResult.get(noRoute)) }
}

/** Compares all pairs. @returns of the pairs that the requests show as apart or covered, the share that is predicted */
function comparePairs(t: ExecutionContext, routes: readonly Route[], requests: readonly Request[], mode: PathMode) {
  const outcomes = routes.map((route) => outcomesOf(route, requests, mode)).filter(({ matched }) => matched.size > 0)
  const counts = { apart: 0, saidApart: 0, covered: 0, saidCovered: 0 }
  const fail = (claim: string, ...facts: unknown[]): never => t.fail(`${claim} (${mode}): ${JSON.stringify(facts)}`)
  for (const a of outcomes)
    for (const b of outcomes) {
      if (a === b) continue
      const [isApart, isCovered] = [a.matched.isDisjointFrom(b.matched), a.missed.isDisjointFrom(b.matched)]
      const [saysApart, saysCovered] = [!mayOverlap(a.route, b.route), covers(a.route, b.route, mode)]
      if (saysApart && !isApart) fail('both match', a.route, b.route, [...a.matched.intersection(b.matched)][0])
      if (saysCovered && !isCovered)
        fail('only the second matches', a.route, b.route, [...a.missed.intersection(b.matched)][0])
      counts.apart += Number(isApart)
      counts.saidApart += Number(saysApart)
      counts.covered += Number(isCovered)
      counts.saidCovered += Number(saysCovered)
    }
  t.log(mode, JSON.stringify(counts))
  return { apart: counts.saidApart / counts.apart, covered: counts.saidCovered / counts.covered }
}

test('hosts: no prediction is wrong, and most relations are found', async (t) => {
  const found = comparePairs(t, await draw(t, samples.routesByHost, 120), samples.hostRequests, 'match')
  t.true(found.apart > 0.5 && found.covered > 0.5, JSON.stringify(found))
})

for (const mode of ['match', 'forward', 'off'] as const)
  test(`paths with normalizePath ${mode}: no prediction is wrong, and many relations are found`, async (t) => {
    const found = comparePairs(t, await draw(t, samples.routesByPath, 200), samples.pathRequests, mode)
    t.true(found.apart > 0.3 && found.covered > 0.3, JSON.stringify(found))
  })

test('methods, headers, cookies, query and sources: no prediction is wrong, and many covers are found', async (t) => {
  const found = comparePairs(t, await draw(t, samples.routesByOthers, 120), samples.otherRequests, 'match')
  t.true(found.covered > 0.3, JSON.stringify(found))
})

test('routes with all kinds of condition: no prediction is wrong', async (t) => {
  const requests = await draw(t, samples.mixedRequests, 600)
  t.true(comparePairs(t, await draw(t, samples.mixedRoutes, 150), requests, 'match').apart > 0.1)
})

test('for one host name or one canonical path, the prediction is exact', async (t) => {
  for (const route of await draw(t, samples.routesByHost, 50)) {
    const match = matcherOf([route])
    for (const host of samples.hostNames)
      t.is(matchesHost(route, host), match({ host }) === 0, JSON.stringify([route, host]))
  }
  const paths = samples.requestPaths.filter((path) => path === canonicalPath(path) && !/;|\\|%2F|\.\./.test(path))
  for (const route of await draw(t, samples.routesByPath, 40)) {
    const match = matcherOf([route])
    const wrong = paths.filter((path) => matchesPath(route, path) !== (match({ path }) === 0))
    t.deepEqual(wrong, [], JSON.stringify(route))
  }
})

test('the index finds the same first covering route as trying each in turn', async (t) => {
  const routes = await draw(t, fc.oneof(samples.mixedRoutes, samples.routesByPath), 400)
  let found = 0
  for (let start = 0; start < routes.length; start += 20) {
    const listed = routes.slice(start, start + 20)
    const sequence = new RouteSequence<Route>('match')
    for (const route of listed) sequence.add(route)
    for (const part of routes.slice(0, 40).flatMap((route) => [...partsOfRoute(route)])) {
      const expected = listed.find((route) => covers(route, part))
      if (sequence.firstCovering(part) !== expected) t.fail(JSON.stringify([part, expected]))
      if (expected !== undefined) found++
    }
  }
  t.true(found > 100)
})

test('the routes that a host reaches include the one that takes each of its requests', async (t) => {
  const requests = await draw(t, samples.mixedRequests, 60)
  for (const routes of await draw(t, fc.array(samples.mixedRoutes, { minLength: 2, maxLength: 6 }), 40)) {
    const match = matcherOf(routes)
    for (const host of samples.hostNames) {
      const reached = reachedRoutes({ routes }, host)
      const missing = requests.find((request) => {
        const index = match({ ...request, host })
        return index >= 0 && !reached.includes(routes[index]!)
      })
      t.is(missing, undefined, JSON.stringify([host, routes]))
    }
  }
})

const deny = { respond: { status: 403 } }
const pattern = (pathRegex: string, more = {}) => ({ match: { pathRegex, ...more } })
const exact = (path: string) => ({ match: { pathsExact: [path] } })

for (const [title, a, b, request] of [
  ['a host in another letter case', { hosts: ['A.test'] }, { hosts: ['a.test'] }, { host: 'a.test' }],
  ['a prefix with a backslash', { paths: ['/a/b'] }, { paths: ['/a\\b'] }, { path: '/a\\b' }],
  ['a prefix with a parameter', { paths: ['/a'] }, { paths: ['/a;x'] }, { path: '/a;x' }],
  ['a prefix with an encoded slash', { paths: ['/a'] }, { paths: ['/a%2Fb'] }, { path: '/a%2Fb' }],
  ['an exact path with an escape', { paths: ['/a'] }, exact('/%61'), { path: '/a' }],
  [
    'a letter that folds to ASCII',
    { paths: ['/s'], match: { ignoreCase: true } },
    { paths: ['/%C5%BF'] },
    { path: '/%C5%BF' },
  ],
] as const)
  test(`bug: ${title} overlaps its plain spelling`, (t) => {
    t.deepEqual([matcherOf([routeOf(a)])(request), matcherOf([routeOf(b)])(request)], [0, 0])
    t.true(mayOverlap(a, b) && mayOverlap(b, a))
  })

for (const [title, wide, narrow, request] of [
  [
    'a pattern for one label does not cover a wildcard',
    { match: { hostRegex: '^[^.]+\\.test$' } },
    { hosts: ['*.test'] },
    { host: 'a.a.test' },
  ],
  [
    'a negated class with ignoreCase does not cover itself without',
    pattern('^/[^a-z]', { ignoreCase: true }),
    pattern('^/[^a-z]'),
    { path: '/A' },
  ],
  [
    'a route does not cover a deny route that also decodes its separator',
    { paths: ['/a%2Fb'] },
    { paths: ['/a%2Fb'], ...deny },
    { path: '/a/b' },
  ],
] as const)
  test(`bug: ${title}`, (t) => {
    t.is(matcherOf([routeOf(wide)])(request), noRoute)
    t.is(matcherOf([routeOf(narrow)])(request), 0)
    t.false(covers(wide, narrow))
  })

for (const [title, route] of [
  ['(?i) in a pattern does not make the prefixes ignore case', { paths: ['/A'], ...pattern('(?i)^/b$') }],
  ['a pattern with a double slash does not take the merged path', pattern('^//a')],
] as const)
  test(`bug: ${title}`, (t) => {
    t.is(matcherOf([routeOf(route)])({ path: '/a/b' }), noRoute)
    t.false(takesAll(routeOf(route), '/a'))
  })

test('a path that servers split differently is no overlap, and the matcher keeps it from skipping a guard', (t) => {
  const [open, guarded] = [routeOf({ paths: ['/b'] }), routeOf({ paths: ['/a'], scripts: ['check'] })]
  t.false(mayOverlap(open, guarded))
  t.is(matcherOf([open, guarded])({ path: '/;%2Fa/b' }), refusedPath)
})

test('the usual routes of a site are told apart, and covered by their parents', (t) => {
  for (const [a, b] of [
    [{ hosts: ['*.shop.test'] }, { hosts: ['shop.test'] }],
    [{ match: { hostRegex: '^api\\.' } }, { hosts: ['shop.test'] }],
    [{ paths: ['/admin'] }, { paths: ['/administration'] }],
    [exact('/api'), { paths: ['/api/v1'] }],
    [pattern('^/img/.+\\.png$'), { paths: ['/api'] }],
  ] as const)
    t.false(mayOverlap(a, b), JSON.stringify([a, b]))
  for (const [wide, narrow] of [
    [{ hosts: ['*.test'] }, { hosts: ['*.shop.test', 'blog.test'], paths: ['/a'] }],
    [{ paths: ['/img/'] }, pattern('^/img/.+\\.png$')],
    [pattern('^(?:/api/|/v1/)'), { paths: ['/api/users'] }],
    [{ paths: ['/API'], match: { ignoreCase: true } }, exact('/%61pi')],
    [{ match: { methods: ['GET', 'HEAD'] } }, { match: { methods: ['GET'], sources: ['192.0.2.0/24'] } }],
  ] as const)
    t.true(covers(wide, narrow) && !covers(narrow, wide), JSON.stringify([wide, narrow]))
})
