/** The clock's state, from the files of systemd-timesyncd. */
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { clockState } from './clock.ts'

test('a clock counts as synchronized for three hours after a response', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-clock-'))
  const file = join(directory, 'synchronized')
  t.is(await clockState(directory), 'unsynchronized')
  writeFileSync(file, '')
  t.is(await clockState(directory), 'synchronized')
  utimesSync(file, 0, Date.now() / 1000 - 3 * 3600 - 1)
  t.is(await clockState(directory), 'stale')
  rmSync(directory, { recursive: true })
  t.is(await clockState(directory), 'unknown')
})
