/** The WAF in a real proxy with real engines: verdicts, events, limits, changes of rules, and engine failures. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { createServer } from 'node:http'
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { connect as connectHttp2, createServer as createHttp2Server } from 'node:http2'
import { connect, type AddressInfo } from 'node:net'
import { getPriority } from 'node:os'
import { text } from 'node:stream/consumers'
import { mock } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import { skipIf, whyNoRoot } from '../../../../vip/testing/prerequisites.ts'
import { FakeQuicConnection } from '../../../traffic/proxy/testing/fake-quic.ts'
import { FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { startServiceProxy, type ServiceProxy } from '../../../services/testing/service-proxy.ts'
import { checkRuleSet } from './rule-set-check.ts'
import { ruleSetArchive, wafTest, whyNoWaf } from './testing.ts'
import type { WafEvent } from './views.ts'
import { FileService } from '../../../services/file-service.ts'
import { WafService } from './service.ts'

const attack = encodeURIComponent('<script>alert(1)</script>')
const form = 'application/x-www-form-urlencoded'
const member = createServer(
  (request, response) =>
    void text(request).then(
      (body) => response.end(body),
      () => undefined,
    ),
)
let proxy: ServiceProxy
let applied: unknown
/** The pids of all engines that have become ready. */
const engines: number[] = []
const errors: string[] = []
const warnings: string[] = []

test.before(async () => {
  process.env['HAECHI_TEST_SECRET'] = 'secret'
  await once(member.listen(0, '127.0.0.1'), 'listening')
  proxy = await startServiceProxy(1, {
    log: (level, message, fields) =>
      level === 'error'
        ? errors.push(message)
        : level === 'warn'
          ? warnings.push(message)
          : engines.push(Number(fields?.['engine'])),
  })
})
test.after.always(async () => {
  await proxy.stop()
  member.closeAllConnections()
  member.close()
})

/** Routes by name, at `/NAME`, which inherit nothing. The time limit allows for a stalled machine unless a test sets its own. */
async function configure(waf: object, routes: Record<string, object> = {}, wafEngine: object = {}): Promise<void> {
  const settings = (own: object): object => ({ inspectionTimeout: '60s', ...own })
  const listener = {
    waf: settings(waf),
    http2: { cleartext: true },
    routes: Object.entries(routes).map(([name, own]) => ({
      name,
      paths: [`/${name}`],
      pool: 'web',
      waf: settings(own),
      clear: Object.keys(waf).map((field) => `waf.${field}`),
    })),
  }
  const document = proxy.test.document([(member.address() as AddressInfo).port], { listener }) as object
  applied = await proxy.test.apply({ ...document, wafEngine: { processes: 1, ...wafEngine } })
}

