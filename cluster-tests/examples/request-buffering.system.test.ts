/** A chunked body gets a length, except on the route that turns buffering off. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import test from 'ava'
import { startExample } from './example.ts'

test('request-buffering: a length, a limit, an exempt route, metrics', async (t) => {
  const member = createServer((request, response) =>
    request.resume().on('end', () => response.end(request.headers['content-length'] ?? 'none')),
  )
  await once(member.listen(9000, '127.12.166.11'), 'listening')
  t.teardown(() => void member.close())
  await startExample(t, 'request-buffering', { members: false, arguments: ['--metrics', '127.12.166.1:9100'] })
  const post = (path: string, bytes: number): Promise<Response> => {
    const request = { method: 'POST', body: new Blob(['x'.repeat(bytes)]).stream(), duplex: 'half' } as const
    return fetch(`http://127.12.166.1:8080${path}`, request)
  }
  t.is(await (await post('/', 2048)).text(), '2048')
  t.is(await (await post('/', 4096)).text(), '4096')
  t.is(await (await post('/uploads', 4097)).text(), 'none')
  t.is((await post('/', 4097)).status, 413)
  const metrics = await (await fetch('http://127.12.166.1:9100/metrics')).text()
  for (const result of ['buffered', 'spooled', 'oversized'])
    t.true(metrics.includes(`haechi_request_buffering_total{result="${result}"} 1\n`))
})
