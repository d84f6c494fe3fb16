import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type RequestListener, type Server } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { makeCertificate, type MakeOptions } from '../../../traffic/certificates/testing/chain.ts'
import { skipIf, whyNoPrograms } from '../../../../vip/testing/prerequisites.ts'
import { Openssl, type Issued } from '../../../traffic/certificates/testing/openssl.ts'
import { documentWith } from '../testing/documents.ts'
import { createShop } from '../testing/shop.ts'
import { destinationOf } from './destination.ts'
import { privateAnchors } from './private-trust.ts'
import { runMonitor } from './run.ts'
import { wildcardRunnerOf } from './runner.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const passed = 'All steps passed'

type State = Parameters<typeof privateAnchors>[2]

/** Every listener has a certificate with this chain. */
function stateWith(document: ConfigurationDocument, chain: string): State {
  const empty = new Uint8Array()
  const listeners = document.listeners.map((listener) => ({
    ...listener,
    tls: { ...listener.tls!, certificates: ['shop'] },
  }))
  return {
    active: revisionOf({ ...document, listeners }),
    certificate: (name) => ({
      kind: 'key-pair',
      name,
      chain,
      sealedKey: empty,
      ocspResponse: empty,
      ocspFetch: false,
      index: 1,
      atEpochMs: 0,
    }),
  }
}

/** Runs a monitor against a server, and returns the text of the result. */
async function run(
  handler: RequestListener | Server,
  settings: object = {},
  origin = 'http://shop.test',
  ca = '',
  storedChain?: string,
): Promise<string> {
  const server = (typeof handler === 'function' ? createServer(handler) : handler).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const document = documentWith({ url: `${origin}:${port}/`, timeout: '20s', ...settings }, port)
  const monitor = document.monitors![0]!
  const { detail } = await runMonitor(monitor, {
    destination: (url) => destinationOf(url, monitor, document, []),
    anchors: async (url) =>
      storedChain === undefined ? undefined : privateAnchors(url, monitor, stateWith(document, storedChain)),
    authority: () => ca,
    openSecret: String,
    signal: new AbortController().signal,
  })
  server.close().closeAllConnections()
  return detail
}

const redirecting =
  (status: number, origin: string, seen: IncomingHttpHeaders[] = []): RequestListener =>
  ({ url, headers, socket }, response) => {
    if (url === '/')
      response.writeHead(status, {
        location: `${origin}:${socket.localPort}/next`,
        'set-cookie': ['a=1; Domain=shop.test', 'b=2; Max-Age=0', 'c=3; Path=/ne', 'd=4; Secure'],
      })
    else seen.push(headers)
    response.end((socket as TLSSocket).servername)
  }

test('a redirect keeps cookies and headers within the origin, and takes no secret to another', async (t) => {
  const settings = {
    secrets: [{ name: 'key', secret: 'hunter2' }],
    steps: [{ headers: [{ name: 'X-Key', value: '${key}' }], body: '${key}' }],
  }
  const seen: IncomingHttpHeaders[] = []
  t.is(await run(redirecting(307, 'http://shop.test', seen), settings), passed)
  t.is(await run(redirecting(302, 'http://www.shop.test', seen), settings), passed)
  t.regex(await run(redirecting(307, 'http://www.shop.test', seen), settings), /body to another origin/)
  t.deepEqual(
    seen.map((one) => [one.host!.split(':')[0], one.cookie, one['x-key'], one['content-length']]),
    [
      ['shop.test', 'a=1', 'hunter2', '7'],
      ['www.shop.test', undefined, undefined, undefined],
    ],
  )
})

test('a monitor stays on its listener, and without one it cannot call the node', async (t) => {
  t.regex(await run(redirecting(302, 'http://localhost')), /not served on the address/)
  for (const host of ['127.0.0.1', 'localhost'])
    t.true((await run(() => t.fail(), { listener: undefined }, `http://${host}`)).includes(host))
})

test('redirect loops, stalled bodies and large bodies end the run', async (t) => {
  const search = { steps: [{ rejectText: 'Error' }] }
  const large = Buffer.alloc(1024 * 1024 + 1)
  t.regex(await run((_, response) => response.writeHead(302, { location: '/' }).end()), /more than 10 redirects/)
  t.regex(await run((_, response) => response.write('a'), { timeout: '50ms' }), /within 50ms/)
  t.is(await run((_, response) => response.end(large)), passed)
  t.regex(await run((_, response) => response.end(large), search), /1 MiB/)
  t.regex(
    await run((_, response) => response.setHeader('content-encoding', 'gzip').end(gzipSync(large)), search),
    /1 MiB/,
  )
})

test('assertions see compressed text in its charset, the status and the time', async (t) => {
  const headers = { 'content-encoding': 'gzip', 'content-type': 'text/html; charset=euc-kr' }
  const check = (step: object): Promise<string> =>
    run(
      (_, response) => setTimeout(() => response.writeHead(200, headers).end(gzipSync(Buffer.from('b0a1', 'hex'))), 5),
      { steps: [step] },
    )
  t.is(await check({ expectText: '가' }), passed)
  t.regex(await check({ rejectText: '가' }), /contains/)
  t.regex(await check({ expectStatus: '204' }), /status 200, expected 204/)
  t.regex(await check({ maxResponseTime: '1ms' }), /the limit is 1ms/)
  t.regex(await check({ capture: [{ name: 'a', from: 'json', field: 'token' }] }), /token is missing/)
})

