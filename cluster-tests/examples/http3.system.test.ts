/** docs/examples/http3.yaml: a listener that advertises and serves HTTP/3. */
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { requestOverHttp3 } from '../interop/http3/gtlsclient.ts'
import { http3Needs } from '../interop/http3/site.ts'
import { testWith } from '../interop/programs.ts'
import { allUp, startExample, until, type Seen } from './example.ts'
import { certificateDirectory, secureExchange } from './tls.ts'

testWith('gtlsclient', ...http3Needs)('responses over TCP advertise HTTP/3, and the UDP port serves it', async (t) => {
  const [host, port, serverName] = ['127.83.1.1', 8443, 'www.example.com']
  const authority = await TestAuthority.create('root')
  const www = await authority.issue('www', [serverName])
  const directory = certificateDirectory(t, { 'www.pem': www.chain + www.key })
  const example = await startExample(t, 'http3', { arguments: ['--certificates', directory] })
  await allUp(example)

  const overTcp = await secureExchange(
    { host, port, ca: authority.pem, servername: serverName },
    `GET / HTTP/1.1\r\nHost: ${serverName}\r\n\r\n`,
  )
  t.regex(overTcp.text, /^alt-svc: h3=":8443"/im)

  const { status, body } = await requestOverHttp3(host, port, '/index.html', { serverName })
  t.is(status, 200)
  t.like(JSON.parse(body.toString()) as Seen, { member: 'web1', target: '/index.html' })
  await until('the request is logged', () => /"GET \/index.html HTTP\/3(\.0)?" 200 /.test(example.log()))
})
