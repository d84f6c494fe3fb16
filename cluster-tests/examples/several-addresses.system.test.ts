/** One rate limit and one access log for two addresses. */
import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import test from 'ava'
import { startExample, until } from './example.ts'

test('several-addresses: both addresses count against one limit, and are in one log', async (t) => {
  const example = await startExample(t, 'several-addresses')
  t.true(example.log().includes('listener web: http on 127.15.32.1:8080, 127.15.32.2:8080'))
  const statuses: unknown[] = []
  for (const last of [1, 2, 1, 2]) {
    const request = get(`http://127.15.32.${last}:8080/via-${last}`, { localAddress: '127.0.0.1', agent: false })
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    statuses.push(response.resume().statusCode)
  }
  t.deepEqual(statuses, [200, 200, 200, 429])
  await until('both are logged', () => example.log().includes('/via-1') && example.log().includes('/via-2'))
})