test('each host of a redirect gets its own SNI and certificate check', async (t) => {
  const issuer = await makeCertificate('CA', { ca: true })
  const check = async (options: MakeOptions, settings: object = {}): Promise<string> => {
    const { pem, keyPem } = await makeCertificate('shop', { issuer, names: ['shop.test', 'www.shop.test'], ...options })
    const server = createTlsServer({ cert: pem, key: keyPem }, redirecting(302, 'https://www.shop.test'))
    return run(
      server,
      { authority: 'ca', steps: [{ expectText: 'www.shop.test' }], ...settings },
      'https://shop.test',
      issuer.pem,
    )
  }
  t.is(await check({}, { minCertificateDays: 14 }), passed)
  t.regex(await check({ days: 5 }, { minCertificateDays: 14 }), /^The certificate expires on/)
  t.regex(await check({ names: ['shop.test'] }), /does not match/)
  t.regex(await check({ fromDays: -5, days: -1 }), /has expired/)
  t.regex(await check({}, { authority: undefined }), /not trusted/)
})

test('a login sends the token and the cookie of the previous page', async (t) => {
  const form = [
    { name: 'csrf_token', value: '${csrf}' },
    { name: 'password', value: 'open "sesame" & more' },
  ]
  const steps = [
    { path: '/login', capture: [{ name: 'csrf', field: 'csrf_token' }] },
    { path: '/login', form, expectText: 'Sign out' },
  ]
  t.is(await run(createShop(), { steps }), passed)
})

skipIf(test, whyNoPrograms('openssl'))(
  "a monitor trusts its listener's private CA, but no other untrusted certificate",
  async (t) => {
    const openssl = new Openssl(t)
    const issuer = openssl.authority('Issuing', { issuer: openssl.authority('Root') })
    const check = ({ pem, key }: Issued, stored = pem, settings = {}): Promise<string> => {
      const server = createTlsServer({ cert: pem, key }, (_request, response) => response.end())
      return run(server, settings, 'https://shop.test', other.pem, stored)
    }
    const other = openssl.authority('Other')
    const own = openssl.leaf('shop.test', { issuer })
    t.is(await check(own), passed)
    t.is(await check({ ...own, pem: own.pem + issuer.pem }), passed)
    t.regex(await check(own, own.pem, { authority: 'ca' }), /not trusted/)
    t.regex(await check(openssl.leaf('shop.test', { issuer: other }), own.pem), /not trusted/)
    t.regex(await check(openssl.leaf('shop.test')), /not trusted/)
    const extensions = ['1.3.6.1.4.1.11129.2.4.2=DER:04020000']
    t.regex(await check(openssl.leaf('shop.test', { issuer, extensions })), /not trusted/)
  },
)

test('a redirect may lead to a name that only a site of the listener has', async (t) => {
  const document = documentWith({})
  const destination = (listeners: string[]) =>
    destinationOf(
      new URL('http://login.test:8080/'),
      document.monitors[0],
      { ...document, sites: [{ name: 'login', hosts: ['login.test'], listeners }] },
      [],
    )
  t.like(await destination(['front']), { hostname: '127.0.0.1' })
  await t.throwsAsync(destination(['other']), { message: /not served/ })
})

test('a monitor reaches a wildcard listener from loopback, and through its VIP while no node holds that', async (t) => {
  const document = {
    vips: [1, 2, 3].map((at) => ({ name: `v${at}`, address: `10.0.0.${at}` })),
    pools: [{ sourceAddresses: ['10.0.0.1'] }],
    listeners: [{ name: 'any', address: '0.0.0.0', port: 80, protocol: 'http', routes: [] }],
  }
  const hostFor = async (url, isUnheld = true) =>
    (await destinationOf(new URL(url), { url, listener: 'any' }, document, [], isUnheld)).hostname
  t.is(await hostFor('http://shop.test/', false), '127.0.0.1')
  t.deepEqual([await hostFor('http://shop.test/'), await hostFor('http://10.0.0.3/')], ['10.0.0.2', '10.0.0.3'])
})

test('the holder runs the monitor of a wildcard listener', (t) => {
  const standby = { id: 'a', vips: [] }
  const holder = { id: 'b', vips: [{ name: 'front', state: 'held' }] }
  t.is(wildcardRunnerOf([standby, holder], 'front'), 'b')
  t.is(wildcardRunnerOf([standby], 'front'), 'a')
})

test('only a request that goes straight to an HTTP listener of the cluster is marked as a probe', async (t) => {
  const document = {
    vips: [{ name: 'front', address: '10.0.0.1' }],
    pools: [],
    listeners: [
      { name: 'web', vip: 'front', port: 80, protocol: 'http', routes: [] },
      { name: 'relay', vip: 'front', port: 81, protocol: 'tcp', routes: [] },
    ],
  }
  const isOwn = async (url: string, listener?: string) =>
    (await destinationOf(new URL(url), { url, listener }, document, [])).isOwn
  t.deepEqual([await isOwn('http://10.0.0.1/'), await isOwn('http://shop.test/', 'web')], [true, true])
  t.deepEqual([await isOwn('http://10.0.0.2/'), await isOwn('http://shop.test:81/', 'relay')], [false, false])
})
