/** An archive with a fallback, replaced text, a maintenance page, and the metrics. */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { scratchDirectory } from '../interop/programs.ts'
import { startExample } from './example.ts'

test('static-files: a fallback, replaced text, a maintenance page, metrics', async (t) => {
  const files = scratchDirectory(t)
  writeFileSync(join(files, 'index.html'), '<a href="http://LOCALHOST:3000/">')
  writeFileSync(join(files, 'app.css'), 'a {}')
  execFileSync('tar', ['-czf', 'site.tar.gz', 'index.html', 'app.css'], { cwd: files })
  const { request } = await startExample(t, 'static-files', {
    arguments: ['--files', files, '--metrics', '127.12.143.1:9100'],
  })
  t.is(await (await fetch('http://127.12.143.1:8080/orders/7')).text(), '<a href="http://127.12.143.1:8080/">')
  t.is((await request({ path: '/manual/missing' })).status, 410)
  const headers = { Host: 'shop.example' }
  t.is((await request({ path: '/', headers })).status, 503)
  t.like(await request({ path: '/app.css', headers }), { status: 200, headers: { 'content-type': 'text/css' } })
  const metrics = await (await fetch('http://127.12.143.1:9100/metrics')).text()
  t.regex(metrics, /^haechi_static_requests_total\{result="fallback"\} 2$/m)
  t.regex(metrics, /^haechi_static_archive_loaded\{file="site"\} 1$/m)
  t.regex(metrics, /^haechi_replace_responses_total\{result="searched"\} 1$/m)
})
