/** The gRPC and HTTP/2 health checks against `@grpc/grpc-js` and nginx. */
import { readFileSync } from 'node:fs'
import { ServerCredentials } from '@grpc/grpc-js'
import test from 'ava'
import { probeOnce, selfSigned } from './checks.ts'
import { startGrpcHealth } from './grpc-health.ts'
import { startNginx } from './nginx.ts'
import { testWith } from './programs.ts'
import { freePort } from '../../testing/ports.ts'

test('grpc-js: only SERVING passes, and a failure names its status', async (t) => {
  const long = 's'.repeat(256)
  const statuses = { '': 'SERVING', [long]: 'SERVING', stopped: 'NOT_SERVING', starting: 'UNKNOWN' }
  const port = await startGrpcHealth(t, { statuses })
  const probe = (service?: string): Promise<string> => probeOnce(port, { type: 'grpc', ...(service && { service }) })
  t.regex(await probe(), /^up: serving status SERVING in \d+ ms$/)
  t.regex(await probe(long), /^up/)
  t.regex(await probe('stopped'), /^down: serving status NOT_SERVING in/)
  t.regex(await probe('starting'), /^down: serving status UNKNOWN in/)
  t.is(await probe('other'), 'down: gRPC status NOT_FOUND: "unknown service"')
  t.regex(await probeOnce(await startGrpcHealth(t, {}), { type: 'grpc' }), /^down: gRPC status UNIMPLEMENTED/)
})

test('grpc-js: the call has the authority, metadata and deadline of the check', async (t) => {
  const seen: unknown[] = []
  const port = await startGrpcHealth(t, {
    statuses: { '': 'SERVING' },
    onCall: (call) =>
      seen.push(call.getHost(), call.metadata.get('x-token'), Number(call.getDeadline()) <= Date.now() + 60_000),
  })
  await probeOnce(port, { type: 'grpc', host: 'orders.example.com', headers: [{ name: 'X-Token', value: 'abc' }] })
  t.deepEqual(seen, ['orders.example.com', ['abc'], true])
})

test('grpc-js: the default check passes, and an HTTP/1.1 check does not', async (t) => {
  const port = await startGrpcHealth(t, {})
  t.regex(await probeOnce(port, {}), /^up: connected/)
  t.regex(await probeOnce(port, { type: 'http' }), /^down/)
})

testWith('openssl')('grpc-js: TLS with verification', async (t) => {
  const { key, pem } = selfSigned(t)
  const credentials = ServerCredentials.createSsl(null, [
    { private_key: readFileSync(key), cert_chain: Buffer.from(pem) },
  ])
  const port = await startGrpcHealth(t, { statuses: { '': 'SERVING' }, credentials })
  const check = { type: 'grpc', tls: true, verify: true }
  t.regex(await probeOnce(port, { ...check, host: 'db.example.com' }, pem), /^up/)
  t.is(
    await probeOnce(port, { ...check, sni: 'other.example.com' }, pem),
    'down: TLS: the certificate is for another name',
  )
  t.regex(await probeOnce(port, { type: 'grpc' }), /^down/)
  t.regex(await probeOnce(port, { type: 'tls' }), /^up/)
})

testWith('nginx', 'openssl')('nginx: prior knowledge, ALPN, and gRPC through grpc_pass', async (t) => {
  const { certificate, key } = selfSigned(t)
  const [cleartext, both, http1] = [await freePort(), await freePort(), await freePort()]
  const grpc = await startGrpcHealth(t, { statuses: { '': 'SERVING' } })
  const { port } = await startNginx(
    t,
    `listen 127.0.0.1:${cleartext} http2; listen 127.0.0.1:${both} ssl http2; listen 127.0.0.1:${http1} ssl;
    ssl_certificate ${certificate}; ssl_certificate_key ${key};
    location / { return 200 "$server_protocol $scheme $request_method $host $http_x_probe"; }
    location /busy { return 503; }
    location /grpc.health { grpc_pass 127.0.0.1:${grpc}; }`,
  )
  const http2 = { type: 'http', protocol: 'http2' }
  const request = { method: 'POST', host: 'www.example.com', headers: [{ name: 'X-Probe', value: 'yes' }] }
  const expectBodyPattern = '^HTTP/2.0 http POST www.example.com yes$'
  t.regex(await probeOnce(cleartext, { ...http2, ...request, expectBodyPattern }), /^up: 200/)
  t.regex(await probeOnce(cleartext, { ...http2, method: 'HEAD' }), /^up: 200/)
  t.regex(await probeOnce(cleartext, { ...http2, path: '/busy' }), /^down: 503/)
  t.regex(await probeOnce(cleartext, {}), /^up: connected/)
  t.regex(await probeOnce(cleartext, { type: 'grpc' }), /^up: serving status SERVING/)
  t.regex(await probeOnce(port, http2), /^down: not HTTP\/2: "HTTP\/1.1 400/)
  const https = (protocol: string, expectBody: string): object => ({ type: 'https', protocol, expectBody })
  t.regex(await probeOnce(both, https('http2', 'HTTP/2.0 https')), /^up/)
  t.regex(await probeOnce(both, https('auto', 'HTTP/2.0')), /^up/)
  t.regex(await probeOnce(both, https('http1', 'HTTP/1.1')), /^up/)
  t.regex(await probeOnce(http1, https('auto', 'HTTP/1.1')), /^up/)
  t.regex(await probeOnce(http1, https('http2', 'HTTP')), /^down: .*(no application protocol|not HTTP\/2)/)
})