function send(path: string, body?: string, type = form, method = 'POST', more = ''): Promise<string> {
  const start = `${body === undefined ? 'GET' : method} ${path} HTTP/1.1\r\nHost: shop.example\r\nConnection: close\r\n${more}`
  return proxy.test.once(
    body === undefined
      ? `${start}\r\n`
      : `${start}Content-Type: ${type}\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
  )
}
const statusOf = async (response: Promise<string>): Promise<number> => Number((await response).slice(9, 12))
const ruleSet = async () => (await proxy.services.get(WafService).status()).items[0]!

async function ready(): Promise<void> {
  await until('the rules are active', async () => (await ruleSet()).state === 'ready')
  // The worker confirms a table after it has learned of the engine.
  await proxy.test.apply(applied)
}

async function eventAt(path: string): Promise<WafEvent> {
  const find = async () => (await proxy.services.get(WafService).events({})).items.find((event) => event.path === path)
  await until(`an event for ${path}`, async () => (await find()) !== undefined)
  return (await find())!
}

async function useRules(rules: string): Promise<void> {
  const bytes = await ruleSetArchive({ 'rules/a.conf': rules, 'rules/words.data': 'forbidden\n' })
  const file = {
    name: 'own',
    kind: 'waf-rules',
    sha256: rules,
    read: async () => bytes,
    readSync: () => bytes,
  } as const
  proxy.services.get(FileService).use([file])
}

wafTest(
  'the first request waits for the engine; events have no values; their exclusions allow the request',
  async (t) => {
    await configure({ mode: 'block' })
    const request = () =>
      send(
        '/post?token=hunter2',
        `a=${attack}&b[c]=${attack}`,
        form,
        'POST',
        `Cookie: sid=hunter2${attack}\r\nX-Note: <script>hunter2\r\n`,
      )
    t.regex(await request(), /^HTTP\/1.1 403 .*X-Haechi-Error: waf-blocked/s)
    const event = await eventAt('/post')
    t.like(event, { client: '127.0.0.1', listener: 'web', method: 'POST', host: 'shop.example', action: 'blocked' })
    t.true(event.score >= 15)
    t.notRegex(JSON.stringify(event), /hunter2|alert/)
    t.deepEqual(
      event.rules
        .filter(({ id }) => id === 941_100)
        .map(({ target }) => target)
        .sort(),
      ['arg:a', 'arg:b[c]', 'cookie:sid'],
    )
    t.regex(proxy.services.metrics().text(), /haechi_waf_requests_total\{listener="web",result="blocked"\} 1\n/)

    await configure({ exclusions: event.rules.map(({ exclusion }) => exclusion) })
    const during = new Set<number>()
    await until('the exclusions are active', async () => {
      during.add(await statusOf(send('/')))
      return (await statusOf(request())) === 200
    })
    t.deepEqual([...during], [200], 'no request fails while the engines are replaced')
    t.is(await statusOf(send('/post', `other=${attack}`)), 403)
    t.is(await statusOf(send('/elsewhere', `a=${attack}`)), 403)
    await until('the old engine has ended', () => !readdirSync('/proc').includes(String(engines[0])))
  },
)

wafTest('each route has its own mode, level, threshold and limits', async (t) => {
  const small = { maxInspectedBytes: 1024, maxArguments: 3 }
  await configure(small, {
    detect: { ...small, mode: 'detect' },
    partial: { ...small, oversizedBody: 'partial' },
    strict: { paranoiaLevel: 3 },
    lenient: { anomalyThreshold: 100 },
  })
  const statuses = (paths: string[]) => Promise.all(paths.map((path) => statusOf(send(path))))
  t.deepEqual(await statuses(['/', '/detect/a', '/lenient'].map((path) => `${path}?q=${attack}`)), [403, 200, 200])
  t.is((await eventAt('/detect/a')).action, 'detected')
  t.deepEqual(await statuses(['/?q=a--b%27%27', '/strict?q=a--b%27%27']), [200, 403])
  t.deepEqual(await statuses(['/?a=1&b=2&c=3', '/many?a=1&b=2&c=3&d=4']), [200, 403])
  t.like((await eventAt('/many')).rules, [{ id: 200_007 }])

  const large = (value: string): string => JSON.stringify({ a: value, b: 'x'.repeat(100_000) })
  const chunked = `POST /chunked HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n800\r\n${'a'.repeat(2048)}\r\n0\r\n\r\n`
  t.is(await statusOf(proxy.test.once(chunked.replace('Host', 'Connection: close\r\nHost'))), 413)
  t.is(await statusOf(send('/large', 'a'.repeat(1025))), 413)
  t.is((await eventAt('/large')).reason, 'body-too-large')
  for (const path of ['/partial', '/detect/large'])
    t.true((await send(path, large('a'), 'application/json')).includes(large('a')))
  t.like(await eventAt('/detect/large'), { action: 'detected', reason: 'body-too-large' })
  t.is(await statusOf(send('/partial', large('<script>alert(1)</script>').slice(0, 2000), 'application/json')), 403)
})

wafTest('the body of an upgrade request is inspected', async (t) => {
  await configure({})
  const upgrade = 'Connection: Upgrade\r\nUpgrade: tcp\r\n'
  t.regex(await send('/exec', 'a=fine', form, 'POST', upgrade), /^HTTP\/1.1 200 .*a=fine/s)
  t.is(await statusOf(send('/exec', `a=${attack}`, form, 'POST', upgrade)), 403)
})

wafTest('bug: an oversized multipart body is still inspected', async (t) => {
  await configure({ maxInspectedBytes: 1024, oversizedBody: 'partial' })
  const part = (names: string, content: string): string =>
    `--next\r\nContent-Disposition: form-data; ${names}\r\n\r\n${content}\r\n`
  const upload = (note: string, fileName = 'photo.jpg'): Promise<number> => {
    const body = part('name="note"', note) + part(`name="file"; filename="${fileName}"`, 'x'.repeat(5000))
    return statusOf(send('/upload', `${body}--next--\r\n`, 'multipart/form-data; boundary=next'))
  }
  t.is(await upload('fine', 'page.php'), 403)
  // The limit falls into the file, its headers, its delimiter, and the note.
  for (const length of [100, 940, 965, 2000]) {
    t.is(await upload('fine'.padEnd(length, 'x')), 200, `${length}`)
    t.is(await upload('<script>alert(1)</script>'.padEnd(length, 'x')), 403, `${length}`)
  }
})

wafTest('bug: uploads are not refused for the size or the content of their files', async (t) => {
  await configure({}, { detect: { mode: 'detect' } })
  const photo = Buffer.alloc(3_000_000, '\xff\xd8/../\r\n\r\nGET / HTTP/1.1\r\n--\0', 'latin1')
  const upload = async (path: string, ...parts: (readonly [string, string | Buffer])[]): Promise<number> => {
    const body = new FormData()
    for (const [name, value] of parts)
      if (typeof value === 'string') body.append(name, value)
      else body.append('file', new File([value], name))
    const response = await fetch(`http://127.0.0.1:${proxy.test.port}${path}`, { method: 'POST', body })
    const echo = await response.text()
    if (response.ok) t.true(parts.every(([, value]) => echo.includes(value.toString())))
    return response.status
  }
  const script = ['note', '<script>alert(1)</script>'] as const
  t.is(await upload('/', ['a.jpg', photo.subarray(0, 1000)]), 200)
  t.is(await upload('/', ['title', 'Two'], ['a.jpg', photo], ['b.jpg', photo], ['note', 'fine']), 200)
  t.is(await upload('/', ['a.jpg', photo], script), 403)
  t.is(await upload('/', ['a.jpg', photo], ['page.php', photo.subarray(0, 10)]), 403)
  t.is(await upload('/detect/upload', ['a.jpg', photo], script), 200)
  t.like(await eventAt('/detect/upload'), { action: 'detected', reason: 'rules' })
})

