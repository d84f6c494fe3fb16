/** The ban and challenge filters on fakes. The test plays their services. */
import { mock } from 'node:test'
import { runInNewContext } from 'node:vm'
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import type { FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { localReply } from '../../../traffic/proxy/http/message/errors.ts'
import { FakeProxy, type FakeConnection } from '../../../traffic/proxy/testing/fake-transport.ts'
import {
  clientPreface,
  framesOf,
  headers,
  linesOf,
  requestFields,
  turn,
} from '../../../traffic/proxy/testing/http2-peer.ts'
import { ServiceChannels } from '../../../traffic/proxy/control/channels.ts'
import { testContext } from '../../../services/testing/context.ts'
import { BanService } from '../service/bans/service.ts'
import type { BanChannel, Offense } from './channels.ts'
import { puzzleFor, readClearance } from './clearance.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

const open = { name: 'open', paths: ['/open'], respond: { status: 200 } }
const denied = { name: 'denied', paths: ['/denied'], respond: { status: 401 } }

function send(proxy: FakeProxy, source: string, line: string, fields = ''): FakeConnection {
  const client = proxy.client()
  client.endpoints = { ...client.endpoints, source }
  client.receives(`${line} HTTP/1.1\r\nHost: a\r\n${fields}\r\n`)
  return client
}

/** The error code, or else the status. */
function outcome({ sent }: FakeConnection): string {
  return /X-Haechi-Error: (.*)\r/.exec(sent)?.[1] ?? sent.slice(9, 12)
}

function banning(listener: object) {
  const proxy = FakeProxy.with(1, { routes: [open, denied], ...listener })
  const offenses: Offense[] = []
  proxy.runtime.channels.post = (name, message) => name === 'bans' && offenses.push(message as Offense)
  const get = (source: string, path: string, count = 1): string[] =>
    Array.from({ length: count }, () => outcome(send(proxy, source, `GET ${path}`)))
  return { proxy, offenses, get, tell: proxy.runtime.channels.get<BanChannel>('bans').onMessage! }
}

test('a client above the request rate is reported once and refused until its ban ends', (t) => {
  const { proxy, offenses, get, tell } = banning({ ban: { requests: 2, per: '24h' } })
  t.deepEqual(get('192.0.2.7', '/open', 4), ['200', '200', 'client-banned', 'client-banned'])
  t.deepEqual(offenses, [{ listener: 'web', client: '192.0.2.7', remainingMs: 600_000, reason: 'requests', route: '' }])
  t.deepEqual(get('192.0.2.8', '/open'), ['200'])
  tell(offenses)
  proxy.passes(599_000)
  t.true(send(proxy, '::ffff:192.0.2.7', 'GET /open').isEnded)
  proxy.passes(1000)
  t.deepEqual(get('192.0.2.7', '/open', 3), ['200', '200', 'client-banned'], 'it starts from zero')
  tell([{ listener: 'web', client: '192.0.2.7', remainingMs: 0 }])
  t.deepEqual(get('192.0.2.7', '/open'), ['200'])
})

test('bug: a route’s own `requests` or `exempt` keeps the listener’s `errors`', (t) => {
  const last = (ban: object): string | undefined =>
    banning({ ban: { errors: 2, per: '24h' }, routes: [{ ...denied, ban }] })
      .get('192.0.2.7', '/denied', 4)
      .at(-1)
  for (const ban of [{ requests: 100 }, { exempt: ['192.0.2.8'] }, {}]) t.is(last(ban), 'client-banned')
  for (const ban of [{ errors: 100 }, { exempt: ['192.0.2.7'] }, { enabled: false }]) t.is(last(ban), '401')
})

test('the requests of a drill count towards no ban', (t) => {
  const { proxy, offenses } = banning({ ban: { requests: 2, errors: 2, per: '24h' } })
  for (let count = 0; count < 5; count++)
    t.is(outcome(send(proxy, '192.0.2.7', 'HEAD /denied', 'X-Haechi-Who-Answers: which-member\r\n')), '401')
  t.deepEqual(offenses, [])
})

/** Two workers that get the service's state, but none of its messages. */
function twoWorkers() {
  const ban = { requests: 2, per: '24h' }
  const workers = [banning({ ban }), banning({ ban })] as const
  const channels = new ServiceChannels(2, (worker, post) => {
    if (post.type === 'channel-state') workers[worker]!.proxy.runtime.channels.setState(post.name, post.state)
  })
  const checked = validateDocument({
    haechi: 1,
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes: [open], ban }],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  const service = new BanService(testContext({ channels }))
  service.configure(effectiveOf(checked.document))
  return { service, first: workers[0], second: workers[1] }
}

test('a banned client that reconnects to another worker is refused before the service confirms the ban', (t) => {
  const { first, second } = twoWorkers()
  first.get('192.0.2.7', '/open', 3)
  t.deepEqual([...second.get('192.0.2.7', '/open'), ...second.get('192.0.2.8', '/open')], ['client-banned', '200'])
})

test('a manual ban and its removal apply to all workers at once', (t) => {
  const { service, first, second } = twoWorkers()
  service.set(['web'], '192.0.2.7', 60_000)
  for (const { get } of [first, second]) t.deepEqual(get('192.0.2.7', '/open'), ['client-banned'])
  service.set(['web'], '192.0.2.7', 0)
  for (const { get } of [first, second]) t.deepEqual(get('192.0.2.7', '/open'), ['200'])
})

test("another worker's report neither shortens a ban nor restores a lifted one", (t) => {
  const { first, second } = twoWorkers()
  second.tell([{ listener: 'web', client: '192.0.2.7', remainingMs: 60_000 }])
  for (const client of ['192.0.2.7', '192.0.2.8']) first.get(client, '/open', 3)
  second.tell([{ listener: 'web', client: '192.0.2.8', remainingMs: 0 }])
  t.deepEqual(second.get('192.0.2.8', '/open'), ['200'])
  second.proxy.passes(30_000)
  t.deepEqual(second.get('192.0.2.7', '/open'), ['client-banned'])
})

test('errors of members and of Haechi count, by /64 and only with the chosen statuses', (t) => {
  const limited = { ...open, name: 'limited', paths: ['/limited'], rateLimit: { requests: 1, per: '24h' } }
  const { proxy, offenses, get } = banning({ ban: { errors: 2, per: '24h' }, routes: [open, denied, limited] })
  for (const status of [404, 500, 403]) {
    send(proxy, '2001:db8:0:1::1', 'GET /')
    proxy.last.connects()
    proxy.last.receives(`HTTP/1.1 ${status} X\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`)
  }
  t.deepEqual(get('2001:db8:0:1::2', '/limited', 2), ['200', 'rate-limited'])
  t.deepEqual(get('2001:db8:0:1::3', '/denied', 2), ['401', 'client-banned'])
  t.like(offenses, [{ client: '2001:db8:0:1::/64', reason: 'errors' }])
  t.deepEqual(get('2001:db8:0:2::1', '/open'), ['200'])
})

test('an exempt address or a trusted proxy is served even within a banned /64', (t) => {
  const listener = { ban: { requests: 1, per: '24h', exempt: ['2001:db8::5'] } }
  const { get } = banning({ ...listener, proxyProtocol: 'accept', trustedSources: ['2001:db8::6'] })
  t.deepEqual(get('2001:db8::1', '/open', 2), ['200', 'client-banned'])
  for (const source of ['2001:db8::5', '2001:db8::6']) t.deepEqual(get(source, '/open', 2), ['200', '200'])
})

test('a ban from one route holds on the others, also over HTTP/2', async (t) => {
  const { proxy, offenses, get } = banning({ routes: [open, { ...denied, ban: { errors: 1, per: '24h' } }] })
  get('192.0.2.1', '/denied', 2)
  t.like(offenses, [{ route: 'denied' }])
  const client = proxy.http2Client()
  client.receives(clientPreface + headers(1, requestFields([], { ':path': '/open' })))
  await turn()
  t.regex(linesOf(framesOf(client).find(({ type }) => type === 1)!), /client-banned/)
})

test('a flood of addresses makes a bounded number of reports', (t) => {
  const { offenses, get } = banning({ ban: { requests: 1, per: '24h' } })
  for (let i = 0; i < 1100; i++) get(`10.0.${i >> 8}.${i & 255}`, '/open', 2)
  t.is(offenses.length, 1000)
})

const key = new Uint8Array(32).fill(1)
const navigation = 'Accept: text/html,*/*\r\n'

function challenging(challenge: object, more: object = {}): FakeProxy {
  const proxy = FakeProxy.with(1, { routes: [open], challenge: { difficulty: 8, ...challenge }, ...more })
  proxy.runtime.channels.setState('challenge', { key, counts: new Int32Array(3) })
  return proxy
}

/** Runs the page's script in a minimal browser. */
function runPage(response: string, storage = new Map<string, string>()) {
  const dataset = Object.fromEntries([...response.matchAll(/data-(\w+)="([^"]*)"/g)].map((match) => match.slice(1)))
  const status = { dataset, textContent: '' }
  const document = { cookie: '', getElementById: () => status }
  let reloads = 0
  const port1 = { onmessage: () => undefined }
  runInNewContext(/<script>(.*)<\/script>/s.exec(response)![1]!, {
    document,
    location: { protocol: 'http:', reload: () => reloads++ },
    sessionStorage: {
      getItem: (name: string) => storage.get(name) ?? null,
      setItem: (name: string, value: string) => storage.set(name, value),
      removeItem: (name: string) => storage.delete(name),
    },
    MessageChannel: class {
      port1 = port1
      port2 = { postMessage: () => port1.onmessage() }
    },
  })
  return {
    cookie: `Cookie: a=b\r\nCookie: c=d; ${document.cookie.split(';')[0]}; e=f\r\n`,
    reloads,
    text: status.textContent,
  }
}

function solved(signingKey: Uint8Array, ageS: number, difficulty: number): string {
  const puzzle = puzzleFor(signingKey, '192.0.2.7', { issuedS: Math.floor(Date.now() / 1000) - ageS, difficulty })
  let nonce = 0
  while (readClearance(signingKey, '192.0.2.7', `${puzzle}.${nonce}`) === undefined) nonce++
  return `${puzzle}.${nonce}`
}

test('the cookie that the page computes clears its client on every node, and no other client', (t) => {
  const page = send(challenging({}), '192.0.2.7', 'GET /open', navigation).sent
  t.regex(page, /^HTTP\/1.1 403 .*Cache-Control: no-store.*<html lang="en">/s)
  const { cookie, reloads } = runPage(page)
  t.is(reloads, 1)
  const otherNode = challenging({})
  const outcomes = ['192.0.2.7', '192.0.2.7', '192.0.2.8'].map((source) =>
    outcome(send(otherNode, source, 'POST /open', cookie)),
  )
  t.deepEqual(outcomes, ['200', '200', 'challenge-required'])
})

test('a cookie that is expired, too easy, unsolved, of another key or malformed is challenged', (t) => {
  const proxy = challenging({})
  const outcomeOf = (value: string): string =>
    outcome(send(proxy, '192.0.2.7', 'GET /open', `Cookie: haechi_clearance=${value}\r\n`))
  for (const ageS of [0, 3000, -200]) t.is(outcomeOf(solved(key, ageS, 8)), '200')
  const unsolved = `${puzzleFor(key, '192.0.2.7', { issuedS: Math.floor(Date.now() / 1000), difficulty: 32 })}.1`
  const refused = [
    solved(key, 3600, 8),
    solved(key, -900, 8),
    solved(key, 0, 7),
    solved(new Uint8Array(32), 0, 8),
    unsolved,
  ]
  for (const value of [...refused, '', '1.8..', 'x'.repeat(4000)]) t.is(outcomeOf(value), 'challenge-required', value)
})

test('the page stops reloading when its solutions are not accepted', (t) => {
  const page = send(challenging({}), '192.0.2.7', 'GET /open', navigation).sent
  const storage = new Map<string, string>()
  const loads = [1, 2, 3, 4].map(() => runPage(page, storage))
  t.deepEqual(
    loads.map(({ reloads }) => reloads),
    [1, 1, 1, 0],
  )
  t.regex(loads[3]!.text, /did not succeed/)
})

test('only GET navigations get the page, in their language and with its own security policy', (t) => {
  const setResponse = [
    { name: 'Content-Security-Policy', value: "script-src 'self'" },
    { name: 'X-Site', value: 'shop' },
  ]
  const proxy = challenging({}, { headers: { setResponse } })
  const responseTo = (line: string, fields: string): string => send(proxy, '192.0.2.7', line, fields).sent
  const page = responseTo('GET /open', 'Sec-Fetch-Mode: navigate\r\nAccept-Language: fr, ko-KR;q=0.9, en;q=0.8\r\n')
  t.regex(page, /X-Site: shop.*<html lang="ko">/s)
  t.notRegex(page, /script-src 'self'/)
  for (const [line, fields] of [
    ['GET /open', 'Accept: */*\r\n'],
    ['GET /open', `${navigation}Sec-Fetch-Mode: cors\r\n`],
    ['GET /open', `${navigation}Connection: upgrade\r\nUpgrade: websocket\r\n`],
    ['POST /open', `${navigation}Expect: 100-continue\r\nContent-Length: 5\r\n`],
  ] as const)
    t.regex(
      responseTo(line, fields),
      /^HTTP\/1.1 403 .*script-src 'self'.*\r\n\r\n403 Forbidden: challenge-required\nReference: [0-9a-f]{32}\n$/s,
    )
})

test('with a rate, only requests above it are challenged; exempt clients and routes never', (t) => {
  const routes = [open, { ...denied, challenge: { enabled: false } }]
  const proxy = challenging({ requests: 1, per: '24h', exempt: ['10.0.0.0/8'] }, { routes })
  const twice = (source: string, path: string): string[] =>
    [1, 2].map(() => outcome(send(proxy, source, `GET ${path}`)))
  t.deepEqual(twice('192.0.2.7', '/open'), ['200', 'challenge-required'])
  t.deepEqual(twice('192.0.2.7', '/denied'), ['401', '401'])
  t.deepEqual(twice('10.1.2.3', '/open'), ['200', '200'])
})

test('without its key, the challenge refuses', (t) => {
  const proxy = FakeProxy.with(1, { routes: [open], challenge: {} })
  t.is(outcome(send(proxy, '192.0.2.7', 'GET /open', navigation)), 'challenge-required')
})

test('settings that cannot work are refused by field', (t) => {
  const fieldsOf = (listener: object): string[] => {
    const pools = [{ name: 'p', members: [{ name: 'm', address: '192.0.2.1', port: 80 }] }]
    const listeners = [{ name: 'l', address: '127.0.0.1', port: 80, pool: 'p', ...listener }]
    const checked = validateDocument({ haechi: 1, pools, listeners })
    return checked.ok ? [] : checked.problems.map(({ field }) => field.replace('/listeners/0/', ''))
  }
  for (const network of ['10.0.0.1/8', '10.0.0.0/', '10.0.0.0/8.5', 'office'])
    t.deepEqual(fieldsOf({ ban: { exempt: [network] } }), ['ban/exempt/0'])
  t.deepEqual(fieldsOf({ ban: { errors: 1, errorStatuses: [] } }), ['ban/errorStatuses'])
  t.deepEqual(fieldsOf({ ban: { banTime: '169h' } }), ['ban/banTime'])
  t.deepEqual(fieldsOf({ protocol: 'tcp', ban: {} }), ['ban'])
  const routes = [{ name: 'r', hosts: ['a.example'], pool: 'p', challenge: {} }]
  t.deepEqual(fieldsOf({ protocol: 'tls-passthrough', routes }), ['routes/0/challenge'])
  const many = Array.from({ length: 10_000 }, (_, i) => ({
    name: `r${i}`,
    paths: [`/${i}`],
    pool: 'p',
    ban: {},
    challenge: {},
  }))
  t.deepEqual(fieldsOf({ routes: many, ban: {} }), ['/listeners'])
})

const asks = (challenge: string): string => `401 X\r\nWWW-Authenticate: ${challenge}`
const signed = (value: string): string => `Authorization: ${value}\r\n`
const typed = (type: string): string => `Content-Type: ${type}\r\nContent-Length: 1\r\n`
const basic = asks('Basic realm="a"')
const unknownBlob = '404 X\r\nDocker-Distribution-Api-Version: registry/2.0'

for (const [title, counts, method, fields, response] of [
  ['a challenge to a request without credentials', false, 'GET', '', basic],
  ['a challenge to a git POST', false, 'POST', typed('application/x-git-receive-pack-request'), basic],
  ['a challenge to a WebDAV body', false, 'PROPFIND', typed('text/xml'), basic],
  ['the second NTLM leg', false, 'GET', signed('NTLM TlRMTVNTUAAB'), asks('NTLM TlRMTVNTUAACAAAA')],
  ['a further Negotiate leg', false, 'GET', signed('Negotiate YA=='), asks('Negotiate oYIBCzCCAQegAwoBAaEM')],
  ['a Negotiate request for a MIC', false, 'GET', signed('Negotiate YA=='), asks('Negotiate oRUwE6ADCgEDoQwG')],
  ['a challenge to an LFS batch', false, 'POST', typed('application/vnd.git-lfs+json; charset=utf-8'), basic],
  ['a challenge to a manifest', false, 'PUT', typed('application/vnd.oci.image.manifest.v1+json'), basic],
  ['a stale Digest nonce', false, 'GET', signed('Digest a=b'), asks('Digest realm="a", stale=true')],
  ['a token for another scope', false, 'GET', signed('Bearer a'), asks('Bearer error="insufficient_scope"')],
  ["a registry's 404 for a new layer", false, 'HEAD', '', unknownBlob],
  ['another 404 to HEAD', true, 'HEAD', '', '404 X'],
  ['a 401 without a challenge', true, 'GET', '', '401 X'],
  ['a wrong password', true, 'GET', signed('Basic YTpi'), basic],
  ['a wrong NTLM password', true, 'GET', signed('NTLM TlRMTVNTUAAD'), asks('NTLM')],
  ['a Negotiate rejection with a token', true, 'GET', signed('Negotiate oQ=='), asks('Negotiate oQcwBaADCgEC')],
  ['a wrong API key', true, 'GET', 'X-Api-Key: a\r\n', asks('Bearer')],
  ['a wrong token in a cookie', true, 'GET', 'Cookie: t=a\r\n', asks('Bearer error="invalid_token"')],
  ['a failed form login', true, 'POST', typed('application/x-www-form-urlencoded'), basic],
  ['a failed JSON login', true, 'POST', typed('application/json'), basic],
  ['a failed JSON:API login', true, 'POST', typed('application/vnd.api+json'), basic],
  ['a failed login with another body type', true, 'POST', typed('text/xml'), asks('Bearer')],
] as const)
  test(`${title} ${counts ? 'counts' : 'does not count'} towards a ban`, (t) => {
    const { proxy, offenses } = banning({ ban: { errors: 1, errorStatuses: [401, 404], per: '24h' } })
    for (let i = 0; i < 2; i++) {
      const client = send(proxy, '192.0.2.7', `${method} /`, fields)
      if (fields.includes('Content-Length')) client.receives('a')
      proxy.last.connects()
      proxy.last.receives(`HTTP/1.1 ${response}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`)
      t.is(outcome(client), response.slice(0, 3))
    }
    t.is(offenses.length, Number(counts))
  })

test("Haechi's own challenge counts towards a ban only if the request had credentials", (t) => {
  const reply = localReply(401, '', '', 'WWW-Authenticate: Basic realm="a"\r\n')
  const guard: FilterFactory = () => ({ onResponseHead: (exchange) => exchange.reply(reply, 'auth-required') })
  const proxy = FakeProxy.with(1, { ban: { errors: 1, per: '24h' } }, {}, [guard])
  const wrong = signed('Basic YTpi')
  for (const fields of ['', '', '', wrong, wrong]) {
    const client = send(proxy, '192.0.2.7', 'GET /', fields)
    proxy.last.connects()
    proxy.last.receives('HTTP/1.1 204 X\r\nConnection: close\r\n\r\n')
    t.is(outcome(client), '401')
  }
  t.is(outcome(send(proxy, '192.0.2.7', 'GET /')), 'client-banned')
})

for (const [title, challenge, fields, isBanned] of [
  ['OIDC login', 'WWW-Authenticate: Cookie realm="sso"\r\n', (i) => `Cookie: s=${i}\r\n${signed('Bearer a')}`, false],
  ['forward authentication', '', () => 'Cookie: s=expired\r\n', false],
  ['forward authentication, with new cookies,', '', (i) => `Cookie: s=${i}\r\n`, true],
  ['forward authentication, with a password,', '', () => `Cookie: s=1\r\n${signed('Basic YTpi')}`, true],
] as [string, string, (index: number) => string, boolean][])
  test(`bug: polls that get 401 from ${title} lead to ${isBanned ? 'a' : 'no'} ban`, (t) => {
    const reply = localReply(401, '', '', challenge)
    const guard: FilterFactory = () => ({ onResponseHead: (exchange) => exchange.reply(reply, 'auth-required') })
    const proxy = FakeProxy.with(1, { ban: { errors: 2, per: '24h' } }, {}, [guard])
    const poll = (i: number): string => {
      const client = send(proxy, '192.0.2.7', `GET /poll?a=1&_=${1000 + i}`, fields(i))
      if (client.sent !== '') return outcome(client)
      proxy.last.connects()
      proxy.last.receives('HTTP/1.1 204 X\r\nConnection: close\r\n\r\n')
      return outcome(client)
    }
    t.is(Array.from({ length: 60 }, (_, i) => poll(i)).at(-1), isBanned ? 'client-banned' : '401')
  })

/** One client of a listener that allows 2 errors. A request is its line and its fields. */
function authenticating() {
  const { proxy, offenses } = banning({ ban: { errors: 2, per: '24h' } })
  const exchange = ([line, fields = '']: readonly string[], response: string): void => {
    if (offenses.length > 0) return
    const client = send(proxy, '192.0.2.7', line!, fields)
    if (fields.includes('Content-Length')) client.receives('a')
    proxy.last.connects()
    proxy.last.receives(`HTTP/1.1 ${response}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`)
  }
  const roundsUntilBan = (max: number, round: (index: number) => void): number | undefined => {
    for (let i = 1; i <= max; i++) {
      round(i)
      if (offenses.length > 0) return i
    }
    return undefined
  }
  return { exchange, roundsUntilBan }
}
const account = signed('Basic YTpi')

for (const [place, guess, response = basic] of [
  ['the query', (i) => [`GET /login?password=${i}`]],
  ["git's query", (i) => [`GET /info/refs?service=git-upload-pack&password=${i}`]],
  ['an unknown header', (i) => ['GET /login', `X-Password: ${i}\r\n`]],
  ['a cookie', (i) => ['GET /login', `Cookie: password=${i}\r\n`]],
  ['a user name', (i) => ['GET /login', signed(`Basic ${btoa(`token${i}:`)}`)]],
  ['a body', () => ['POST /login', typed('application/vnd.git-lfs+json')]],
  ['an NTLM handshake', (i) => [`GET /?p=${i}`, signed('NTLM TlRMTVNTUAAB')], asks('NTLM TlRMTVNTUAACAAAA')],
] as [string, (index: number) => string[], string?][])
  test(`bug: challenged guesses in ${place} lead to a ban, even with credentials sent to a public page`, (t) => {
    const { exchange, roundsUntilBan } = authenticating()
    const rounds = roundsUntilBan(40, (i) => {
      exchange(guess(i), response)
      exchange(['GET /public', account], '200 X')
    })
    t.is(rounds, 32 + 2 + 1)
  })

test("bug: a tab that polls with an application's expired session is not banned, but guesses with its cookie are", (t) => {
  const rounds = (line: (index: number) => string, fields = ''): number | undefined => {
    const { exchange, roundsUntilBan } = authenticating()
    return roundsUntilBan(60, (i) => exchange([line(i), `Cookie: session=old\r\n${fields}`], '401 X'))
  }
  const guesses = [rounds((i) => `GET /login?pin=${i}`), rounds(() => 'POST /login', typed('application/json'))]
  t.deepEqual([rounds(() => 'GET /poll'), ...guesses], [undefined, 3, 3])
})

test('a guesser who answers every challenge with a valid account is banned at the larger allowance', (t) => {
  const { exchange, roundsUntilBan } = authenticating()
  const rounds = roundsUntilBan(310, (i) => {
    exchange([`GET /?guess=${i}`], basic)
    exchange([`GET /?guess=${i}`, account], '200 X')
  })
  t.is(rounds, 1 + 300 + 2 + 1)
})

/** Runs `use` with a clock that only `advance` moves. */
function withStoppedClock<T>(use: (advance: (ms: number) => void) => T): T {
  let nowMs = performance.now()
  const clock = mock.method(performance, 'now', () => nowMs)
  try {
    return use((ms) => void (nowMs += ms))
  } finally {
    clock.mock.restore()
  }
}

for (const [place, guess, expected] of [
  ['the path', (i) => [`GET /login/${i}`], 300 + 2 + 1],
  ['a standard header', (i) => ['GET /login', `User-Agent: ${i}\r\n`], 300 + 2 + 1],
  ['the path, with a constant cookie', (i) => [`GET /login/${i}`, 'Cookie: path=1\r\n'], 1 + 300 + 2 + 1],
] as [string, (index: number) => string[], number][])
  test(`bug: challenged guesses in ${place} lead to a ban, even for a client with an account`, (t) => {
    const { exchange, roundsUntilBan } = authenticating()
    const rounds = withStoppedClock(() => {
      exchange(['GET /own'], basic)
      return roundsUntilBan(310, (i) => {
        exchange(['GET /own', account], '200 X')
        exchange(guess(i), basic)
      })
    })
    t.is(rounds, expected)
  })

test('parallel challenges that a client answers never lead to a ban', (t) => {
  const { exchange, roundsUntilBan } = authenticating()
  const fetch = (i: number): void => {
    for (let job = 0; job < 20; job++) exchange([`GET /${i % 2}.git`], basic)
    exchange([`GET /${i % 2}.git`, account], '200 X')
  }
  t.is(
    withStoppedClock(() => roundsUntilBan(20, fetch)),
    undefined,
  )
})

test('a monitor that gets a challenge twice a second is not banned', (t) => {
  const { exchange, roundsUntilBan } = authenticating()
  const rounds = withStoppedClock((advance) =>
    roundsUntilBan(320, () => {
      exchange(['GET /v2/'], basic)
      advance(500)
    }),
  )
  t.is(rounds, undefined)
})

test('git is not banned even if another node gets its authenticated requests', (t) => {
  const { exchange, roundsUntilBan } = authenticating()
  const fetch = (i: number): void =>
    exchange([`GET /${i}.git/info/refs?service=git-upload-pack`, 'Git-Protocol: version=2\r\n'], basic)
  t.is(roundsUntilBan(40, fetch), undefined)
})

test('a registry client with an unknown header is not banned, although it never repeats its ping', (t) => {
  const { exchange, roundsUntilBan } = authenticating()
  const rounds = roundsUntilBan(40, (i) => {
    exchange(['GET /v2/', `X-Job: ${i}\r\n`], asks('Bearer realm="a"'))
    exchange(['GET /v2/a/manifests/1', signed('Bearer a')], unknownBlob.replace('404', '200'))
  })
  t.is(rounds, undefined)
})

test('a browser with cookies is not banned for NTLM handshakes, including those for its forms', (t) => {
  const { exchange, roundsUntilBan } = authenticating()
  const rounds = roundsUntilBan(160, (i) => {
    const [line, body] = i % 10 === 0 ? ['POST /save', typed('application/json')] : [`GET /${i}`, '']
    const fields = `Cookie: a=b\r\n${body}`
    exchange([line, fields], asks('Negotiate, NTLM'))
    exchange([line, fields + signed('NTLM TlRMTVNTUAAB')], asks('NTLM TlRMTVNTUAACAAAA'))
    exchange([line, fields + signed('NTLM TlRMTVNTUAAD')], '200 X')
  })
  t.is(rounds, undefined)
})

test('a 401 counts as an error although a response rule replaces it', (t) => {
  const responseRules = [{ statuses: ['401'], redirect: { path: '/open' } }]
  const { get } = banning({ ban: { errors: 1, per: '24h' }, responseRules })
  t.deepEqual(get('192.0.2.7', '/denied', 3), ['302', '302', 'client-banned'])
})

test('bug: git with a user name in its URL is not banned, but wrong passwords count at once', (t) => {
  const fetch = (credentials: string): string[] => [
    'GET /info/refs?service=git-upload-pack',
    credentials && signed(`Basic ${btoa(credentials)}`),
  ]
  for (const user of ['kim', 'park', 'alice']) {
    const { exchange, roundsUntilBan } = authenticating()
    const rounds = roundsUntilBan(100, () => {
      for (const credentials of ['', `${user}:`]) exchange(fetch(credentials), basic)
      exchange(fetch(`${user}:secret`), '200 X')
    })
    t.is(rounds, undefined)
  }
  const { exchange, roundsUntilBan } = authenticating()
  t.is(
    roundsUntilBan(100, (i) => exchange(fetch(`kim:guess${i}:`), basic)),
    3,
  )
})
