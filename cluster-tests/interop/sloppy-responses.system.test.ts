/** The same sloppy responses through Haechi and through HAProxy. */
import { once } from 'node:events'
import { createServer } from 'node:net'
import { proxyTo, startHaproxy, testOnTransports } from './haechi.ts'

const head = 'HTTP/1.1 200 OK\r\nConnection: close\r\n'
const body = 'Content-Length: 2\r\n\r\nok'
const responses = {
  'bare-lf': 'HTTP/1.0 200 OK\nContent-Type: text/plain\n\nok',
  'mixed-line-ends': 'HTTP/1.0 200 OK\r\nServer: cgi\r\nContent-Type: text/plain\n\nok',
  'length-twice': `${head}Content-Length: 2\r\n${body}`,
  folded: `${head}X-Policy: a;\r\n b\r\n${body}`,
  'padded-chunk': `${head}Transfer-Encoding: chunked\r\n\r\n2  \r\nok\r\n0\r\n\r\n`,
  'length-and-chunks': `${head}Content-Length: 9\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n`,
  'status-999': `HTTP/1.1 999 Denied\r\nConnection: close\r\n${body}`,
  'two-lengths': `${head}Content-Length: 3\r\n${body}`,
}

testOnTransports(['haproxy'], 'sloppy responses arrive as they do through HAProxy', async (t, transport) => {
  const member = createServer((socket) =>
    socket.on('error', () => {}).once('data', (data) => socket.end(responses[String(data).split(' ')[1].slice(1)])),
  )
  await once(member.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => member.close())
  const { port } = member.address()
  const [haechi, haproxy] = [await proxyTo(t, transport, [port]), await startHaproxy(t, port)]
  for (const name of Object.keys(responses)) {
    const [ours, theirs] = await Promise.all(
      [haechi, haproxy].map(async ({ url }) => {
        const response = await fetch(`${url}/${name}`)
        const text = await response.text()
        return {
          status: response.status,
          policy: response.headers.get('x-policy')?.replace(/ +/g, ' '),
          delivered: text === 'ok',
        }
      }),
    )
    t.deepEqual(ours, theirs, name)
    t.is(ours.delivered, name !== 'two-lengths', name)
  }
  await haechi.until('the log has the cause of the 502', () =>
    haechi.output().includes('invalid or conflicting Content-Length'),
  )
})
