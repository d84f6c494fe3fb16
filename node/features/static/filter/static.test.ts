/** Static files from a real directory: containment, other routes, changes on disk, limits and maintenance pages. */
import { mkdirSync, renameSync, symlinkSync, truncateSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { FakeProxy, type FakeConnection } from '../../../traffic/proxy/testing/fake-transport.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { writeSite } from '../testing/site.ts'
import { Directories, directoryLimits } from './directories.ts'
import { StaticFile, type Entry } from './root.ts'

const deny = { respond: { status: 403 } }
const proxyWith = (routes: object[], listener: object = {}, pool: object = {}): FakeProxy =>
  FakeProxy.with(1, { routes: routes.map((route, i) => ({ name: `r${i}`, ...route })), ...listener }, pool)

function send(proxy: FakeProxy, path: string, fields = ''): FakeConnection {
  const client = proxy.client()
  client.receives(`GET ${path} HTTP/1.1\r\nHost: a\r\n${fields}\r\n`)
  return client
}

async function get(proxy: FakeProxy, path: string, fields = ''): Promise<string> {
  const client = send(proxy, path, fields)
  await until(`a response to ${path}`, () => client.sent !== '')
  return client.sent
}

for (const normalizePath of ['match', 'forward'])
  test(`${normalizePath}: no path or link leaves the root or passes a deny route`, async (t) => {
    const directory = writeSite(t)
    const links = {
      out: '../outside.txt',
      up: '..',
      old: '../www-old',
      self: '.',
      key: 'private/key.txt',
      loop: 'loop',
    }
    for (const [name, target] of Object.entries(links)) symlinkSync(target, join(directory, name))
    const files = { directory, index: ['index.html', 'index.php'], tryFiles: ['$path', '$path.html', '$path/'] }
    const paths = [
      '/../outside.txt',
      '/%2e%2e/outside.txt',
      '/..%2foutside.txt',
      '/%252e%252e/outside.txt',
      '/..\\outside.txt',
      '/out',
      '/up/outside.txt',
      '/old/a.txt',
      '/loop',
      '/.env',
      '/%2eenv',
      '/key',
      '/self/private/key.txt',

      '//private/key.txt',
      '/%70rivate/key.txt',
      '/private%2Fkey.txt',
      '/./private/',
      '/docs/../private/',
      '/private;x/',

      '/secret',
      '/secret.html/',
      '/secret.html%00',
      '/secret.html/.',
      '/secret%2ehtml',
      '/shut/',
      '/shut//',
      '/php/',
    ]
    for (const prefix of ['', '/files']) {
      const proxy = proxyWith(
        [
          { paths: [`${prefix}/private`], ...deny },
          { match: { pathsExact: [`${prefix}/secret.html`, `${prefix}/shut/index.html`] }, ...deny },
          { match: { pathRegex: '\\.php$' }, pool: 'web' },
          { static: files, ...(prefix && { paths: [prefix], rewrite: { prefix: '/' } }) },
        ],
        { normalizePath, pool: undefined },
      )
      await Promise.all(
        paths.map(async (path) => t.regex(await get(proxy, prefix + path), /^HTTP\/1.1 40[034]/, prefix + path)),
      )
      t.regex(await get(proxy, `${prefix}/self/about`), /^HTTP\/1.1 200.*about\.html$/s)
    }
  })

test('an index file is not served if an earlier route has another root for it', async (t) => {
  const directory = writeSite(t)
  const withEarlier = (root: string): FakeProxy =>
    proxyWith([{ match: { pathsExact: ['/index.html'] }, static: { directory: root } }, { static: { directory } }])
  t.regex(await get(withEarlier(directory), '/'), /^HTTP\/1.1 200/)
  t.regex(await get(withEarlier(join(directory, 'docs')), '/'), /^HTTP\/1.1 403/)
})

test('a directory redirect cannot name another host or add a header', async (t) => {
  const directory = writeSite(t)
  mkdirSync(join(directory, '\\a\r\nb'))
  const proxy = proxyWith([{ static: { directory } }])
  t.regex(await get(proxy, '//docs?a=1'), /Location: \/docs\/\?a=1\r/)
  t.regex(await get(proxy, '/%5Ca%0D%0Ab'), /Location: \/%5Ca%0D%0Ab\/\r/)
})

test('a file is served from memory, and a switched root link takes effect within a second', async (t) => {
  const root = writeSite(t)
  const directory = `${root}-current`
  symlinkSync(root, directory)
  const proxy = proxyWith([{ static: { directory } }])
  const condition = `If-None-Match: ${/ETag: (.*)/.exec(await get(proxy, '/'))![1]}\r\n`
  t.regex(send(proxy, '/', condition).sent, /^HTTP\/1.1 304/)
  symlinkSync(join(root, 'docs'), `${root}-next`)
  renameSync(`${root}-next`, directory)
  proxy.passes(1000)
  t.regex(await get(proxy, '/', condition), /^HTTP\/1.1 200.*docs\/index\.html$/s)
})

test('a Range header that an earlier filter has removed gets the whole file', async (t) => {
  const proxy = proxyWith([{ static: { directory: writeSite(t) }, headers: { removeRequest: ['Range'] } }])
  t.regex(await get(proxy, '/app.css', 'Range: bytes=0-1\r\n'), /^HTTP\/1.1 200.*app\.css$/s)
})

test('pipelined requests keep their order while files are loaded', async (t) => {
  const client = proxyWith([{ static: { directory: writeSite(t) } }]).client()
  client.receives(
    ['/app.css', '/missing', '/about.html'].map((path) => `GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`).join(''),
  )
  await until('the last response', () => client.sent.endsWith('about.html'))
  t.regex(client.sent, /app\.cssHTTP\/1.1 404/)
})

test('a file that is truncated during a download resets the connection', async (t) => {
  const directory = writeSite(t)
  truncateSync(join(directory, 'empty.txt'), 3_000_000)
  const proxy = proxyWith([{ static: { directory } }])
  const client = send(proxy, '/empty.txt')
  client.stuck = true
  await until('the download stalls', () => !client.flushed)
  writeFileSync(join(directory, 'empty.txt'), 'short')
  client.stuck = false
  client.drains()
  await until('the download fails', () => proxy.errors()['file-unavailable'] === 1)
  t.false(client.sent.includes('short'))
})

test('memory, open files and waiting requests are limited, and are given back', async (t) => {
  const limits = { ...directoryLimits, memoryBytes: 10, openFiles: 1, waitingRequests: 1 }
  const root = new Directories({ nowMs: 0 }, limits).rootOf(writeSite(t))
  const load = (path: string): Promise<Entry> => new Promise((resolve) => root.load(path, resolve))
  const loading = load('/app.css')
  t.true(root.find('/index.html') instanceof Error)
  const inMemory = ((await loading) as StaticFile).retain()
  const open = ((await load('/index.html')) as StaticFile).retain()
  t.deepEqual([typeof inMemory.content, typeof open.content], ['object', 'function'])
  t.like(await load('/about.html'), { message: 'too many files are open' })
  open.release()
  t.true((await load('/about.html')) instanceof StaticFile)
  inMemory.release()
  t.is(String(((await load('/404.html')) as StaticFile).content), '404.html')
})

test('a maintenance page and its assets are served only while the pool is unavailable', async (t) => {
  const routes = [{ pool: 'web', static: { directory: writeSite(t), maintenance: true, fallback: '/index.html' } }]
  const closed = proxyWith(routes, {}, { maintenance: { enabled: true, retryAfter: 60 } })
  t.regex(await get(closed, '/', 'Range: bytes=0-1\r\n'), /^HTTP\/1.1 503.*no-store\r\nRetry-After: 60.*index\.html$/s)
  t.regex(await get(closed, '/app.css'), /^HTTP\/1.1 200.*no-store.*app\.css$/s)
  const members = [{ name: 'a', address: '192.0.2.10', port: 80, weight: 0 }]
  t.regex(await get(proxyWith(routes, {}, { members }), '/cart'), /^HTTP\/1.1 503.*index\.html$/s)
  t.regex(await get(closed, '/cart'), /X-Haechi-Error: maintenance/)
  t.notRegex(await get(proxyWith(routes, {}, { members }), '/cart'), /X-Haechi-Error/)
  const serving = proxyWith(routes)
  send(serving, '/app.css')
  t.is(serving.connections.length, 1)
})

test('settings that are unsafe or have no effect are refused', (t) => {
  const directory = '/srv/www'
  for (const [route, message, listener] of [
    [{ static: {} }, /exactly one/],
    [{ static: { directory: 'www' } }, /begins with \//],
    [{ static: { directory, fallback: '/../a' } }, /static\/fallback/],
    [{ static: { directory, tryFiles: ['$uri'] } }, /no other variable/],
    [{ static: { directory, status: 410 }, pool: 'web' }, /no effect/],
    [{ static: { directory, maintenance: true } }, /needs `fallback`/],
    [{ static: { directory }, ...deny }, /`respond` and `static`/],
    [{ static: { directory } }, /normalizePath/, { normalizePath: 'off' }],
  ] as const)
    t.throws(() => proxyWith([route], listener), { message })
})

test('a tryFiles directory does not lead past the guard of a file in it', async (t) => {
  const files = { static: { directory: writeSite(t), tryFiles: ['/private$path'] } }
  const proxy = proxyWith([{ paths: ['/private/key.txt'], ...deny }, files])
  t.regex(await get(proxy, '/key.txt'), /^HTTP\/1.1 403/)
  t.regex(await get(proxy, '/index.html'), /^HTTP\/1.1 200/)
})

for (const size of [3, 3_000_000])
  test(`a new file of ${size} bytes with the same size and time gets a new ETag`, async (t) => {
    const directory = writeSite(t)
    const proxy = proxyWith([{ static: { directory } }])
    const deploy = (letter: string): void => {
      writeFileSync(join(directory, 'app.css'), letter.repeat(size))
      utimesSync(join(directory, 'app.css'), 1, 1)
      proxy.passes(1000)
    }
    const range = 'Range: bytes=0-1\r\n'
    deploy('a')
    const deployedMs = Date.now()
    const condition = `${range}If-None-Match: ${/ETag: (.*)/.exec(await get(proxy, '/app.css', range))![1]}\r\n`
    t.regex(await get(proxy, '/app.css', condition), /^HTTP\/1.1 304/)
    await until("the file system's clock has advanced", () => Date.now() > deployedMs + 10)
    deploy('b')
    t.regex(await get(proxy, '/app.css', condition), /^HTTP\/1.1 206/)
  })

test('a Korean name is found in both Unicode forms, and a deny route in either form covers both', async (t) => {
  const forms = ['NFC', 'NFD'].map((form) => '/자료.txt'.normalize(form))
  const targets = forms.map((form) => encodeURI(form))
  for (const stored of forms) {
    const directory = writeSite(t)
    writeFileSync(directory + stored, 'content')
    for (const path of targets) {
      t.regex(await get(proxyWith([{ paths: [path], static: { directory } }, deny]), path), /content$/)
      const guarded = proxyWith([{ paths: [path], ...deny }, { static: { directory } }])
      for (const target of targets) t.regex(await get(guarded, target), /^HTTP\/1.1 403/)
    }
  }
})

test('no index name, suffix, link or fallback leads to a file that a site guards', async (t) => {
  const directory = writeSite(t)
  symlinkSync('private/key.txt', join(directory, 'key'))
  const files = { directory, tryFiles: ['$path', '$path.html', '$path/'], fallback: '/private/index.html' }
  const routes = [
    { name: 'below', paths: ['/files'], rewrite: { prefix: '/' }, static: files },
    { name: 'all', static: files },
  ]
  const paths = ['/private', '/secret.html', '/shut/index.html'].map((path) => ({ path, deny: true }))
  const proxy = new FakeProxy({
    haechi: 1,
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes }],
    sites: [{ name: 'a', hosts: ['a'], paths }],
  })
  for (const prefix of ['', '/files']) {
    for (const path of ['/shut/', '/secret', '/key', '/missing'])
      t.regex(await get(proxy, prefix + path), /^HTTP\/1.1 403/, path)
    for (const path of ['/docs/', '/about']) t.regex(await get(proxy, prefix + path), /^HTTP\/1.1 200/, path)
  }
})

