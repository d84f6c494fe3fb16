/** The ordered rules of the example. */
import test from 'ava'
import { startExample } from './example.ts'

test('rules: a prefix is removed before the guard and the routes', async (t) => {
  const { request } = await startExample(t, 'rules')
  t.like(await request({ path: '/git/tickets/7?a=1', headers: { 'X-Debug': '1' } }), {
    headers: { 'cache-control': 'no-cache' },
    seen: { target: '/issues/7?type=ticket&a=1', headers: { 'x-forwarded-prefix': '/git', 'x-debug': undefined } },
  })
  for (const path of ['/metrics', '/git/metrics']) t.is((await request({ path })).status, 403)
})
