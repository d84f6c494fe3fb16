import test from 'ava'
import { until } from '../../../../../testing/until.ts'
import { validateDocument } from '../../../../config/validate.ts'
import { ServiceChannels } from '../../../../traffic/proxy/control/channels.ts'
import { Peers } from '../../../../services/peers.ts'
import { testContext } from '../../../../services/testing/context.ts'
import { holderOf } from '../../filter/worker-cache.ts'
import { bodyOf, documentOf, fresh, headOf, mebibyte, Site, statusOf } from '../../testing/site.ts'
import { readActivity } from './activity.ts'
import { Ranking } from './ranking.ts'
import { CacheWarmingService } from './service.ts'

function warmingOn({ proxy }: Site, peers: Peers, cacheStore: object): CacheWarmingService {
  const worker = proxy.runtime.channels
  const channels = new ServiceChannels(1, (_worker, { type, name, state, message }) =>
    type === 'channel' ? worker.get(name).onMessage(message) : worker.setState(name, state),
  )
  worker.post = (name, message) => channels.get(name).onMessage?.(0, message)
  const service = new CacheWarmingService(testContext({ channels, peers, cluster: {} }))
  service.configure({ cacheStore: { warmObjects: 100, ...cacheStore } })
  return service
}

function pair(listener: object = {}, cacheStore: object = {}, standbyListener = listener, more: object = {}) {
  const [holder, standby, peers] = [
    new Site(listener, undefined, more),
    new Site(standbyListener, undefined, more),
    new Peers(),
  ]
  let gossip = ''
  const broadcast = (data: Buffer): void => {
    gossip += data.toString()
    peers.hear('holder', data)
  }
  warmingOn(holder, new Peers({ otherNodes: () => ['standby'], broadcast }), cacheStore)
  const service = warmingOn(standby, peers, cacheStore)
  return {
    holder,
    standby,
    service,
    gossip: () => gossip,
    /** Stores a response on the holder, and gets a hit for it. */
    visit(target: string, response = [fresh], ...request: string[]): void {
      holder.fill(target, response, 'body', ...request)
      if (!holder.hits(target, ...request)) throw new Error(`no hit for ${target}`)
    },
    tick(): void {
      holderOf(holder.proxy.runtime).observer.flush()
      service.everySecond()
    },
  }
}

test('the standby fetches an object as the route would, with nothing of the client', async (t) => {
  const setRequest = [
    { name: 'X-Site', value: 'shop' },
    { name: 'X-Client', value: '$client_ip', variables: true },
  ]
  const route = { name: 'all', paths: ['/a'], pool: 'web', rewrite: { prefix: '/v2', host: 'origin.test' } }
  const { standby, service, visit, tick, gossip } = pair({
    cache: { key: { ignoreQuery: ['token'] } },
    routes: [{ ...route, headers: { setRequest } }],
  })
  visit('/a/b?id=1&token=secret', [fresh], 'Cookie: id=secret', 'X-Api-Key: secret', 'User-Agent: secret')
  tick()
  t.deepEqual(standby.respond([fresh]).trim().split('\r\n'), [
    'GET /v2/b?id=1 HTTP/1.1',
    'Host: origin.test',
    'X-Forwarded-For: 192.0.0.8',
    'X-Forwarded-Proto: http',
    'X-Site: shop',
    'X-Client: 192.0.0.8',
    'Haechi-Cache-Warming: 1',
  ])
  await Promise.resolve()
  t.notRegex(gossip(), /secret/)
  t.deepEqual(service.status(), { wanted: 1, warm: 1, stored: 1, failed: 0 })
  t.like(standby.service.status(), { hits: 0, misses: 0, entries: 1 })
  t.is(standby.pinnedBytes, 0)
  t.true(standby.hits('/a/b?id=1'))
})