wafTest('a stored exclusion with a wildcard gets one warning', async (t) => {
  for (const maxArguments of [10, 20])
    await configure({ maxArguments, exclusions: [{ rule: 920_620, path: '/api/*' }] })
  t.deepEqual(
    warnings.filter((line) => line.includes('wildcard')),
    ['/listeners/0/waf/exclusions/0/path: "*" is not a wildcard: the path "/api" also covers "/api/users"'],
  )
  await configure({})
})

wafTest('bug: a body is inspected even if the member gets it without a content type', async (t) => {
  await configure({})
  const post = (body: string, fields = ''): Promise<number> =>
    statusOf(
      proxy.test.once(
        `POST / HTTP/1.1\r\nHost: shop.example\r\nConnection: close\r\n${fields}Content-Length: ${body.length}\r\n\r\n${body}`,
      ),
    )
  for (const body of ['a=1', '{"name":"Kim","items":[1,2]}']) t.is(await post(body), 200, body)
  for (const body of [`a=${attack}`, '{"a":"<script>alert(1)</script>"}']) t.is(await post(body), 403, body)
  const xml = `<a><!--&a=${attack}&--></a>`
  t.is(await post(xml, 'Content-Type: text/xml\r\n'), 200)
  t.is(await post(xml, 'Content-Type: text/xml\r\nConnection: Content-Type\r\n'), 403)
})

wafTest('bug: a second Content-Type cannot select another parser at the member', async (t) => {
  // Newer rule sets have the same check, which would hide a fault in Haechi's own.
  await configure({ exclusions: [{ rule: 920_620 }] })
  await ready()
  t.is(await statusOf(send('/two', '{}', form, 'POST', 'Content-Type: application/json\r\n')), 403)
  t.like((await eventAt('/two')).rules, [{ id: 200_101 }])
})

