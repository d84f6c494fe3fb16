/** docs/examples/health-databases.yaml, with real PostgreSQL servers. */
import { once } from 'node:events'
import { createServer } from 'node:net'
import { untilHealth } from '../interop/checks.ts'
import { postgresPrograms, sql, startPostgres } from '../interop/postgresql.ts'
import { testWith } from '../interop/programs.ts'
import { startExample } from './example.ts'

testWith(...postgresPrograms)('writes reach the primary, reads the replica; steps run on the check port', async (t) => {
  const primary = await startPostgres(t, { address: '127.0.77.11', port: 15432 })
  await sql(primary, "CREATE ROLE haechi LOGIN PASSWORD 'change-me'")
  await startPostgres(t, { address: '127.0.77.12', port: 15432 }, primary)
  let backlog = 12
  const queue = createServer((socket) => {
    socket.on('error', () => socket.destroy()).write('READY\r\n')
    socket.once('data', () => socket.write(`state=active backlog=${backlog}\r\n`))
  }).listen(17001, '127.0.77.21')
  t.teardown(() => void queue.close())
  await once(queue, 'listening')

  const example = await startExample(t, 'health-databases', {
    members: false,
    changes: { 'interval: 1s': 'interval: 200ms' },
  })
  await untilHealth(example, { 'writes/db1': 'up', 'reads/db2': 'up', 'queue/q1': 'up' })
  t.is(await sql({ address: '127.0.77.1', port: 5000 }, 'SELECT inet_server_addr()'), '127.0.77.11')
  t.is(await sql({ address: '127.0.77.1', port: 5001 }, 'SELECT inet_server_addr()'), '127.0.77.12')
  backlog = 5000
  await example.change({ '      type: tcp\n': '      type: tcp\n      timeout: 200ms\n' })
  await untilHealth(example, { 'queue/q1': 'down' })
})
