/** designs/cdn-origin.yaml: a request needs the CDN's address, its client certificate and the secret header. */
import test from 'ava'
import { TestAuthority } from '../../../node/traffic/proxy/testing/certificates.ts'
import { startExample, type Seen } from '../example.ts'
import { certificateDirectory, secureRequest } from '../tls.ts'

test('only the CDN reaches the members, which get the client address and not the secret', async (t) => {
  const authority = await TestAuthority.create('cdn')
  const origin = await authority.issue('origin', ['origin.example.com'])
  const edge = await authority.issue('edge', ['edge.cdn.example'])
  const directory = certificateDirectory(t, { 'origin.pem': origin.chain + origin.key, 'cdn.ca.pem': authority.pem })
  await startExample(t, 'designs/cdn-origin', { arguments: ['--certificates', directory] })
  const anonymous = {
    host: '127.32.71.1',
    port: 8443,
    ca: authority.pem,
    servername: 'origin.example.com',
    localAddress: '127.32.71.130',
    headers: {
      'X-Origin-Secret': 'replace-with-a-random-value',
      'X-Forwarded-For': '203.0.113.7',
      'True-Client-IP': '203.0.113.7',
    },
  }
  const cdn = { ...anonymous, cert: edge.chain, key: edge.key }

  const response = await secureRequest(cdn)
  t.is(response.status, 200)
  const { headers } = JSON.parse(response.text) as Seen
  t.is(headers['x-forwarded-for'], '203.0.113.7, 127.32.71.130')
  t.is(headers['true-client-ip'], '203.0.113.7')
  t.false('x-origin-secret' in headers)

  await t.throwsAsync(secureRequest({ ...cdn, localAddress: '127.32.71.99' }))
  await t.throwsAsync(secureRequest(anonymous))
  t.is((await secureRequest({ ...cdn, headers: { 'X-Origin-Secret': 'wrong' } })).status, 403)
})
