/** The imported example files behave as their originals specify. */
import { join } from 'node:path'
import test, { type ExecutionContext } from 'ava'
import { importFile } from '../import/imported.ts'
import { startText, until, type Example } from './example.ts'

async function imported(t: ExecutionContext, file: string): Promise<Example> {
  const { code, out, err } = await importFile([join(import.meta.dirname, '../../docs/examples', file)])
  t.is(code, 0, err)
  t.notRegex(err, /: not imported: /)
  return startText(t, file, out)
}

test('import-haproxy.cfg is imported with its behaviour preserved', async (t) => {
  const { request } = await imported(t, 'import-haproxy.cfg')
  const first = await request()
  const cookie = String(first.headers['set-cookie']).split(';')[0]!
  t.regex(cookie, /^SRV=/)
  for (let i = 0; i < 4; i++) t.is((await request({ headers: { cookie } })).seen?.member, first.seen?.member)
  t.is((await request({ path: '/api/users' })).seen?.member, 'api1')
  t.is((await request({ path: '/admin' })).status, 403)
  t.is((await request({ path: '/admin', from: '127.18.9.200' })).status, 200)
})

test('import-nginx.conf is imported with its behaviour preserved', async (t) => {
  const { request, document } = await imported(t, 'import-nginx.conf')
  const headers = { Host: 'www.example.com' }
  t.true(document.pools.some(({ balance, members }) => balance === 'least-connections' && members.length === 3))
  t.is((await request({ headers, path: '/images/a.png' })).seen?.target, '/a.png')
  t.is((await request({ headers, path: '/old/x?y' })).headers.location, 'https://archive.example.com/old/x?y')
  await until('who tries passwords is refused', async () => (await request({ headers, path: '/login' })).status === 429)
  t.is((await request({ headers })).status, 200)
})

test('import-keepalived.conf is imported with its behaviour preserved', async (t) => {
  const { request, document } = await imported(t, 'import-keepalived.conf')
  t.like(document, { listeners: [{ vip: 'web' }], failover: { preferredNode: 'lb1', preempt: true } })
  const first = await request()
  t.is(first.status, 200)
  for (let i = 0; i < 4; i++) t.is((await request()).seen?.member, first.seen?.member)
})

test('import-bigip.conf is imported with its behaviour preserved', async (t) => {
  const { request } = await imported(t, 'import-bigip.conf')
  const first = await request()
  t.regex(first.seen?.member ?? '', /^web/)
  const cookie = String(first.headers['set-cookie']).split(';')[0]!
  for (let i = 0; i < 4; i++) t.is((await request({ headers: { cookie } })).seen?.member, first.seen?.member)
  t.regex((await request({ path: '/api/users' })).seen?.member ?? '', /^api1/)
  t.is((await request({ path: '/admin' })).status, 403)
})
