/** `haechi compare` between real HAProxy and its import, on a log that HAProxy wrote. */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, request, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import type { Report } from '../../node/features/compare/report.ts'
import { importHaproxy } from '../../node/import/haproxy/haproxy.ts'
import { freePort } from '../../testing/ports.ts'
import { accepts, scratchDirectory, startProgram, testWith, type Owner } from './programs.ts'
import { defaultWorkers } from '../lab/node-defaults.ts'

const main = join(import.meta.dirname, '../../node/cli/main.ts')

async function serve(t: Owner, handler: RequestListener): Promise<number> {
  const server = createServer({ keepAliveTimeout: 600_000 }, handler).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => void server.close().closeAllConnections())
  return (server.address() as AddressInfo).port
}

const member =
  (name: string): RequestListener =>
  ({ url, headers }, response) => {
    response.statusCode = url!.startsWith('/missing') ? 404 : 200
    response.setHeader('content-type', url!.startsWith('/docs') ? 'text/html' : 'application/octet-stream')
    response.setHeader('x-request-id', randomUUID())
    response.setHeader('set-cookie', `session=${randomUUID()}; HttpOnly`)
    response.end(`${name} ${headers.host} ${url} ${url!.includes('live') ? randomUUID() : ''} ${'text '.repeat(300)}`)
  }

const configuration = (port: number, web: number, api: number): string => `
defaults
  mode http
  timeout connect 60s
  timeout client 60s
  timeout server 60s
frontend site
  bind 127.0.0.1:${port}
  capture request header Host len 64
  compression algo gzip
  compression type text/html
  http-request deny if { path_beg /admin /internal }
  http-request redirect location /sale code 301 if { path_beg /offers }
  http-request redirect prefix https://shop.test if { path_beg /cart }
  use_backend api if { path_beg /api /reports }
  use_backend api if { hdr(host) api.test }
  default_backend web
backend web
  server web 127.0.0.1:${web}
backend api
  server api 127.0.0.1:${api}
`

testWith('haproxy')('finds three planted differences in 10,000 log lines, and nothing else', async (t) => {
  t.timeout(300_000)
  const cwd = scratchDirectory(t)
  const [web, api] = [await serve(t, member('web')), await serve(t, member('api'))]
  const [oldPort, newPort] = [await freePort(), await freePort()]
  const logging =
    'global\n  maxconn 100\n  nbthread 1\ndefaults\n  log stdout local0\n  option httplog\n  option dontlognull'
  writeFileSync(join(cwd, 'haproxy.cfg'), configuration(oldPort, web, api).replace('defaults', logging))
  const planted = configuration(newPort, web, api)
    .replace(' /internal', '')
    .replace('/sale', '/sales')
    .replace(' /reports', '')
  writeFileSync(join(cwd, 'haechi.json'), JSON.stringify(importHaproxy(planted, { read: () => [] }).document()))
  const haproxy = startProgram(t, 'haproxy', ['-db', '-f', 'haproxy.cfg'], { cwd })
  const haechi = startProgram(
    t,
    process.execPath,
    [main, 'run', '--config', 'haechi.json', '--workers', String(defaultWorkers)],
    { cwd },
  )
  await haproxy.until('HAProxy listens', () => accepts(oldPort))
  await haechi.until('Haechi listens', () => haechi.output().includes('listener site: '))

  const common = [
    '/item',
    '/api',
    '/admin',
    '/cart',
    '/missing',
    '/docs',
    '/live',
    '/a%20b',
    '/q?x="1"&y=',
    '/img',
    '/css',
  ]
  const rare: Record<number, string> = { 1001: '/internal', 5002: '/offers', 9001: '/reports/live' }
  let sent = 0
  const browse = async (): Promise<void> => {
    while (sent < 10_000) {
      const index = sent++
      const path = `${rare[index] ?? common[index % common.length]}/${index}`
      const method = { 10: 'POST', 20: 'HEAD' }[index % 50] ?? 'GET'
      const headers = { host: index % 3 === 0 ? 'api.test' : 'www.test' }
      const [response] = await once(
        request({ host: '127.0.0.1', port: oldPort, method, path, headers }).end(),
        'response',
      )
      await text(response)
    }
  }
  await Promise.all(Array.from({ length: 16 }, browse))
  const logged = (): string[] =>
    haproxy
      .output()
      .split('\n')
      .filter((line) => line.endsWith('HTTP/1.1"'))
  await haproxy.until('HAProxy has logged every request', () => logged().length === 10_000)
  writeFileSync(join(cwd, 'log.gz'), gzipSync(logged().join('\n')))

  const flags = `--old http://127.0.0.1:${oldPort} --new http://127.0.0.1:${newPort} --host-capture 1 --rate 10000 --concurrency 16 --timeout 60s --json`
  const compare = startProgram(t, process.execPath, [main, 'compare', 'log.gz', ...flags.split(' ')], { cwd })
  const [output, [code]] = await Promise.all([text(compare.process.stdout!), once(compare.process, 'close')])
  const report = JSON.parse(output) as Report
  t.deepEqual(
    report.differences.map(({ title, examples }) => [title, examples[0]!.request]),
    [
      ['body changed', 'GET www.test/reports/live/9001'],
      ['redirect changed', 'GET www.test/offers/5002'],
      ['status 403 -> 200', 'GET www.test/internal/1001'],
    ],
    JSON.stringify(report.differences),
  )
  t.deepEqual(report.counts, { equal: 9797, different: 3, failed: 0, skipped: 200, unread: 0 })
  t.true(report.noise.some(({ title }) => title === 'changes by itself: body'))
  t.is(code, 4)
})

testWith()('Ctrl-C ends a pending request and writes the report', async (t) => {
  const cwd = scratchDirectory(t)
  let isPending = false
  const handler: RequestListener = ({ url }, response) => {
    if (url === '/slow') isPending = true
    else response.end()
  }
  writeFileSync(join(cwd, 'urls'), '/a\n/slow\n/b\n')
  const flags = `--old http://127.0.0.1:${await serve(t, handler)} --new http://127.0.0.1:${await serve(t, handler)} --concurrency 1 --timeout 1h --report report.html`
  const compare = startProgram(t, process.execPath, [main, 'compare', 'urls', ...flags.split(' ')], { cwd })
  await compare.until('the slow request arrives', () => isPending)
  await compare.stop('SIGINT')
  t.is(compare.process.exitCode, 1)
  t.regex(readFileSync(join(cwd, 'report.html'), 'utf8'), /incomplete.*1 equal, 0 different.*interrupted/s)
})