wafTest('HTTP/3 passes the rule set, also a POST without Content-Length, and is inspected', async (t) => {
  // A proxy on fakes, which learns of the real engine as a worker does.
  const fake = FakeProxy.with(1, { waf: { inspectionTimeout: '60s', anomalyThreshold: 1 } })
  const channel = proxy.test.proxy.channels.get('waf')
  const publish = channel.publish.bind(channel)
  channel.publish = (state) => (fake.runtime.channels.setState('waf', state), publish(state))
  t.teardown(() => {
    channel.publish = publish
    fake.runtime.channels.setState('waf', undefined)
  })
  await configure({})
  await ready()
  const client = FakeQuicConnection.to(fake)
  const post = async (body: string): Promise<string> => {
    const before = fake.connections.length
    const stream = client.request('POST /', [`content-type: ${form}`, 'user-agent: test', 'accept: */*'], false)
    stream.receives(body, true)
    await until('a verdict', () => stream.isComplete || fake.connections.length > before)
    return stream.isComplete ? stream.body : 'forwarded'
  }
  t.is(await post('a=1'), 'forwarded')
  t.regex(await post(`a=${attack}`), /waf-blocked/)
})

wafTest('REST methods, Expect, WebSocket, HTTP/2 and gRPC pass, and are inspected', async (t) => {
  await configure({})
  for (const method of ['PUT', 'PATCH', 'DELETE']) {
    t.is(await statusOf(send('/a', '{"a":1}', 'application/merge-patch+json', method)), 200)
    t.is(await statusOf(send('/a', '{"a":"<script>"}', 'application/merge-patch+json', method)), 403)
  }
  t.regex(await send('/', 'a=1', form, 'POST', 'Expect: 100-continue\r\n'), /^HTTP\/1.1 100 .*HTTP\/1.1 200 /s)
  t.is(await statusOf(send('/', '<?xml version="1.0" encoding="windows-1252"?><a>\x80</a>', 'text/xml')), 200)
  const upgrade = 'Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: AAECAwQFBgcICQoLDA0ODw==\r\n'
  t.is(await statusOf(send('/socket', undefined, form, 'GET', upgrade)), 200)

  const session = connectHttp2(`http://127.0.0.1:${proxy.test.port}`)
  t.teardown(() => session.destroy())
  const post = async (path: string, type: string, body: string): Promise<Record<string, unknown>> => {
    const headers = {
      ':method': 'POST',
      ':path': path,
      ':authority': 'shop.example',
      'content-type': type,
      te: 'trailers',
    }
    return (await once(session.request(headers).end(body).resume(), 'response'))[0] as Record<string, unknown>
  }
  t.like(await post('/', form, 'a=1'), { ':status': 200 })
  t.like(await post('/', form, `a=${attack}`), { ':status': 403 })
  const call = (path: string, type = 'application/grpc', body = '\0\0\0\0\0') => post(path, type, body)
  t.like(await call('/shop.Cart/Add'), { 'grpc-status': '7' }, 'an HTTP/1.1 pool cannot serve gRPC')

  const grpcMember = createHttp2Server((request, response) => void request.resume().on('end', () => response.end()))
  await once(grpcMember.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void grpcMember.close())
  const listener = { waf: { inspectionTimeout: '60s' }, http2: { cleartext: true } }
  const { port } = grpcMember.address() as AddressInfo
  const document = proxy.test.document([port], { listener, pool: { protocol: 'http2' } }) as object
  await proxy.test.apply({ ...document, wafEngine: { processes: 1 } })
  t.like(await call('/shop.Cart/Add'), { ':status': 200, 'grpc-status': undefined })
  t.like(await call(`/shop.Cart/Add?a=${attack}`), { 'grpc-status': '7' })
  t.like(await call('/json', 'application/grpc+json', '{"a":"<script>"}'), { 'grpc-status': '7' })
  t.like((await eventAt('/json')).rules, [{ id: 200_102 }])
  await configure({})
})

