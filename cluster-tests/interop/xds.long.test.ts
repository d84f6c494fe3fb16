/** Pools over xDS with Python's `grpcio`, and what an operator sees on a real cluster. */
import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import test from 'ava'
import { openStream } from '../../node/features/xds/testing/stream.ts'
import { accepts, testWith } from './programs.ts'
import { apply, checkClient, nodesAre, startSite, until } from './xds.ts'

const python = process.env['HAECHI_GRPC_PYTHON'] ?? 'HAECHI_GRPC_PYTHON'
const args = [
  '-c',
  `
import grpc, itertools, time
call = grpc.insecure_channel('xds:///orders').unary_unary('/shop.Orders/Get')
for count in itertools.count():
    try:
        pause = int(call(b'%d' % (time.time() * 1000), metadata=[('x-canary', 'always')] if count < 20 else []))
    except grpc.RpcError as error:
        pause = 100
        print('FAILED', error.details(), flush=True)
    time.sleep(pause / 1000)
`,
]

testWith(python)('Python’s client uses TLS, follows a split and a drain, and survives its xDS node', async (t) => {
  const site = await startSite(t)
  const client = await site.startClient(python, args, '--host', '127.0.0.12', '--client-ca-file', site.caFile)
  await client.until('a call arrives', () => site.calls.length > 0)
  await client.stop()
  await nodesAre(site.cluster, 'node1', (nodes) => nodes.every(({ clientCount }) => clientCount === 0))
  site.calls.length = 0
  await checkClient(t, site, python, args, 2)
})

test.serial('NACKs, failed checks, a changed secret, a taken port and a lost quorum', async (t) => {
  const { cluster, document } = await startSite(t)
  const bootstrap = async (more: object) =>
    (await cluster.api('node1', 'POST', '/xds/bootstrap', { pool: 'orders', ...more })).body
  for (const field of ['pool', 'credential', 'server'])
    t.like(await bootstrap({ [field]: 'unknown' }), { problems: [{ field: `/${field}` }] })
  const token = (await bootstrap({ plaintext: true })).node.metadata['haechi.token']
  const stream = openStream(t, '127.0.0.12:18000', token)
  stream.request('endpoints', ['orders'])
  stream.request('endpoints', ['orders'], {
    responseNonce: (await stream.next()).nonce,
    errorDetail: { message: 'not\nvalid' },
  })
  await once(connect(18_001, '127.0.0.12').end('plain text at the TLS port').resume(), 'close')
  await nodesAre(cluster, 'node1', (nodes) => nodes[1].rejectingCount === 1)
  t.regex(
    (await cluster.haechi('node1', 'xds', 'status')).output,
    /node2 +test .* apps +rejected +endpoints: not valid/,
  )

  const metrics = await new Promise<IncomingMessage>((resolve) =>
    get({ socketPath: join(cluster.directory, 'node2/api.sock'), path: '/metrics', agent: false }, resolve),
  )
  t.regex(await text(metrics), /^haechi_xds_nacks_total\S* 1$/m)

  const member = createServer((socket) => socket.destroy())
    .listen(0, '127.0.0.1')
    .unref()
  await once(member, 'listening')
  document.pools[0].members = [{ name: 'only', address: '127.0.0.1', port: member.address().port }]
  await apply(cluster, 'node1', document)
  t.notRegex(JSON.stringify(await stream.next()), /UNHEALTHY/)
  member.close()
  t.regex(JSON.stringify(await stream.next()), /UNHEALTHY/)

  document.xds.credentials[0].secret += '-changed'
  await apply(cluster, 'node1', document)
  t.is((await stream.ended).details, 'the credential was withdrawn')

  const other = createServer().listen(18_002, '127.0.0.11').unref()
  document.xds.plaintextPort = 18_002
  await apply(cluster, 'node1', document)
  await nodesAre(cluster, 'node1', ([{ state, error }]) => state === 'failed' && error.includes('EADDRINUSE'))
  other.close()
  await nodesAre(cluster, 'node1', ([{ state }]) => state === 'serving')

  await Promise.all([cluster.kill('node2'), cluster.kill('witness')])
  await until('the port is closed', async () => !(await accepts(18_002, '127.0.0.11')))
  await cluster.start('witness')
  await until('the port is open', () => accepts(18_002, '127.0.0.11'))
  await apply(cluster, 'node1', { ...document, xds: undefined })
  await until('the server is off', async () => !(await accepts(18_002, '127.0.0.11')))
  t.false(cluster.wholeLog.includes(token))
})
