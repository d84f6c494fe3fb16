/** A real node sends its outbound requests through tinyproxy. The tests share the node, and run in order. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import type { ManagedCertificate } from '../../node/features/acme/api-schemas.ts'
import type { OutboundTest } from '../../node/features/outbound/api-schemas.ts'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { findProgram } from '../../testing/find-program.ts'
import { freePort } from '../../testing/ports.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { backupIs, weekly } from './backups.ts'
import { startKnot } from './knot.ts'
import { startPebble } from './pebble.ts'
import { accepts, type Owner, type Program, startProgram } from './programs.ts'
import { apply, until } from './snmp.ts'

const canRun =
  process.getuid?.() === 0 && ['tinyproxy', 'pebble', 'knotd'].every((name) => findProgram(name) !== undefined)
const step = skipIf(test.serial, canRun ? '' : 'needs root, tinyproxy, pebble and knotd')
const { outboundProxy } = parse(
  readFileSync(join(import.meta.dirname, '../../docs/examples/outbound-proxy.yaml'), 'utf8'),
)
/** Loopback addresses bypass the proxy, so the servers use a test network that is routed to `lo`. */
const network = '198.18.63.0/24'
const [outside, proxySource, otherName] = ['198.18.63.1', '198.18.63.2', '198.18.63.3']
const front = '127.13.63.4'
const cluster = new LoopbackCluster(front, ['node1'], { workers: 2 })
const teardowns: (() => void | Promise<void>)[] = []
const owner: Owner = { teardown: (action) => void teardowns.unshift(action) }
test.after.always(async () => {
  await cluster.destroy()
  for (const action of teardowns) await action()
})

let tinyproxy: Program
const seen: { path: string; from: string | undefined; host: string | undefined; credentials: string | undefined }[] = []
const record: RequestListener = (request, response) => {
  const { url = '', socket, headers } = request.resume()
  seen.push({ path: url, from: socket.remoteAddress, host: headers.host, credentials: headers['proxy-authorization'] })
  response.end()
}
const use = (document: object, change: object = {}): Promise<void> =>
  apply(cluster, 'node1', { haechi: 1, outboundProxy: { ...outboundProxy, ...change }, ...document })
const probe = async (url: string): Promise<OutboundTest> =>
  (await cluster.api<OutboundTest>('node1', 'POST', '/outbound-proxy/test', { url })).body
const bucketAt = (host: string): object[] => [
  { ...weekly, keep: undefined, s3: { ...weekly.s3, endpoint: `https://${host}`, authority: 'own' } },
]

async function putCertificate(name: string, content: object): Promise<void> {
  const { status, body } = await cluster.api('node1', 'PUT', `/certificates/${name}`, content)
  if (status >= 300) throw new Error(JSON.stringify(body))
}

step('Pebble issues a certificate through tinyproxy', async (t) => {
  t.timeout(180_000)
  execFileSync('ip', ['route', 'replace', 'local', network, 'dev', 'lo'])
  owner.teardown(() => void execFileSync('ip', ['route', 'delete', 'local', network, 'dev', 'lo']))
  const port = await freePort()
  const config = join(cluster.directory, 'tinyproxy.conf')
  const lines = [
    `Port ${port}`,
    'Listen 127.0.0.1',
    `Bind ${proxySource}`,
    'ConnectPort 443',
    'ConnectPort 14000',
    'LogLevel Connect',
  ]
  writeFileSync(config, [...lines, `BasicAuth ${outboundProxy.user} ${outboundProxy.password}\n`].join('\n'))
  tinyproxy = startProgram(owner, 'tinyproxy', ['-d', '-c', config])
  await tinyproxy.until('tinyproxy listens', () => accepts(port))
  outboundProxy.url = `http://127.0.0.1:${port}`
  const dns = await startKnot(owner, { zones: { 'example.test': [`shop A ${front}`] } })
  const pebble = await startPebble(owner, { dns, address: outside, port: 14_000 })
  await cluster.create()
  await use({})
  await putCertificate('pebble', { kind: 'authority', certificates: pebble.authorityPem })
  await use({
    listeners: [
      { name: 'plain', address: front, port: pebble.httpPort, routes: [{ name: 'all', respond: { status: 200 } }] },
    ],
    acme: {
      accounts: [{ name: 'main', directory: pebble.directoryUrl, authority: 'pebble', agreeToTerms: true }],
      certificates: [{ name: 'shop', hosts: ['shop.example.test'] }],
    },
  })
  await until(
    'the certificate',
    async () =>
      (await cluster.api<ManagedCertificate[]>('node1', 'GET', '/acme/certificates')).body[0]?.state === 'valid',
    () => cluster.log,
  )
  t.true(tinyproxy.output().split(`CONNECT ${outside}:14000`).length > 6, tinyproxy.output())
})

