/**
 * Sends drawn requests through the proxy's admission and filters, on configurations with every kind of guard. The route
 * tester, the replay and the exposure must each predict the result, or say that it is unknown.
 */
import test from 'ava'
import { randomBytes } from 'node:crypto'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { inputCount } from '../../testing/input-count.ts'
import { atOnce } from '../base/slices/steps.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { routeHostCovers } from '../config/values/host-patterns.ts'
import { AuthService } from '../features/auth/service/service.ts'
import { testContext } from '../services/testing/context.ts'
import { ServiceChannels } from '../traffic/proxy/control/channels.ts'
import { explainRequest } from '../traffic/proxy/control/explain-filters.ts'
import { withoutQuery } from '../traffic/proxy/control/walk.ts'
import { Locator } from '../traffic/proxy/geo/locator.ts'
import type { FilterFactory } from '../traffic/proxy/http/filter.ts'
import { HttpClient } from '../traffic/proxy/http1/client.ts'
import { GuardDraws, type GuardedRequest } from '../traffic/proxy/testing/drawn-guards.ts'
import { FakeConnection, FakeProxy } from '../traffic/proxy/testing/fake-transport.ts'
import { asnDatabase, countryDatabase } from '../traffic/proxy/testing/mmdb.ts'
import { hostAuthorities } from '../traffic/proxy/tls/client-certificate.ts'
import { Model } from './exposure/model.ts'
import { isServed } from './exposure/view.ts'
import { shareOf } from './review/model/prediction.ts'
import { Replay } from './review/replay.ts'
import { recorded } from './review/testing/requests.ts'
import { effectiveOf, revisionOf } from '../config/testing/revisions.ts'

const seed = process.env['HAECHI_SEED'] ?? '1'
const clientsPerDocument = 15
const maxUnknownPercent = 50

interface Exchange {
  readonly request: GuardedRequest
  /** `pool p`, `status 403`, `status 0` for a refused connection, or `waiting` for a service that the test lacks. */
  readonly result: string
  /** The error code of a refusal. */
  readonly code: string
}

function inSharedMemory(bytes: Buffer): SharedArrayBuffer {
  const memory = new SharedArrayBuffer(bytes.length)
  new Uint8Array(memory).set(bytes)
  return memory
}

const geoMemory = { country: inSharedMemory(countryDatabase()), asn: inSharedMemory(asnDatabase()) }

/** Gives the proxy the providers that need no other server. The directory is played by a list of users. */
function startAuthService(proxy: FakeProxy, document: ConfigurationDocument): AuthService {
  const channels = new ServiceChannels(1, (_worker, message) => {
    if (message.type === 'channel-state') proxy.runtime.channels.setState(message.name, structuredClone(message.state))
  })
  const service = new AuthService(testContext({ channels, key: () => randomBytes(32) }))
  const { basic = [], jwt = [], signedUrl = [] } = document.authProviders ?? {}
  const directories = basic.map((provider) => ({ ...provider, name: 'ldap' }))
  service.configure({ ...document, authProviders: { basic: [...basic, ...directories], jwt, signedUrl } })
  proxy.listener.onUpdate?.()
  return service
}

const fieldsOf = ({ headers, bodyBytes }: GuardedRequest): string[] => [
  ...headers.map(({ name, value }) => `${name}: ${value}`),
  ...(bodyBytes > 0 ? [`Content-Length: ${bodyBytes}`] : []),
]

