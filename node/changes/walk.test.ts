/** Sends drawn requests through the proxy's exchange and filters, and compares the walk and its predictors with that. */
import test from 'ava'
import { isDeepStrictEqual } from 'node:util'
import { inputCount } from '../../testing/input-count.ts'
import { atOnce } from '../base/slices/steps.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { explainRoute, headOf } from '../traffic/proxy/control/explain.ts'
import { Walker, withoutQuery } from '../traffic/proxy/control/walk.ts'
import { Verdict, type FilterFactory } from '../traffic/proxy/http/filter.ts'
import { assumedClient } from '../traffic/proxy/route/assumed-client.ts'
import {
  documentOf,
  Draws,
  insider,
  outsider,
  type DrawnRequest,
} from '../traffic/proxy/testing/drawn-configurations.ts'
import { FakeProxy } from '../traffic/proxy/testing/fake-transport.ts'
import { Model } from './exposure/model.ts'
import { isServed } from './exposure/view.ts'
import { Replay } from './review/replay.ts'
import { recorded } from './review/testing/requests.ts'
import { effectiveOf, revisionOf } from '../config/testing/revisions.ts'

const seed = process.env['HAECHI_SEED'] ?? '1'
const requestsPerDocument = 40

/** What the client and the member got. `status` is 0 for a forwarded request. */
interface Result {
  readonly status: number
  readonly location: string
  readonly pool: string
  readonly target: string
  readonly host: string
  /** The route and the ids of the site layers, for each filter chain that the request entered. */
  readonly passes: readonly (readonly [route: string, layers: readonly string[]])[]
}

function proxyFor(document: ConfigurationDocument): (request: DrawnRequest) => Result {
  let passes: Result['passes'][number][] = []
  const recorder: FilterFactory = ({ route, policy }) => ({
    onRequestHead() {
      passes.push([route?.name ?? '', policy?.layers.map(({ id }) => id) ?? []])
      return Verdict.continue
    },
  })
  const proxy = new FakeProxy(document, [recorder])
  return ({ method, host, target, source }) => {
    passes = []
    const client = proxy.client(80, source)
    client.receives(`${method} ${target} HTTP/1.1\r\nHost: ${host}\r\n\r\n`)
    const status = Number(client.sent.slice(9, 12))
    const location = /Location: (.*)/.exec(client.sent)?.[1] ?? ''
    if (status > 0) return { status, location, pool: '', target: '', host: '', passes }
    const member = proxy.last
    member.connects()
    const pool = document.pools.find(({ members }) => member.address === `${members[0]!.address}:80`)!.name
    return {
      status,
      location,
      pool,
      target: member.sent.split(' ')[1]!,
      host: /Host: (.*)/.exec(member.sent)![1]!,
      passes,
    }
  }
}

/** Gives the predicted and the real value. Undefined: it makes no statement about the request. */
type Comparison = (request: DrawnRequest, real: Result) => readonly [predicted: unknown, real: unknown] | undefined

const predictors: Record<string, (document: ConfigurationDocument) => Comparison> = {
  'the walk'(document) {
    const listener = document.listeners[0]!
    const walker = atOnce(Walker.of(effectiveOf(document), listener))
    return (request, real) => {
      if (request.source !== insider) return undefined
      const { passes, end } = walker.walk(headOf({ ...request, headers: [] })!, assumedClient(listener, insider, ''))
      const sent = end.kind === 'forward' ? { ...end.rewrite(), pool: end.pools[0]?.pool } : undefined
      const status = sent?.status || end.status
      const { pool = '', target = '', host = '' } = status === 0 ? sent! : {}
      const location = end.kind === 'redirect' ? end.location : ''
      const entered = passes.map(({ route, layers }) => [route?.name ?? '', layers.map(({ id }) => id)])
      return [{ status, location, pool, target, host, passes: entered }, real]
    }
  },
  'the route tester': (document) => (request, real) => {
    if (request.source !== insider) return undefined
    const found = explainRoute(revisionOf(document), document.listeners[0]!, { ...request, headers: [] })
    const { status, location, pools, target, memberHost: host } = found
    const layers = (found.sites ?? []).map(({ site, path }) => `sites/${site}${path && `/paths/${path}`}`)
    const last = found.outcome === 'refused' ? undefined : real.passes.at(-1)
    return [
      { status, location, pool: pools[0]?.pool ?? '', target, host, passes: last && [found.route, layers] },
      { ...real, passes: last },
    ]
  },
  'the review': (document) => (request, real) => {
    const { method, host, target, source: client } = request
    const sample = recorded(1, `${method} ${withoutQuery(target)}`, { host, client }).map((one) => ({
      ...one,
      node: 'a',
    }))
    const replay = new Replay(effectiveOf(document), effectiveOf(document), undefined as never)
    const { outcome } = atOnce(replay.run(new Map([[document.listeners[0]!, sample]])))[0]!.pairs[0]![0].chances[0]!
    // It leaves out the final rewrite, whose variables a sample may lack.
    if ('pool' in outcome && real.status === 400) return undefined
    return ['pool' in outcome ? outcome.pool : outcome.status, real.pool || real.status]
  },
  exposure(document) {
    const model = atOnce(Model.of(revisionOf(document)))
    return ({ method, host, target, source: address }, real) => {
      // A view has only the routes of its host, so it may accept a path that another host's routes make ambiguous.
      if (real.passes.length === 0 && target.includes('..')) return undefined
      const view = model.view(document.listeners[0]!, host)
      const lacksRoutes = view.routes.length < view.listener.routes.length
      if (lacksRoutes && real.status === 400 && target.includes(';')) return undefined
      const trace = view.trace({ method, path: target }, { address, isPublic: true })
      const isClosed = trace.guards.some(({ kind, verdict }) => kind === 'maintenance' && verdict !== 'admits')
      const isForwarded = isServed(trace) && !isClosed && trace.pools.length > 0
      return [
        isForwarded && [trace.pools[0], trace.target],
        real.status === 0 && [real.pool, withoutQuery(real.target)],
      ]
    }
  },
}

