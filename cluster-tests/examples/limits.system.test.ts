/** Allow and deny lists, and rate limits by address and by key, which respond with 429 and Retry-After. */
import { connect } from 'node:net'
import test from 'ava'
import { startExample, until } from './example.ts'

test.serial('limits: access lists, the login rate limit and the API key rate limit are enforced', async (t) => {
  const example = await startExample(t, 'limits')
  t.is((await example.request()).status, 200)
  await t.throwsAsync(example.request({ from: '127.17.9.9' }), { code: 'ECONNRESET' })
  t.is((await example.request({ listener: 'administration', from: '127.17.8.8' })).status, 200)
  for (const from of ['127.17.0.99', '127.17.9.9'])
    await t.throwsAsync(example.request({ listener: 'administration', from }), { code: 'ECONNRESET' }, from)

  const attempts: number[] = []
  for (let i = 0; i < 5; i++) attempts.push((await example.request({ path: '/login' })).status)
  t.deepEqual(attempts, [200, 200, 200, 429, 429])
  const refused = await example.request({ path: '/login' })
  t.is(refused.headers['x-haechi-error'], 'rate-limited')
  const wait = Number(refused.headers['retry-after'])
  t.true(wait > 0 && wait <= 60, String(wait))
  t.is((await example.request({ path: '/login', from: '127.17.0.99' })).status, 200, 'another client')

  const ask = async (key: string, from: string): Promise<number> =>
    (await example.request({ path: '/api', headers: { 'X-Api-Key': key }, from })).status
  for (let i = 0; i < 5; i++) t.is(await ask('alpha', `127.17.0.${50 + i}`), 200)
  t.is(await ask('alpha', '127.17.0.60'), 429, 'the key counts, not the address')
  t.is(await ask('beta', '127.17.0.60'), 200)
  t.is(example.seen.filter(({ target }) => target === '/login').length, 4)
})

test.serial('limits: an idle client may send a burst of 200 requests, and then 100 a second', async (t) => {
  await startExample(t, 'limits')
  const socket = connect({ host: '127.17.0.1', port: 8080, localAddress: '127.17.0.70' })
  t.teardown(() => socket.destroy())
  const statuses: string[] = []
  let rest = ''
  socket.on('data', (data) => {
    const lines = (rest + data.toString('latin1')).split('\r\n')
    rest = lines.pop()!
    for (const line of lines) if (line.includes('HTTP/1.1 ')) statuses.push(line.split('HTTP/1.1 ')[1]!.slice(0, 3))
  })
  const started = performance.now()
  let sent = 0
  await until('one is refused', () => {
    if (statuses.length === sent) {
      socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(100))
      sent += 100
    }
    return statuses.includes('429')
  })
  const served = statuses.indexOf('429')
  const most = 200 + ((performance.now() - started) / 1000) * 100 + 1
  t.true(served >= 200 && served <= most, `${served} served, at most ${most}`)
})

test.serial('limits: a client that searches in a loop is slowed down, and never refused', async (t) => {
  const example = await startExample(t, 'limits')
  const started = performance.now()
  for (let i = 0; i < 30; i++) t.is((await example.request({ path: '/search' })).status, 200)
  t.true(performance.now() - started >= 2000)
})
