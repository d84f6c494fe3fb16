/** Concurrent requests for one key: who waits, and how a response reaches them while it is being stored. */
import { mock } from 'node:test'
import test, { type ExecutionContext } from 'ava'
import { Cursor } from '../filter/store/blocks.ts'
import { Field, Progress } from '../filter/store/entries.ts'
import { Store } from '../filter/store/store.ts'
import type { FakeConnection } from '../../../traffic/proxy/testing/fake-transport.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { bodyOf, expired, fieldOf, fresh, headOf, Site, statusOf } from '../testing/site.ts'

const chunked = 'Transfer-Encoding: chunked'
const chunk = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n`
const lastChunk = '0\r\n\r\n'
/** For bodies without line breaks. */
const textOf = (client: FakeConnection): string => bodyOf(client).replaceAll(/[\da-f]+\r\n(.*)\r\n/g, '$1')
const hasEnded = (client: FakeConnection): boolean => client.sent.endsWith(`\r\n${lastChunk}`)

/** Stops the clocks and the polling timer. @returns what lets so many milliseconds pass */
function controlTime(t: ExecutionContext): (ms: number) => void {
  const [wallMs, monotonicMs] = [Date.now(), performance.now()]
  let passedMs = 0
  mock.method(Date, 'now', () => wallMs + passedMs)
  mock.method(performance, 'now', () => monotonicMs + passedMs)
  mock.timers.enable({ apis: ['setInterval'] })
  t.teardown(() => mock.reset())
  return (ms) => {
    passedMs += ms
    mock.timers.tick(2)
  }
}

test.serial('on a new key, long polls of other users wait briefly, and page loads for the whole lockTimeout', (t) => {
  const pass = controlTime(t)
  for (const [waitMs, ...fields] of [
    [500, 'Cookie: session=b'],
    [500, 'Cookie: session=b', 'Sec-Fetch-Dest: empty', 'Accept: image/png'],
    [1250],
    [5000, 'Cookie: session=b', 'Sec-Fetch-Dest: script'],
    [5000, 'Cookie: session=b', 'Accept: text/html,application/xhtml+xml,*/*;q=0.8'],
  ] as const) {
    const site = new Site()
    site.send('/a', 'Cookie: session=a')
    for (let i = 0; i < 2; i++) site.send('/a', ...fields)
    pass(waitMs - 5)
    t.is(site.forwarded, 1, fields.join())
    pass(10)
    site.send('/a', ...fields)
    t.is(site.forwarded, 4, fields.join())
  }
  const site = new Site()
  for (let i = 0; i < 3; i++) site.send('/a', 'Accept: text/event-stream')
  t.is(site.forwarded, 3)
})

test.serial('concurrent clients with different cookies cause one fetch, even if the first client leaves', (t) => {
  const pass = controlTime(t)
  const site = new Site()
  const [first, ...others] = Array.from({ length: 100 }, (_, i) => site.send('/a', `Cookie: session=${i}`))
  pass(2000)
  first!.breaks('ECONNRESET')
  pass(1)
  pass(2000)
  t.is(site.forwarded, 2)
  site.respond([fresh])
  pass(1)
  t.true(others.every((client) => bodyOf(client) === 'body'))
})

test.serial('requests with cookies wait for the revalidation of an expired response', (t) => {
  const pass = controlTime(t)
  const site = new Site()
  site.fill('/a', expired)
  const clients = [1, 2].map((i) => site.send('/a', `Cookie: session=${i}`))
  pass(4000)
  site.respond([fresh], '', 304)
  pass(1)
  t.deepEqual([clients.map(bodyOf), site.forwarded], [['body', 'body'], 2])
})

test.serial(
  'a long poll’s key stays uncacheable through writes, errors and cancellations, until a response is stored',
  (t) => {
    const pass = controlTime(t)
    const publish = (site: Site): void => {
      site.send('POST /a', 'Content-Length: 0')
      site.respond([])
    }
    const event = `${headOf(['Cache-Control: no-store', 'Content-Length: 1'])}x`
    const endings: Record<string, (site: Site, client: FakeConnection, member: FakeConnection) => void> = {
      'an event': (_site, _client, member) => member.receives(event),
      'an event after a POST': (site, _client, member) => (publish(site), member.receives(event)),
      'a late 408': (_site, _client, member) => (pass(6000), member.receives(headOf(['Content-Length: 0'], 408))),
      'a late cancellation': (_site, client) => (pass(6000), client.breaks('ECONNRESET')),
    }
    for (const [name, end] of Object.entries(endings)) {
      const site = new Site()
      end(site, site.send('/a'), site.member())
      publish(site)
      site.send('/a')
      site.respond([], 'error', 500)
      pass(600_000)
      const { forwarded } = site
      site.send('/a')
      const member = site.member()
      site.send('/a')
      t.is(site.forwarded, forwarded + 2, name)
      member.receives(`${headOf([fresh, 'Content-Length: 1'])}x`)
      t.true(site.hits('/a'))
    }
  },
)

test('markers of uncacheable keys stay within the cache, and do not evict a hot page', (t) => {
  const site = new Site()
  site.fill('/hot')
  for (let i = 0; i < 1200; i++) {
    site.fill(`/poll?since=${i}`, ['Cache-Control: no-store'])
    if (i % 100 === 0) t.true(site.hits('/hot'))
  }
  const { usedBytes, maxBytes } = site.service.status()
  t.true(usedBytes <= maxBytes && site.hits('/hot'))
})

/** Two clients of one key that have the head and `one,` of a chunked response. */
async function begin(fields: readonly string[] = [chunked], start = chunk('one,')) {
  const site = new Site({ cache: { lockTimeout: '1m' } })
  const [first, follower] = [site.send('/a'), site.send('/a')]
  const member = site.member()
  member.receives(headOf([fresh, ...fields]) + start)
  await until('the follower has the first part', () => follower.sent.includes('one,'))
  return { site, first, follower, member }
}

test('waiters and later requests get a body as it arrives; a range waits for all of it', async (t) => {
  const { site, first, follower, member } = await begin(['Content-Length: 11', 'ETag: "1"'], 'one,')
  first.stuck = true
  const [late, range] = [site.send('/a'), site.send('/a', 'Range: bytes=8-')]
  t.regex(fieldOf(late, 'cache-status')!, /^Haechi; fwd=miss; collapsed; ttl=\d+$/)
  t.is(fieldOf(site.send('HEAD /a'), 'content-length'), '11')
  t.is(statusOf(site.send('/a', 'If-None-Match: "1"')), 304)
  member.receives('two,')
  await until('both have the second part', () => [follower, late].every((client) => bodyOf(client) === 'one,two,'))
  member.receives('end')
  await until('all are served', () => bodyOf(late) === 'one,two,end' && bodyOf(range) === 'end')
  first.drains()
  t.deepEqual([bodyOf(first), bodyOf(follower), site.forwarded, site.pinnedBytes], ['one,two,end', 'one,two,end', 1, 0])
})

test('a waiter gets only its own variant, and the waiters for another one share a request', async (t) => {
  const site = new Site({ cache: { lockTimeout: '1m' } })
  const clients = ['ko', 'ko', 'en', 'en'].map((language) => site.send('/a', `Accept-Language: ${language}`))
  const head = headOf([fresh, 'Vary: Accept-Language', chunked])
  site.member().receives(head + chunk('korean'))
  await until('the other variant is requested', () => site.forwarded === 2)
  site.member().receives(head + chunk('english'))
  await until('all have data', () => clients.every((client) => textOf(client) !== ''))
  t.deepEqual([clients.map(textOf), site.forwarded], [['korean', 'korean', 'english', 'english'], 2])
  for (const client of clients) client.breaks('ECONNRESET')
})

test('a response that is stale on arrival is not shared', async (t) => {
  const site = new Site({ cache: { lockTimeout: '1m' } })
  const [, waiter] = [site.send('/a'), site.send('/a')]
  site.member().receives(headOf(['Cache-Control: public, no-cache', 'ETag: "1"', chunked]) + chunk('own'))
  await until('the waiter is forwarded', () => site.forwarded === 2)
  t.is(waiter.sent, '')
})

test('the response goes on after its first client has left, and is stored', async (t) => {
  const { site, first, follower, member } = await begin()
  first.breaks('ECONNRESET')
  t.deepEqual([member.isClosed, site.proxy.active()], [false, 1])
  member.receives(chunk('two') + lastChunk)
  await until('the follower is served', () => hasEnded(follower))
  t.deepEqual([textOf(follower), bodyOf(site.send('/a')), site.forwarded], ['one,two', 'one,two', 1])
  t.deepEqual([site.proxy.active(), site.pinnedBytes], [0, 0])
})

test('a fetch is cancelled when its last client leaves', async (t) => {
  const { site, first, follower, member } = await begin()
  for (const client of [first, follower]) client.breaks('ECONNRESET')
  await until('the member connection is closed', () => member.isClosed || (member.receives(chunk('x')), false))
  t.deepEqual([site.proxy.active(), site.service.status().usedBytes], [0, 0])
})

test('a purge and trailers keep a response from being stored, but not from its followers', async (t) => {
  for (const purges of [true, false]) {
    const { site, follower, member } = await begin()
    if (purges) await site.purge({ all: true })
    member.receives(chunk('two') + (purges ? lastChunk : '0\r\nX-Sum: 1\r\n\r\n'))
    await until('the follower is served', () => hasEnded(follower))
    t.deepEqual([textOf(follower), site.forwarded, site.pinnedBytes, site.hits('/a')], ['one,two', 1, 0, false])
  }
})

test('after the member has failed, a follower gets the rest of an equal response, and never a mixed one', async (t) => {
  for (const [fields, body, isEqual] of [
    [['ETag: "1"'], 'one,two', true],
    [['ETag: "2"'], 'one,two', false],
    [['ETag: "1"'], 'ONE,two', false],
    [['ETag: "1"'], 'on', false],
  ] as const) {
    const { site, first, follower, member } = await begin([chunked, 'ETag: "1"'])
    member.breaks('ECONNRESET')
    await until('the follower asks again', () => site.forwarded === 2)
    site.respond([fresh, ...fields], body)
    t.deepEqual(
      [textOf(follower), hasEnded(follower), follower.isAborted],
      [isEqual ? body : 'one,', isEqual, !isEqual],
    )
    t.deepEqual([first.isAborted, site.proxy.active(), site.service.status().usedBytes], [true, 0, 0])
  }
})

test('a slow follower gets a body that outgrows the limit whole, at its own speed', async (t) => {
  const { site, follower, member } = await begin()
  const parts = [...'ghijklm'].map((letter) => letter.repeat(60_000))
  for (const part of parts) member.receives(chunk(part))
  await until('the follower asks again', () => site.forwarded === 2)
  const again = site.member()
  follower.stuck = true
  again.receives(headOf([fresh, chunked]) + ['one,', ...parts].map(chunk).join(''))
  t.true(again.paused)
  follower.drains()
  t.false(again.paused)
  again.receives(lastChunk)
  t.true(hasEnded(follower) && textOf(follower) === `one,${parts.join('')}`)
  t.is(site.pinnedBytes, 0)
})

test('a collapsed request is sent again when the cache memory is replaced', async (t) => {
  const { site, follower } = await begin()
  await site.service.stop()
  await until('the follower asks again', () => site.forwarded === 2)
  site.respond([fresh], 'one,two')
  t.is(textOf(follower), 'one,two')
})

test('the successor of a worker tells the followers on other workers that its entry has failed', (t) => {
  const memory = { buffer: new SharedArrayBuffer(1024 * 1024), workers: 2, seeds: [1, 2] } as const
  const [writer, reader] = [new Store(memory, 0), new Store(memory, 1)]
  const [key, empty] = [Buffer.from('host/a'), Buffer.alloc(0)]
  const request = { key, urlBytes: key.length, keyBytes: key.length, variant: empty, selectVariant: () => 0 }
  const lifetime = { born: 0, freshUntil: 1, revalidateUntil: 0, errorUntil: 0 }
  writer.lookup(request, 0, true)
  const entry = writer.begin(
    writer.claim,
    { namesBytes: 0, variant: empty, tags: empty, head: key, lifetime },
    new Cursor(),
  )
  reader.lookup(request, 0, true)
  t.deepEqual([reader.pending, reader.entries.load(entry, Field.progress)], [entry, Progress.open])
  void new Store(memory, 0)
  t.is(reader.entries.load(entry, Field.progress), Progress.failed)
})
