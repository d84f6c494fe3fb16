/** Response rules on real connections, where a replaced response may still be arriving. */
import { once } from 'node:events'
import test from 'ava'
import { startMember, startProxy } from '../testing/http2.ts'

const body = 'member '.repeat(50_000)
const responseRules = [
  { statuses: ['500'], respond: { status: 503, body: 'sorry $path', variables: true } },
  { paths: ['/plain'], setHeader: { name: 'Cache-Control', value: 'no-transform' } },
  { setHeader: { name: 'X-For', value: '$path' } },
]

for (const protocol of ['http1', 'http2'] as const) {
  test.serial(`concurrent large responses of an ${protocol} member are each edited or replaced`, async (t) => {
    const member = await startMember(
      t,
      protocol,
      ({ url }, response) => {
        response.writeHead(url.startsWith('/broken') ? 500 : 200, { 'content-type': 'text/html' })
        response.end(body)
      },
      { maxSessionMemory: 100 },
    )
    const { client } = await startProxy(t, [member], { protocol }, { responseRules, compression: {} })
    const fetch = async (path: string): Promise<void> => {
      const stream = client.request({ ':path': path, 'accept-encoding': 'gzip' })
      const [headers] = await once(stream, 'response')
      const text = Buffer.concat(await stream.toArray()).toString()
      const [status, expected] = path.startsWith('/broken') ? [503, `sorry ${path}`] : [200, body]
      t.deepEqual([headers[':status'], headers['x-for'], text === expected], [status, path, true])
    }
    await Promise.all(Array.from({ length: 60 }, (_, i) => fetch(`/${i % 2 === 0 ? 'plain' : 'broken'}/${i}`)))
  })
}