for (const owner of ['listener', 'route'])
  test(`a suffix does not pass a refusing rule of the ${owner}, and a directory redirects to the client's path`, async (t) => {
    const rules = [
      { match: { headers: [{ name: 'Key', not: true }] }, ...deny },
      { removeHeader: 'Key' },
      { paths: ['/v1/secret.html'], ...deny },
      { setPath: { regex: '^/v1(/.*)', value: '$1' } },
    ]
    const route = { static: { directory: writeSite(t), tryFiles: ['$path', '$path.html', '$path/'] } }
    const proxy = owner === 'route' ? proxyWith([{ ...route, rules }]) : proxyWith([route], { rules })
    t.regex(await get(proxy, '/v1/secret', 'Key: 1\r\n'), /^HTTP\/1.1 403/)
    t.regex(await get(proxy, '/v1/docs?q', 'Key: 1\r\n'), /Location: \/v1\/docs\/\?q\r/)
    t.regex(await get(proxy, '/v1/docs/', 'Key: 1\r\n'), /^HTTP\/1.1 200/)
  })

test('response rules act on a static file, and read which one was served', async (t) => {
  const responseRules = [{ membersOnly: true, setHeader: { name: 'X-File', value: '$static_file' } }]
  const proxy = proxyWith([{ static: { directory: writeSite(t) }, responseRules }])
  t.regex(await get(proxy, '/'), /X-File: \/index\.html\r/)
  t.notRegex(await get(proxy, '/missing'), /X-File/)
})

