/** The pages of a pool in maintenance, and of a pool without healthy members. */
import test from 'ava'
import { startExample, until } from './example.ts'

test('health-maintenance: a pool serves its page in maintenance and when no member is up', async (t) => {
  const example = await startExample(t, 'health-maintenance')
  const closed = await example.request({ listener: 'closed' })
  t.is(closed.status, 503)
  t.is(closed.text, '{"error":"maintenance"}')
  t.like(closed.headers, { 'content-type': 'application/json', 'x-haechi-error': 'maintenance' })
  t.false(example.seen.some(({ member }) => member === 'closed1'))

  const shop = { listener: 'closed', headers: { host: 'shop.example.com', 'x-forwarded-for': '127.11.2.70' } }
  const visitor = await example.request(shop)
  t.like(visitor, { status: 503, headers: { 'cache-control': 'no-store', 'retry-after': '60' } })
  t.regex(visitor.text, /opens again/)
  t.is((await example.request({ ...shop, from: '127.11.2.70' })).seen?.member, 'web1')

  t.is((await example.request()).seen?.member, 'web1')
  await example.stopMember('web', 'web1')
  await until('web1 is known to be down', () => example.log().includes('member web/web1 is down'))
  const gone = await example.request()
  t.is(gone.status, 503)
  t.like(gone.headers, {
    'content-type': 'text/html; charset=utf-8',
    'retry-after': '60',
    'x-haechi-error': 'no-member-available',
  })
  t.regex(gone.text, /잠시 후/)
  await example.startMember('web', 'web1')
  await until('it serves again', async () => (await example.request()).status === 200)
})
