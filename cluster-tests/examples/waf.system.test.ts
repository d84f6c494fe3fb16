/** The WAF example, with `haechi run --files`. */
import { join } from 'node:path'
import { wafTest } from '../../node/features/waf/service/testing.ts'
import { startExample, until } from './example.ts'

wafTest('waf: attacks are blocked, except where an exclusion or a route says otherwise', async (t) => {
  const files = join(import.meta.dirname, '../../docs/examples/waf')
  const example = await startExample(t, 'waf', { arguments: ['--files', files] })
  await until('the rules are loaded', () => example.log().includes('a WAF engine is ready'))
  const script = encodeURIComponent('<script>alert(1)</script>')
  const expected = {
    '/?q=shoes': 200,
    [`/?q=${script}`]: 403,
    '/?debug_sql=1': 403,
    [`/admin/pages/7?html=${script}`]: 200,
    [`/admin/pages/7?title=${script}`]: 403,
    [`/admin/users?html=${script}`]: 403,
    [`/api?q=${script}`]: 200,
    [`/static?q=${script}`]: 200,
  }
  for (const [path, status] of Object.entries(expected)) t.is((await example.request({ path })).status, status, path)
  for (const [host, path, status] of [
    ['wiki.example.com', '/edit', 200],
    ['cms.example.com', '/edit', 403],
    ['cms.example.com', '/preview', 200],
    ['www.example.com', '/preview', 403],
  ] as const)
    t.is((await example.request({ path: `${path}?text=${script}`, headers: { host } })).status, status, host + path)
  const body = `--b\r\nContent-Disposition: form-data; name="f"; filename="a.png"\r\n\r\n${'x'.repeat(200_000)}\r\n--b--\r\n`
  const upload = { method: 'POST', headers: { 'content-type': 'multipart/form-data; boundary=b' }, body }
  t.is((await example.request({ ...upload, path: '/uploads' })).seen?.body, body)
})
