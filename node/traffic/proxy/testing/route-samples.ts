/** Drawn routes, and the requests out of a fixed set that the real matcher gives to each. */
import * as fc from 'fast-check'
import type { PathMode } from '../route/path.ts'
import { ascii } from '../http/message/bytes.ts'
import { Head } from '../http/message/head.ts'
import { Matcher } from '../route/matcher.ts'
import { routePlanOf } from '../route/plan.ts'

export type Route = Parameters<typeof routePlanOf>[0]

export interface Request {
  readonly method?: string
  readonly host?: string
  readonly path?: string
  readonly query?: string
  readonly headers?: string
  readonly source?: string
}

const noMatch = { pathsExact: [], methods: [], headers: [], cookies: [], query: [], sources: [] }

/** A route with its defaults. */
export function routeOf({ match, ...fields }: { readonly match?: object; readonly [field: string]: unknown }): Route {
  return { name: 'r', hosts: [], paths: [], ...fields, ...(match && { match: { ...noMatch, ...match } }) } as Route
}

const parsed = new WeakMap<Request, { head: Head; source: Uint8Array }>()

function parse(request: Request): { head: Head; source: Uint8Array } {
  const { method = 'GET', host = 'a.test', path = '/', query = '', headers = '', source = '192.0.2.1' } = request
  const head = new Head()
  const bytes = ascii(`${method} ${path}${query} HTTP/1.1\r\nHost: ${host}\r\n${headers}\r\n`)
  if (head.parseRequest(bytes, 0, bytes.length, 100) !== 0) throw new Error(`not valid: ${JSON.stringify(request)}`)
  return { head, source: ascii(source) }
}

/** The matcher of a listener with these routes. It returns a route's index, `noRoute` or `refusedPath`. */
export function matcherOf(routes: readonly Route[], mode: PathMode = 'match'): (request: Request) => number {
  const plans = routes.map((route, slot) => routePlanOf(route, slot, new Map()))
  const matcher = new Matcher({ routes: plans, normalizePath: mode } as ConstructorParameters<typeof Matcher>[0], ascii)
  return (request) => {
    const { head, source } = parsed.getOrInsertComputed(request, parse)
    return matcher.match(head, head.buffer, source)
  }
}

const segments = ['a', 'b', 'ab', 'A', 's', '%61', 'a;x', 'a%3Bx', 'a%2Fb', 'a\\b', '%C3%A9', '%C3%89', '%C5%BF', 'a.b']
export const hostNames = ['test', 'a.test', 'b.test', 'ab.test', 'a.a.test', 'b.a.test', 'a.b.a.test', 'a.example']
export const requestPaths = [
  '/',
  ...segments.flatMap((first) => [`/${first}`, `/${first}/`, ...segments.map((second) => `/${first}/${second}`)]),
  '//a',
  '/a//b',
  '/a/b/a',
  '/a/b/',
  '/;x/a',
  '/a;x/b/a',
  '/b/../a',
  '/%2Fa',
  '/a%2fb',
  '/aa',
  '/B',
  '/1',
]

export const hostRequests: Request[] = hostNames
  .flatMap((host) => [host, host.toUpperCase(), `${host}.`, `${host}:8080`])
  .map((host) => ({ host }))
export const pathRequests: Request[] = [...requestPaths.map((path) => ({ path })), { method: 'OPTIONS', path: '*' }]
export const otherRequests: Request[] = ['GET', 'POST', 'PURGE'].flatMap((method) =>
  ['', 'X-A: 1\r\n', 'x-a: 12\r\nCookie: c=1\r\n', 'X-A: 1\r\nX-A: 2\r\n'].flatMap((headers) =>
    ['', '?q=1'].flatMap((query) =>
      ['192.0.2.1', '192.0.2.200', '2001:db8::1'].map((source) => ({ method, headers, query, source })),
    ),
  ),
)

const some = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(item, { minLength: 1, maxLength: 2 })
const rarely = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.oneof({ arbitrary: fc.constant(undefined), weight: 3 }, { arbitrary: item, weight: 1 })

