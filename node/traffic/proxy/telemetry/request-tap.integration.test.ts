/** The top lists and the live filters of a running proxy without an access log. */
import test, { type ExecutionContext } from 'ava'
import { RequestNote } from '../../../observe/access-log/access-line.ts'
import type { RequestFilter } from '../../../observe/requests/schemas.ts'
import { Backend, TestProxy, until } from '../testing/proxy.ts'
import { pathOf, pathStartsWith } from './request-text.ts'

async function started(t: ExecutionContext, listener: object = {}) {
  const backend = await Backend.start((socket, data) => {
    const status = data.includes('/fail') ? '500 No' : data.includes('/gone') ? '404 No' : '200 OK'
    socket.end(`HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`)
  })
  const proxy = await TestProxy.start()
  t.teardown(() => Promise.all([proxy.stop(), backend.close()]))
  /** It also waits until the worker has every earlier message. */
  const apply = (): Promise<unknown> => proxy.apply(proxy.document([backend.port], { listener }))
  await apply()
  const send = (line: string, host = 'Shop.example'): Promise<string> =>
    proxy.once(`${line} HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`)
  return { feed: proxy.proxy.requests, apply, send }
}

test('the top lists count clients, paths without their secrets, and server errors', async (t) => {
  const { feed, send } = await started(t)
  for (const target of ['/a?token=secret', '/a;jsessionid=secret', '/a', '/fail', '/fail', '/gone'])
    await send(`GET ${target}`)
  await until('the samples', () => feed.top(1).requests === 6)
  const row = { listener: 'web', host: 'shop.example' }
  t.deepEqual(feed.top(1), {
    requests: 6,
    errors: 2,
    clients: [{ client: '127.0.0.1', requests: 6, errors: 2 }],
    paths: [
      { ...row, path: '/a', requests: 3, errors: 0 },
      { ...row, path: '/fail', requests: 2, errors: 2 },
      { ...row, path: '/gone', requests: 1, errors: 0 },
    ],
    failures: [{ listener: 'web', pool: 'web', member: 'm1', status: 500, error: '', errors: 2 }],
    refused: 0,
    refusals: [],
    refusedClients: [],
  })
})

test('the top lists show who a rate limit and a deny route have refused', async (t) => {
  const routes = [{ name: 'admin', paths: ['/admin'], respond: { status: 403 } }]
  const { feed, send } = await started(t, { routes, rateLimit: { requests: 2, per: '1h' } })
  for (const path of ['/gone', '/admin', '/a', '/admin']) await send(`GET ${path}`)
  await until('the samples', () => feed.top(1).requests === 4)
  t.deepEqual(feed.top(1).refusedClients, [
    { client: '127.0.0.1', listener: 'web', cause: 'rate-limited', status: 429, refused: 2 },
    { client: '127.0.0.1', listener: 'web', cause: 'fixed-response', status: 403, refused: 1 },
  ])
})

test('a connection that is refused at accept is in the top lists', async (t) => {
  const { feed, send } = await started(t, { protocol: 'tcp', rateLimit: { requests: 1, per: '1h' } })
  await send('GET /a')
  await send('GET /a').catch(() => undefined)
  await until('the sample', () => feed.top(1).refused === 1)
  t.like(feed.top(1).refusedClients, [{ client: '127.0.0.1', cause: 'rate-limited', status: 0 }])
})

test('a TCP connection counts for its client, and has no path', async (t) => {
  const { feed, send } = await started(t, { protocol: 'tcp' })
  await send('GET /a')
  await until('the sample', () => feed.top(1).requests === 1)
  t.like(feed.top(1).clients, [{ client: '127.0.0.1', requests: 1 }])
  t.deepEqual(feed.top(1).paths, [])
})

test('each filter selects its requests, and none can probe a query string', async (t) => {
  const { feed, apply, send } = await started(t)
  const cases: readonly (readonly [RequestFilter, string])[] = [
    [{}, '/a /fail /gone'],
    [{ listener: 'web', pool: 'web', member: 'm1', client: '127.0.0.1', minMs: 0 }, '/a /fail /gone'],
    [{ errors: true }, '/fail'],
    [{ status: '4xx' }, '/gone'],
    [{ status: '200' }, '/a'],
    [{ method: 'DELETE' }, '/gone'],
    [{ host: 'SHOP.' }, '/a /gone'],
    [{ path: '/fa' }, '/fail'],
    [{ path: '/a?token=s' }, ''],
    [{ client: '127.0.0.10' }, ''],
    [{ listener: 'other' }, ''],
    [{ pool: 'other' }, ''],
    [{ member: 'm2' }, ''],
    [{ minMs: 600_000 }, ''],
  ]
  const seen = cases.map((): string[] => [])
  feed.watch(
    cases.map(([filter], at) => ({ id: String(at), filter })),
    ({ id, requests }) => seen[Number(id)]!.push(...requests.map(({ path }) => path)),
  )
  await apply()
  await send('GET /a?token=secret')
  await send('GET /fail', 'other.example')
  await send('DELETE /gone')
  await until('the matches', () => seen[0]!.length === 3)
  t.deepEqual(
    seen.map((paths) => paths.join(' ')),
    cases.map(([, paths]) => paths),
  )
})

test('a path is visible ASCII of at most 200 characters, and selects itself', (t) => {
  const bytes = Buffer.from(`GET/\u001b[2J\u00ff${'x'.repeat(300)}`, 'latin1')
  const note = Object.assign(new RequestNote(), { bytes, methodEnd: 3, targetEnd: bytes.length })
  t.is(pathOf(note), '/%1B[2J%FF'.padEnd(200, 'x'))
  t.true(pathStartsWith(note, pathOf(note)))
  t.false(pathStartsWith(note, '/%1C'))
})
