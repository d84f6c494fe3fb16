/** Mistakes in 'backups.yaml', and a node with a scripted bucket. `../interop/backups.long.test.ts` uses real servers. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import test from 'ava'
import type { AlarmsView } from '../../node/api/contract/types.ts'
import { authorize } from '../../node/changes/authorization/authorize.ts'
import { validateDocument } from '../../node/config/validate.ts'
import { freePort } from '../../testing/ports.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { backupIs, nightly, weekly } from '../interop/backups.ts'
import { apply, until } from '../interop/snmp.ts'
import { revisionOf } from '../../node/config/testing/revisions.ts'

const sftp = (change: object): object => ({ ...nightly, sftp: { ...nightly.sftp, ...change } })
const s3 = (change: object): object => ({ ...weekly, s3: { ...weekly.s3, ...change } })
const mistakes: Record<string, object> = {
  '': { ...nightly, ...weekly },
  '/passphrase': { ...nightly, passphrase: 'hunter2' },
  '/every': { ...nightly, every: '0s' },
  '/atUtc': { ...nightly, atUtc: '24:00' },
  '/sftp/host': sftp({ host: '127.0.0.1:22' }),
  '/sftp/user': sftp({ user: '-v' }),
  '/sftp/directory': sftp({ directory: 'one"\ntwo' }),
  '/sftp/hostKey': sftp({ hostKey: `SHA256:${'A'.repeat(43)}` }),
  '/sftp/privateKey': sftp({ privateKey: 'hunter2' }),
  '/s3/endpoint': s3({ endpoint: 'https://me:hunter2@s3.example' }),
  '/s3/folder': s3({ folder: 'one/../two' }),
  '/s3/virtualHosted': s3({ virtualHosted: true }),
  '/s3/authority': s3({ authority: 'own' }),
}
for (const [field, schedule] of Object.entries(mistakes)) {
  test(`a mistake in backups/0${field} is refused, and no secret is quoted`, (t) => {
    const result = validateDocument({ haechi: 1, backups: [schedule] })
    t.like(result, { problems: [{ field: `/backups/0${field}` }] })
    t.notRegex(JSON.stringify(result), /hunter2|replace.this/)
  })
}

test('operators and tokens that are limited to topics cannot add the example', (t) => {
  const result = validateDocument({ haechi: 1, backups: [nightly, weekly] })
  if (!result.ok) return t.fail(JSON.stringify(result))
  const change = [{ ...result.document, backups: [] }, result.document].map(revisionOf)
  t.truthy(authorize({ role: 'operator' }, ...change))
  t.truthy(authorize({ role: 'administrator', token: { topics: ['configuration'] } }, ...change))
  t.falsy(authorize({ role: 'administrator' }, ...change))
})

test('an upload that was stored before a crash is not repeated, and a refused deletion raises the alarm', async (t) => {
  t.timeout(180_000)
  const keys: string[] = []
  const bucket = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.resume().url!, 'http://localhost')
    if (request.method === 'DELETE') response.writeHead(403).end('<Error><Code>AccessDenied</Code></Error>')
    else if (request.method === 'GET') {
      const isLastPage = searchParams.get('continuation-token') === 'a+b/='
      const page = isLastPage
        ? keys.map((key) => `<Key>${key}</Key>`).join('')
        : '<NextContinuationToken>a+b/=</NextContinuationToken>'
      response.end(`<ListBucketResult>${page}</ListBucketResult>`)
    } else if (keys.push(pathname.replace('/backups/', '')) > 1) response.end()
  })
  const port = await freePort()
  await once(bucket.listen(port, '127.0.0.1'), 'listening')
  const cluster = new LoopbackCluster('127.13.63.3', ['node1'], { workers: 2 })
  t.teardown(() => cluster.destroy().then(() => bucket.close().closeAllConnections()))
  await cluster.create()
  const atUtc = new Date(Date.now() - 3600_000).toISOString().slice(11, 16)
  await apply(cluster, 'node1', {
    haechi: 1,
    backups: [{ ...s3({ endpoint: `http://127.0.0.1:${port}` }), keep: 1, atUtc }],
  })
  await until('the upload', () => keys.length === 1)
  await cluster.kill('node1')
  await cluster.start('node1')
  const { last } = await backupIs(cluster, 'node1', 'succeeded')
  t.deepEqual(keys, [`haechi/seoul/${last!.file}`])

  const run = await cluster.haechi('node1', 'backups', 'run', 'weekly')
  t.is(run.code, 1)
  t.regex(run.output, /was stored, but older ones were not deleted.*403 AccessDenied/)
  t.regex((await cluster.haechi('node1', 'backups', 'list')).output, /weekly +failed +s3:\/\/backups\/haechi\/seoul/)
  t.regex(String((await cluster.api('node1', 'GET', '/metrics')).body), /haechi_backup_failing\{schedule="weekly"\} 1/)
  const hasAlarm = async (): Promise<boolean> =>
    (await cluster.api<AlarmsView>('node1', 'GET', '/alarms')).body.present.some(
      ({ condition }) => condition === 'backup-failing',
    )
  await until('the alarm', hasAlarm)
  await apply(cluster, 'node1', { haechi: 1 })
  await until('the alarm ends with its schedule', async () => !(await hasAlarm()))
})
