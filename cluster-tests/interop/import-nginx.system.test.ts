/** nginx and Haechi on the same nginx.conf. The requests come from the file's own rules, and the results must agree. */
import { once } from 'node:events'
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer, request } from 'node:http'
import { connect as connectHttp2 } from 'node:http2'
import { connect, type AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { ExecutionContext } from 'ava'
import { convert } from '../../node/import/import.ts'
import { descendants, headOf, readDirectives, type Directive } from '../../node/import/nginx/lines.ts'
import { testOnTransports, type Transport } from './haechi.ts'
import { accepts, scratchDirectory, startProgram } from './programs.ts'
import { freePort } from '../../testing/ports.ts'
import { startHaechi } from '../lab/standalone.ts'

interface Probe {
  readonly path: string
  readonly host: string
  readonly method?: string
  readonly from?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly bodyBytes?: number
  /** The body counts too, unless it is an error page of the proxy. */
  readonly withBody?: boolean
}

const streamModule = '/usr/lib/nginx/modules/ngx_stream_module.so'
const forwarded = ['host', 'x-real-ip', 'x-forwarded-host', 'x-site', 'x-secret']

/** A member that describes the request. It redirects to its own Host and sets a cookie, so that rewrites show. */
async function startMember(t: ExecutionContext, name: string): Promise<string> {
  const server = createServer((incoming, response) => {
    if (incoming.url === '/verdict')
      return void response.writeHead(Number(incoming.headers['x-verdict'] ?? 401), { 'x-login': 'user-1' }).end()
    if (name === 'a' && incoming.url === '/reset') return void incoming.socket.destroy()
    if (name === 'a' && incoming.url === '/busy') return void response.writeHead(503).end()
    if (incoming.url === '/front') {
      const seen = ['x-forwarded-for', 'x-forwarded-proto', ...forwarded].map((header) => incoming.headers[header])
      return void response.writeHead(200, { 'x-seen': seen.join('|') }).end()
    }
    if (incoming.url === '/cached/page') {
      return void response
        .writeHead(200, { 'content-type': 'text/html', 'x-seen': incoming.headers['x-visit'] })
        .end('page'.repeat(100))
    }
    const seen = JSON.stringify([
      name,
      incoming.method,
      incoming.url,
      ...forwarded.map((header) => incoming.headers[header]),
    ])
    const headers = {
      'x-seen': seen,
      location: `http://${incoming.headers.host}/login`,
      'set-cookie': 'id=1; Path=/',
      'content-security-policy': "script-src 'self'",
    }
    incoming.resume().on('end', () => response.writeHead(200, headers).end())
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => void server.close().closeAllConnections())
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** Each file holds its own path. @returns their root */
function writeFiles(directory: string): string {
  chmodSync(directory, 0o755)
  for (const folder of ['', 'docs', 'app', 'private', 'staff', 'login', 'php']) {
    mkdirSync(join(directory, 'www', folder))
    for (const name of ['a.txt', 'page.html', '.env', folder === 'php' ? 'index.php' : 'index.html']) {
      writeFileSync(join(directory, 'www', folder, name), `file:${folder}/${name}`)
    }
  }
  return join(directory, 'www')
}

/**
 * Runs both programs on a file of `cluster-tests/import`, each with its own port in place of `PORT`.
 */
async function startBoth(
  t: ExecutionContext,
  transport: Transport,
  name: string,
): Promise<{ ports: number[]; source: string; directory: string }> {
  const directory = scratchDirectory(t)
  const users = join(import.meta.dirname, '../import/nginx-compared.htpasswd')
  const source = readFileSync(join(import.meta.dirname, '../import', name), 'utf8')
    .replaceAll('FILES', writeFiles(directory))
    .replaceAll('USERS', users)
    .replaceAll('MEMBER_A', await startMember(t, 'a'))
    .replaceAll('MEMBER_B', await startMember(t, 'b'))
  const ports = [await freePort(), await freePort()]
  const [forNginx, forHaechi] = ports.map((port) => source.replaceAll('PORT', String(port)))
  writeFileSync(join(directory, 'nginx.conf'), forNginx!)
  const conversion = convert(
    forHaechi!,
    'nginx',
    { read: (path) => [{ path, text: readFileSync(path, 'utf8') }] },
    { entries: {} },
  )
  if (typeof conversion === 'string') throw new Error(conversion)
  t.deepEqual([...conversion.problems, ...conversion.notes.filter(({ blocks }) => blocks).map((note) => note.text)], [])
  const nginx = startProgram(t, 'nginx', [
    '-p',
    directory,
    '-c',
    'nginx.conf',
    '-e',
    'stderr',
    '-g',
    'daemon off; pid nginx.pid;',
  ])
  await startHaechi(t, conversion.yaml, { arguments: ['--transport', transport], cwd: directory })
  await nginx.until('nginx listens', () => accepts(ports[0]!))
  return { ports, source, directory }
}

/** Paths at and around each location, each combined with the addresses, methods, names and headers of the rules. */
function probesOf(source: string): Probe[] {
  const all = descendants(readDirectives(source) as Directive[])
  const argsOf = (pattern: RegExp): string[] => [
    ...new Set(all.filter(({ name }) => pattern.test(name)).flatMap(({ args }) => args)),
  ]
  const heads = all.filter(({ name }) => name === 'location').map(headOf)
  const fixed = heads
    .filter(({ modifier, path }) => !modifier.startsWith('~') && path.startsWith('/'))
    .map(({ path }) => path)
  // A pattern without its operators is a text that it matches, or nearly does.
  const samples = heads
    .filter(({ modifier }) => modifier.startsWith('~'))
    .filter(({ path }) => !path.includes('#'))
    .map(({ path }) => path.replace(/\(\?!|\.\*|\|\w+|[\\^$()]/g, ''))
  const paths = fixed.flatMap((path) => [
    path,
    `${path}x?q=1`,
    path.slice(0, -1) || '/',
    ...samples.map((sample) => `${path}f${sample}`),
  ])
  const sources = argsOf(/^(allow|deny)$/)
    .filter((source) => source !== 'all')
    .map((source) => source.replace(/\.0\/\d+$/, '.9'))
  const headers = [...source.matchAll(/\$http_(x_\w+)/g)].map(([, name]) => name!.replaceAll('_', '-'))
  const variants: Partial<Probe>[] = [
    ...sources.map((from) => ({ from })),
    ...['POST', 'OPTIONS', 'HEAD'].map((method) => ({ method })),
    ...[1024, 1025].map((bodyBytes) => ({ method: 'PUT', bodyBytes })),
    ...[...new Set(headers)].flatMap((name) => ['yes', 'YES', '0'].map((value) => ({ headers: { [name]: value } }))),
    ...argsOf(/^server_name$/)
      .flatMap((name) => [name.replace('*', 'any').replace(/^\./, ''), `x${name.replace('*', 'any')}`])
      .map((host) => ({ host })),
  ]
  const host = 'other.test'
  return [
    ...new Set([
      ...paths,
      ...samples
        .filter((sample) => sample.startsWith('/'))
        .flatMap((sample) => [sample, `${sample}x`, sample.slice(0, -1)]),
    ]),
  ]
    .map((path): Probe => ({ path, host }))
    .concat(fixed.flatMap((path) => variants.map((variant) => ({ path, host, ...variant }))))
}

function send(
  port: number,
  { path, host, method = 'GET', from = '127.0.0.1', headers, bodyBytes = 0, withBody }: Probe,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', port, path, method, localAddress: from, agent: false }
    request({ ...options, headers: { host: `${host}:${port}`, 'x-secret': 'forged', ...headers } }, (response) => {
      const {
        location,
        'x-seen': seen,
        'set-cookie': cookie,
        'x-added': added,
        'content-security-policy': policy,
        'content-encoding': encoding,
      } = response.headers
      text(response).then((body) => {
        const isCompared = withBody && (response.statusCode === 200 || body.startsWith('file:'))
        const url = withBody && location?.startsWith('/') ? `http://${host}:${port}${location}` : location
        const parts = [response.statusCode, seen, url, cookie, added, policy, encoding, ...(isCompared ? [body] : [])]
        resolve(parts.join(' ').replaceAll(`:${port}`, ':PORT'))
      }, reject)
    })
      .on('error', reject)
      .end(Buffer.alloc(bodyBytes))
  })
}

testOnTransports(
  ['nginx'],
  'an imported http block gives the same status, member and headers',
  async (t, transport) => {
    const { ports, source } = await startBoth(t, transport, 'nginx-compared-http.conf')
    const encoded = [
      '/admin%2Fx',
      '/%2Fadmin/',
      '/%61dmin/',
      '//admin/',
      '/x%2f.git',
      '/hidden%2Fx',
      '/staff%2Fx',
      '/shop%2Fprivate',
      '/double/x',
      ...['%23', '%25', '%3f', '%20', '%09', '-'].map((character) => `/a${character}secret`),
    ].map((path) => ({ path, host: 'other.test' }))
    const filtered: Probe[] = [
      ...['ann:secret', 'bob:secret', 'ann:wrong', 'eve:secret'].map((login) => ({
        path: '/staff/',
        headers: { authorization: `Basic ${btoa(login)}` },
      })),
      ...['204', '403'].map((verdict) => ({ path: '/sso', headers: { 'x-verdict': verdict } })),
      // The response to the second visit comes from the cache, and names the first.
      ...['first', 'second'].map((visit) => ({
        path: '/cached/page',
        headers: { 'accept-encoding': 'gzip', 'x-visit': visit },
      })),
    ].map((probe) => ({ ...probe, host: 'other.test' }))
    const differences: string[] = []
    const statuses = new Set<string>()
    for (const probe of [...probesOf(source), ...encoded, ...filtered]) {
      const [expected, actual] = await Promise.all(ports.map((port) => send(port, probe)))
      statuses.add(expected!.slice(0, 3))
      if (actual !== expected) differences.push(`${JSON.stringify(probe)}: nginx ${expected}, Haechi ${actual}`)
    }
    t.deepEqual(differences, [])
    t.regex(await send(ports[1]!, filtered.at(-1)!), /^200 first +gzip$/)
    t.deepEqual(
      [...statuses].sort(),
      ['200', '204', '301', '302', '401', '403', '404', '410', '413'],
      'the probes reach every rule',
    )
  },
)

testOnTransports(
  ['nginx'],
  'imported limits and a server-level rewrite admit no more than nginx, and retries and forwarding headers agree',
  async (t, transport) => {
    const { ports } = await startBoth(t, transport, 'nginx-compared-guards.conf')
    for (const port of ports) {
      const statuses = async (path: string): Promise<string> => {
        const responses = await Promise.all(Array.from({ length: 5 }, () => send(port, { path, host: 'other.test' })))
        return responses
          .map((response) => response.slice(0, 3))
          .sort()
          .join()
      }
      t.is(await statuses('/limited'), '200,200,200,429,429')
      t.is(await statuses('/trial'), '200,200,200,200,200')
      const socket = connect(port, '127.0.0.1')
      socket.write('GET /ping HTTP/1.0\r\n\r\n')
      t.regex(await text(socket), /^HTTP\S+ 204/, 'a request without Host reaches the default server')
    }
    const [ofNginx, ofHaechi] = await Promise.all(
      ports.map((port) => send(port, { path: '/secret', host: 'confined.test' })),
    )
    t.regex(ofNginx!, /^200 \["a","GET","\/public\/secret"/)
    t.is(ofHaechi, ofNginx)
    const headers = {
      'x-forwarded-for': '192.0.2.1',
      'x-forwarded-proto': 'https',
      'x-real-ip': 'forged',
      'x-forwarded-host': 'forged',
    }
    for (const probe of [
      { path: '/front' },
      { path: '/front', headers },
      { path: '/reset' },
      { path: '/reset', method: 'PUT', bodyBytes: 9 },
      { path: '/reset', method: 'POST' },
      { path: '/busy' },
    ]) {
      const [expected, actual] = await Promise.all(ports.map((port) => send(port, { ...probe, host: 'other.test' })))
      t.is(actual, expected, JSON.stringify(probe))
      t.regex(expected!, probe.method === 'POST' ? /^502/ : /^200/)
    }
  },
)

testOnTransports(
  ['nginx'],
  'imported files, maps, captures and rewrites give the same responses',
  async (t, transport) => {
    const { ports, source } = await startBoth(t, transport, 'nginx-compared-logic.conf')
    const paths = [...source.matchAll(/#> (.*)/g)].flatMap(([, list]) => list!.split(' '))
    const clients = [
      { host: 'other.test' },
      { host: 'eu.shop.test', headers: { 'x-forwarded-for': '198.51.100.1, 192.0.2.7' } },
    ]
    const probes: Probe[] = [
      ...clients.flatMap((client) => paths.map((path) => ({ path, ...client }))),
      { path: '/staff/a.txt', ...clients[1]!, from: '127.0.0.2' },
      { path: '/x?y', host: 'ann.people.test' },
    ]
    const differences: string[] = []
    for (const probe of probes) {
      const [expected, actual] = await Promise.all(ports.map((port) => send(port, { ...probe, withBody: true })))
      if (actual !== expected) differences.push(`${probe.host}${probe.path}: nginx ${expected}, Haechi ${actual}`)
    }
    const get = (path: string): Promise<string> => send(ports[1]!, { path, host: 'other.test', withBody: true })
    for (const path of [
      '/php/',
      '/php/index.php',
      '/php/index.php/',
      '/php/index.php%2F',
      '/php/index.php;x',
      '/php/index.ph%70',
      '/private%2Fa.txt',
      '/login/',
      '/bare../staff/a.txt',
    ]) {
      if (/file:(php|private|login|staff)/.test(await get(path))) differences.push(`${path} is exposed`)
    }
    t.deepEqual(differences, [])
    t.regex(await get('/assets/a.txt'), /^200 .*file:docs\/a\.txt$/)
  },
)

testOnTransports(['nginx', streamModule], 'an imported stream block admits the same clients', async (t, transport) => {
  const { ports, source } = await startBoth(t, transport, 'nginx-compared-stream.conf')
  const memberFor = async (port: number, from: string): Promise<string> => {
    const socket = connect({ host: '127.0.0.1', port, localAddress: from })
    socket.write('GET / HTTP/1.0\r\n\r\n')
    return /x-seen: \["(\w)"/.exec(await text(socket).catch(() => ''))?.[1] ?? 'refused'
  }
  const results = new Set<string>()
  for (const from of new Set([
    '127.0.0.1',
    ...probesOf(`${source} location / {}`).flatMap((probe) => probe.from ?? []),
  ])) {
    const [expected, actual] = await Promise.all(ports.map((port) => memberFor(port, from)))
    t.is(actual, expected, from)
    results.add(expected!)
  }
  t.deepEqual([...results].sort(), ['a', 'refused'])
})

testOnTransports(
  ['nginx'],
  "haechi compare passes an import with file tests, on nginx's JSON log",
  async (t, transport) => {
    const { ports, source, directory } = await startBoth(t, transport, 'nginx-compared-application.conf')
    const paths = [...source.matchAll(/#> (.*)/g)].flatMap(([, list]) => list!.split(' '))
    for (const path of paths) await send(ports[0]!, { path, host: 'other.test' })
    for (const port of ports)
      await t.throwsAsync(send(port, { path: '/closed', host: 'other.test' }), { code: 'ECONNRESET' })
    t.regex(await send(ports[1]!, { path: '/same/..%2Fstaff/a.txt', host: 'other.test' }), /^400 /)
    const flags = `--old http://127.0.0.1:${ports[0]} --new http://127.0.0.1:${ports[1]} --limit ${paths.length} --rate 1000`
    const main = join(import.meta.dirname, '../../node/cli/main.ts')
    const compare = startProgram(t, process.execPath, [main, 'compare', 'access.json', ...flags.split(' ')], {
      cwd: directory,
    })
    const [code] = await once(compare.process, 'close')
    t.is(code, 0, compare.output())
    t.regex(compare.output(), new RegExp(` ${paths.length} equal, 0 different`))
  },
)

testOnTransports([], 'respond.close drops pipelined requests, but only its own HTTP/2 stream', async (t, transport) => {
  const port = await freePort()
  const routes = [
    { name: 'closed', paths: ['/closed'], respond: { status: 444, close: true } },
    { name: 'open', respond: { body: 'ok' } },
  ]
  const listeners = [{ name: 'web', address: '127.0.0.1', port, http2: { cleartext: true }, routes }]
  await startHaechi(t, JSON.stringify({ haechi: 1, listeners }), { arguments: ['--transport', transport] })
  const session = connectHttp2(`http://127.0.0.1:${port}`).on('error', () => {})
  t.teardown(() => session.destroy())
  for (const body of ['', 'abc']) {
    const socket = connect(port, '127.0.0.1').on('data', () => t.fail('a response was sent'))
    socket.write(
      `PUT /closed HTTP/1.1\r\nHost: a\r\nContent-Length: ${body.length}\r\n\r\n${body}GET / HTTP/1.1\r\nHost: a\r\n\r\n`,
    )
    await t.throwsAsync(once(socket, 'close'), { code: 'ECONNRESET' })
    const stream = session.request({ ':path': '/closed', ':method': 'PUT' }).end(body)
    stream
      .on('response', () => t.fail('a response was sent'))
      .on('error', () => {})
      .resume()
    await new Promise((resolve) => stream.on('close', resolve))
    t.is(await text(session.request({ ':path': '/' })), 'ok')
  }
})
