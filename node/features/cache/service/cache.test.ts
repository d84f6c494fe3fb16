/**
 * The cache filter with its service, on fake connections. An Age field makes a response stale, so no test waits for
 * that.
 */
import { mock } from 'node:test'
import { gunzipSync } from 'node:zlib'
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { cache as cacheFilter } from '../filter/cache.ts'
import type { CacheChannel } from '../filter/channel.ts'
import { Blocks } from '../filter/store/blocks.ts'
import { Verdict, type FilterContext, type FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { FakeProxy, type FakeConnection } from '../../../traffic/proxy/testing/fake-transport.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { RecordStore } from '../../../state/records.ts'
import { FakeQuicConnection } from '../../../traffic/proxy/testing/fake-quic.ts'
import { cacheUrlOf, PurgeLog, trimWrites } from './purge-log.ts'
import {
  bodyOf,
  documentOf,
  expired,
  fieldOf,
  fresh,
  headOf,
  mebibyte,
  Site,
  statusOf,
  video,
} from '../testing/site.ts'
import { resolveFilters } from '../../../config/filters/resolve.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

test('a hit has the stored fields and body, with Age and Cache-Status', (t) => {
  const site = new Site()
  const body = '0123456789'.repeat(15_000)
  t.is(fieldOf(site.fill('/a', [fresh, 'Age: 100', 'X-A: 1'], body), 'cache-status'), 'Haechi; fwd=miss; stored')
  const hit = site.send('/a')
  t.is(bodyOf(hit), body)
  t.regex(fieldOf(hit, 'cache-status')!, /^Haechi; hit; ttl=(4\d\d|500)$/)
  t.regex(fieldOf(hit, 'age')!, /^1\d\d$/)
  t.is(fieldOf(hit, 'x-a'), '1')
  const head = site.send('HEAD /a')
  t.deepEqual([fieldOf(head, 'content-length'), bodyOf(head), site.forwarded], ['150000', '', 1])
  t.like(site.service.status(), { entries: 1, hits: 2, misses: 1 })
})

test('a GET whose stream ends just after its headers uses the cache', (t) => {
  const site = new Site()
  const stream = FakeQuicConnection.to(site.proxy).request('GET /a', [], false)
  stream.receives('', true)
  site.respond([fresh], 'secure')
  const again = FakeQuicConnection.to(site.proxy).request('GET /a', [], false)
  again.receives('', true)
  t.deepEqual([again.body, site.forwarded], ['secure', 1])
})

test('conditions and ranges are evaluated against the stored response', (t) => {
  const site = new Site()
  site.fill('/a', [fresh, 'ETag: "a,b"', 'Last-Modified: Sun, 06 Nov 1994 08:49:37 GMT'], '0123456789')
  const cases: [string[], number, string, string?][] = [
    [['If-None-Match: "x", W/"a,b"'], 304, ''],
    [['If-None-Match: "x"', 'If-Modified-Since: Sun, 06 Nov 1994 08:49:37 GMT'], 200, '0123456789'],
    [['If-Modified-Since: Sunday, 06-Nov-94 08:49:37 GMT'], 304, ''],
    [['If-Modified-Since: Sun Nov  6 08:49:37 1994'], 304, ''],
    [['If-Modified-Since: Sun Nov  6 08:49:36 1994'], 200, '0123456789'],
    [['If-Modified-Since: 2030'], 200, '0123456789'],
    [['Range: bytes=2-4'], 206, '234', 'bytes 2-4/10'],
    [['Range: bytes=8-', 'If-Range: "a,b"'], 206, '89', 'bytes 8-9/10'],
    [['Range: bytes=-3'], 206, '789', 'bytes 7-9/10'],
    [['Range: bytes=9-99999999999999999999'], 206, '9', 'bytes 9-9/10'],
    [['Range: bytes=10-'], 416, '', 'bytes */10'],
    [['Range: bytes=-0'], 416, '', 'bytes */10'],
    [['Range: bytes=2-4', 'If-Range: W/"a,b"'], 200, '0123456789'],
    ...['bytes=4-2', 'bytes=0-1,3-4', 'bytes=-', 'bytes=5', 'items=0-1'].map((range): [string[], number, string] => [
      [`Range: ${range}`],
      200,
      '0123456789',
    ]),
  ]
  for (const [fields, status, body, range] of cases) {
    const client = site.send('/a', ...fields)
    t.deepEqual(
      [statusOf(client), bodyOf(client), fieldOf(client, 'content-range')],
      [status, body, range],
      fields.join(),
    )
  }
})

test('a range that misses is forwarded, and the whole response is fetched in the background', (t) => {
  const site = new Site()
  const client = site.send('/a', 'Range: bytes=0-1')
  t.regex(site.respond([fresh, 'Content-Range: bytes 0-1/4'], 'bo', 206), /Range: bytes=0-1/)
  t.is(bodyOf(client), 'bo')
  t.notRegex(site.respond([fresh]), /Range/)
  t.is(bodyOf(site.send('/a', 'Range: bytes=2-')), 'dy')
})

test('private, authenticated and cookie-setting responses are not stored, even with a TTL rule', (t) => {
  const site = new Site({ cache: { ttl: [{ freshFor: '1h', override: true }] } })
  const refused = [
    'Cache-Control: private',
    'Cache-Control: No-Store',
    'Set-Cookie: a=1',
    'Vary: a, *',
    'CDN-Cache-Control: private',
    'Content-Type: text/event-stream',
  ]
  for (const [i, field] of refused.entries()) {
    site.fill(`/${i}`, [fresh, field])
    t.false(site.hits(`/${i}`), field)
  }
  for (const field of ['Authorization: Bearer a', 'Cache-Control: no-store', 'X-HTTP-Method-Override: DELETE']) {
    site.fill('/b', ['Cache-Control: public, max-age=600'], 'body', field)
    t.false(site.hits('/b'), field)
  }
  site.fill('/c', ['Cache-Control: max-age=0'])
  t.deepEqual([site.hits('/c'), site.hits('/c', 'Authorization: Bearer a')], [true, false])
})

test('allowAuthenticated stores only what the member marks as shared', (t) => {
  const site = new Site({ cache: { allowAuthenticated: true } })
  site.fill('/own', [fresh], 'body', 'Authorization: Bearer a')
  site.fill('/shared', ['Cache-Control: public, max-age=600'], 'body', 'Authorization: Bearer a')
  t.deepEqual(
    [site.hits('/own', 'Authorization: Bearer b'), site.hits('/shared', 'Authorization: Bearer b')],
    [false, true],
  )
})

test('a route with auth, spiffe or a client CA stores nothing, although there is no Authorization', (t) => {
  for (const guard of [undefined, { auth: {} }, { spiffe: {} }, { access: { clientAuthority: 'ca' } }]) {
    // Only the cache sees the guard, as if it had accepted the request.
    const site = new Site({}, (context) => {
      const { plan } = context.listener
      const settings = { ...guard, cache: { ...plan.settings.cache, enabled: true } }
      const applied = resolveFilters(settings, undefined, [])
      return cacheFilter({ ...context, applied, listener: { plan: { ...plan, settings } } } as unknown as FilterContext)
    })
    site.fill('/a', ['Cache-Control: public, max-age=600'], 'body', 'Cookie: session=1')
    t.is(site.hits('/a', 'Cookie: session=2'), guard === undefined)
  }
})

test('a request id that the member echoes is not replayed', (t) => {
  const site = new Site({ requestId: { respond: false } })
  site.fill('/a', [fresh, 'X-Request-Id: echoed'])
  const hit = site.send('/a')
  t.deepEqual([bodyOf(hit), fieldOf(hit, 'x-request-id')], ['body', undefined])
})

test('the key has the host and target before a rewrite, and the chosen parameters, headers and cookies', (t) => {
  const cache = { key: { ignoreQuery: ['utm_*'], headers: ['X-Tenant'], cookies: ['lang'] } }
  const site = new Site({
    routes: [{ name: 'r', paths: ['/a', '/b'], pool: 'web', rewrite: { prefix: '/x', host: 'inner' }, cache }],
  })
  const own = ['X-Tenant: 1', 'Cookie: id=1; lang=ko']
  site.fill('/a?id=1&utm_source=x', [fresh], 'body', ...own)
  t.true(site.hits('/a?%75tm_x&id=1', 'X-Tenant: 1', 'Cookie: lang=ko', 'Cookie: id=2'))
  for (const target of ['/b?id=1', '/a?id=2', '/a?id=1&id=2', '/a?id=1&utm_x=1;id=2'])
    t.false(site.hits(target, ...own), target)
  for (const field of [
    'Host: other.test',
    'Host: SHOP.test',
    'Host: shop.test:81',
    'X-Tenant: 2',
    'X_Tenant: 2',
    'Cookie: lang=en',
    'Connection: x-tenant',
    'Connection: cookie',
  ])
    t.false(site.hits('/a?id=1', ...own, field), field)
})

test('a header that overrides the URL bypasses the cache in any spelling', (t) => {
  const site = new Site()
  site.fill('/a', [fresh])
  for (const name of ['X_Original_URL', 'X.Original.URL']) t.false(site.hits('/a', `${name}: /b`), name)
})

test('parameters outside key.query do not reach the member', (t) => {
  const site = new Site({ cache: { key: { query: ['id'] } } })
  site.fill('/a?ID=2&id=1&x=3', [fresh])
  t.regex(site.proxy.last.sent, /^GET \/a\?id=1 HTTP/)
  t.true(site.hits('/a?id=1'))
})

test('responses of a pool are not served after its weight has become 0', (t) => {
  const site = new Site()
  const { state } = site.proxy.runtime.channels.get<CacheChannel>('cache')
  const members = [{ name: 'a', address: '192.0.2.10', port: 80 }]
  const pools = ['web', 'green'].map((name) => ({ name, healthCheck: { type: 'none' }, members }))
  /** The body for a client under these weights. A member would send the weights. */
  const bodyWith = (...weights: number[]): string => {
    const routes = [{ name: 'r', pools: pools.map(({ name }, i) => ({ pool: name, weight: weights[i] })) }]
    const proxy = new FakeProxy(documentOf({ routes }, { pools }))
    proxy.runtime.channels.setState('cache', state)
    const client = proxy.client()
    client.receives('GET /a HTTP/1.1\r\nHost: shop.test\r\n\r\n')
    if (proxy.connections.length > 0) {
      proxy.last.connects()
      proxy.last.receives(headOf([fresh, 'Content-Length: 3']) + weights.join(':'))
    }
    return bodyOf(client)
  }
  t.deepEqual([bodyWith(9, 0), bodyWith(5, 0), bodyWith(0, 9)], ['9:0', '9:0', '0:9'])
})

test('Vary compares what the member saw', (t) => {
  const site = new Site({ headers: { setRequest: [{ name: 'X-Set', value: 'same' }] } })
  const varies = [fresh, 'Vary: Accept-Language, X-Set']
  site.fill('/a', varies, 'korean', 'Accept-Language: ko', 'X-Set: 1')
  site.fill('/a', varies, 'default', 'Accept-Language: en', 'Connection: accept-language')
  t.is(bodyOf(site.send('/a', 'Accept-Language: ko', 'X-Set: 2')), 'korean')
  t.is(bodyOf(site.send('/a')), 'default')
  t.deepEqual([site.hits('/a', 'Accept-Language: en'), site.hits('/a', 'Accept-Language:')], [false, false])
  for (let i = 0; i < 100; i++) site.fill('/a', varies, 'body', `Accept-Language: ${i}`)
  t.is(site.service.status().entries, 64)
})

test('a GET with a body, a truncated body and a body that ends with its connection are not stored', (t) => {
  const site = new Site()
  site.send('/fat', 'Content-Length: 1').receives('x')
  site.respond([fresh])
  for (const [target, framing, body] of [
    ['/length', ['Content-Length: 9'], 'part'],
    ['/chunks', ['Transfer-Encoding: chunked'], '4\r\npart\r\n'],
    ['/close', [], 'part'],
  ] as const) {
    site.send(target)
    site.member().receives(headOf([fresh, ...framing]) + body)
    site.proxy.last.peerEnds()
  }
  t.is(site.service.status().entries, 0)
})

test('an expired response is revalidated, and a cookie of the 304 goes to its client alone', (t) => {
  const site = new Site()
  site.fill('/a', [...expired, 'X-Old: 1'])
  const client = site.send('/a', 'If-None-Match: "other"')
  const request = site.respond([fresh, 'X-New: 2'], '', 304)
  t.deepEqual(request.match(/If-None-Match: .*/g), ['If-None-Match: "v1"'])
  for (const one of [client, site.send('/a')])
    t.deepEqual([bodyOf(one), fieldOf(one, 'x-old'), fieldOf(one, 'x-new')], ['body', '1', '2'])
  site.fill('/b', expired)
  const own = site.send('/b')
  site.respond([fresh, 'Set-Cookie: a=1'], '', 304)
  t.deepEqual([bodyOf(own), fieldOf(own, 'set-cookie'), site.hits('/b')], ['body', 'a=1', false])
})

test('stale-while-revalidate serves at once and refreshes once', (t) => {
  const site = new Site()
  site.fill('/a', [...expired, 'Cache-Control: stale-while-revalidate=600'], 'old')
  t.deepEqual([bodyOf(site.send('/a')), bodyOf(site.send('/a')), site.forwarded], ['old', 'old', 2])
  site.respond([fresh], 'new')
  t.is(bodyOf(site.send('/a')), 'new')
})

test('stale-if-error covers a 503 and a failure, but not must-revalidate', (t) => {
  const site = new Site({ cache: { staleIfError: '1h' } })
  site.fill('/a', expired, 'old')
  site.fill('/b', [...expired, 'Cache-Control: must-revalidate'], 'old')
  for (const [target, statuses] of [
    ['/a', [200, 200]],
    ['/b', [503, 502]],
  ] as const) {
    const first = site.send(target)
    site.respond([], 'error', 503)
    const second = site.send(target)
    site.member().peerEnds()
    t.deepEqual([statusOf(first), statusOf(second)], [...statuses])
  }
})

test('a successful unsafe request invalidates its URL, also from a route without a cache', (t) => {
  const site = new Site({
    routes: [{ name: 'w', match: { methods: ['POST'] }, pool: 'web', cache: { enabled: false } }],
  })
  site.fill('/a')
  for (const status of [403, 200]) {
    site.send('POST /a', 'Content-Length: 0')
    site.respond([], 'done', status)
    t.is(site.hits('/a'), status === 403)
  }
})

test('COPY, MOVE and DELETE invalidate what they change, with the contents of collections', (t) => {
  const targets = ['/from', '/from/a', '/to', '/to/', '/to/d/a%20b?v=1', '/%74o/c', '/tone', '/other/to']
  // In a small cache, two invalidations would now and then share a slot with an unrelated URL.
  const roomy = validateDocument(documentOf({}, { cacheStore: { maxBytes: 128 * mebibyte } }))
  const [from, to] = [targets.slice(0, 2), targets.slice(2, 6)]
  for (const [line, destination, status, removed] of [
    ['MOVE /from/', 'https://shop.test/to', 204, [...from, ...to]],
    ['COPY /from/', '/to/', 207, to],
    ['COPY /x', 'http://shop.test:80/to/d/a b', 201, ['/to/d/a%20b?v=1']],
    ['DELETE /to', '/from', 204, to],
    ['MOVE /from/', '/to/', 412, []],
    ['MOVE /from/', '/to', 200, ['/to']],
    ['DELETE /to?id=1', '', 204, []],
    ['DELETE /', '', 204, []],
  ] as const) {
    const site = new Site()
    if (roomy.ok) site.service.configure(effectiveOf(roomy.document))
    for (const target of targets) site.fill(target)
    site.send(line, `Destination: ${destination}`)
    site.respond([], '', status)
    t.deepEqual(
      targets.filter((target) => !site.hits(target)),
      [...removed],
      `${line} ${status}`,
    )
    for (const target of removed) site.fill(target)
    t.true(targets.every((target) => site.hits(target)))
  }
})

test('a response that was requested before a MOVE is not served after it, however many invalidations follow', (t) => {
  const site = new Site()
  site.fill('/hot')
  site.send('/to/a')
  const member = site.member()
  site.send('MOVE /from/', 'Destination: /to/')
  site.respond([], '', 204)
  member.receives(`${headOf([fresh, 'Content-Length: 3'])}old`)
  for (let i = 0; i < 600; i++) {
    site.send(`DELETE /items/${i}`)
    site.respond([], '', 204)
    if (!site.hits('/hot')) return t.fail(`DELETE ${i} removed another URL`)
  }
  t.false(site.hits('/to/a'))
})

test('the tag of a compressed response is matched by the cache, and is not sent beside the cache’s own', (t) => {
  const site = new Site({ compression: { backOff: false } })
  const request = ['Accept-Encoding: gzip', 'If-None-Match: W/"v1-haechi"']
  site.fill('/a', [...expired, 'Content-Type: text/html'], 'text '.repeat(1000))
  const revalidated = site.send('/a', ...request)
  t.deepEqual(site.respond([fresh], '', 304).match(/If-None-Match: .*/g), ['If-None-Match: "v1"'])
  for (const client of [revalidated, site.send('/a', ...request), site.send('/a', ...request)])
    t.deepEqual([statusOf(client), fieldOf(client, 'etag')], [304, 'W/"v1-haechi"'])
  t.is(statusOf(site.send('/a', 'If-None-Match: W/"v2-haechi"')), 200)
})

test('waiters are not held up by a slow first client, who still gets the whole body', async (t) => {
  const site = new Site({ cache: { lockTimeout: '1m' } })
  const pieces = ['a', 'b', 'c', 'd'].map((letter) => letter.repeat(50_000))
  const slow = site.send('/a')
  const waiter = site.send('/a')
  slow.stuck = true
  const member = site.member()
  member.receives(headOf([fresh, 'Content-Length: 200000']))
  for (const piece of pieces) {
    t.false(member.paused)
    member.receives(piece)
  }
  await until('the waiter is served', () => waiter.sent !== '')
  t.deepEqual([bodyOf(waiter) === pieces.join(''), site.forwarded], [true, 1])
  t.true(bodyOf(slow).length <= 50_000)
  await site.purge({ all: true })
  slow.drains()
  t.true(bodyOf(slow) === pieces.join(''))
  t.is(site.service.status().usedBytes, 0)
})

test('a body that outgrows the limit is paused for a slow client, and reaches it whole', (t) => {
  const site = new Site()
  const slow = site.send('/a')
  slow.stuck = true
  const member = site.member()
  member.receives(headOf([fresh, 'Transfer-Encoding: chunked']))
  const pieces = [...'ghijkl'].map((letter) => letter.repeat(0xc000))
  for (const piece of pieces) member.receives(`c000\r\n${piece}\r\n`)
  t.true(member.paused)
  slow.drains()
  t.false(member.paused)
  member.receives('0\r\n\r\n')
  t.true(bodyOf(slow).replaceAll(/[\da-f]+\r\n|\r\n/g, '') === pieces.join(''))
  t.is(site.service.status().entries, 0)
})

test('a waiter that an earlier filter had paused keeps its own rewritten target', async (t) => {
  const site = new Site()
  const resumes: (() => void)[] = []
  const pauses: FilterFactory = () => ({
    onRequestHead(exchange) {
      resumes.push(exchange.resume.bind(exchange, exchange.id))
      return Verdict.pause
    },
  })
  const routes = [{ name: 'r', paths: ['/old'], pool: 'web', rewrite: { prefix: '/new' } }]
  const proxy = new FakeProxy(documentOf({ routes }), [pauses])
  proxy.runtime.channels.setState('cache', site.proxy.runtime.channels.get<CacheChannel>('cache').state)
  const [first] = ['/old/a', '/old/a', '/old/b'].map((target) => {
    const client = proxy.client()
    client.receives(`GET ${target} HTTP/1.1\r\nHost: shop.test\r\n\r\n`)
    resumes.pop()!()
    return client
  })
  first!.breaks('ECONNRESET')
  await until('the waiter is forwarded', () => proxy.connections.length === 3)
  proxy.last.connects()
  t.regex(proxy.last.sent, /^GET \/new\/a /)
})

test('collapsed requests are all forwarded after an uncacheable response, and later requests do not wait', async (t) => {
  const site = new Site({ cache: { lockTimeout: '1m' } })
  for (let i = 0; i < 4; i++) site.send('/a')
  t.is(site.forwarded, 1)
  site.respond(['Cache-Control: private'])
  await until('the waiters are forwarded', () => site.forwarded > 1)
  t.is(site.forwarded, 4)
  site.send('/a')
  t.is(site.forwarded, 5)
})

test('a waiting request takes over the fetch of a client that leaves; all are forwarded at the timeout', async (t) => {
  const site = new Site({ cache: { lockTimeout: '1m' } })
  const [first, ...others] = [1, 2, 3].map(() => site.send('/a'))
  first!.breaks('ECONNRESET')
  await until('a waiter is forwarded', () => site.forwarded === 2)
  site.respond([fresh])
  await until('both are served', () => others.every((client) => bodyOf(client) === 'body'))
  t.is(site.forwarded, 2)
  const impatient = new Site({ cache: { lockTimeout: '20ms' } })
  for (let i = 0; i < 3; i++) impatient.send('/a')
  await until('all are forwarded', () => impatient.forwarded === 3)
})

test('compressed forms are stored, and never outlive their source', async (t) => {
  const site = new Site({ compression: { backOff: false } })
  const gzipped = (): FakeConnection => site.send('/a', 'Accept-Encoding: gzip')
  for (const text of ['old ', 'new '].map((word) => word.repeat(1000))) {
    site.fill('/a', [fresh, 'Content-Type: text/html', 'ETag: "1"', 'Cache-Tag: page'], text)
    gzipped()
    const hit = gzipped()
    t.is(site.service.status().entries, 2)
    t.is(gunzipSync(Buffer.from(bodyOf(hit), 'latin1')).toString(), text)
    t.deepEqual([fieldOf(hit, 'etag'), fieldOf(hit, 'vary')], ['W/"1-haechi"', 'Accept-Encoding'])
    t.is(bodyOf(site.send('/a')), text)
    await site.purge({ tags: ['page'] })
    t.is(site.service.status().usedBytes, 0)
  }
})

test('a compressed hit varies by Accept-Encoding although the route sets or removes Vary', (t) => {
  for (const headers of [{ setResponse: [{ name: 'Vary', value: 'Origin' }] }, { removeResponse: ['Vary'] }]) {
    const site = new Site({ compression: { backOff: false }, headers })
    site.fill('/a', [fresh, 'Content-Type: text/html'], 'text '.repeat(1000))
    site.send('/a', 'Accept-Encoding: gzip')
    const hit = site.send('/a', 'Accept-Encoding: gzip')
    t.is(fieldOf(hit, 'content-encoding'), 'gzip')
    t.regex(hit.sent, /^Vary: Accept-Encoding\r$/m)
  }
})

test('ten times as much content stays within the limit, and keeps the hot objects', (t) => {
  const site = new Site()
  const contentOf = (i: number): string => `${i},`.repeat(1 + ((i * 7919) % 20_000))
  for (let i = 0; i < 5; i++) site.fill(`/${i}`, [fresh], contentOf(i))
  for (let i = 5, bytes = 0; bytes < 10 * mebibyte; bytes += contentOf(i++).length) {
    for (let hot = 0; hot < 5; hot++) if (!site.hits(`HEAD /${hot}`)) return t.fail(`${hot} was evicted`)
    site.fill(`/${i}`, [fresh], contentOf(i))
    if (i % 3 === 0 && bodyOf(site.send(`/${i}`)) !== contentOf(i)) return t.fail(`${i} is damaged`)
  }
  const { usedBytes, evictions } = site.service.status()
  t.true(usedBytes <= mebibyte && usedBytes > mebibyte / 2 && evictions > 100)
  for (let i = 0; i < 5; i++) t.true(bodyOf(site.send(`/${i}`)) === contentOf(i))
})

/** Sends `video` in several reads, so that a slow client falls behind. */
function streamVideo(site: Site, chunked: boolean, fields: readonly string[] = [fresh]): void {
  const member = site.member()
  member.receives(headOf([...fields, chunked ? 'Transfer-Encoding: chunked' : `Content-Length: ${video.length}`]))
  const half = video.slice(video.length / 2)
  for (let i = 0; i < 2; i++) member.receives(chunked ? `${half.length.toString(16)}\r\n${half}\r\n` : half)
  if (chunked) member.receives('0\r\n\r\n')
}

const slowDownloads: Record<string, (site: Site, i: number) => FakeConnection> = {
  'that are being stored': (site, i) => site.download(`/video/${i}`, () => streamVideo(site, false)),
  'of unknown length': (site, i) => site.download(`/video/${i}`, () => streamVideo(site, true)),
  'of stored entries': (site, i) => {
    site.fill(`/video/${i}`, [fresh], video)
    return site.download(`/video/${i}`)
  },
  'of an entry that is revalidated for each': (site, i) => {
    if (i === 0) site.fill('/video', expired, video)
    return site.download('/video', () => {
      if (site.member().sent.includes('If-None-Match')) site.proxy.last.receives(headOf(expired, 304))
      else site.proxy.last.receives(headOf([...expired, `Content-Length: ${video.length}`]) + video)
    })
  },
}
for (const [kind, download] of Object.entries(slowDownloads))
  test(`slow downloads ${kind} leave hot pages in the cache, and arrive whole`, (t) => {
    const site = new Site()
    const pages = ['/0', '/1', '/2', '/3']
    for (const page of pages) site.fill(page, [fresh], 'p'.repeat(20_000))
    const clients: FakeConnection[] = []
    for (let i = 0; i < 25; i++) {
      if (!pages.every((page) => site.hits(page))) return t.fail(`a page was evicted by download ${i}`)
      clients.push(download(site, i))
    }
    t.true(site.pinnedBytes > mebibyte / 4 && site.pinnedBytes <= 0.625 * mebibyte, `${site.pinnedBytes}`)
    for (const client of clients) client.drains()
    t.true(clients.every((client) => bodyOf(client).replaceAll(/(^|\r\n)[\da-f]+\r\n(\r\n$)?/g, '') === video))
    t.is(site.pinnedBytes, 0)
    site.fill('/later', [fresh], video)
    t.true(site.hits('/later'))
  })

test('slow readers hold at most half of the cache; further ones go to the member, and pages are still stored', (t) => {
  const site = new Site()
  const targets = Array.from({ length: 9 }, (_, i) => `/video/${i}`)
  for (const target of targets) site.fill(target, [fresh], video)
  const clients = targets.map((target) => site.download(target))
  t.deepEqual(
    clients.map((client) => fieldOf(client, 'cache-status')!.replace(/; ttl.*/, '')),
    targets.map((_, i) => (i < 5 ? 'Haechi; hit' : 'Haechi; fwd=bypass; detail=busy')),
  )
  t.like(site.service.status(), { hits: 5, bypasses: 4 })
  t.deepEqual([site.hits('/video/0'), site.hits('HEAD /video/8')], [true, true])
  t.is(fieldOf(site.fill('/video/new', [fresh], video), 'cache-status'), 'Haechi; fwd=miss')
  site.fill('/page', [fresh], 'p'.repeat(50_000))
  t.true(site.hits('/page'))
  clients[0]!.breaks('ECONNRESET')
  t.true(site.hits('/video/8'))
})

test('a download holds neither the entry that it replaces nor the part of a body that has outgrown the limit', (t) => {
  const site = new Site()
  site.fill('/a', expired, video)
  const client = site.send('/a')
  const member = site.member()
  member.receives(headOf([fresh, 'Transfer-Encoding: chunked']))
  t.true(site.pinnedBytes < video.length)
  for (let i = 0; i < 3; i++) member.receives(`${video.length.toString(16)}\r\n${video}\r\n`)
  t.is(fieldOf(client, 'cache-status'), 'Haechi; fwd=stale; stored')
  t.is(site.pinnedBytes, 0)
})

test('a body of the largest size is stored, revalidated and replaced', (t) => {
  const site = new Site()
  const [first, second] = ['a', 'b'].map((letter) => letter.repeat(mebibyte / 4))
  site.fill('/a', expired, first)
  site.send('/a')
  site.respond([...expired, 'X-Renewed: 1'], '', 304)
  const failed = site.send('/a')
  site.respond([], 'error', 503)
  t.deepEqual([bodyOf(failed) === first, fieldOf(failed, 'x-renewed')], [true, '1'])
  site.fill('/a', [fresh], second)
  t.true(bodyOf(site.send('/a')) === second)
})

test('a step of the wall clock keeps no entry fresh, in either direction', (t) => {
  const clock = { wallMs: Date.now(), monotonicMs: performance.now() }
  const pass = (seconds: number, stepSeconds = 0): void => {
    clock.monotonicMs += 1000 * seconds
    clock.wallMs += 1000 * (seconds + stepSeconds)
  }
  mock.method(Date, 'now', () => clock.wallMs)
  mock.method(performance, 'now', () => clock.monotonicMs)
  try {
    const site = new Site()
    const fill = (target: string): unknown =>
      site.fill(target, [fresh, `Date: ${new Date(clock.wallMs).toUTCString()}`])
    fill('/back')
    pass(100.5, -3600)
    t.is(fieldOf(site.send('/back'), 'age'), '100')
    pass(501)
    t.false(site.hits('/back'))

    // As after a suspension, during which the monotonic clock stands still.
    fill('/forward')
    pass(0, 300.5)
    t.is(fieldOf(site.send('/forward'), 'age'), '300')
    pass(0, 301)
    t.false(site.hits('/forward'))

    // An entry from the time when the clock was ahead.
    fill('/ahead')
    pass(599, -601)
    t.deepEqual([site.hits('/ahead'), site.hits('/forward')], [true, false])
    pass(62)
    const client = site.send('/ahead')
    site.respond([], 'error', 503)
    t.is(statusOf(client), 503, 'stale-if-error has ended too')
  } finally {
    mock.restoreAll()
  }
})

test('purges by URL, prefix and tag remove only what they name', async (t) => {
  const site = new Site({ cache: { key: { query: ['id'] } } })
  const tags = {
    '/a?id=1': 'x',
    '/a?id=2': 'x',
    '/img/1': 'x',
    '/b': 'Cache-Tag: one,two',
    '/c': 'Surrogate-Key: two three',
    '/d': 'Cache-Tag: twofold',
  }
  for (const [target, tag] of Object.entries(tags)) site.fill(target, tag === 'x' ? [fresh] : [fresh, tag])
  await site.purge({
    urls: [cacheUrlOf('HTTPS://Shop.test:8443/a?from=mail&id=1')!],
    prefixes: ['shop.test/img/'],
    tags: ['two'],
  })
  t.deepEqual(
    Object.keys(tags).filter((target) => site.hits(target)),
    ['/a?id=2', '/d'],
  )
})

test('a fill that began before a purge is not stored', async (t) => {
  for (const purge of [{ all: true }, { urls: ['shop.test/a'] }, { tags: ['x'] }]) {
    for (const hasBegun of [false, true]) {
      const site = new Site()
      const response = headOf([fresh, 'Cache-Tag: x', 'Content-Length: 50']) + 'b'.repeat(50)
      const client = site.send('/a')
      const member = site.member()
      if (hasBegun) member.receives(response.slice(0, -10))
      await site.purge(purge)
      member.receives(hasBegun ? response.slice(-10) : response)
      t.deepEqual([bodyOf(client).length, site.hits('/a')], [50, false])
    }
  }
})

test('the memory is replaced only if a worker ends while it has the lock', (t) => {
  const site = new Site()
  site.fill('/a')
  site.channels.workerEnded(0)
  t.true(site.hits('/a'))
  new Blocks(site.proxy.runtime.channels.get<CacheChannel>('cache').state!.memory, 0).lock()
  site.channels.workerEnded(0)
  t.false(site.hits('/a'))
  site.fill('/a')
  t.true(site.hits('/a'))
})

test('a node sees each purge once, and purges everything if it has missed removed ones', (t) => {
  const records = new RecordStore()
  const [current, cutOff] = [new PurgeLog(), new PurgeLog()]
  const purge = { all: false, urls: [], prefixes: [], tags: ['a'] }
  for (let i = 1; i <= 1010; i++) records.write([{ key: `p${i}`, value: JSON.stringify(purge) }], i)
  t.deepEqual(current.news(records).at(-1), ['p1010', purge])
  t.is(records.write(trimWrites(records), 1011).code, 'ok')
  t.deepEqual(
    [records.entries.has('p10'), records.entries.has('p11'), trimWrites(records), current.news(records)],
    [false, true, [], []],
  )
  t.true(cutOff.news(records).some(([, { all }]) => all))
})

test('settings that cannot work are refused', (t) => {
  const cache = { key: { query: [], ignoreQuery: ['a'] }, ttl: [{ statuses: '200,404-400', freshFor: '1s' }] }
  const routes = [{ name: 'r', respond: { status: 200 }, cache: {} }]
  const checked = validateDocument(
    documentOf({ cache, routes }, { cacheStore: { maxBytes: mebibyte, maxObjectBytes: mebibyte } }),
  )
  t.deepEqual(checked.ok ? [] : checked.problems.map(({ field }) => field), [
    '/listeners/0/routes/0/cache',
    '/cacheStore/maxObjectBytes',
    '/listeners/0/cache/key/ignoreQuery',
    '/listeners/0/cache/ttl/0/statuses',
  ])
})

test('near the memory limit the cache stops growing; shrinking frees its pages, except those of a download', async (t) => {
  const site = new Site()
  const { service } = site
  const checked = validateDocument(documentOf({}, { cacheStore: { maxBytes: 64 * mebibyte } }))
  if (checked.ok) service.configure(effectiveOf(checked.document))
  const usedMiBAfter = (prefix: string, roomMiB: number, nowMs: number): number => {
    service.limitGrowth(roomMiB * mebibyte, nowMs)
    for (let i = 0; i < 120; i++) site.fill(`/${prefix}/${i}`, [fresh], video)
    return Math.round(service.status().usedBytes / mebibyte)
  }
  t.is(usedMiBAfter('a', 10, 0), 10)
  const slow = site.download('/a/119')
  const old = Buffer.from(site.proxy.runtime.channels.get<CacheChannel>('cache').state!.memory.buffer, 0, 11 * mebibyte)
  service.shrink(0)
  await until('the pages are freed', () => !old.subarray(5 * mebibyte, 9 * mebibyte).includes('0123456789'))
  t.true(bodyOf(slow).length < video.length)
  slow.drains()
  t.true(bodyOf(slow) === video)
  t.is(usedMiBAfter('b', 100, 1000), 5)
  t.is(usedMiBAfter('c', 100, 601_000), 16)
})

test('clients whose rewrite or request header has other variables share no response', (t) => {
  for (const route of [
    { rewrite: { target: '/${cookie.t}$path' } },
    { rewrite: { host: '${cookie.t}.test' } },
    { headers: { setRequest: [{ name: 'X-Tenant', value: '${cookie.t}', variables: true }] } },
  ]) {
    const site = new Site({ routes: [{ name: 'r', pool: 'web', ...route }] })
    site.fill('/', [fresh], 'body', 'Cookie: t=a')
    t.deepEqual([site.hits('/', 'Cookie: t=a'), site.hits('/', 'Cookie: t=b')], [true, false])
  }
})
