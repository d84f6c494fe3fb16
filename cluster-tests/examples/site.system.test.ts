/** One entry gives a site its servers, sticky sessions, paths and redirect, and its paths follow an edit. */
import test from 'ava'
import { allUp, startExample } from './example.ts'

test('site: servers, a cookie, inherited paths and a redirected name, also after a path moves', async (t) => {
  const example = await startExample(t, 'site')
  await allUp(example)
  const get = (path: string, headers = {}) =>
    example.request({ path, headers: { Host: 'shop.example.com', ...headers } })
  const first = await get('/')
  const Cookie = first.headers['set-cookie']![0]!.split(';')[0]
  for (let count = 0; count < 4; count++) t.is((await get('/', { Cookie })).seen!.member, first.seen!.member)
  t.like((await get('/api/upload')).seen, { member: '127-12-97-21-9001', target: '/upload' })
  t.is((await get('/.git/config')).status, 403)
  t.like(await get('/cart', { Host: 'old-shop.example.com' }), {
    status: 301,
    headers: { location: 'http://shop.example.com:8080/cart' },
  })
  await example.change({ 'servers: [127.12.97.21:9001]': 'servers: [127.12.97.12:9001]' })
  t.like((await get('/api/upload')).seen, { member: '127-12-97-12-9001', target: '/upload' })
})
