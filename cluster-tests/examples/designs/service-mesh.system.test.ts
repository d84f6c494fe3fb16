/** designs/service-mesh.yaml against Consul with its sidecar, and servers with generated SVIDs. */
import type { TLSSocket } from 'node:tls'
import { TestAuthority } from '../../../node/traffic/proxy/testing/certificates.ts'
import { startMesh } from '../../interop/consul-mesh.ts'
import { consulProgram } from '../../interop/consul.ts'
import { testWith } from '../../interop/programs.ts'
import { allUp, startExample, until } from '../example.ts'
import { certificateDirectory } from '../tls.ts'
import { startSecureServer } from './secure-server.ts'

const test = testWith(consulProgram)

test('both meshes get mutual TLS, traces continue, and a 503 of the mesh is not retried', async (t) => {
  const mesh = await startMesh(t, '127.32.73.5')
  await mesh.startService('web', '127.32.73.21')
  await mesh.setIntention('web', 'allow')
  const authority = await TestAuthority.create('mesh')
  const orders = await authority.issue('orders', ['spiffe://example.org/ns/shop/sa/orders'])
  const edge = await authority.issue('edge', ['spiffe://example.org/edge'])
  const tls = { cert: orders.chain, key: orders.key, ca: authority.pem, requestCert: true }
  let failures = 0
  for (const address of ['127.32.73.11', '127.32.73.12'])
    await startSecureServer(t, address, tls, ({ url, httpVersion, headers, socket }, response) => {
      if (url === '/orders/failing') {
        failures++
        response.statusCode = 503
      }
      const client = (socket as TLSSocket).getPeerCertificate().subjectaltname
      response.end(JSON.stringify({ httpVersion, client, headers }))
    })
  const directory = certificateDirectory(t, {
    'svid_bundle.pem': authority.pem,
    'svid.pem': edge.chain,
    'svid_key.pem': edge.key,
  })
  const example = await startExample(t, 'designs/service-mesh', {
    members: false,
    // A stalled machine must not fail a check.
    changes: { '/health,': '/health, timeout: 30s,', '/ready,': '/ready, timeout: 30s,' },
    arguments: ['--svid', directory],
  })
  await allUp(example)
  await until('the sidecar is up', () => example.log().includes('member web/mesh@127.32.73.21:9443 is up'))
  t.is((await example.request()).text, '127.32.73.21:9001')

  const { text, seen } = await example.request({ path: '/orders' })
  t.like(JSON.parse(text), { httpVersion: '2.0', client: 'URI:spiffe://example.org/edge' })
  t.regex(String(seen?.headers['traceparent']), /^00-[0-9a-f]{32}-[0-9a-f]{16}-0[0-3]$/)
  t.truthy(seen?.headers['x-request-id'])
  const traceId = '4bf92f3577b34da6a3ce929d0e0e4736'
  const continued = await example.request({
    path: '/orders',
    headers: { traceparent: `00-${traceId}-00f067aa0ba902b7-01` },
  })
  t.is(String(continued.seen?.headers['traceparent']).split('-')[1], traceId)

  t.is((await example.request({ path: '/orders/failing' })).status, 503)
  t.is(failures, 1)
})
