/** Maps as pools, redirects and headers, also after a rewrite that selects the route again. */
import test from 'ava'
import { startExample } from './example.ts'

test('maps: pools by host, redirects by path, and zones by address', async (t) => {
  const { request, change } = await startExample(t, 'maps')
  t.like(await request({ path: '/v1/a', headers: { host: 'shop.example.de' } }), {
    seen: { member: 'europe', target: '/a', headers: { 'x-zone': 'inside' } },
  })
  t.like(await request({ path: '/a' }), { seen: { member: 'shop' } })
  t.like(await request({ path: '/v1/item/7' }), { status: 301, headers: { location: '/products/7' } })
  t.like(await request({ path: '/ITEM/x?a=1' }), { status: 301, headers: { location: '/products?a=1' } })

  // The workers get the changed map, and the cache keeps the responses of its pools apart.
  await change({
    'key: $host': 'key: ${header.x-tenant}',
    'poolMap: tenants': "poolMap: tenants\n        cache: { ttl: [{ statuses: '200', freshFor: 1h }] }",
  })
  const asEurope = { path: '/v1/a', headers: { 'x-tenant': 'eu.example.com' } }
  t.is((await request(asEurope)).seen?.member, 'europe')
  t.is((await request({ path: '/v1/a' })).seen?.member, 'shop')
  t.regex(String((await request(asEurope)).headers['cache-status']), /hit/)
})
