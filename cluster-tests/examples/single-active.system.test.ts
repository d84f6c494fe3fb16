/** docs/examples/single-active.yaml. `../interop/single-writer.long.test.ts` has real databases and a cluster. */
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { untilHealth } from '../interop/checks.ts'
import { testOnTransports } from '../interop/haechi.ts'
import { startExample, until } from './example.ts'

/** A connection through the TCP listener that its member keeps open. */
async function hold(): Promise<Socket> {
  const socket = connect(13306, '127.0.166.1').on('error', () => undefined)
  socket.write('GET /hold HTTP/1.1\r\nHost: a\r\n\r\n')
  await once(socket, 'data')
  return socket
}

testOnTransports([], 'one member serves, and each switch closes the earlier connections', async (t, transport) => {
  const failing = new Set<string>()
  const example = await startExample(t, 'single-active', {
    arguments: ['--transport', transport],
    changes: { 'interval: 1s': 'interval: 50ms' },
    answer: ({ member, target }, response) => {
      if (target === '/hold') response.write('open')
      if (target === '/writable' && failing.has(member)) response.statusCode = 503
      return target === '/hold'
    },
  })
  const memberOf = async (listener: string) => (await example.request({ listener })).seen?.member
  const onlyServes = async (member: string): Promise<void> => {
    await until(`${member} serves`, async () => (await memberOf('api')) === member, example.log)
    for (let round = 0; round < 6; round++)
      t.deepEqual([await memberOf('writes'), await memberOf('api')], [member, member])
  }
  const switchesTo = async (member: string, cause: () => unknown): Promise<void> => {
    const held = await Promise.all([hold(), hold(), hold(), hold()])
    await cause()
    await onlyServes(member)
    t.true(
      held.every(({ destroyed }) => destroyed),
      `before ${member}`,
    )
  }

  await onlyServes('db1')
  await switchesTo('db2', () => failing.add('db1'))
  failing.clear()
  await untilHealth(example, { 'writes/db1': 'up' })
  const kept = await hold()
  await example.change({ 'name: db2': 'name: second', 'fall: 2': 'fall: 3' })
  await onlyServes('db2')
  t.false(kept.destroyed, 'a renamed member keeps its connections')
  await switchesTo('db2', () => example.change({ '- name: writes': '- name: db', 'pool: writes': 'pool: db' }))
  await switchesTo('db1', () => example.change({ 'name: second': 'name: second, state: drain' }))

  await example.change({ ', state: drain': '', 'balance: single-active': 'balance: round-robin' })
  await until('the pool is balanced', async () => (await memberOf('api')) === 'db2')
  await switchesTo('db1', () => example.change({ 'balance: round-robin': 'balance: single-active' }))
  await switchesTo('db3', () => example.change({ '166.11': '166.14', 'name: second': 'name: second, weight: 0' }))
})