test.serial('neither a reroute nor the pool of a script gets a body that was not inspected', async (t) => {
  const members = [{ name: 'a', address: '127.0.0.1', port: (member.address() as AddressInfo).port }]
  const listener = {
    waf: { inspectionTimeout: '60s' },
    http2: { cleartext: true },
    routes: [
      { name: 'v1', paths: ['/v1'], rewrite: { prefix: '/', last: true } },
      { name: 'open', paths: ['/open'], rewrite: { prefix: '/', last: true }, waf: { enabled: false } },
      { name: 'call', paths: ['/call'], pool: 'grpc', scripts: ['move'] },
      { name: 'rule', paths: ['/rule'], pool: 'grpc', rules: [{ setPath: { value: '/plain' }, next: 'reroute' }] },
      { name: 'plain', paths: ['/plain'], pool: 'web', waf: { enabled: false } },
    ],
  }
  applied = await proxy.test.apply({
    ...(proxy.test.document([], { listener }) as object),
    pools: [
      { name: 'web', members, healthCheck: { type: 'none' } },
      { name: 'grpc', members, healthCheck: { type: 'none' }, protocol: 'http2' },
    ],
    scripts: [{ name: 'move', source: `export const onRequest = (request) => request.usePool('web')` }],
    wafEngine: { processes: 1 },
  })
  await ready()
  const session = connectHttp2(`http://127.0.0.1:${proxy.test.port}`)
  t.teardown(() => session.destroy())
  const post = (path: string, type: string, body: string) =>
    session.request({ ':method': 'POST', ':path': path, ':authority': 'shop.example', 'content-type': type }).end(body)
  for (const path of ['/v1/a', '/open/a']) {
    t.is(await text(post(path, form, 'a=1')), 'a=1')
    t.is(await statusOf(send(path, `a=${attack}`)), 403)
  }
  for (const path of ['/call', '/rule'])
    t.like(await once(post(path, 'application/grpc', '\0\0\0\0\0').resume(), 'response'), [{ 'grpc-status': '7' }])
  t.like((await eventAt('/call')).rules, [{ id: 200_102 }])
  await configure({})
})

wafTest('an engine inspects at the priority of the workers, and below it under heavy load', async (t) => {
  await ready()
  const pid = engines.at(-1)
  const mayRaise = Number(spawnSync('nice', ['-n', '-40', 'nice']).stdout) <= -10
  const background = Math.max(0, getPriority())
  const sendUntil = (priority, body) =>
    until(`nice ${priority}`, async () => {
      await send('/', body)
      return getPriority(pid) === (mayRaise ? priority : background)
    })
  await sendUntil(-5, Array.from({ length: 500 }, (_, at) => `q${at}=${attack}`).join('&'))
  await sendUntil(-10, undefined)
  for (const thread of readdirSync(`/proc/${pid}/task`).map(Number))
    if (thread !== pid) t.is(getPriority(thread), background)
})

skipIf(
  test.serial,
  whyNoRoot(),
  whyNoWaf,
)('an engine locks the library in memory, so that a stalled disk does not stop it', async (t) => {
  await ready()
  const mappings = readFileSync(`/proc/${engines.at(-1)}/smaps`, 'latin1')
  t.regex(/r-xp .*libmodsecurity[^]*?VmFlags:(.*)/.exec(mappings)[1], / lo /)
})

wafTest('an engine is first for the OOM killer, and inherits nothing', async (t) => {
  await ready()
  const folder = `/proc/${engines.at(-1)}`
  const read = (name: string): string => readFileSync(`${folder}/${name}`, 'latin1')
  t.is(read('oom_score_adj'), '1000\n')
  t.notRegex(read('environ'), /HAECHI/)
  t.regex(read('status'), /NoNewPrivs:\t1\nSeccomp:\t2/)
  const files = readdirSync(`${folder}/fd`).map((name) => readlinkSync(`${folder}/fd/${name}`))
  t.deepEqual(
    files.filter((file) => file.startsWith('/') && file !== '/dev/null'),
    [],
  )

  const stranger = connect(`\0${/@(haechi-waf-\w+)/.exec(ownSockets(files))![1]}`).resume()
  stranger.write('x'.repeat(100))
  await once(stranger, 'close')
  t.is(stranger.bytesRead, 0, 'a connection without the token is closed')
})

/** The lines of /proc/net/unix for these descriptors. */
function ownSockets(files: readonly string[]): string {
  const lines = readFileSync('/proc/net/unix', 'latin1').split('\n')
  return lines.filter((line) => files.includes(`socket:[${line.split(/ +/)[6]}]`)).join('\n')
}

const ownRules = 'SecRule ARGS "@pmFromFile words.data" "id:1,phase:2,deny,msg:\'Word\'"\n'
const policies = { open: { ruleSet: 'own', failurePolicy: 'open' }, plain: { enabled: false } }

