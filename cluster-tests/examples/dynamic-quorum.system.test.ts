/** Dynamic quorum with real processes: two failures in a row, then the loss of the anchor node and the override. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import type { AuditView, ClusterOverview } from '../../node/api/contract/types.ts'
import { fetchOnce, until } from '../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { changed } from './example.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const vip = '127.13.24.2'
const serves = async (): Promise<boolean> => (await fetchOnce(`http://${vip}:8080/`)).body === 'hello'

test('dynamic-quorum.yaml: the holder outlives both other voters; once it is lost, they need the override', async (t) => {
  t.timeout(240_000)
  const cluster = new LoopbackCluster('127.13.24.1')
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const file = join(cluster.directory, 'example.yaml')
  const example = readFileSync(join(import.meta.dirname, '../../docs/examples', 'dynamic-quorum.yaml'), 'utf8')
  writeFileSync(file, changed(example, { '127.0.0.100': vip }))
  const applied = await cluster.haechi('node1', 'config', 'apply', '-f', file, '--yes')
  t.is(applied.code, 0, applied.output)
  const signIn = async (id: string): Promise<number> => {
    const body = JSON.stringify({ name: 'admin', password: cluster.password })
    const headers = { 'content-type': 'application/json' }
    return (await fetchOnce(`http://${cluster.apiAddress(id)}/api/v1/session`, { method: 'POST', headers, body }))
      .status
  }

  await cluster.kill('witness')
  const isAnchored = ({ dynamicQuorum, vips }: ClusterOverview): boolean =>
    dynamicQuorum?.state === 'anchored' && dynamicQuorum.anchor === 'node1' && vips[0]?.holder === 'node1'
  await cluster.until('node2', 'node1 is the anchor node', isAnchored)
  // The status shows the anchor before it is committed; a later entry commits it.
  await until(
    'a commit',
    async () => (await cluster.api('node1', 'POST', '/nodes/tokens', { role: 'node' })).status === 201,
  )
  const before = await cluster.until('node1', 'it holds the VIP', isAnchored)

  await cluster.kill('node2')
  const alone = await cluster.until('node1', 'it is alone', ({ dynamicQuorum }) => dynamicQuorum?.state === 'alone')
  t.like(alone, { leader: 'node1', term: before.term, quorum: false, vips: [{ holder: 'node1' }] })
  t.true(await serves())
  const refused = await cluster.api('node1', 'POST', '/nodes/tokens', { role: 'node' })
  t.like(refused, { status: 503, body: { code: 'no-quorum' } })
  t.regex(JSON.stringify(refused.body), /the configuration is frozen/)
  t.is(await signIn('node1'), 200)

  await cluster.kill('node1')
  await cluster.start('node2')
  await cluster.start('witness')
  await cluster.until(
    'node2',
    'it is blocked, with the witness back',
    ({ dynamicQuorum, nodes }) =>
      dynamicQuorum?.state === 'blocked' && nodes.some(({ id, reachable }) => id === 'witness' && reachable),
  )
  await t.throwsAsync(serves(), { code: 'ECONNREFUSED' })
  t.is(await signIn('node2'), 200, 'sign-in works on a node that has restarted and knows no leader')
  const overridden = await cluster.haechi('node2', 'quorum', 'override', 'node1', '--yes')
  t.is(overridden.code, 0, overridden.output)
  await until('node2 serves', serves)
  const audit = (await cluster.api('node2', 'GET', '/audit')).body as readonly AuditView[]
  const details = audit.filter(({ action }) => action === 'cluster.quorum-override').map(({ detail }) => detail)
  t.deepEqual(details, ['node1 confirmed as powered off'])
})
