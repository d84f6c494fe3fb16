/** The template `mariadb` with a real Galera cluster. */
import { userInfo } from 'node:os'
import type { ExecutionContext } from 'ava'
import { freePort } from '../../../testing/ports.ts'
import { untilWith } from '../../../testing/until.ts'
import { probeOnce, untilState } from '../checks.ts'
import { mariadbPrograms, startMariadbAs } from '../mariadb.ts'
import { testWith } from '../programs.ts'
import { client, front, serve } from './service.ts'

const provider = '/usr/lib/galera/libgalera_smm.so'
const until = untilWith({ everyMs: 200, timeoutMs: 60_000, retriesErrors: true })

/** Without `peerPort`, it starts a new cluster. A server that joins has two votes, so it keeps the quorum alone. */
async function startGalera(
  t: ExecutionContext,
  groupPort: number,
  peerPort?: number,
): ReturnType<typeof startMariadbAs> {
  const options = [
    `gmcast.listen_addr=tcp://${front}:${groupPort}`,
    `ist.recv_addr=${front}:${await freePort()}`,
    `pc.weight=${peerPort === undefined ? 1 : 2}`,
    'gcache.size=8M',
  ]
  const server = await startMariadbAs(
    t,
    // An rsync daemon that root starts cannot write to root's files.
    userInfo().uid === 0 ? 'nobody' : userInfo().username,
    '--wsrep-on',
    '--binlog-format=ROW',
    `--wsrep-provider=${provider}`,
    `--wsrep-provider-options=${options.join(';')}`,
    `--wsrep-node-address=${front}:${groupPort}`,
    `--wsrep-cluster-address=gcomm://${peerPort === undefined ? '' : `${front}:${peerPort}`}`,
    `--wsrep-sst-receive-address=${front}:${await freePort()}`,
  )
  await until('Galera is ready', async () => (await server.sql("SHOW STATUS LIKE 'wsrep_ready'")).endsWith('ON'))
  return server
}

testWith(
  ...mariadbPrograms,
  provider,
  'rsync',
  'lsof',
)('Galera: writes leave a server that is cut off or rejects queries', async (t) => {
  const groupPort = await freePort()
  const a = await startGalera(t, groupPort)
  const b = await startGalera(t, await freePort(), groupPort)
  await a.sql(`CREATE USER haechi; CREATE USER app; CREATE DATABASE app; GRANT ALL ON app.* TO app;
    CREATE TABLE app.log (id SERIAL PRIMARY KEY)`)
  const service = await serve(t, 'mariadb', [a, b], { user: 'haechi' })
  const probe = (port: number): Promise<string> => probeOnce(port, { type: 'mysql', user: 'haechi', role: 'primary' })
  const insert = 'INSERT INTO app.log VALUES (); SELECT @@port'
  const args = ['--no-defaults', `-h${front}`, `-P${service.port}`, '-uapp', '-Ne', insert]
  const write = async (): Promise<number> => Number(await until('a write succeeds', () => client('mariadb', args)))
  await service.untilUp(0, 1)
  t.is(await write(), a.port)

  await a.sql('SET GLOBAL wsrep_desync = ON')
  t.regex(await probe(a.port), /^up/, 'a backup does not take the server out')
  await a.sql('SET GLOBAL wsrep_desync = OFF')

  await a.sql("SET GLOBAL wsrep_provider_options = 'gmcast.isolate=1'")
  await untilState(service, 's/s-1', 'down')
  t.regex(await probe(a.port), /^down: Galera: the server is not in the primary component/)
  t.is(await write(), b.port)
  await a.sql("SET GLOBAL wsrep_provider_options = 'gmcast.isolate=0'")
  await service.untilUp(0, 1)
  t.is(await write(), b.port, 'there is no failback')

  await b.sql('SET GLOBAL read_only = ON')
  await untilState(service, 's/s-2', 'down (standby)')
  t.is(await write(), a.port)
  await b.sql('SET GLOBAL wsrep_reject_queries = ALL')
  await untilState(service, 's/s-2', 'down')
  t.is(await a.sql('SELECT COUNT(*) FROM app.log'), '4')
})