test('each variant is warmed with the headers that browsers sent, and a purge removes all', async (t) => {
  const { standby, visit, tick } = pair()
  const response = [fresh, 'Vary: Accept-Encoding, User-Agent, Cookie']
  const browsers = [
    ['Accept-Encoding: gzip, br', 'User-Agent: Safari'],
    ['Accept-Encoding: gzip, br, zstd', 'User-Agent: Chrome'],
  ]
  for (const headers of browsers) {
    visit('/a', response, ...headers)
    tick()
    standby.respond(response)
  }
  t.true(browsers.every((headers) => standby.hits('/a', ...headers)))
  t.false(standby.hits('/a'))
  await standby.purge({ urls: ['shop.test/a'] })
  t.false(browsers.some((headers) => standby.hits('/a', ...headers)))
})

const toUserPath = { name: 'own', paths: ['/a'], rewrite: { target: '/users/${cookie.id}', last: true } }
const fromCookie = { setRequest: [{ name: 'X-User', value: '${cookie.id}', variables: true }] }
for (const [what, listener, response, header] of [
  ['Vary: Cookie', {}, 'Vary: Cookie', 'Cookie: id=secret'],
  ['Vary with an unknown header', {}, 'Vary: X-Token', 'X-Token: secret'],
  ['Vary: X-Forwarded-For', {}, 'Vary: X-Forwarded-For', 'A: b'],
  ['a cookie in the key', { cache: { key: { cookies: ['id'] } } }, 'A: b', 'Cookie: id=secret'],
  ['a header in the key', { cache: { key: { headers: ['X-Token'] } } }, 'A: b', 'X-Token: secret'],
  ['a header that is set from a cookie', { headers: fromCookie }, 'A: b', 'Cookie: id=secret'],
  ['a path that an earlier route has set from a cookie', { routes: [toUserPath] }, 'A: b', 'Cookie: id=secret'],
  ['credentials', { cache: { allowAuthenticated: true } }, 'Cache-Control: public', 'Authorization: Bearer secret'],
] as const) {
  test(`a hit with ${what} is not reported`, (t) => {
    const { standby, visit, tick, gossip } = pair(listener)
    visit('/a', [fresh, response], header)
    tick()
    t.notRegex(gossip(), /secret|shop/)
    t.is(standby.forwarded, 0)
  })
}

test('a refusal or a session cookie for the anonymous request is not stored, and is not retried at once', async (t) => {
  const { standby, service, visit, tick } = pair()
  for (const [target, fields, status] of [
    ['/login', [fresh], 302],
    ['/session', [fresh, 'Set-Cookie: id=1'], 200],
  ]) {
    visit(target)
    tick()
    standby.respond(fields, 'body', status)
    await Promise.resolve()
  }
  tick()
  t.is(standby.forwarded, 2)
  t.like(service.status(), { warm: 0, failed: 2 })
  t.is(standby.service.status().usedBytes, 0, 'not even a hit-for-pass marker')
})

test('an expired object is revalidated', (t) => {
  const { standby, visit, tick } = pair()
  standby.fill('/a', ['Cache-Control: max-age=10', 'Age: 20', 'ETag: "v1"'])
  visit('/a')
  tick()
  t.regex(standby.respond([fresh], '', 304), /If-None-Match: "v1"/)
  t.true(standby.hits('/a'))
})

test('a response that was requested before a purge is not stored', async (t) => {
  const { standby, visit, tick } = pair()
  visit('/a')
  tick()
  await standby.purge({ tags: ['any'] })
  standby.respond([fresh])
  t.false(standby.hits('/a'))
})

test('a POST on the holder removes the warmed object', (t) => {
  const { holder, standby, visit, tick } = pair()
  visit('/a')
  tick()
  standby.respond([fresh])
  t.true(standby.hits('/a'))
  holder.fill('POST /a', [], 'done', 'Content-Length: 0')
  tick()
  t.false(standby.hits('/a'))
})

test('a guard still refuses a client of a warmed object', (t) => {
  const { standby, visit, tick } = pair({ rateLimit: { requests: 2, per: '1h' } })
  visit('/a')
  tick()
  standby.respond([fresh])
  t.deepEqual(
    [1, 2, 3].map(() => statusOf(standby.send('/a'))),
    [200, 200, 429],
  )
})