step(
  'OCSP, JWKS, both kinds of OpenID Connect, webhooks and S3 come from the proxy, without its credentials',
  async (t) => {
    t.timeout(180_000)
    const issuer = await makeCertificate('Own CA', { ca: true })
    const leaf = await makeCertificate('server', { issuer, names: [outside], ocsp: `http://${outside}/ocsp` })
    const secure = [outside, otherName].map((host) =>
      createSecureServer({ cert: leaf.pem, key: leaf.keyPem }, record).listen(443, host),
    )
    const servers = [...secure, createServer(record).listen(80, outside)]
    for (const server of servers) owner.teardown(() => server.close().closeAllConnections())
    await Promise.all(servers.map((server) => once(server, 'listening')))
    await putCertificate('own', { kind: 'authority', certificates: issuer.pem })
    await putCertificate('site', { certificate: leaf.pem + issuer.pem, key: leaf.keyPem })
    const [origin, authority] = [`https://${outside}`, 'own']
    const routes = [{ name: 'all', respond: { status: 200 } }]
    await use({
      listeners: [
        { name: 'secure', address: front, port: 8443, protocol: 'https', tls: { certificates: ['site'] }, routes },
        { name: 'login', address: front, port: 8080, auth: { provider: 'sso' }, routes },
      ],
      authProviders: {
        jwt: [{ name: 'api', jwksUrl: `${origin}/jwks`, authority, issuer: origin, audiences: ['api'] }],
        oidc: [{ name: 'sso', issuer: `${origin}/login`, authority, clientId: 'a', clientSecret: 'b' }],
      },
      alarms: { webhooks: [{ name: 'hook', url: `${origin}/hook`, authority }] },
      backups: bucketAt(outside),
    })
    await backupIs(cluster, 'node1', 'succeeded')
    const responses = [
      await cluster.api('node1', 'POST', '/alarms/test', { destination: 'hook' }),
      await cluster.api(
        'node1',
        'PUT',
        '/provider',
        { label: 'SSO', issuer: `${origin}/console`, clientId: 'a', authority, roles: { viewer: ['staff'] } },
        { 'if-match': String((await cluster.api('node1', 'GET', '/provider')).headers['etag']) },
      ),
    ]
    await fetch(`http://${front}:8080/`, { headers: { accept: 'text/html' }, redirect: 'manual' })
    for (const prefix of ['/ocsp', '/jwks', '/login', '/console', '/hook', '/backups'])
      await until(
        prefix,
        () => seen.some(({ path }) => path.startsWith(prefix)),
        () => JSON.stringify([responses, seen]),
      )
    for (const { path, ...request } of seen)
      t.deepEqual(request, { from: proxySource, host: outside, credentials: undefined }, path)
  },
)

step('the certificate of the destination is verified inside the tunnel', async (t) => {
  t.regex((await probe(`https://${outside}/`)).error, /unable to verify/)
  await use({ backups: bucketAt(otherName) })
  t.regex((await backupIs(cluster, 'node1', 'failed')).error, /does not match certificate/)
})

step(
  'a refusing or stopped proxy is named in the error, and only an exception or its removal bypasses it',
  async (t) => {
    const url = `http://${outside}/probe`
    t.like(await cluster.haechi('node1', 'outbound-proxy', 'test', url), {
      code: 0,
      output: 'From node1, through the proxy: HTTP 200\n',
    })
    t.regex((await probe(`https://${outside}:80/`)).error, /did not connect .*HTTP 403/)
    await use({}, { password: 'wrong' })
    t.regex((await probe(`https://${outside}/`)).error, /requires a valid user and password/)
    await use({}, { user: undefined, password: undefined })
    t.regex((await probe(url)).error, /HTTP 407/)
    await tinyproxy.stop('SIGKILL')
    t.regex((await probe(url)).error, /outbound proxy .*ECONNREFUSED/)
    t.regex(String((await cluster.api('node1', 'GET', '/metrics')).body), /haechi_outbound_proxy_failures_total [1-9]/)
    await use({}, { exceptions: [network] })
    t.like(await probe(url), { proxied: false, status: 200 })
    await use({ outboundProxy: undefined })
    t.like(await probe(url), { proxied: false, status: 200 })
    t.false(seen.some(({ credentials }) => credentials !== undefined))
  },
)
