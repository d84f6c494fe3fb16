/** `--problems` of every list, on a real node where one object of each kind has a problem and another has none. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import test from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { freePort } from '../../testing/ports.ts'
import { waitFor } from '../lab/wait.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const patience = { timeoutMs: 90_000, everyMs: 500 }

test('bug: --problems lists the objects with a problem, and no others, in every list', async (t) => {
  const server = createServer((_request, response) => response.end())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close().closeAllConnections())
  const { port } = server.address() as AddressInfo
  const cluster = new LoopbackCluster('127.28.61.1', ['node1'])
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const put = (path: string, body: object) =>
    waitFor(
      `PUT ${path}`,
      async () => {
        const { revision } = (await cluster.api('node1', 'GET', '/config')).body as ConfigView
        const headers = path === '/config' ? { 'if-match': `"${revision}"` } : {}
        const response = await cluster.api('node1', 'PUT', path, body, headers)
        return response.status < 300 || JSON.stringify(response.body)
      },
      patience,
    )

  for (const [name, days] of [['fine-cert', 300] as const, ['bad-cert', 1] as const]) {
    const { pem, keyPem } = await makeCertificate(name, { names: [`${name}.test`], fromDays: -60, days })
    await put(`/certificates/${name}`, { kind: 'key-pair', certificate: pem, key: keyPem })
  }
  const closedPort = await freePort()
  const address = '127.0.0.1'
  const route = (name: string, pool: string) => ({ name, hosts: [`${name}.test`], pool })
  await put('/config', {
    pools: [
      { name: 'fine-pool', members: [{ name: 'a', address, port }] },
      { name: 'bad-pool', members: [{ name: 'a', address: '127.28.61.9', port: closedPort }] },
      { name: 'shared', members: [{ name: 'a', address, port }] },
    ],
    listeners: [
      {
        name: 'web',
        address,
        port: await freePort(),
        routes: [route('fine-site', 'fine-pool'), route('bad-site', 'bad-pool')],
      },
      { name: 'bad-listener', address, port, protocol: 'tcp', pool: 'bad-pool' },
      {
        name: 'fine-listener',
        address,
        port: await freePort(),
        routes: [
          { name: 'deny', hosts: ['guarded.test'], paths: ['/admin'], respond: { status: 403 } },
          route('guarded', 'shared'),
        ],
        pool: 'shared',
      },
    ],
    acme: {
      accounts: [{ name: 'ca', directory: `https://${address}:${closedPort}/dir`, agreeToTerms: true }],
      certificates: [{ name: 'bad-order', account: 'ca', hosts: ['order.test'] }],
    },
  })

  const lists: [command: string, listed: RegExp, absent: RegExp][] = [
    ['site list', /^http:\/\/bad-site\.test.* bad-pool: no member is up$/m, /fine-site/],
    ['site exposure', /^\(IP address, other names\) +fine-listener /m, /^fine-site/m],
    ['pool list', /^bad-pool /m, /fine-pool/],
    ['listener list', /^bad-listener /m, /fine-listener/],
    ['server list', /^127\.28\.61\.9 /m, /^127\.0\.0\.1 /m],
    ['status', /^bad-pool\b/m, /^fine-pool\b/m],
    ['certificate list', /^bad-cert /m, /fine-cert/],
    ['expiry list', /^acme +ca +failing /m, /fine-cert/],
    ['acme status', /^bad-order /m, /fine-cert/],
  ]
  for (const [command, listed, absent] of lists) {
    await waitFor(
      `${command} --problems to list only its problem`,
      async () => {
        const { output } = await cluster.haechi('node1', ...command.split(' '), '--problems')
        return (listed.test(output) && !absent.test(output)) || output
      },
      patience,
    )
    t.pass(command)
  }
  t.regex((await cluster.haechi('node1', 'site', 'list')).output, /^http:\/\/fine-site\.test.* active +- +-$/m)
})
