import type { ExecutionContext } from 'ava'
import { WebSocket } from 'ws'
import { apiLimits } from '../server.ts'
import { call, cookieSession, document, problemOf, putConfig, test, type World } from '../testing/api.ts'
import type { LiveMessage } from '../contract/types.ts'

class Live {
  readonly messages: LiveMessage[] = []
  readonly socket: WebSocket
  closed: { code: number } | undefined
  #wake: (() => void)[] = []
  constructor(url: string, headers: Record<string, string>) {
    this.socket = new WebSocket(url, { headers })
    this.socket.on('message', (data) => {
      this.messages.push(JSON.parse(String(data)) as LiveMessage)
      this.#woken()
    })
    this.socket.on('close', (code) => {
      this.closed = { code }
      this.#woken()
    })
    this.socket.on('error', () => undefined)
  }
  #woken(): void {
    for (const wake of this.#wake.splice(0)) wake()
  }
  async until(condition: () => boolean): Promise<void> {
    while (!condition()) await new Promise<void>((resolve) => this.#wake.push(resolve))
  }
}

function live(t: ExecutionContext<World>, headers: Record<string, string>, query = ''): Live {
  const connection = new Live(`${t.context.api.url.replace('http', 'ws')}/api/v1/live${query}`, headers)
  t.teardown(() => connection.socket.terminate())
  return connection
}

test('live: overview with history at once, then regularly, and revisions as they are made', async (t) => {
  const token = await t.context.token('operator')
  const connection = live(t, { authorization: `Bearer ${token}` })
  await connection.until(() => connection.messages.length >= 1)
  t.like(connection.messages[0], { type: 'overview', overview: { self: 'n1', revision: 1 } })
  await connection.until(() => connection.messages.length >= 2)
  const before = connection.messages.length
  await call(t.context.api, 'PUT', '/config?comment=why', { token, body: document, headers: { 'if-match': '"1"' } })
  t.context.node.changed()
  await connection.until(() => connection.messages.some(({ type }) => type === 'revision'))
  t.deepEqual(
    connection.messages.find(({ type }) => type === 'revision'),
    { type: 'revision', revision: 2, author: 'olga', comment: 'why' },
  )
  await connection.until(() =>
    connection.messages.slice(before).some((message) => message.type === 'overview' && message.overview.revision === 2),
  )
})

test('live: a request without a WebSocket upgrade gets an error that explains the route', async (t) => {
  problemOf(
    t,
    await call(t.context.api, 'GET', '/live', { token: await t.context.token('viewer') }),
    426,
    'upgrade-required',
  )
})

test('live: a burst of changes is coalesced into few messages', async (t) => {
  await t.context.start({ ...apiLimits, live: { ...apiLimits.live, everyMs: 60_000, leastMs: 50 } })
  const connection = live(t, { authorization: `Bearer ${await t.context.token('viewer')}` })
  await connection.until(() => connection.messages.length === 1)
  for (let index = 0; index < 100; index++) t.context.node.changed()
  await connection.until(() => connection.messages.length === 2)
  for (let index = 0; index < 100; index++) t.context.node.changed()
  await connection.until(() => connection.messages.length === 3)
  t.is(connection.messages.length, 3)
})

test('live: a client that asks for changes gets a full overview, then deltas, and a full one after a new revision', async (t) => {
  await t.context.start({ ...apiLimits, live: { ...apiLimits.live, everyMs: 60_000, leastMs: 5 } })
  const token = await t.context.token('operator')
  const many = Array.from({ length: 40 }, (_, index) => ({
    name: `p${index}`,
    members: [{ name: 'a', address: '192.0.2.10', port: 80 }],
  }))
  await putConfig(t.context, { haechi: 1, pools: many }, '"1"')
  const connection = live(t, { authorization: `Bearer ${token}` }, '?changes=true')
  const next = async (): Promise<string> => {
    const before = connection.messages.length
    t.context.node.changed()
    await connection.until(() => connection.messages.length > before)
    const message = connection.messages.at(-1)!
    return message.type === 'overview' || message.type === 'changes'
      ? `${message.type} ${message.overview.pools.length}`
      : message.type
  }
  await connection.until(() => connection.messages.length === 1)
  t.is(connection.messages[0].overview.pools.length, 40)
  const seen = new Set<string>()
  let whole = 0
  for (let some = 0; some < 10;) {
    t.regex(await next(), /^changes ([4-9]|[1234]\d)$/)
    const last = connection.messages.at(-1)!
    if (last.type !== 'changes') continue
    if (last.overview.pools.length < 40) {
      some++
      for (const pool of last.overview.pools) seen.add(pool.name)
    } else if (++whole > 2) return t.fail('all of them again and again')
  }
  t.is(seen.size, 40, 'each is told of now and then')
  // The change itself causes a broadcast, which may arrive before the response.
  const before = connection.messages.length
  await putConfig(t.context, { haechi: 1, pools: many.slice(1) }, '"2"')
  t.context.node.changed()
  await connection.until(() => connection.messages.length >= before + 2)
  t.like(connection.messages.slice(before), [
    { type: 'revision', revision: 3 },
    { type: 'overview', overview: { revision: 3 } },
  ])
})

test('live: a connection needs valid credentials, and with a cookie the console’s origin', async (t) => {
  const { api } = t.context
  const { cookie } = await cookieSession(t.context, 'viewer')
  const refused = async (headers: Record<string, string>): Promise<number> => {
    const socket = new WebSocket(`${api.url.replace('http', 'ws')}/api/v1/live`, { headers })
    socket.on('error', () => undefined)
    return new Promise((resolve) => {
      socket.on('unexpected-response', (_request, response) => {
        response.resume()
        resolve(response.statusCode ?? 0)
      })
      socket.on('open', () => {
        socket.terminate()
        resolve(101)
      })
    })
  }
  t.is(await refused({}), 403)
  t.is(await refused({ origin: api.url }), 401)
  t.is(await refused({ cookie, origin: 'https://evil.example' }), 403)
  t.is(await refused({ cookie }), 403)
  t.is(await refused({ cookie, origin: api.url }), 101)
})

test('live: when a session ends, its connection is notified and closed', async (t) => {
  const connection = live(t, { authorization: `Bearer ${await t.context.token('viewer')}` })
  await connection.until(() => connection.messages.length >= 1)
  const administrator = await t.context.token('administrator')
  await call(t.context.api, 'DELETE', '/users/vera', { token: administrator })
  await connection.until(() => connection.closed !== undefined)
  t.deepEqual(connection.messages.at(-1), { type: 'signed-out' })
  t.is(connection.closed?.code, 4401)
})

test('live: a client that does not read is dropped, and others are served', async (t) => {
  const limits = {
    ...apiLimits,
    live: { ...apiLimits.live, everyMs: 20, maxBufferedBytes: 64 * 1024, maxBehindMs: 200 },
  }
  await t.context.start(limits)
  const many = {
    name: 'web',
    members: Array.from({ length: 300 }, (_, index) => ({ name: `m${index}`, address: '192.0.2.10', port: index + 1 })),
  }
  const token = await t.context.token('operator')
  await putConfig(t.context, { haechi: 1, pools: [many] }, '"1"')
  const slow = live(t, { authorization: `Bearer ${token}` })
  await slow.until(() => slow.messages.length >= 1)
  slow.socket.pause()
  const good = live(t, { authorization: `Bearer ${token}` })
  await good.until(() => t.context.log.some((line) => line.includes('did not keep up')))
  const seen = good.messages.length
  await good.until(() => good.messages.length > seen)
  t.is(good.closed, undefined)
})

test('live: presence is sent to all signed-in users under the session’s user name, until the connection closes', async (t) => {
  await t.context.start({ ...apiLimits, live: { ...apiLimits.live, everyMs: 20, maxNotices: 10 } })
  const olga = live(t, { authorization: `Bearer ${await t.context.token('operator')}` })
  const vera = live(t, { authorization: `Bearer ${await t.context.token('viewer')}` })
  const people = () => {
    const message = vera.messages.at(-1)
    return message?.type === 'overview' ? (message.overview.nodes.find(({ self }) => self)?.report?.people ?? []) : []
  }
  await olga.until(() => olga.messages.length > 0)
  const draft = { revision: 1, changes: 2, parts: ['pools/web', 'not a name', 'x'.repeat(200)] }
  for (const said of [
    '{',
    '[]',
    '{"type":"of a newer version"}',
    JSON.stringify({ type: 'present', window: 'x', draft: null }),
    JSON.stringify({ type: 'present', user: 'anna', window: '0a1b2c3d', draft }),
  ])
    olga.socket.send(said)
  await vera.until(() => people().length > 0)
  t.deepEqual(people(), [
    { user: 'olga', window: '0a1b2c3d', draft: { revision: 1, changes: 2, parts: ['pools/web'] } },
  ])
  for (let count = 0; count < 10; count++) olga.socket.send('{}')
  await olga.until(() => olga.closed !== undefined)
  t.is(olga.closed?.code, 1008, 'a flood is not listened to')
  await vera.until(() => people().length === 0)
})

test('live: a browser gets a pass that continues its session on another node', async (t) => {
  const { api } = t.context
  const { cookie, csrfToken } = await cookieSession(t.context, 'operator')
  const browser = live(t, { cookie, origin: api.url })
  await browser.until(() => browser.messages.some(({ type }) => type === 'pass'))
  const message = browser.messages.find(({ type }) => type === 'pass')
  const pass = message?.type === 'pass' ? message.pass : ''
  const proceed = (given: string, from = 'http://192.0.2.2:8443/') =>
    call(api, 'POST', '/session/continue', { body: { pass: given, from } })
  // The pass comes from a link in an email, on another site, or on a page of this node.
  for (const from of ['', 'https://evil.example/', 'https://evil.example/192.0.2.2:8443', '192.0.2.2:8443', api.url])
    problemOf(t, await proceed(pass, from), 401, 'not-signed-in')
  const answer = await proceed(pass)
  t.is(answer.status, 200, answer.text)
  t.like(answer.body, { user: { name: 'olga' }, csrfToken })
  t.false('token' in (answer.body as object))
  const other = answer.headers.get('set-cookie')!
  for (const attribute of ['HttpOnly', 'SameSite=Strict']) t.true(other.includes(attribute), attribute)
  const headers = { cookie: other.split(';')[0]! }
  t.is((await call(api, 'GET', '/status', { headers })).status, 200)
  // A pass and a session token are not interchangeable.
  problemOf(t, await call(api, 'GET', '/status', { token: pass }), 401, 'not-signed-in')
  problemOf(t, await proceed(cookie.split('=')[1]!), 401, 'not-signed-in')
  t.is((await call(api, 'DELETE', '/session', { headers: { ...headers, 'x-csrf-token': csrfToken } })).status, 204)
  problemOf(t, await proceed(pass), 401, 'not-signed-in')
  t.is((await call(api, 'GET', '/status', { headers: { cookie } })).status, 401, 'it was one session')
  // A client with a bearer token needs no pass.
  const program = live(t, { authorization: `Bearer ${await t.context.token('viewer')}` })
  await program.until(() => program.messages.length >= 3)
  t.false(program.messages.some(({ type }) => type === 'pass'))
})
