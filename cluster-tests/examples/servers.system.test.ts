/** Server states, and disabled routes and listeners, with real traffic. */
import test from 'ava'
import { startExample } from './example.ts'

test('servers: a drained machine and disabled objects get no traffic until they are enabled', async (t) => {
  const { request, change } = await startExample(t, 'servers')
  const membersAt = async (path: string): Promise<string> => {
    const responses = await Promise.all(Array.from({ length: 8 }, () => request({ path })))
    return [...new Set(responses.map(({ seen }) => seen?.member))].join()
  }
  t.deepEqual([await membersAt('/sale'), await membersAt('/api')], ['server-1', 'server-2'])
  await t.throwsAsync(request({ listener: 'preview' }), { code: 'ECONNREFUSED' })

  await change({ '127.0.0.2, state: drain': '127.0.0.1, state: drain', 'enabled: false': 'enabled: true' })
  t.deepEqual([await membersAt('/'), await membersAt('/api')], ['server-2', 'server-1'])
  t.like(await request({ path: '/sale' }), { status: 302 })
  t.like(await request({ listener: 'preview' }), { status: 200 })
})
