/** The listener's defaults, a route's own settings, a route without compression, and the metrics. */
import test from 'ava'
import { startExample } from './example.ts'

test('compression: defaults, settings of a route, a route without it, metrics', async (t) => {
  const { request } = await startExample(t, 'compression', {
    arguments: ['--metrics', '127.12.31.1:9100'],
    answer: ({ target }, response) => {
      const isApi = target.startsWith('/api')
      response.setHeader('Content-Type', isApi ? 'application/json' : 'text/html').end('1'.repeat(isApi ? 300 : 2000))
      return true
    },
  })
  const encodingOf = async (path: string): Promise<string | undefined> =>
    (await request({ path, headers: { 'Accept-Encoding': 'br, gzip, zstd' } })).headers['content-encoding']
  t.is(await encodingOf('/'), 'zstd')
  t.is(await encodingOf('/api/items'), 'gzip')
  t.is(await encodingOf('/account'), undefined)
  const metrics = await (await fetch('http://127.12.31.1:9100/metrics')).text()
  t.regex(metrics, /^haechi_compression_responses_total\{encoding="zstd"\} 1$/m)
  t.regex(metrics, /^haechi_compression_input_bytes_total\{encoding="gzip"\} 300$/m)
})
