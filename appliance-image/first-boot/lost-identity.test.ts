import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { initCluster, loadIdentity } from '../../consensus/identity/identity.ts'
import { restoreFromSpare } from '../../consensus/identity/spare.ts'
import { foundOrJoin } from './cluster.ts'

test('a member that boots without identity.json gets it back from the spare copy', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'haechi-lost-identity-'))
  t.teardown(() => rm(directory, { recursive: true }))
  const node = { id: 'a', role: 'node', address: '127.0.0.1:1', apiAddress: '127.0.0.1:2' } as const
  const identity = await initCluster({ directory, ...node, firstEntries: [] })
  await restoreFromSpare(directory)
  await rm(join(directory, 'identity.json'))
  await foundOrJoin({ directory, say: (text) => void t.regex(text, /belongs to a cluster/) })
  t.deepEqual(loadIdentity(directory), identity)
})
