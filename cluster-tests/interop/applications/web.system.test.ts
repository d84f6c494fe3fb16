/** The HTTP, gRPC and TCP templates. The Kubernetes API and Exchange are mocks that serve the documented health check path. */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { Client, credentials } from '@grpc/grpc-js'
import test from 'ava'
import { freePort } from '../../../testing/ports.ts'
import { selfSigned } from '../checks.ts'
import { startGrpcHealth } from '../grpc-health.ts'
import { startNginx } from '../nginx.ts'
import { testWith } from '../programs.ts'
import { assertFailover, curl, front, hosts, serve } from './service.ts'

for (const id of ['web', 'tcp'] as const) {
  testWith('nginx', 'curl')(`${id}: curl gets a page before and after an nginx fails`, async (t) => {
    const port = await freePort()
    const servers = await Promise.all(
      hosts.map((host, at) => startNginx(t, `return 200 ${at},$http_x_forwarded_proto;`, { host, port })),
    )
    const service = await serve(
      t,
      id,
      hosts.map((address) => ({ address, port })),
    )
    await assertFailover(t, service, servers, async () => {
      const [index, scheme] = (await curl([`http://${front}:${service.port}/`])).split(',')
      t.is(scheme, id === 'web' ? 'http' : '')
      return Number(index)
    })
  })
}

for (const [id, path] of [
  ['kubernetes', '/readyz'],
  ['exchange', '/owa/healthcheck.htm'],
] as const) {
  testWith('openssl', 'curl')(`${id} (mock): TLS passes through to a server that is ready at ${path}`, async (t) => {
    const port = await freePort()
    const { key, certificate, pem } = selfSigned(t)
    const servers = await Promise.all(
      hosts.map(async (address, at) => {
        let status = 200
        const server = createServer({ key: readFileSync(key), cert: pem }, ({ url }, response) =>
          response.writeHead(url === path ? status : 403).end(String(at)),
        )
        t.teardown(() => void server.close())
        await once(server.listen(port, address), 'listening')
        return { address, port, stop: async () => void (status = 500) }
      }),
    )
    const service = await serve(t, id, servers)
    const args = ['--cacert', certificate, '--connect-to', `::${front}:${service.port}`, 'https://db.example.com/']
    await assertFailover(t, service, servers, async () => Number.parseInt(await curl(args)))
  })
}

test.serial('grpc: calls on one channel succeed before and after a server fails', async (t) => {
  const port = await freePort()
  // The status of the service `which` tells the servers apart.
  const servers = await Promise.all(
    hosts.map(async (address, at) => {
      const statuses = { '': 'SERVING', which: at === 0 ? 'SERVING' : 'NOT_SERVING' }
      await startGrpcHealth(t, { address: `${address}:${port}`, statuses })
      return { address, port, stop: async () => void (statuses[''] = 'NOT_SERVING') }
    }),
  )
  const service = await serve(t, 'grpc', servers)
  const client = new Client(`${front}:${service.port}`, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 })
  t.teardown(() => client.close())
  const same = (bytes: Buffer): Buffer => bytes
  const call = (): Promise<number> =>
    new Promise((resolve, reject) => {
      client.makeUnaryRequest('/grpc.health.v1.Health/Check', same, same, Buffer.from('\n\x05which'), (error, bytes) =>
        error ? reject(error) : resolve(bytes![1]! - 1),
      )
    })
  await assertFailover(t, service, servers, call)
  t.is((await service.request()).status, 415, 'the test request of the setup reaches the server')
})