wafTest(
  'without its rule set the failure policy applies; rules that do not load leave the old ones active',
  async (t) => {
    await configure({ ruleSet: 'own' }, { ...policies, detect: { ruleSet: 'own', mode: 'detect' } })
    t.regex(await send('/'), /^HTTP\/1.1 503 .*waf-unavailable/s)
    for (const path of ['/open', '/plain', '/detect']) t.is(await statusOf(send(path)), 200)
    t.like(await ruleSet(), { state: 'failed', problem: 'there is no uploaded rule set named "own"' })
    await useRules(ownRules)
    await ready()
    t.is(await statusOf(send('/?a=forbidden')), 403)
    await useRules(ownRules + ownRules)
    await until('the new rules fail', async () => (await ruleSet()).state === 'failed')
    t.regex((await ruleSet()).problem, /^rules.a.conf, line 2: the id 1 is also used in rules.a.conf, line 1/)
    t.deepEqual([await statusOf(send('/?a=forbidden')), await statusOf(send('/?a=fine'))], [403, 200])
    t.regex(
      (await checkRuleSet(Buffer.from('SecAction "id:1,exec:a.lua"'), 'own'))!.text,
      /line 1: "exec:a.lua" is not allowed/,
    )
  },
)

wafTest('bug: rule files from Windows are accepted, and errors name the file and line', async (t) => {
  const check = async (operator: string): Promise<string | undefined> => {
    const rules = `\ufeff# Rules\r\nSecRule REMOTE_ADDR "${operator}" \\\r\n  "id:1,phase:1,deny"\r\n`
    return (await checkRuleSet(Buffer.from(rules, 'utf16le'), 'own.conf'))?.text
  }
  t.is(await check('@rx a'), undefined)
  t.regex((await check('@rx (a'))!, /^own.conf, line 2: the regular expression is invalid/)
  t.regex((await check('@ipMatch nonsense'))!, /^own.conf, line 2: libmodsecurity refuses/)
})

wafTest('an engine with an overdue verdict is killed only if it inspects nothing', async (t) => {
  const channel = proxy.test.proxy.channels.get('waf')
  const publish = mock.method(channel, 'publish')
  t.teardown(() => publish.mock.restore())
  await useRules(`${ownRules}\n# overdue\n`)
  await configure({ ruleSet: 'own' })
  await ready()
  const { path } = publish.mock.calls.at(-1)!.arguments[0].ruleSets.get('own').engines[0]
  const engine = engines.at(-1)!
  channel.onMessage!(0, { type: 'stuck', path })
  for (let i = 0; i < 10; i++, await sleep(500)) t.is(await statusOf(send('/?a=forbidden')), 403)
  t.is(engines.at(-1), engine)
  process.kill(engine, 'SIGSTOP')
  await until('it is replaced', () => {
    channel.onMessage!(0, { type: 'stuck', path })
    return engines.at(-1) !== engine
  })
  t.regex(errors.pop()!, /exceeded its time limit/)
})

wafTest('with the engine saturated or killed, a route without the WAF fails no request', async (t) => {
  // Tens of seconds of work for a request with many arguments.
  const slow = Array.from({ length: 4000 }, (_, i) => `SecRule ARGS "@detectSQLi" "id:${i + 2},phase:2,t:sha1,t:md5"\n`)
  await useRules(ownRules + slow.join(''))
  const hasty = { ruleSet: 'own', inspectionTimeout: '200ms', maxArguments: 10_000 }
  await configure({ ruleSet: 'own' }, { ...policies, hasty }, { maxQueuedRequests: 2 })
  await ready()
  const plainPasses = async (): Promise<void> => {
    for (let i = 0; i < 10; i++) t.is(await statusOf(send('/plain')), 200)
  }

  const engine = engines.at(-1)!
  process.kill(engine, 'SIGSTOP')
  const statuses: number[] = []
  const requests = Array.from({ length: 5 }, async () => statuses.push(await statusOf(send('/'))))
  await until('two find the queue full', () => statuses.length === 2)
  t.is(await statusOf(send('/open?a=forbidden')), 200)
  await plainPasses()
  process.kill(engine, 'SIGKILL')
  await plainPasses()
  await Promise.all(requests)
  t.deepEqual(statuses, [503, 503, 200, 200, 200], 'the next engine takes the requests that waited')

  t.is(await statusOf(send('/hasty', Array.from({ length: 9000 }, (_, i) => `a${i}=1`).join('&'))), 503)
  await plainPasses()
  await until('the engine is ended', () => errors.some((line) => line.includes('exceeded its time limit')))
  t.is(await statusOf(send('/?a=forbidden')), 403)
  await until('the failures are counted', () =>
    /result="queue-full"\} 3\n.*result="timeout"\} 1\n/s.test(proxy.services.metrics().text()),
  )
})

