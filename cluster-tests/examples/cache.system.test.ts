/** docs/examples/cache.yaml: keys and TTL rules by route, and SIGUSR2. */
import test from 'ava'
import { startExample, until } from './example.ts'

test('cache: each route has its own key and freshness, and SIGUSR2 empties the cache', async (t) => {
  const { request, pid, log } = await startExample(t, 'cache', {
    answer({ target }, response) {
      if (target === '/' || target === '/cart') response.setHeader('Cache-Control', 'max-age=600')
      response.setHeader('Last-Modified', 'Sun, 06 Nov 1994 08:49:37 GMT')
      return false
    },
  })
  const hits = async (path: string, headers: Record<string, string> = {}): Promise<boolean> =>
    String((await request({ path, headers })).headers['cache-status']).includes('; hit')
  for (const path of ['/', '/plain', '/cart', '/images/a?width=1', '/catalog?page=1']) t.false(await hits(path), path)
  for (const path of ['/', '/images/a?width=1&v=2', '/catalog?utm_source=mail&page=1']) t.true(await hits(path), path)
  for (const path of ['/plain', '/cart', '/images/a?width=2', '/catalog?page=2']) t.false(await hits(path), path)
  t.deepEqual([await hits('/manuals/a'), await hits('/manuals/a')], [false, true])
  t.false(await hits('/catalog?page=1', { cookie: 'currency=KRW' }))
  t.false(await hits('/catalog?page=1', { 'x-store': 'busan' }))
  t.true(await hits('/catalog?page=1', { cookie: 'visitor=1' }))

  process.kill(pid, 'SIGUSR2')
  await until('the cache is emptied', () => log().includes('cache emptied'))
  t.false(await hits('/'))
})
