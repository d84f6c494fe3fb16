/** The variables of the example. */
import test from 'ava'
import { startExample } from './example.ts'

test('routing-variables: a redirect, a rewrite, a body and a condition', async (t) => {
  const { request } = await startExample(t, 'routing-variables')
  const headers = { Host: 'acme.example.com', Cookie: 'lang=ko', 'User-Agent': 'a "b"' }
  t.is((await request({ path: '/u/7?tab=1', headers })).headers.location, 'https://acme.example.com/users/7?tab=1')
  t.like((await request({ path: '/a?b', headers })).seen, {
    target: '/tenants/acme/a?b',
    headers: { host: 'acme.internal', 'x-language': 'ko' },
  })
  t.like(JSON.parse((await request({ path: '/whoami', headers })).text), { agent: 'a "b"' })
  t.like(await request({ path: '/?debug=1' }), { status: 403, headers: { 'cache-control': 'no-store' } })
})