for (const screen of [true, false]) {
  wafTest(`an exclusion holds only for its route, default pool or host (screen: ${screen})`, async (t) => {
    const xss = (path: string, host?: string) => [{ tag: 'attack-xss', path, host }]
    const apply = async (waf: object): Promise<void> => {
      const listener = {
        waf: { inspectionTimeout: '60s', exclusions: xss('/site', 'DB.test'), ...waf },
        defaultPoolWafExclusions: [...xss('/rest'), ...xss('/one', 'one.test')],
        routes: [
          { name: 'db-api', hosts: ['db.test'], paths: ['/site/api', '/db/api'], pool: 'web' },
          // No other list has this target, so the engine must have got it from the route.
          { name: 'db', hosts: ['db.test'], pool: 'web', wafExclusions: [{ ...xss('/db')[0], target: 'arg:q' }] },
          { name: 'shop', hosts: ['shop.test'], pool: 'web' },
          { name: 'many', hosts: ['*.many.test'], pool: 'web', wafExclusions: xss('/db', 'a.many.test') },
        ],
      }
      const document = proxy.test.document([(member.address() as AddressInfo).port], { listener }) as object
      applied = await proxy.test.apply(JSON.parse(JSON.stringify({ ...document, wafEngine: { processes: 1, screen } })))
      await ready()
    }
    const get = (host: string, target: string, more = ''): Promise<number> =>
      statusOf(
        proxy.test.once(`GET ${target}?q=${attack} HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n${more}\r\n`),
      )
    await apply({})
    await until('the exclusion is active', async () => (await get('db.test', '/db')) === 200)
    const allowed = ['db.test/db', 'Db.Test.:80/db', 'db.test/site', 'DB.test.:80/site/api', 'a.many.test/db']
    const blocked = ['shop.test/db', 'other.test/db', 'db.test/db/api', 'shop.test/site', 'b.many.test/db']
    allowed.push('other.test/rest', 'one.test/one')
    blocked.push('shop.test/rest', 'db.test/rest', 'other.test/one', 'db.test.other.test/site')
    for (const url of [...allowed, ...blocked]) {
      const slash = url.indexOf('/')
      t.is(await get(url.slice(0, slash), url.slice(slash)), allowed.includes(url) ? 200 : 403, url)
    }
    for (const path of ['/db', '/site']) {
      const forged = 'X-Forwarded-Host: db.test\r\nForwarded: host=db.test\r\nX-Host: db.test\r\n'
      t.is(await get('shop.test', path, forged), 403)
      t.not(await get('db.test', `http://shop.test${path}`), 200)
      t.is(await get('shop.test', path, 'Host: db.test\r\n'), 400)
    }
    t.like((await ruleSet()).screen, { state: screen ? 'on' : 'off', problem: '' })

    t.is(await get('db.test', '/other'), 403)
    await apply({ mode: 'detect' })
    t.is(await get('db.test', '/other'), 200, 'the route follows the listener')
  })
}

wafTest('files of any size and free text reach the member unchanged, and only under their path', async (t) => {
  const exclusions = [
    { files: true, pathPattern: '/*/files' },
    { freeText: 'arg:text', path: '/a' },
    { profile: 'git' },
  ]
  await configure({ exclusions }, { watched: { mode: 'detect', exclusions } })
  await ready()
  const file = '<script>alert(1)</script>'.repeat(20_000)
  const pack = 'application/x-git-receive-pack-request'
  for (const type of ['text/html', form, 'application/json', 'multipart/form-data; boundary=b'])
    for (const path of ['/a/files/1', '/watched/files/1']) t.true((await send(path, file, type)).endsWith(file), type)
  t.true((await send('/a', `text=${attack}`)).endsWith(attack))
  t.is(await statusOf(send('/a.git/git-receive-pack', file, pack)), 200)
  t.is(await statusOf(send('/a.git/git-receive-pack', `q=${attack}`)), 403)
  t.is(await statusOf(send(`/a/files/1?q=${attack}`, 'a', 'text/html')), 403)
  t.is(await statusOf(send('/a/other', `q=${attack}`)), 403)
  const { items } = await proxy.services.get(WafService).events({ route: 'watched', limit: 100 })
  t.false(items.some(({ path }) => path === '/watched/files/1'))
})
