/** `gtlsclient` as an HTTP/3 client of Haechi with two workers. */
import { randomBytes } from 'node:crypto'
import type { ServerResponse } from 'node:http'
import { testOnTransports } from '../haechi.ts'
import { report, sha256, type Received } from '../http2/member.ts'
import { gtlsclient, noError, requestOverHttp3 } from './gtlsclient.ts'
import { address, http3Needs, respondTogether, startSite } from './site.ts'

const streams = 100
const large = randomBytes(8 * 1024 * 1024)
/** More data on the server's control stream, after its SETTINGS. The client does not log HTTP/3 frames by name. */
const goaway = /frm rx .* STREAM\S* id=0x3 fin=0 offset=[1-9]/

testOnTransports(
  ['gtlsclient', ...http3Needs],
  'gtlsclient: a GET, large bodies, 100 parallel streams, and GOAWAY on stop',
  async (t, transport) => {
    const together = respondTogether(streams)
    let held: ServerResponse | undefined
    const { port, haechi } = await startSite(t, transport, (request, response) => {
      if (request.url === '/large') response.end(large)
      else if (request.url === '/held') held = response
      else if (request.url?.startsWith('/parallel/')) together(request, response)
      else report(request, response)
    })

    const get = await requestOverHttp3(address, port, '/page?q=1')
    t.is(get.status, 200)
    t.like(JSON.parse(get.body.toString()) as Received, {
      version: '1.1',
      headers: { host: `local.test:${port}`, 'x-forwarded-proto': 'https', 'x-forwarded-for': '127.0.0.1' },
      bytes: 0,
    })

    const upload = await requestOverHttp3(address, port, '/upload', { body: large })
    t.like(JSON.parse(upload.body.toString()) as Received, { bytes: large.length, sha256: sha256(large) })
    t.is(sha256((await requestOverHttp3(address, port, '/large')).body), sha256(large))

    // The second hundred needs the stream credit that the first one frees.
    const paths = Array.from({ length: 2 * streams }, (_, index) => `/parallel/${index}`)
    const { responses } = await gtlsclient(address, port, paths)
    t.deepEqual(
      responses.map(({ status, body, code }) => [status, body.toString(), code]),
      paths.map((path) => [200, path, noError]),
    )

    let hasGoaway = false
    const onLine = (line: string): void => void (hasGoaway ||= goaway.test(line))
    const client = gtlsclient(address, port, ['/held'], { staysOpen: true, onLine })
    await haechi.until('the member has the request', () => held !== undefined)
    t.false(hasGoaway)
    haechi.process.kill('SIGTERM')
    await haechi.until('the client has GOAWAY', () => hasGoaway)
    held!.end('finished')
    const drained = await client
    t.like(drained, { responses: [{ status: 200, body: Buffer.from('finished'), code: noError }], closeCode: noError })
    await haechi.until('Haechi has ended', () => haechi.process.exitCode === 0)
  },
)

testOnTransports(['gtlsclient', ...http3Needs], 'the guards of a site hold over HTTP/3', async (t, transport) => {
  const paths = [
    { path: '/admin', access: { allowSources: ['10.0.0.0/8'] } },
    { path: '/admin/status', except: ['access'] },
    { path: '/.git', deny: true, status: 404 },
  ]
  const sites = [{ name: 'shop', hosts: ['local.test'], paths }]
  const { port } = await startSite(t, transport, report, { document: { sites } })
  const expected = { '/page': 200, '/Admin': 403, '/%61dmin/a': 403, '/admin/status': 200, '/.git/b': 404 }
  for (const serverName of ['local.test', address]) {
    const { responses } = await gtlsclient(address, port, Object.keys(expected), { serverName })
    t.deepEqual(
      responses.map(({ status }) => status),
      Object.values(expected),
      serverName,
    )
  }
})