test('an encoded slash before a rewrite does not reach a refused file through a suffix', async (t) => {
  const rules = [
    { paths: ['/v1/secret.html'], ...deny },
    { setPath: { regex: '^/v1(/.*)', value: '$1', normalize: true } },
  ]
  const proxy = proxyWith([{ static: { directory: writeSite(t), tryFiles: ['$path', '$path.html'] } }], { rules })
  t.regex(await get(proxy, '/v1%2Fsecret'), /^HTTP\/1.1 403/)
  t.regex(await get(proxy, '/v1%2Findex.html'), /^HTTP\/1.1 200/)
})

const browser = 'Accept: text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8\r\n'
const caching = (value: string): object => ({
  setResponse: [
    { name: 'Cache-Control', value },
    { name: 'CDN-Cache-Control', value: 'max-age=31536000' },
  ],
})

test('bug: a missing asset gets 404, and a deep link gets the fallback page', async (t) => {
  const proxy = proxyWith([{ static: { directory: writeSite(t), fallback: '/index.html' } }])
  for (const fields of ['', 'Accept: */*\r\n', 'Accept: text/css,*/*;q=0.1\r\n', 'Accept: image/avif,image/*\r\n']) {
    for (const path of ['/assets/a.js', '/assets/a%2Ejs?v=1', '/model.glb', '/.env'])
      t.regex(await get(proxy, path, fields), /^HTTP\/1.1 404/, path)
    for (const path of ['/orders/7', '/v1.2/orders', '/users/jane.doe/', '/find?q=a.js'])
      t.regex(await get(proxy, path, fields), /^HTTP\/1.1 200.*index\.html$/s, path)
  }
  for (const path of ['/users/jane.doe', '/projects/vue.js'])
    t.regex(await get(proxy, path, browser), /^HTTP\/1.1 200.*index\.html$/s, path)
})

