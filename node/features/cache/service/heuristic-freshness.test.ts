/** Responses that state no lifetime. `cluster-tests/release/disk-cache.system.test.ts` has the files of a release. */
import test from 'ava'
import { Head, maxFields } from '../../../traffic/proxy/http/message/head.ts'
import { packHead } from '../../../traffic/proxy/http/message/packed-head.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { unlessGuessed } from '../filter/disk/guessed-entries.ts'
import { Cursor } from '../filter/store/blocks.ts'
import { Store } from '../filter/store/store.ts'
import { bodyOf, fieldOf, fresh, headOf, Site, statusOf } from '../testing/site.ts'

const modified = 'Last-Modified: Sun, 06 Nov 1994 08:49:37 GMT'
const session = 'Cookie: session=1'
const withoutLifetime = [
  [modified],
  ['ETag: "1"'],
  [modified, 'Cache-Control: no-cache'],
  [modified, 'Cache-Control: must-revalidate'],
  ['Cache-Control: stale-if-error=600'],
  ['Cache-Control: stale-while-revalidate=600'],
  [modified, 'Cache-Control: public', 'CDN-Cache-Control: must-revalidate'],
]

for (const fields of withoutLifetime) {
  test(`a response with only ${fields.join(' and ')} is not served, revalidated or used in place of an error`, (t) => {
    const site = new Site({ cache: { staleWhileRevalidate: '1h', staleIfError: '1h' } })
    t.is(fieldOf(site.fill('/pay', fields, 'salaries', session), 'cache-status'), 'Haechi; fwd=miss')
    for (const status of [403, 503]) {
      const visitor = site.send('/pay')
      t.notRegex(site.respond([], 'no', status), /^if-/im)
      t.deepEqual([statusOf(visitor), bodyOf(visitor)], [status, 'no'])
    }
    t.like(site.service.status(), { hits: 0 })
  })
}

test('a visitor who waits for the request of a user does not get its response without a lifetime', async (t) => {
  const site = new Site()
  site.send('/pay', session)
  const visitor = site.send('/pay')
  t.is(site.forwarded, 1)
  site.respond([modified], 'salaries')
  await until('the visitor is forwarded', () => site.forwarded === 2)
  site.respond([], 'no', 403)
  t.deepEqual([statusOf(visitor), bodyOf(visitor)], [403, 'no'])
})

test('a range of a response without a lifetime does not fetch the whole', (t) => {
  for (const heuristicFreshness of [false, true]) {
    const site = new Site({ cache: { heuristicFreshness } })
    site.send('/pay', session, 'Range: bytes=0-1')
    site.respond([modified, 'Content-Range: bytes 0-1/8'], 'sa', 206)
    t.is(site.forwarded, heuristicFreshness ? 2 : 1)
  }
})

test('a presigned URL gets the refusal of the member once it has expired', (t) => {
  const site = new Site()
  const url = '/bucket/pay?X-Amz-Expires=5&X-Amz-Signature=1'
  site.fill(url, [modified, 'ETag: "1"'])
  const late = site.send(url)
  site.respond([], 'expired', 403)
  t.is(statusOf(late), 403)
})

test('a 304 that takes `public` away removes the entry', (t) => {
  const site = new Site()
  site.fill('/a', [modified, 'Cache-Control: public, no-cache'])
  site.send('/a')
  t.regex(site.respond(['Cache-Control: must-revalidate'], '', 304), /^If-Modified-Since/m)
  site.send('/a')
  t.notRegex(site.respond([], 'no', 403), /^if-/im)
})

for (const [cache, fields, status, hours] of [
  [{}, ['Cache-Control: public'], 200, 24],
  [{}, ['CDN-Cache-Control: public'], 302, 24],
  [{}, [], 404, undefined],
  [{ heuristicFreshness: false }, [], 200, undefined],
  [{ heuristicFreshness: true }, [], 200, 24],
  [{ heuristicFreshness: true }, [], 302, undefined],
  [{ heuristicFreshness: true }, ['Cache-Control: private'], 200, undefined],
  [{ heuristicFreshness: true, ttl: [{ freshFor: '0s' }] }, [], 200, undefined],
  [{ ttl: [{ freshFor: '1h' }] }, [], 200, 1],
  [{ ttl: [{ freshFor: '1h' }] }, [], 404, undefined],
]) {
  const result = hours === undefined ? 'not stored' : `fresh for ${hours} h`
  test(`with ${JSON.stringify(cache)}, an old ${status} with [${fields}] is ${result}`, (t) => {
    const site = new Site({ cache })
    site.send('/a')
    site.respond([modified, ...fields], 'body', status)
    const seconds = /ttl=(\d+)/.exec(fieldOf(site.send('/a'), 'cache-status') ?? '')?.[1]
    t.is(seconds && Math.round(Number(seconds) / 3600), hours)
  })
}

test('heuristicFreshness does not share the response to an authenticated request', (t) => {
  const site = new Site({ cache: { heuristicFreshness: true, allowAuthenticated: true } })
  site.fill('/pay', [modified], 'salaries', 'Authorization: Bearer a')
  t.false(site.hits('/pay'))
})

test('an entry from heuristicFreshness is not served once that is turned off', (t) => {
  const site = new Site({ cache: { heuristicFreshness: true } })
  site.fill('/pay', [modified])
  const hitsWith = (cache: object): boolean => {
    const later = new Site({ cache })
    const { state } = site.proxy.runtime.channels.get('cache')
    later.proxy.runtime.channels.setState('cache', { ...state, generation: state.generation + 1 })
    return later.hits('/pay')
  }
  t.deepEqual([{ heuristicFreshness: true }, { heuristicFreshness: false }, {}].map(hitsWith), [true, false, false])
})

test('a disk entry is removed if it has no lifetime from the member or the settings', (t) => {
  const nothing = Buffer.alloc(0)
  const key = { key: Buffer.from('h/a'), urlBytes: 3, keyBytes: 3, variant: nothing, selectVariant: () => 0 }
  const defaults = { ttl: [], heuristicFreshness: false, staleWhileRevalidateMs: 0, staleIfErrorMs: 0 }
  const survives = (fields: string[], rules = {}): boolean => {
    const index = new Store({ buffer: new SharedArrayBuffer(2 ** 20), workers: 1, seeds: [1, 2] }, 0)
    const [head, text] = [new Head(), Buffer.from(headOf(fields))]
    head.parseResponse(text, 0, text.length, maxFields)
    const lifetime = { born: 0, freshUntil: 1000, revalidateUntil: 0, errorUntil: 0 }
    const metadata = { namesBytes: 0, variant: nothing, tags: nothing, head: packHead(head), lifetime }
    index.lookup(key, 0, true)
    const entry = index.begin(index.claim, metadata, new Cursor())
    index.commit(entry)
    const isKept = unlessGuessed(index, entry, { ...defaults, ...rules }) === entry
    t.is(index.lookup(key, 0, false), isKept)
    return isKept
  }
  for (const fields of withoutLifetime) t.false(survives(fields), String(fields))
  for (const field of [fresh, 'Cache-Control: public', 'Expires: Fri, 01 Jan 2100 00:00:00 GMT'])
    t.true(survives([modified, field]), field)
  t.true(survives([modified], { heuristicFreshness: true }))
  t.true(survives([modified], { ttl: [{ statuses: [[200, 200]], ms: 1000, override: false }] }))
})
