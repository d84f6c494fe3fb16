/** Every `haechi` command of the guides, on a real cluster in the situation that the guide describes. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { Secret, TOTP } from 'otpauth'
import type { ConfigView, SecondFactorOffer, SessionInfo } from '../../node/api/contract/types.ts'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { startKnot } from '../interop/knot.ts'
import { startPebble } from '../interop/pebble.ts'
import { testWith } from '../interop/programs.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { GuideCommands } from './guide-commands.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const host = '127.65.5.1'
const vip = '127.65.5.100'
const [httpPort, tlsPort] = [18_080, 18_443]
const shopUrl = `http://${vip}:18081/`
/** These need lost nodes or new ones. */
const recoveryCommands = /^(?:quorum \w|recover|restore|init|start|node join)/

interface Scene {
  readonly t: ExecutionContext
  readonly cluster: LoopbackCluster
  readonly guides: GuideCommands
}

async function startServer(t: ExecutionContext): Promise<number> {
  const server = createServer((_request, response) => response.end('hello')).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close().closeAllConnections())
  return (server.address() as AddressInfo).port
}

const untilServed = () => until('the VIP serves', async () => (await fetchOnce(shopUrl)).body === 'hello')

async function prepare(t: ExecutionContext): Promise<Scene> {
  const knot = await startKnot(t, { zones: { 'example.com': [`* A ${vip}`], internal: ['blog A 127.0.0.1'] } })
  const pebble = await startPebble(t, { dns: knot, httpPort, tlsPort })
  const ports = [await startServer(t), await startServer(t)]
  const cluster = new LoopbackCluster(host, undefined, { workers: 2 })
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const guides = new GuideCommands(cluster.directory, {
    ADDRESS: '203.0.113.7',
    HOST: 'shop.example.com',
    NAME: 'blog-example-com',
    URL: `https://shop.example.com:${tlsPort}/`,
    '/var/lib/haechi': 'node1',
    '10.0.0.21:8080': `127.0.0.1:${ports[0]}`,
    '10.0.0.22:8080': `127.0.0.1:${ports[1]}`,
    'blog.internal:3000': `blog.internal:${ports[0]}`,
    // The test has no privileged ports and no public CA.
    publish: `publish --http-port ${httpPort} --https-port ${tlsPort}`,
    '--agree-to-terms': `--agree-to-terms --acme-directory ${pebble.directoryUrl} --acme-authority pebble`,
  })
  const write = (name: string, text: string): void => writeFileSync(join(cluster.directory, name), text)
  const issuer = await makeCertificate('Company CA', { ca: true })
  for (const [file, keyFile] of Object.entries({ 'blog.pem': 'blog.key', 'fullchain.pem': 'key.pem' })) {
    const { pem, keyPem } = await makeCertificate('blog', { issuer, names: ['blog.example.com'] })
    write(file, pem)
    write(keyFile, keyPem)
  }
  const document = {
    haechi: 1,
    vips: [{ name: 'main', address: vip, interface: 'lo' }],
    dns: { resolvers: [{ address: knot.address, port: knot.port }] },
    pools: [
      { name: 'shop', members: ports.map((port, at) => ({ name: `shop-${at + 1}`, address: '127.0.0.1', port })) },
    ],
    listeners: [{ name: 'shop', vip: 'main', port: 18_081, pool: 'shop', accessLog: {} }],
  }
  write('first.json', JSON.stringify(document))
  await guides.haechi('config apply -f first.json')
  await cluster.api('node1', 'PUT', '/certificates/pebble', { kind: 'authority', certificates: pebble.authorityPem })
  await untilServed()
  return { t, cluster, guides }
}

async function publishAndDiagnose({ t, guides }: Scene): Promise<void> {
  await guides.run('site publish shop.example.com')
  await guides.run('site publish blog.example.com')
  await guides.run('acme renew', { NAME: 'shop-example-com' })
  t.regex(await guides.run('route-test'), /^Listener: https[^]*sends it to pool shop-example-com/)
  const URL = `https://other.example.com:${tlsPort}/`
  t.regex(await guides.run('route-test', { URL }), /no: hosts[^]*404: no route matches/)
  const { headers } = await fetchOnce(`http://${vip}:${httpPort}/`)
  const ID = String(headers['x-haechi-reference'])
  t.regex(await until('the request is recorded', () => guides.run('explain ID', { ID })), /no-route/)
}

