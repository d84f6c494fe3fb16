/** A site's guards hold on all listeners, by name and by IP address. */
import test from 'ava'
import { startExample, type ExampleRequest } from './example.ts'

test('sites: access lists, a refused path, an exception and a header, on every way to the servers', async (t) => {
  const { request } = await startExample(t, 'sites')
  const headers = { Host: 'shop.example.com' }
  const upload = { method: 'POST', body: 'x'.repeat(2000) }
  const cases: [ExampleRequest, number][] = [
    [{ path: '/' }, 200],
    [{ path: '/', from: '127.12.98.66' }, 403],
    [{ path: '/Admin' }, 403],
    [{ path: '/admin', from: '127.12.98.50' }, 200],
    [{ path: '/.git/config' }, 404],
    [{ path: '/', ...upload }, 413],
    [{ path: '/upload', ...upload }, 200],
  ]
  for (const way of [
    { listener: 'front', headers },
    { listener: 'second', headers },
    { listener: 'second' },
    { listener: 'old' },
  ])
    for (const [options, status] of cases)
      t.is((await request({ ...way, ...options })).status, status, `${JSON.stringify(way)} ${options.path}`)
  t.is((await request({ headers })).headers['x-frame-options'], 'DENY')
})
