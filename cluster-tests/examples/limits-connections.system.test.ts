/** Request and connection limits, and how excess clients are refused. */
import type { ServerResponse } from 'node:http'
import { connect, type Socket } from 'node:net'
import test from 'ava'
import { startExample, until } from './example.ts'

test('limits-connections: the limits per member, per client and per listener are enforced', async (t) => {
  const held: { member: string; response: ServerResponse }[] = []
  const example = await startExample(t, 'limits-connections', {
    answer: ({ target, member }, response) => target === '/hold' && held.push({ member, response }) > 0,
  })
  const waiting: Promise<{ status: number }>[] = []
  for (let i = 1; i <= 5; i++) {
    waiting.push(example.request({ path: '/hold' }))
    await until(`${i} are held`, () => held.length === i)
  }
  t.deepEqual(
    held.map(({ member }) => member),
    ['app1', 'app1', 'app1', 'app2', 'app2'],
  )
  const refused = await example.request()
  t.is(refused.status, 503)
  t.is(refused.headers['x-haechi-error'], 'queue-timeout')
  for (const { response } of held) response.end('done')
  for (const answer of waiting) t.is((await answer).status, 200)
  await until('there is room again', async () => (await example.request()).status === 200)

  const sockets: Socket[] = []
  t.teardown(() => sockets.forEach((socket) => socket.destroy()))
  /** Opens a persistent connection, and returns whether a request on it is served. */
  const served = (localAddress: string): Promise<boolean> =>
    new Promise((resolve) => {
      const socket = connect({ host: '127.17.5.1', port: 8080, localAddress }, () =>
        socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n'),
      )
      sockets.push(socket)
      socket.once('data', () => resolve(true))
      socket.once('error', () => resolve(false))
      socket.once('close', () => resolve(false))
    })
  // Connections from the first part may still be counted for a moment.
  await until('one can connect from elsewhere', () => served('127.17.5.100'))
  for (let i = 0; i < 6; i++) t.true(await served('127.17.5.101'), `connection ${i + 1} of a client`)
  t.false(await served('127.17.5.101'), 'the seventh')
  for (let i = 0; i < 3; i++) t.true(await served('127.17.5.102'), `connection ${i + 1} of another one`)
  t.false(await served('127.17.5.102'), 'the eleventh in all')
  sockets.at(1)!.destroy()
  await until('its place is free', () => served('127.17.5.102'))
})
