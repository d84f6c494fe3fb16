/** The example's source and a CRL on a real cluster, with a local publisher. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { freePort } from '../../testing/ports.ts'
import { untilWith } from '../../testing/until.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { secureRequest } from './tls.ts'

const until = untilWith({ timeoutMs: 40_000, everyMs: 200, retriesErrors: true })
const example = parse(readFileSync(join(import.meta.dirname, '../../docs/examples', 'list-sources.yaml'), 'utf8'))
const [host, address] = ['127.13.91.1', '127.13.91.100']
const ranges = (network: string): string =>
  JSON.stringify({ prefixes: [{ ip_prefix: network, service: 'CLOUDFRONT_ORIGIN_FACING' }] })

test('list-sources: lists refresh without a revision, and survive a bad response, failovers and a rename', async (t) => {
  t.timeout(300_000)
  const staff = await TestAuthority.create('staff')
  const [front, ann, bob] = await Promise.all(
    ['front', 'ann', 'bob'].map((name) => staff.issue(name, [`${name}.test`])),
  )
  staff.revoke(bob.serial)
  const pki = await staff.issue('pki', ['localhost'])
  const bodies = { '/ranges': ranges('192.0.2.0/24'), '/crl': (await staff.material()).revocations }
  const publisher = createServer({ cert: pki.chain, key: pki.key }, (request, response) =>
    response.end(bodies[request.url!]),
  ).listen(0, '127.0.0.1')
  await once(publisher, 'listening')
  t.teardown(() => void publisher.close())
  const url = `https://localhost:${(publisher.address() as AddressInfo).port}`
  const cluster = new LoopbackCluster(host, ['node1', 'node2', 'witness'], { workers: 2 })
  t.teardown(() => cluster.destroy())
  await cluster.create()
  await cluster.until('node1', 'it has a configuration', ({ revision }) => revision > 0)
  const upload = async (name: string, content: object): Promise<void> => {
    const { status, body } = await cluster.api('node1', 'PUT', `/certificates/${name}`, content)
    if (status >= 300) throw new Error(JSON.stringify(body))
  }
  await upload('staff', { kind: 'authority', certificates: staff.pem })
  await upload('front', { kind: 'key-pair', certificate: front.chain, key: front.key })

  const port = await freePort()
  const sources = (name: string): object => ({
    haechi: 1,
    accessLists: [{ name }],
    listSources: [
      {
        ...example.listSources[0],
        accessList: name,
        urls: [`${url}/ranges`],
        serverAuthority: 'staff',
        refreshInterval: '1s',
      },
      { ...example.listSources[1], urls: [`${url}/crl`], refreshInterval: '1s' },
    ],
  })
  const site = (name: string): object => ({
    ...sources(name),
    vips: [{ name: 'main', address }],
    listeners: [
      {
        name: 'web',
        protocol: 'https',
        vip: 'main',
        port,
        tls: { certificates: ['front'], clientAuth: { mode: 'required', authority: 'staff' } },
        access: { denyLists: [name] },
        routes: [{ name: 'all', respond: { status: 200 } }],
      },
    ],
  })
  const statusFor = ({ chain, key }: typeof ann): Promise<number> =>
    secureRequest({ host: address, port, ca: staff.pem, servername: 'front.test', cert: chain, key }).then(
      ({ status }) => status,
      () => 0,
    )
  const get = async (path: string): Promise<string> => JSON.stringify((await cluster.api('node1', 'GET', path)).body)

  const apply = async (document: object): Promise<void> => {
    const { revision } = JSON.parse(await get('/config'))
    const { status, body } = await cluster.api('node1', 'PUT', '/config', document, { 'if-match': `"${revision}"` })
    if (status !== 200) throw new Error(JSON.stringify(body))
  }

  await t.throwsAsync(apply(site('cdn')), { message: /empty until its first download/ })
  await apply(sources('cdn'))
  await until('the lists can be used', () => apply(site('cdn')).then(() => true))
  await until('a valid client is served', async () => (await statusFor(ann)) === 200)
  t.is(await statusFor(bob), 0)

  t.is(await get('/downloaded-lists'), '[{"name":"cdn","downloaded":1}]')
  t.regex((await cluster.haechi('node1', 'access-list', 'list')).output, /^cdn +1 +- +web +1$/m)

  const stored = await get('/config')
  bodies['/ranges'] = ranges('127.0.0.0/8')
  await until('the new addresses are denied', async () => (await statusFor(ann)) === 403)
  const tested = await cluster.api('node1', 'POST', '/route-test', {
    listener: 'web',
    host: 'front.test',
    source: '127.0.0.1',
  })
  t.like(tested.body, { filters: [{ name: 'access', refuses: true }] })
  t.is(await get('/config'), stored)

  bodies['/ranges'] = bodies['/crl'] = '<html>Maintenance</html>'
  await until('the failure is reported', async () => /line 1 is not an address|not JSON/.test(await get('/expiry')))
  await upload('staff', { kind: 'authority', certificates: staff.pem })
  t.regex(await get('/expiry'), /revocation-list/)
  t.is(await statusFor(bob), 0)
  for (const node of ['node1', 'node2']) {
    await cluster.kill(node)
    await until('the other node uses the copies', async () => (await statusFor(ann)) === 403)
    t.is(await statusFor(bob), 0)
    bodies['/ranges'] = ranges('192.0.2.0/24')
    await until('the other node refreshes', async () => (await statusFor(ann)) === 200)
    bodies['/ranges'] = ranges('127.0.0.0/8')
    await until('it refreshes again', async () => (await statusFor(ann)) === 403)
    bodies['/ranges'] = ''
    await cluster.start(node)
    await cluster.until(node, 'it is back', ({ revision }) => revision > 0)
  }

  await until('the list is renamed', () => apply(site('edge')).then(() => true))
  t.is(await statusFor(ann), 403)
  await apply({ ...site('edge'), listSources: undefined })
  await until('the addresses go with their source', async () => (await statusFor(ann)) === 200)
})