async function ban({ t, guides }: Scene): Promise<void> {
  await t.throwsAsync(guides.run('bans add', { '1h': 'long' }), { message: /duration/ })
  t.is(await guides.haechi('bans status'), 'No listener has bans.\n')
  t.regex(await guides.haechi('bans add 203.0.113.8 --listener shop'), /Turned on manual bans for shop \(/)
  t.regex(await guides.run('bans add'), /banned from shop for 1h[^]*does not cover http/)
  await guides.run('config undo')
  await until('bans are off', async () => (await guides.haechi('bans status')).startsWith('No listener'))
  t.regex(await guides.run('bans add', { '203.0.113.7': '127.0.0.1' }), /Turned on manual bans for shop, http/)
  await until('the client is refused', () =>
    fetchOnce(shopUrl).then(
      ({ status }) => status === 403,
      () => true,
    ),
  )
  await guides.run('bans lift', { ADDRESS: '127.0.0.1' })
  await untilServed()
}

async function changeAndRevert({ t, cluster, guides }: Scene): Promise<void> {
  const config = async (): Promise<ConfigView> => (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
  const { revision, document } = await config()
  await guides.haechi('config export haechi.yaml')
  t.regex(readFileSync(join(cluster.directory, 'haechi.yaml'), 'utf8'), /shop-2/)
  const values = { 40: String(revision), 41: String(revision + 1), FILE: 'haechi.yaml', '2m': '10s' }
  for (const revert of ['config undo 41', 'config rollback', 'config apply -f FILE']) {
    await guides.haechi('member weight shop/shop-1 5')
    t.notDeepEqual((await config()).document, document)
    await guides.run(revert, values)
    t.deepEqual((await config()).document, document, revert)
  }
  t.regex(await guides.run('server drain', { '10.0.0.22': '127.0.0.1' }), /shop/)
  await guides.run('server enable', { '10.0.0.22': '127.0.0.1' })
  await guides.run('vip hand-over')
  await cluster.until('node1', 'node2 holds the VIP', ({ vips }) => vips[0]?.holder === 'node2')
  await guides.haechi('vip hand-over --to node1')
}

async function regainAccess({ t, cluster, guides }: Scene): Promise<void> {
  const password = 'a forgotten pass phrase'
  await cluster.api('node1', 'PUT', '/users/admin', { role: 'administrator', password, mustChangePassword: false })
  const headers: Record<string, string> = { 'content-type': 'application/json' }
  const send = (method: string, path: string, body: object) =>
    fetchOnce(`http://${cluster.apiAddress('node1')}/api/v1/session${path}`, {
      method,
      headers,
      body: JSON.stringify(body),
      timeoutMs: 30_000,
    })
  const signIn = () => send('POST', '', { name: 'admin', password })
  const session = await signIn()
  headers['cookie'] = String(session.headers['set-cookie']).split(';')[0]!
  headers['x-csrf-token'] = (JSON.parse(session.body) as SessionInfo).csrfToken
  const { offer, secret } = JSON.parse((await send('POST', '/second-factor', { password })).body) as SecondFactorOffer
  await send('PUT', '/second-factor', { offer, code: new TOTP({ secret: Secret.fromBase32(secret) }).generate() })
  t.regex((await signIn()).body, /second-factor-required/)
  await guides.run('--dir /var/lib/haechi user reset-second-factor')
  t.is((await signIn()).status, 200)
  await guides.run('--dir /var/lib/haechi user passwd')
  t.is((await signIn()).status, 401)
}

async function loseNodes({ cluster, guides }: Scene): Promise<void> {
  await guides.haechi('backup cluster.backup')
  await cluster.kill('witness')
  await cluster.until('node2', 'node1 is the anchor node', ({ dynamicQuorum }) => dynamicQuorum?.anchor === 'node1')
  // The status shows the anchor before it is committed; a later entry commits it.
  await guides.haechi('node token')
  await cluster.kill('node1')
  await cluster.start('witness')
  guides.node = 'node2'
  await cluster.until(
    'node2',
    'it is blocked, with the witness back',
    ({ dynamicQuorum, nodes }) =>
      dynamicQuorum?.state === 'blocked' && nodes.some(({ id, reachable }) => id === 'witness' && reachable),
  )
  await guides.run('quorum override')
  await untilServed()

  await Promise.all([cluster.kill('witness'), cluster.kill('node2')])
  await cluster.start('node2')
  await cluster.until('node2', 'it has no quorum', ({ quorum, revision }) => !quorum && revision > 0)
  await guides.run('status')
  await guides.run('quorum serve-alone')
  await untilServed()

  await cluster.stop('node2')
  await guides.run('recover --inspect')
  await guides.run('recover --dir', { DIR: 'node2' })
  await cluster.start('node2')
  await untilServed()

  await cluster.kill('node2')
  guides.node = 'new'
  await guides.run('init', {
    '/var/lib/haechi': 'new',
    '10.0.0.11:7400': `${host}:7400`,
    '10.0.0.11:8443': `${host}:8443`,
  })
  // This runs the command in a process of its own.
  await cluster.start('new')
  for (const command of ['start', 'start --dir /var/lib/haechi']) guides.pending.delete(command)
  await cluster.until('new', 'it leads', ({ quorum }) => quorum)
  await guides.run('restore', { FILE: 'cluster.backup' })
  await untilServed()
}

async function joinNewNodes({ cluster, guides }: Scene): Promise<void> {
  for (const [name, role] of Object.entries({ node2: 'node', witness: 'witness' })) {
    const directory = `new-${name}`
    const [TOKEN = ''] = (await guides.run(`node token --role ${role}`)).split('\n')
    await guides.run(`node join TOKEN --dir /var/lib/haechi --name ${name}`, {
      TOKEN,
      '/var/lib/haechi': directory,
      '10.0.0.12:7400': `${host}:7401`,
      '10.0.0.12:8443': `${host}:8444`,
      '10.0.0.13:7400': `${host}:7402`,
    })
    await cluster.start(directory)
    await cluster.until('new', `${name} votes`, ({ nodes }) => nodes.some(({ id, voter }) => id === name && voter))
  }
}

testWith('pebble', 'knotd')('every command of the guides succeeds', async (t) => {
  t.timeout(400_000)
  const scene = await prepare(t)
  const { guides } = scene
  await publishAndDiagnose(scene)
  await ban(scene)
  await regainAccess(scene)
  await changeAndRevert(scene)
  const failures: string[] = []
  for (const command of guides.pending)
    if (!recoveryCommands.test(command)) await guides.run(command).catch((error: Error) => failures.push(error.message))
  t.deepEqual(failures, [])
  await loseNodes(scene)
  await joinNewNodes(scene)
  t.deepEqual([...guides.pending], [])
})