test('an error page, a stand-in of another type and a fixed path in `tryFiles` are served for any name', async (t) => {
  const directory = writeSite(t)
  for (const [files, response] of [
    [{ fallback: '/404.html', status: 404 }, /^HTTP\/1.1 404.*404\.html$/s],
    [{ fallback: '/app.css' }, /^HTTP\/1.1 200.*app\.css$/s],
    [{ tryFiles: ['$path', '$path/', '/index.html'] }, /^HTTP\/1.1 200.*index\.html$/s],
  ] as const)
    t.regex(await get(proxyWith([{ static: { directory, ...files } }]), '/themes/dark.css'), response)
})

test('bug: neither the fallback nor a 404 gets the cache lifetime of the files', async (t) => {
  const files = { directory: writeSite(t), fallback: '/index.html' }
  const proxy = proxyWith([{ static: files, headers: caching('max-age=31536000, immutable') }])
  t.regex(await get(proxy, '/app.css'), /\nCache-Control: max-age=31536000, immutable\r/)
  for (const page of [await get(proxy, '/assets/a.js', browser), await get(proxy, '/assets/chunk')]) {
    t.regex(page, /^HTTP\/1.1 200.*Cache-Control: private, no-cache\r/s)
    t.notRegex(page, /max-age/)
  }
  t.regex(await get(proxy, '/assets/a.js'), /^HTTP\/1.1 404.*\nCache-Control: no-store\r/s)
  t.notRegex(await get(proxy, '/assets/a.js'), /max-age/)
  const standIn = proxyWith([{ static: { ...files, fallback: '/app.css' }, headers: caching('max-age=60') }])
  t.regex(await get(standIn, '/themes/dark.css'), /\nCache-Control: max-age=60\r/)
  t.regex(await get(proxyWith([{ static: files, headers: caching('no-store') }]), '/a'), /Cache-Control: no-store\r/)
})
