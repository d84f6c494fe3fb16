/**
 * The templates of the console's setup, run by `haechi run`. PostgreSQL, Redis, gRPC, DNS and the web server are real.
 * Patroni's REST API, the Kubernetes API and Exchange are stand-ins that serve the documented health check path.
 */
import { execFile } from 'node:child_process'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import { createServer as createTlsServer, get } from 'node:https'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { Client, credentials } from '@grpc/grpc-js'
import test, { type ExecutionContext } from 'ava'
import { addServers, listenOn } from '../../webui/src/setup/service.ts'
import type { TemplateId } from '../../webui/src/setup/templates.ts'
import { startText, until, type Example } from '../examples/example.ts'
import { selfSigned, untilHealth } from './checks.ts'
import { startDnsmasq } from './dnsmasq.ts'
import { startGrpcHealth } from './grpc-health.ts'
import { holdSession, postgresPrograms, sql, startPostgres } from './postgresql.ts'
import { accepts, scratchDirectory, startProgram, testWith } from './programs.ts'
import { freePort } from '../../testing/ports.ts'
import { startNginx } from './nginx.ts'

const [front, first, second] = ['127.27.1.1', '127.27.1.11', '127.27.1.12']
const run = promisify(execFile)

/**
 * Serves the template at `front`, with the members `s-1` and `s-2`. Only the check interval differs from the template.
 */
function serve(t: ExecutionContext, template: TemplateId, port: number): Promise<Example> {
  const service = { name: 's', vip: '', template }
  const servers = [first, second].map((address) => ({ address, port }))
  const document = listenOn(
    service,
    port,
  )(addServers(service, servers)({ haechi: 1, vips: [], pools: [], listeners: [] }))
  const changed = {
    ...document,
    pools: document.pools.map((pool) => ({ ...pool, healthCheck: { ...pool.healthCheck, interval: '100ms' } })),
    listeners: document.listeners.map((listener) => ({ ...listener, address: front })),
  }
  return startText(t, template, JSON.stringify(changed), { members: false })
}

const onlyFirstIsUp = (haechi: Example): Promise<void> => untilHealth(haechi, { 's/s-1': 'up', 's/s-2': 'down' })
const onlySecondIsUp = (haechi: Example): Promise<void> => untilHealth(haechi, { 's/s-1': 'down', 's/s-2': 'up' })

async function listen(t: ExecutionContext, server: Server, address: string, port: number): Promise<void> {
  t.teardown(() => void server.close())
  await once(server.listen(port, address), 'listening')
}

testWith('nginx')('web application: requests go to the nginx that passes the check', async (t) => {
  const port = await freePort()
  const http = `server { listen ${second}:${port}; return 500; }`
  await startNginx(t, 'return 200 $http_x_forwarded_proto;', { host: first, port, http })
  const haechi = await serve(t, 'web', port)
  await onlyFirstIsUp(haechi)
  t.like([await haechi.request(), await haechi.request()], [{ text: 'http' }, { text: 'http' }])
})

for (const [template, path] of [
  ['kubernetes', '/readyz'],
  ['exchange', '/owa/healthcheck.htm'],
] as const) {
  testWith('openssl')(`${template}: TLS passes through to the server that is ready at ${path}`, async (t) => {
    const port = await freePort()
    const { key, pem } = selfSigned(t)
    for (const address of [first, second]) {
      const server = createTlsServer({ key: readFileSync(key), cert: pem }, ({ url }, response) =>
        response.writeHead(url !== path ? 403 : address === first ? 200 : 500).end(address),
      )
      await listen(t, server, address, port)
    }
    await onlyFirstIsUp(await serve(t, template, port))
    const [response] = await once(
      get({ host: front, port, ca: pem, servername: 'db.example.com', agent: false }),
      'response',
    )
    t.is(await text(response), first)
  })
}

