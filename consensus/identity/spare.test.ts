import { createPrivateKey } from 'node:crypto'
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { initCluster, rewriteIdentity } from './identity.ts'
import { restoreFromSpare } from './spare.ts'

/** The key still parses, and still contains the right public key. */
function withFlippedSecret(pem: string): string {
  const key = createPrivateKey(pem).export({ type: 'pkcs8', format: 'der' })
  key[50]! ^= 1
  return `-----BEGIN PRIVATE KEY-----\n${key.toString('base64')}\n-----END PRIVATE KEY-----\n`
}

test('a missing or damaged identity, certificate or key is restored from its newest spare copy', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'haechi-spare-'))
  t.teardown(() => rm(directory, { recursive: true }))
  const node = { id: 'a', role: 'node', address: '127.0.0.1:1', apiAddress: '127.0.0.1:2' } as const
  const identity = await initCluster({ directory, ...node, firstEntries: [] })
  t.deepEqual(await restoreFromSpare(directory), [])
  await rewriteIdentity(directory, { ...identity, demotedAtIndex: 9 })
  const damages: Record<string, (text: string) => string | undefined> = {
    'identity.json': (text) => text.replace('"a"', '"c"'),
    'ca.key': withFlippedSecret,
    'ca.pem': (text) => text.slice(0, 99),
    'node.key': () => undefined,
    'node.pem': () => '',
  }
  for (const [name, damage] of Object.entries(damages)) {
    const path = join(directory, name)
    const before = await readFile(path, 'utf8')
    const damaged = damage(before)
    await (damaged === undefined ? rm(path) : writeFile(path, damaged))
    t.deepEqual(await restoreFromSpare(directory), [name])
    t.is(await readFile(path, 'utf8'), before)
  }
  for (const name of ['ca.key', 'node.key', 'spare']) t.is((await stat(join(directory, name))).mode & 0o077, 0)
})