const draws = new Draws(seed)
const cases = Array.from({ length: inputCount(200) }, () => {
  const document = draws.document()
  const send = proxyFor(document)
  const requests = Array.from({ length: requestsPerDocument }, () => draws.request())
  return { document, exchanges: requests.map((request) => ({ request, real: send(request) })) }
})

test('the drawn requests are forwarded, redirected, refused and rerouted, also under sites', (t) => {
  const results = cases.flatMap(({ exchanges }) => exchanges.map(({ real }) => real))
  const kinds: Record<string, (result: Result) => boolean> = {
    forwarded: ({ status }) => status === 0,
    redirected: ({ location }) => location !== '',
    refused: ({ status }) => status === 403,
    rerouted: ({ passes }) => passes.length > 1,
    'under a path of a site': ({ passes }) => passes.some(([, layers]) => layers.some((id) => id.includes('/paths/'))),
  }
  for (const [kind, holds] of Object.entries(kinds)) t.true(results.some(holds), `${kind}, HAECHI_SEED=${seed}`)
})

for (const [name, prepare] of Object.entries(predictors))
  test(`${name} agrees with the proxy on drawn configurations`, (t) => {
    const wrong = cases.flatMap(({ document, exchanges }) => {
      const compare = prepare(document)
      for (const { request, real } of exchanges) {
        const [predicted, expected] = compare(request, real) ?? []
        const { listeners, sites } = document
        if (!isDeepStrictEqual(predicted, expected)) return [{ request, predicted, real, listeners, sites }]
      }
      return []
    })
    const score = `${cases.length - wrong.length} of ${cases.length} configurations agree`
    const replay = `HAECHI_SEED=${seed} npm test -- node/changes/walk.test.ts`
    t.log(`seed ${seed}: ${score}`)
    t.is(wrong.length, 0, `${score}. Replay: ${replay}\nThe first difference: ${JSON.stringify(wrong[0])}`)
  })

const routeWith = (rule: object) => ({ routes: [{ name: 'app', pool: 'p', rules: [rule] }] })
const maintenance = { allow: [insider] }

for (const [title, name, listener, site, request, expected] of [
  [
    "lists no site for a Host that a route's rule sets, if that site adds no guard",
    'the route tester',
    routeWith({ setHeader: { name: 'Host', value: 'a.test' } }),
    { headers: { removeRequest: ['X-Tag'] } },
    { host: 'b.test' },
    { passes: [['app', []]] },
  ],
  [
    "predicts a site's maintenance before the denied path that a route's rule leads to",
    'the review',
    routeWith({ setPath: { value: '/secret' } }),
    { maintenance, paths: [{ path: '/secret', deny: true }] },
    { source: outsider },
    { status: 503 },
  ],
  [
    "predicts the error of a listener's rule before `redirectToHttps`",
    'the review',
    { redirectToHttps: 443, rules: [{ paths: ['/b'], respond: { status: 403 } }] },
    { maintenance },
    { target: '/../b' },
    { status: 400 },
  ],
  [
    'has the normalized path that `normalizePath: forward` gives the servers',
    'exposure',
    { normalizePath: 'forward', pool: 'p' },
    { maintenance },
    { target: '/x/../b' },
    { target: '/b' },
  ],
  [
    "leaves a site below a wildcard open during the wildcard's maintenance",
    'exposure',
    {
      routes: [
        { name: 'below', hosts: ['a.test'], pool: 'p' },
        { name: 'wildcard', hosts: ['*.test'], pool: 'q' },
      ],
    },
    { hosts: ['*.test'], maintenance },
    { source: outsider },
    { status: 0, pool: 'p' },
  ],
] as [string, string, object, object, Partial<DrawnRequest>, Partial<Result>][])
  test(`bug: ${name} ${title}`, (t) => {
    const document = documentOf(listener, [{ name: 'shop', hosts: ['a.test'], ...site }])!
    const sent = { method: 'GET', host: 'a.test', target: '/', source: insider, ...request }
    const real = proxyFor(document)(sent)
    t.like(real, expected)
    t.deepEqual(...predictors[name]!(document)(sent, real)!)
  })
