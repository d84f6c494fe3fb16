/** The example of clients behind a CDN. */
import test from 'ava'
import { allUp, startExample } from './example.ts'

test('client-address: the member and the deny list see the client behind the CDN', async (t) => {
  const example = await startExample(t, 'client-address')
  await allUp(example)
  const passed = await example.request({ headers: { 'x-forwarded-for': '203.0.113.7, 192.0.2.1, 10.0.0.1' } })
  t.is(passed.seen?.headers['x-forwarded-for'], '192.0.2.1')
  t.is((await example.request({ headers: { 'x-forwarded-for': '203.0.113.7' } })).status, 403)
})
