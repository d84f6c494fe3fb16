/** Eleven years of a cluster under libfaketime: each dated thing renews itself, or warns a default destination in time. */
import 'reflect-metadata'
import { execFileSync, spawn } from 'node:child_process'
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { globSync, renameSync, writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Extension } from '@peculiar/x509'
import test, { type ExecutionContext } from 'ava'
import type { AuthorityView, ConfigView, ExpiryView, FindingsView } from '../../node/api/contract/types.ts'
import { ocspRequest } from '../../node/traffic/certificates/ocsp-messages.ts'
import { dayMs, makeCertificate, makeRevocations } from '../../node/traffic/certificates/testing/chain.ts'
import { respond } from '../../node/traffic/certificates/testing/responder.ts'
import { untilWith } from '../../testing/until.ts'
import { edgeToken, startMesh } from '../interop/consul-mesh.ts'
import { consulProgram } from '../interop/consul.ts'
import { startKnot } from '../interop/knot.ts'
import { startPebble } from '../interop/pebble.ts'
import { scratchDirectory, testWith } from '../interop/programs.ts'
import { fetchOnce } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

/** Not in 127.0.0.0/8, where the API has no TLS. */
const [host, receiver] = ['192.0.2.61', '10.61.0.2']
const vip = '127.13.61.4'
const forever = 4400
const until = untilWith({ everyMs: 300, retriesErrors: true, timeoutMs: 120_000 })
const [library] = globSync('/usr/lib/*/faketime/libfaketimeMT.so.1')
const isIsolated = process.getuid?.() === 0 && Object.keys(networkInterfaces()).join() === 'lo'
const title = 'over eleven years, everything with a date renews itself or warns before a client fails'
const dateIn = (days: number): string => new Date(Date.now() + days * dayMs).toISOString().slice(0, 10)
const jwtUntil = (days: number): string =>
  `eyJhbGciOiJIUzI1NiJ9.${Buffer.from(JSON.stringify({ exp: Date.parse(dateIn(days)) / 1000 })).toString('base64url')}.c2ln`

/** A destination may not be on the node's machine, so the webhook's server gets a network namespace. */
async function startReceiver(t: ExecutionContext): Promise<string[]> {
  const script = `require('http').createServer(async (request, response) => {
    console.log(JSON.stringify(await require('stream/consumers').json(request)))
    response.end()
  }).listen(9099, '0.0.0.0', () => console.log('listening'))`
  const child = spawn('unshare', ['--net', process.execPath, '-e', script], { stdio: ['ignore', 'pipe', 'inherit'] })
  t.teardown(() => void child.kill())
  const notices: string[] = []
  await once(
    createInterface(child.stdout).on('line', (line) => notices.push(line)),
    'line',
  )
  const near = `link add near type veth peer name far netns ${child.pid}\naddress add 10.61.0.1/24 dev near\nlink set near up\n`
  execFileSync('ip', ['-batch', '-'], { input: near })
  const far = `address add ${receiver}/24 dev far\nlink set far up\nroute add default via 10.61.0.1\n`
  execFileSync('nsenter', ['--net', '--target', String(child.pid), 'ip', '-batch', '-'], { input: far })
  return notices
}

async function startSite(t: ExecutionContext) {
  execFileSync('ip', ['address', 'replace', `${host}/32`, 'dev', 'lo'])
  const clock = join(scratchDirectory(t), 'clock')
  const setDay = (day: number): void => {
    writeFileSync(`${clock}.new`, `+${Math.round(day * 86_400)}\n`)
    renameSync(`${clock}.new`, clock)
  }
  setDay(0)
  const notices = await startReceiver(t)
  const env = {
    LD_PRELOAD: library,
    FAKETIME_TIMESTAMP_FILE: clock,
    FAKETIME_CACHE_DURATION: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    FAKETIME_FORCE_MONOTONIC_FIX: '0',
  }
  const cluster = new LoopbackCluster(host, undefined, { env })
  t.teardown(async () => {
    if (!t.passed) t.log(cluster.log, notices.slice(-5))
    await cluster.destroy()
  })
  await cluster.create()
  const read = async <View>(path: string): Promise<View> => (await cluster.api<View>('node2', 'GET', path)).body
  /** Repeats a write that an election refuses. */
  const write = <View>(method: string, path: string, body?: unknown): Promise<{ body: View }> =>
    until(`${method} ${path}`, async () => {
      const headers = path === '/config' ? { 'if-match': `"${(await read<ConfigView>(path)).revision}"` } : {}
      const response = await cluster.api<View>('node2', method, path, body, headers)
      if (response.status >= 300) throw new Error(JSON.stringify(response.body))
      return response
    })
  return { cluster, notices, setDay, read, write }
}

