/** Monitors keep requesting HAProxy's statistics page, with its password, after the cut-over. */
import test from 'ava'
import { until } from '../examples/example.ts'
import { startImported } from './imported.ts'

test('the URL of an imported statistics page gets 404, and its password reaches no member', async (t) => {
  const { request, notes } = await startImported(t, 'haproxy-stats.cfg')
  t.false(notes.includes('s3cret'))
  await until('the member is up', async () => (await request({})).status === 200)
  const headers = { Authorization: `Basic ${btoa('admin:s3cret')}` }
  for (const path of ['/haproxy?stats', '/haproxy?stats;csv', '/admin/stats', '/admin/stats;csv?x']) {
    const { status, seen } = await request({ path, headers })
    t.deepEqual([status, seen], [404, undefined], path)
  }
  for (const path of ['/haproxy', '/haproxy?other', '/admin']) t.is((await request({ path })).status, 200, path)
})