testWith(...postgresPrograms)('Patroni: psql follows the primary, and its old session is closed', async (t) => {
  const port = await freePort()
  await startPostgres(t, { address: second, port }, await startPostgres(t, { address: first, port }))
  let leader = first
  for (const address of [first, second]) {
    const api = createServer(({ url }, response) =>
      response.writeHead(url === '/primary' && address === leader ? 200 : 503).end(),
    )
    await listen(t, api, address, 8008)
  }
  const haechi = await serve(t, 'patroni', port)
  const ask = (): Promise<string> => sql({ address: front, port }, 'SELECT inet_server_addr(), pg_is_in_recovery()')
  await onlyFirstIsUp(haechi)
  t.is(await ask(), `${first}|f`)
  const session = await holdSession(t, { address: front, port })
  await sql({ address: second, port }, 'SELECT pg_promote()')
  leader = second
  await onlySecondIsUp(haechi)
  t.is(await ask(), `${second}|f`)
  await until('the old session is closed', () => session.process.exitCode !== null)
})

testWith('redis-server', 'redis-cli')('Redis: writes follow a promotion', async (t) => {
  const port = await freePort()
  const redis = async (host: string, ...command: string[]): Promise<string> =>
    (await run('redis-cli', ['-h', host, '-p', String(port), ...command])).stdout.trim()
  for (const address of [first, second]) {
    const args = ['--bind', address, '--port', String(port), '--dir', scratchDirectory(t), '--save', '']
    const server = startProgram(t, 'redis-server', args)
    t.teardown(() => server.stop('SIGKILL'))
    await server.until('Redis listens', () => accepts(port, address))
  }
  await redis(second, 'REPLICAOF', first, String(port))
  const haechi = await serve(t, 'redis', port)
  await onlyFirstIsUp(haechi)
  await redis(front, 'SET', 'key', 'before')
  t.is(await redis(first, 'GET', 'key'), 'before')
  await redis(second, 'REPLICAOF', 'NO', 'ONE')
  await redis(first, 'REPLICAOF', second, String(port))
  await onlySecondIsUp(haechi)
  await redis(front, 'SET', 'key', 'after')
  t.is(await redis(second, 'GET', 'key'), 'after')
})

test.serial('gRPC: calls go to the server that is serving', async (t) => {
  const port = await freePort()
  await startGrpcHealth(t, { address: `${first}:${port}`, statuses: { '': 'SERVING' } })
  await startGrpcHealth(t, { address: `${second}:${port}`, statuses: { '': 'NOT_SERVING' } })
  const haechi = await serve(t, 'grpc', port)
  await onlyFirstIsUp(haechi)
  const client = new Client(`${front}:${port}`, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 })
  t.teardown(() => client.close())
  const same = (bytes: Buffer): Buffer => bytes
  const response = await new Promise((resolve) => {
    client.makeUnaryRequest('/grpc.health.v1.Health/Check', same, same, Buffer.alloc(0), (error, bytes) =>
      resolve(error ?? bytes),
    )
  })
  t.deepEqual(response, Buffer.from([8, 1]), 'status: SERVING')
  t.is((await haechi.request()).status, 415, 'the test request of the setup reaches the server')
})

testWith('dnsmasq')('DNS: queries work over UDP and TCP, and a stopped server is marked down', async (t) => {
  const port = await freePort()
  const stopped = await startDnsmasq(t, { 'a.internal': ['192.0.2.1'] }, { address: first, port })
  await startDnsmasq(t, { 'a.internal': ['192.0.2.2'] }, { address: second, port })
  const haechi = await serve(t, 'dns', port)
  await untilHealth(haechi, { 's/s-1': 'up', 's/s-2': 'up' })
  await stopped.stop()
  await onlySecondIsUp(haechi)
  const resolver = new Resolver()
  resolver.setServers([`${front}:${port}`])
  t.deepEqual(await resolver.resolve4('a.internal'), ['192.0.2.2'])

  const query = Buffer.from('\0\x07\0\0\0\x01\0\0\0\0\0\0\x01a\x08internal\0\0\x01\0\x01', 'latin1')
  const socket = connect(port, front)
  t.teardown(() => void socket.destroy())
  socket.write(Buffer.concat([Buffer.from([0, query.length]), query]))
  let response = Buffer.alloc(0)
  socket.on('data', (data: Buffer) => (response = Buffer.concat([response, data])))
  await until('the response is complete', () => response.length > 2 && response.length === response.readUInt16BE() + 2)
  t.deepEqual([...response.subarray(-4)], [192, 0, 2, 2])
})