async function run(t: ExecutionContext): Promise<void> {
  t.timeout(900_000)
  const { cluster, notices, setDay, read, write } = await startSite(t)
  const knot = await startKnot(t, { zones: { 'example.test': [`auto A ${vip}`] } })
  const pebble = await startPebble(t, { dns: knot, httpPort: 8080, validitySeconds: 60 * 86_400 })
  const root = await makeCertificate('root', { ca: true, days: forever })
  const partner = await makeCertificate('partner', { ca: true, days: 700 })
  const client = await makeCertificate('client', { issuer: root, days: forever })
  const putPair = async (name: string, days: number, issuerDays = forever) => {
    const issuer = await makeCertificate(`issuer of ${name}`, { issuer: root, ca: true, days: issuerDays })
    const { pem, keyPem } = await makeCertificate(name, { issuer, names: [`${name}.test`], days })
    await write('PUT', `/certificates/${name}`, { certificate: pem + issuer.pem, key: keyPem })
  }
  const putAuthority = (name: string, certificates: string, revocations?: string) =>
    write('PUT', `/certificates/${name}`, { kind: 'authority', certificates, revocations })
  const putList = async (days: number) => putAuthority('staff', root.pem, await makeRevocations(root, [], days))
  await putPair('bought', 200)
  await putPair('chained', forever, 300)
  await putPair('console', 400)
  await putPair('spare', 20)
  await putList(15)
  const mustStaple = new Extension('1.3.6.1.5.5.7.1.24', false, Buffer.from('3003020105', 'hex'))
  const stapled = await makeCertificate('stapled', { issuer: root, names: ['stapled.test'], extensions: [mustStaple] })
  const request = ocspRequest(new X509Certificate(stapled.pem), new X509Certificate(root.pem))
  const response = respond(request, { issuer: root, serial: stapled.certificate.serialNumber, days: 30 })
  await write('PUT', '/certificates/stapled', {
    certificate: stapled.pem + root.pem,
    key: stapled.keyPem,
    ocspResponse: Buffer.from(response).toString('base64'),
  })
  const mesh = await startMesh(t, '127.13.61.9')
  await putAuthority('partners', root.pem + partner.pem)
  await putAuthority('test-ca', pebble.authorityPem)
  const secure = (name: string, port: number, certificates: string[], authority: string) => ({
    name,
    port,
    vip: 'main',
    protocol: 'https',
    tls: { certificates, clientAuth: { mode: 'required', authority } },
    routes: [{ name: 'all', respond: { status: 200, body: 'hello' } }],
  })
  const listeners = [
    secure('staff', 8443, ['bought'], 'staff'),
    secure('partners', 8444, ['chained', 'stapled'], 'partners'),
  ]
  const alarms = (secret: string) => ({ webhooks: [{ name: 'ops', url: `http://${receiver}:9099/`, secret }] })
  const lasting = { haechi: 1, vips: [{ name: 'main', address: vip }], console: { certificate: 'console' }, listeners }
  const withAcme = {
    ...lasting,
    alarms: alarms('a long random text'),
    listeners: [...listeners, { name: 'plain', vip: 'main', port: 8080, redirectToHttps: 8443 }],
    dns: { resolvers: [{ address: knot.address, port: knot.port }] },
    acme: {
      accounts: [{ name: 'main', directory: pebble.directoryUrl, authority: 'test-ca', agreeToTerms: true }],
      certificates: [{ name: 'auto', hosts: ['auto.example.test'] }],
    },
  }
  await write('PUT', '/config', {
    ...withAcme,
    discovery: { consul: [{ name: 'main', url: mesh.url, token: edgeToken, identity: 'edge' }] },
    pools: [
      { name: 'mesh', discover: [{ name: 'web', type: 'consul', connection: 'main', service: 'web', connect: true }] },
    ],
  })
  const { body: made } = await write<{ id: string; token: string }>('POST', '/tokens', {
    name: 'hook',
    user: 'admin',
    role: 'viewer',
    days: 90,
  })
  await write('POST', '/tokens', { name: 'idle', user: 'admin', role: 'viewer', days: 30 })
  const statusOf = (options: object): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      get({ agent: false, rejectUnauthorized: false, ...options }, (response) =>
        resolve(response.resume().statusCode),
      ).on('error', reject)
    })
  const useToken = () =>
    statusOf({
      host,
      port: cluster.basePort + 2,
      path: '/api/v1/status',
      headers: { authorization: `Bearer ${made.token}` },
    })
  t.is(await useToken(), 200)
  const entries = async () => (await read<ExpiryView>('/expiry')).entries
  await until('ACME has issued', async () =>
    (await entries()).some((one) => one.name === 'auto' && one.renewedBy === 'haechi'),
  )
  await pebble.stop()
  await until('Consul has issued', async () => (await entries()).some(({ name }) => name === 'consul:main'))

  const served = async (): Promise<void> => {
    for (const port of [8443, 8444])
      await until(
        `port ${port}`,
        async () => (await statusOf({ host: vip, port, cert: client.pem, key: client.keyPem })) === 200,
      )
    t.deepEqual(
      (await entries()).filter(({ state }) => state === 'expired'),
      [],
    )
  }
  const untilRenewed = (id: string) =>
    until(`nothing expires soon on ${id}`, async () =>
      (await cluster.api<ExpiryView>(id, 'GET', '/expiry')).body.entries.every(({ state }) => state !== 'expiring'),
    )
  let running = ['node1', 'node2']
  /** The destination must hear nothing of the object before this day, and then a warning while clients are served. */
  const warns = async (day: number, condition: string, object: string): Promise<void> => {
    const isSent = (): boolean =>
      notices.some((notice) => notice.includes(`"${condition}"`) && notice.includes(`"${object}"`))
    t.false(isSent(), `${object} before day ${day}`)
    for (const id of running) await untilRenewed(id)
    setDay(day)
    await until(`${condition} of ${object} on day ${day}`, isSent)
    await served()
    t.log(`day ${day}: ${condition} ${object}`)
  }
  // Consul's clock stands still, so it never renews its three-day certificate.
  await warns(2.9, 'certificate-expiring', 'consul:main')
  await write('PUT', '/config', withAcme)
  await warns(11, 'certificate-expiring', 'staff')
  t.regex((await cluster.haechi('node2', 'certificate', 'list')).output, /staff .* \(revocation list\)/)
  await putList(forever)
  await warns(21, 'dependency-expiring', 'ocsp-response/stapled')
  await putPair('stapled', forever)
  await warns(47, 'acme-failing', 'auto')
  await write('PUT', '/config', { ...lasting, alarms: alarms(jwtUntil(500)) })
  await warns(77, 'dependency-expiring', 'api-token/admin/hook')
  t.is(await useToken(), 200)
  t.is((await cluster.haechi('node2', 'token', 'revoke', made.id)).code, 0)
  await warns(187, 'certificate-expiring', 'bought')
  await putPair('bought', forever)
  await warns(287, 'certificate-expiring', 'chained')
  await putPair('chained', forever)
  await warns(387, 'certificate-expiring', 'console')
  await putPair('console', forever)
  await warns(487, 'dependency-expiring', 'secret/alarms/webhooks/ops/secret')

  // A noted date, through a failover, a restart, a rename and a removal.
  const proxy = { url: `http://${receiver}:3128`, user: 'haechi', password: 'a password', exceptions: [receiver] }
  await write('PUT', '/config', { ...lasting, alarms: alarms('a long random text'), outboundProxy: proxy })
  t.regex((await cluster.haechi('node2', 'expiry', 'note', 'outboundProxy/password', dateIn(600))).output, /expires on/)
  await cluster.kill('node1')
  running = ['node2']
  await warns(587, 'dependency-expiring', 'secret/outboundProxy/password')
  await cluster.start('node1')
  running = ['node1', 'node2']
  t.regex((await cluster.haechi('node2', 'expiry')).output, /secret +outboundProxy\/password +expiring .* operator/)
  const metrics = await fetchOnce('http://localhost/metrics', {
    socketPath: join(cluster.directory, 'node2', 'api.sock'),
  })
  t.regex(
    metrics.body,
    /^haechi_expiry_seconds\{kind="secret",name="outboundProxy\/password",renewed_by="operator"\} 1\d{6}\b/m,
  )
  await write('PUT', '/config', { ...(await read<ConfigView>('/config')).document, outboundProxy: undefined })
  await until('the date is reported as unmatched', async () =>
    (await read<FindingsView>('/findings')).findings.some(({ code }) => code === 'secret-date-unmatched'),
  )
  t.regex((await cluster.haechi('node2', 'expiry', 'forget', 'outboundProxy/password')).output, /no noted date/)
  await warns(687, 'certificate-expiring', 'partners')
  await putAuthority('partners', root.pem)

  const before = await read<AuthorityView>('/authority/status')
  const lastDay = Math.floor((before.notAfterEpochMs - Date.now()) / dayMs)
  for (const id of running) await untilRenewed(id)
  setDay(lastDay - 360)
  await until("the cluster's certificates have renewed themselves", async () =>
    (await read<AuthorityView>('/authority/status')).nodes.every(
      (one) => one.notAfterEpochMs! > before.notAfterEpochMs,
    ),
  )
  await warns(lastDay - 14, 'certificate-expiring', 'cluster:previous-ca')
  setDay(11 * 366)
  await cluster.until(
    'node2',
    'eleven years have passed',
    ({ atEpochMs, quorum }) => quorum && atEpochMs > Date.now() + 4020 * dayMs,
  )
  await until('the previous CA is gone', async () => (await entries()).every(({ name }) => name !== 'previous-ca'))
  await served()
  t.deepEqual(
    notices.filter((notice) => /"(certificate|dependency)-expired"|"spare"|admin\/idle/.test(notice)),
    [],
  )
}

if (library !== undefined && isIsolated) testWith('pebble', 'knotd', consulProgram)(title, run)
else test.skip(`${title} (needs libfaketime and a network namespace)`, () => undefined)