const hostList = some(fc.constantFrom(...hostNames, '*.test', '*.a.test', '*.b.a.test', 'A.test'))
const hostRegex = fc.constantFrom('^a\\.', '\\.test$', '^[^.]+\\.test$', '^[a-z]+\\.a\\.test$', '^A\\.TEST$', 'b')
const hostConditions = fc.oneof(
  fc.constant({}),
  fc.record({ hosts: hostList }),
  fc.record({ hosts: hostList, hostRegex: rarely(hostRegex) }),
  fc.record({ hostRegex }),
)

const segment = fc.oneof(fc.constantFrom('a', 'b'), fc.constantFrom(...segments))
const path = fc.oneof(
  { arbitrary: fc.tuple(some(segment), fc.constantFrom('', '', '/')), weight: 12 },
  { arbitrary: fc.constant<[string[], string]>([[], '']), weight: 1 },
)
const pathList = some(path.map(([parts, end]) => `/${parts.join('/')}${end}`))
const pieces = ['/a', '/a', '/b', '/A', '/s', '/', 'b', 'b?', '/?', '(/a|/b)', '(?:/a|/b/)', '|/b', '/[^a-z]', '/[^/]+']
const escapes = ['.*', '(.*)', '\\.b', '\\.*', '/%61', '/%6', '%2F', ';x', '/%C3%A9', '/%C3', '\\\\', '/a{2}']
const pathRegex = fc
  .tuple(
    fc.constantFrom('', '^', '^', '^', '(?i)^'),
    fc.array(fc.oneof(fc.constantFrom(...pieces), fc.constantFrom(...pieces, ...escapes)), {
      minLength: 1,
      maxLength: 3,
    }),
    fc.constantFrom('', '', '$'),
  )
  .map(([start, parts, end]) => start + parts.join('') + end)
const ignoreCase = rarely(fc.constant(true))
const pathConditions = fc.oneof(
  fc.record({ paths: pathList, ignoreCase }),
  fc.record({ pathsExact: pathList, ignoreCase }),
  fc.record({ pathRegex, ignoreCase }),
  fc.record({ paths: pathList, pathsExact: rarely(pathList), pathRegex: rarely(pathRegex), ignoreCase }),
)

const valueRule = (name: string): fc.Arbitrary<object> =>
  fc
    .tuple(fc.constantFrom({}, { equals: '1' }, { prefix: '1' }, { regex: '2$' }), fc.boolean())
    .map(([test, not]) => ({ name, ...test, not }))
const otherConditions = fc.record({
  methods: rarely(some(fc.constantFrom('GET', 'POST', 'PURGE'))),
  headers: rarely(some(valueRule('X-A'))),
  cookies: rarely(some(valueRule('c'))),
  query: rarely(some(valueRule('q'))),
  sources: rarely(some(fc.constantFrom('192.0.2.0/24', '192.0.2.0/25', '2001:db8::/32'))),
})

function drawnRoute(...parts: readonly object[]): Route {
  const given = parts.flatMap((part) => Object.entries(part)).filter(([, value]) => value !== undefined)
  const { hosts = [], paths = [], respond, ...match } = Object.fromEntries(given) as Record<string, unknown>
  return routeOf({ hosts, paths, ...(respond ? { respond } : {}), ...(Object.keys(match).length > 0 && { match }) })
}

const action = fc.record({ respond: rarely(fc.constant({ status: 403 })) })

/** Routes with one kind of condition each, so that the requests of that kind tell all of them apart. */
export const routesByHost = hostConditions.map((part) => drawnRoute(part))
export const routesByPath = fc.tuple(pathConditions, action).map((parts) => drawnRoute(...parts))
export const routesByOthers = otherConditions.map((part) => drawnRoute(part))
export const mixedRoutes = fc
  .tuple(hostConditions, fc.oneof(fc.constant({}), pathConditions), fc.oneof(fc.constant({}), otherConditions), action)
  .map((parts) => drawnRoute(...parts))
export const mixedRequests = fc
  .tuple(
    fc.constantFrom(...otherRequests),
    fc.constantFrom(...hostRequests),
    fc.oneof(fc.constantFrom('/a', '/b', '/a/b', '/a/a', '/b/a'), fc.constantFrom(...requestPaths)),
  )
  .map(([others, host, target]): Request => ({ ...others, ...host, path: target }))
