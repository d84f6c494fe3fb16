/** designs/service-mesh.yaml against gateways that require a client certificate. */
import type { TLSSocket } from 'node:tls'
import test from 'ava'
import { TestAuthority } from '../../../node/proxy/testing/certificates.ts'
import { allUp, startExample } from '../example.ts'
import { certificateDirectory } from '../tls.ts'
import { startSecureServer } from './secure-server.ts'

test('gateways get mutual TLS, HTTP/2 and trace headers, and a 503 of the mesh is not retried', async (t) => {
  const authority = await TestAuthority.create('mesh')
  const gateway = await authority.issue('gateway', ['gateway.mesh.internal'])
  const edge = await authority.issue('edge', ['edge.mesh.internal'])
  const tls = { cert: gateway.chain, key: gateway.key, ca: authority.pem, requestCert: true }
  let failures = 0
  for (const address of ['127.32.73.11', '127.32.73.12'])
    await startSecureServer(t, address, tls, ({ url, httpVersion, headers, socket }, response) => {
      if (url === '/failing') {
        failures++
        response.statusCode = 503
      }
      const client = (socket as TLSSocket).getPeerCertificate().subjectaltname
      response.end(JSON.stringify({ httpVersion, client, headers }))
    })
  const directory = certificateDirectory(t, { 'mesh.ca.pem': authority.pem, 'edge.pem': edge.chain + edge.key })
  const example = await startExample(t, 'designs/service-mesh', {
    members: false,
    // A stalled machine must not fail a check.
    changes: { 'timeout: 1s': 'timeout: 30s' },
    arguments: ['--certificates', directory],
  })
  await allUp(example)

  const { text, seen } = await example.request()
  t.like(JSON.parse(text), { httpVersion: '2.0', client: 'DNS:edge.mesh.internal' })
  t.regex(String(seen?.headers['traceparent']), /^00-[0-9a-f]{32}-[0-9a-f]{16}-0[0-3]$/)
  t.truthy(seen?.headers['x-request-id'])
  const traceId = '4bf92f3577b34da6a3ce929d0e0e4736'
  const continued = await example.request({ headers: { traceparent: `00-${traceId}-00f067aa0ba902b7-01` } })
  t.is(String(continued.seen?.headers['traceparent']).split('-')[1], traceId)

  t.is((await example.request({ path: '/failing' })).status, 503)
  t.is(failures, 1)
})
