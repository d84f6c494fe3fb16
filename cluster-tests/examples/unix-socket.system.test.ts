/** The example of a member on a Unix socket. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { allUp, startExample } from './example.ts'

test('unix-socket: the member passes its check and serves requests', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-unix-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const example = await startExample(t, 'unix-socket', { changes: { '/run/app': directory } })
  await allUp(example)
  t.is((await example.request()).seen?.member, 'local')
})
