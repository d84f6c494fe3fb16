/** The scripts of a listener and of a route. */
import test from 'ava'
import { startExample } from './example.ts'

test('scripts set a response header, send a local reply and choose a pool', async (t) => {
  const { request } = await startExample(t, 'scripts', {
    answer: (_seen, response) => {
      response.setHeader('x-address', response.socket!.localAddress!).end()
      return true
    },
  })
  t.regex((await request({ path: '/' })).headers['server-timing'], /^member;dur=\d+$/)
  t.is((await request({ path: '/api' })).status, 400)
  t.is((await request({ path: '/api', headers: { 'X-Tenant': 'eu-1' } })).headers['x-address'], '127.12.87.12')
  t.is((await request({ path: '/api', headers: { 'X-Tenant': 'us-1' } })).headers['x-address'], '127.12.87.11')
})