/** Sends the requests in order. Each stays open, so that it counts against limits of concurrent requests. */
async function exchangesOf(document: ConfigurationDocument, requests: readonly GuardedRequest[]): Promise<Exchange[]> {
  let code = ''
  const recorder: FilterFactory = () => ({ onFinish: (_exchange, error) => void (code = error) })
  const proxy = new FakeProxy(document, [recorder])
  proxy.runtime.channels.setState('geo', geoMemory)
  const service = startAuthService(proxy, document)
  const clients: FakeConnection[] = []
  const send = (request: GuardedRequest): string => {
    const { method, target, host, source, bodyBytes } = request
    code = proxy.listener.admission.enter(source)
    if (code !== '') return 'status 0'
    const tls = document.listeners[0]!.tls && { serverName: host, alpn: 'http/1.1', version: 'TLSv1.3' }
    // As in a handshake, in which the server name selects the CA. No client has a certificate.
    const trusted = proxy.table.listeners[0]!.tls?.hostAuthorities?.findLast(([name]) => routeHostCovers(name, host))
    if (tls !== undefined && trusted !== undefined) hostAuthorities.set(tls, trusted[1])
    const client = Object.assign(new FakeConnection(), { tls })
    clients.push(client)
    client.announce({ ...client.endpoints, source })
    proxy.shared.openConnection(0, 1000)
    void new HttpClient(proxy.router, client, 80, () => undefined)
    const known = proxy.connections.length
    const head = [`${method} ${target} HTTP/1.1`, `Host: ${host}`, ...fieldsOf(request)].join('\r\n')
    client.receives(`${head}\r\n\r\n${'a'.repeat(bodyBytes)}`)
    if (client.sent !== '') return `status ${client.sent.slice(9, 12)}`
    const { address } = proxy.connections[known] ?? {}
    const pool = document.pools.find(({ members }) => address === `${members[0]!.address}:80`)
    return pool === undefined ? 'waiting' : `pool ${pool.name}`
  }
  const exchanges = requests.map((request) => ({ request, result: send(request), code }))
  for (const client of clients) client.close()
  await nextTurn()
  await service.stop()
  return exchanges
}

/** Besides a result: `refused` is any refusal, and `not forwarded` any local reply. */
type Predictor = (document: ConfigurationDocument, exchanges: readonly Exchange[]) => Promise<string[]>

function agrees(predicted: string, { result }: Exchange): boolean {
  if (predicted === 'refused') return /^status (0|[45]..)$/.test(result)
  if (predicted === 'not forwarded') return result.startsWith('status')
  return predicted === 'unknown' || predicted === result
}

const predictors: Record<string, Predictor> = {
  async 'the route tester'(document, exchanges) {
    const predictions: string[] = []
    for (const { request, result } of exchanges) {
      const length = request.bodyBytes > 0 ? [{ name: 'Content-Length', value: String(request.bodyBytes) }] : []
      const question = { ...request, headers: [...request.headers, ...length] }
      const { status, pools, filters } = await explainRequest(revisionOf(document), document.listeners[0]!, question)
      const undecided = filters.findIndex(({ decision }) => decision === 'unknown')
      const refusing = filters.findIndex(({ refuses, decision }) => refuses === true || decision === 'refuse')
      const isClosed = refusing >= 0 || status > 0
      if (refusing >= 0 && (undecided < 0 || refusing < undecided)) predictions.push('refused')
      // Whatever an earlier guard decides, a later refusal or local reply keeps the request from the members.
      else if (undecided >= 0) predictions.push(isClosed && result !== 'waiting' ? 'not forwarded' : 'unknown')
      else predictions.push(status > 0 ? `status ${status}` : `pool ${pools[0]!.pool}`)
    }
    return predictions
  },
  async 'the replay'(document, exchanges) {
    const sample = exchanges.map(({ request }, atMs) => {
      const { method, target, host, source: client } = request
      const [one] = recorded(1, `${method} ${withoutQuery(target)}`, { host, client, headers: fieldsOf(request) })
      return { ...one!, atMs, node: 'a' }
    })
    const services = { get: () => ({ locator: new Locator({ state: geoMemory }) }) }
    const effective = effectiveOf(document)
    const replay = new Replay(effective, effective, services as never)
    const { pairs } = atOnce(replay.run(new Map([[document.listeners[0]!, sample]])))[0]!
    return exchanges.map(({ code, result }, at) => {
      const { chances, limited, doubts } = pairs[at]![0]
      // The review reports every change of a ban or a script as not assessed, so the replay has no doubts about them.
      if (doubts.length > 0 || code === 'client-banned' || code.startsWith('script')) return 'unknown'
      if (shareOf(limited) > 0) return 'status 429'
      const { outcome } = chances[0]!
      if ('status' in outcome) return `status ${outcome.status}`
      // It leaves out the final rewrite, whose variables a sample may lack.
      return result === 'status 400' ? 'unknown' : `pool ${outcome.pool}`
    })
  },
  async 'the exposure'(document, exchanges) {
    const model = atOnce(Model.of(revisionOf(document)))
    return exchanges.map(({ request: { method, host, target, source: address }, result }) => {
      const view = model.view(document.listeners[0]!, host)
      // A view has only the routes of its host, so it may accept a path that another host's routes make ambiguous.
      if (result === 'status 400' && /;|\.\./.test(target)) return 'unknown'
      const trace = view.trace({ method, path: target }, { address, isPublic: true })
      const unchecked = trace.guards.filter(({ verdict }) => verdict !== 'admits')
      const isUndecided = unchecked.some(({ verdict, kind }) => verdict === undefined && kind !== 'maintenance')
      const isClosed =
        !isServed(trace) ||
        trace.pools.length === 0 ||
        unchecked.some(({ kind, lacksTls }) => kind === 'maintenance' || lacksTls)
      if (isClosed && !(isUndecided && result === 'waiting')) return 'not forwarded'
      return isUndecided ? 'unknown' : `pool ${trace.pools[0]}`
    })
  },
}