test('each pool of a split is asked for its own object', (t) => {
  const pools = ['web', 'next'].map((name, at) => ({
    name,
    healthCheck: { type: 'none' },
    members: [{ name: 'a', address: `192.0.2.1${at}`, port: 80 }],
  }))
  const listener = { routes: [{ name: 'r', pools: pools.map(({ name }) => ({ pool: name, weight: 1 })) }] }
  const { holder, standby, tick } = pair(listener, {}, listener, { pools })
  for (const _ of pools) holder.fill('/a')
  for (const _ of pools) t.true(holder.hits('/a'))
  tick()
  t.deepEqual(standby.proxy.connections.map(({ address }) => address).toSorted(), ['192.0.2.10:80', '192.0.2.11:80'])
  for (const member of standby.proxy.connections) {
    member.connects()
    member.receives(headOf([fresh, 'Content-Length: 13']) + member.address)
  }
  t.deepEqual(pools.map(() => bodyOf(standby.send('/a'))).toSorted(), ['192.0.2.10:80', '192.0.2.11:80'])
})

test('a node with other settings for the route skips the object', (t) => {
  const { standby, service, visit, tick } = pair({}, {}, { cache: { staleIfError: '2m' } })
  visit('/a')
  tick()
  t.is(service.status().wanted, 1)
  t.is(standby.forwarded, 0)
})

test('the number of objects, the rate and the concurrent requests are limited', (t) => {
  const { standby, service, visit, tick } = pair({}, { warmObjects: 10, warmRequestsPerSecond: 3 })
  for (let i = 0; i < 20; i++) visit(`/${i}`)
  for (const expected of [3, 6, 8, 8]) {
    tick()
    t.is(standby.forwarded, expected)
  }
  t.is(service.status().wanted, 10)
})

test('objects that the standby has are checked in several turns, without requests', async (t) => {
  const { standby, service, visit, tick } = pair()
  for (let i = 0; i < 40; i++) {
    visit(`/${i}`)
    standby.fill(`/${i}`)
  }
  tick()
  t.is(service.status().warm, 16)
  await until('all are checked', () => service.status().warm === 40)
  t.is(standby.forwarded, 40)
})

test('the ranking prefers recent hits, checks an object when it expires, and forgets unused ones', (t) => {
  const ranking = new Ranking()
  ranking.add('rare', 1)
  ranking.add('old', 8)
  t.deepEqual(ranking.rank(1, 0), ['old'])
  ranking.record({ object: 'old', result: 'stored', freshMs: 5000 }, 0)
  t.deepEqual(ranking.rank(1, 4999), [])
  t.deepEqual(ranking.rank(1, 5000), ['old'])
  ranking.rank(1, 600_000)
  ranking.add('new', 3)
  t.deepEqual(ranking.rank(1, 601_000), ['new'])
  t.deepEqual(ranking.rank(1, 3_600_000), [])
})

test('activity of an unknown shape is left out', (t) => {
  for (const body of [null, 1, { hits: [1, ['{', 1], ['null', 1], ['{}', 1]], urls: [1], subtrees: 'a' }])
    t.deepEqual(readActivity(body), { hits: [], urls: [], subtrees: [] })
})

test('a rate without warmObjects is refused', (t) => {
  const checked = validateDocument(documentOf({}, { cacheStore: { maxBytes: mebibyte, warmRequestsPerSecond: 5 } }))
  t.like(checked, { problems: [{ field: '/cacheStore/warmRequestsPerSecond' }] })
})

test('an object in the cache of a site’s path is warmed with the site’s headers', (t) => {
  const headers = { setRequest: [{ name: 'X-Site', value: 'shop' }] }
  const sites = [{ name: 'shop', hosts: ['shop.test'], headers, paths: [{ path: '/a', cache: {} }] }]
  const { standby, visit, tick } = pair({ cache: { enabled: false } }, {}, undefined, { sites })
  visit('/a')
  tick()
  t.regex(standby.respond([fresh]), /X-Site: shop/)
  t.true(standby.hits('/a'))
})
