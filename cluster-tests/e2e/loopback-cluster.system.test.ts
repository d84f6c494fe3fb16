import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { LoopbackCluster } from './loopback-cluster.ts'

test('a restart returns when the API responds, and fails with the log if the node ends', async (t) => {
  const cluster = new LoopbackCluster('127.0.105.1', ['node1'])
  t.teardown(() => cluster.destroy())
  await cluster.create()
  await cluster.kill('node1')
  await cluster.start('node1')
  t.is((await cluster.api('node1', 'GET', '/status')).status, 200)

  await cluster.kill('node1')
  const program = join(cluster.directory, 'broken.cjs')
  writeFileSync(program, "console.error('out of luck')")
  await t.throwsAsync(cluster.start('node1', { program }), { message: /the process has ended:\n[^]*out of luck/ })
})