const draws = new GuardDraws(seed)
const cases: { document: ConfigurationDocument; exchanges: Exchange[] }[] = []

test.before(async () => {
  while (cases.length < inputCount(300)) {
    const document = draws.document()
    // The second request of each client meets its limits.
    const requests = Array.from({ length: clientsPerDocument }, () => draws.request()).flatMap((one) => [one, one])
    cases.push({ document, exchanges: await exchangesOf(document, requests) })
  }
})

test('the drawn requests meet every kind of guard', (t) => {
  const seen = new Set(cases.flatMap(({ exchanges }) => exchanges.flatMap(({ code, result }) => [code, result])))
  const usual = ['pool p', 'status 0', 'address-denied', 'maintenance', 'auth-required', 'rate-limited']
  const rare = [
    'auth-forbidden',
    'auth-unavailable',
    'body-too-large',
    'challenge-required',
    'client-banned',
    'geo-denied',
    'source-connection-limit',
    'spiffe-denied',
  ]
  const expected = cases.length < 300 ? usual : [...usual, ...rare]
  t.deepEqual(
    expected.filter((one) => !seen.has(one)),
    [],
    `HAECHI_SEED=${seed}`,
  )
})

for (const [name, predict] of Object.entries(predictors))
  test.serial(`${name} agrees with the proxy's guards on drawn configurations, or says unknown`, async (t) => {
    const wrong: object[] = []
    const all: string[] = []
    for (const { document, exchanges } of cases) {
      const predictions = await predict(document, exchanges)
      all.push(...predictions)
      const at = exchanges.findIndex((exchange, index) => !agrees(predictions[index]!, exchange))
      const { listeners, sites } = document
      if (at >= 0) wrong.push({ predicted: predictions[at], ...exchanges[at], listeners, sites })
    }
    const unknown = Math.round((100 * all.filter((one) => one === 'unknown').length) / all.length)
    const score = `${cases.length - wrong.length} of ${cases.length} configurations agree`
    t.log(`seed ${seed}: ${score}; unknown for ${unknown} % of ${all.length} requests`)
    const replay = `HAECHI_SEED=${seed} npm test -- node/changes/guard-predictions.test.ts`
    t.is(wrong.length, 0, `${score}. Replay: ${replay}\nThe first difference: ${JSON.stringify(wrong[0])}`)
    t.true(unknown < maxUnknownPercent, `unknown for ${unknown} % of the requests. Replay: ${replay}`)
  })
