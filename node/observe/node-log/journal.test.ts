import { spawnSync } from 'node:child_process'
import { closeSync, fstatSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'

const script = `
import { createLog } from '${new URL('log.ts', import.meta.url)}'
import { withPriority } from '${new URL('journal.ts', import.meta.url)}'
process.stderr.write(withPriority('error: no start\\n'))
const log = createLog('node', { level: 'info', format: 'json' })
for (const level of ['warn', 'info', 'error']) log(level, 'text')`

test('lines carry their priority only if stderr is the journal', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-journal-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  const prefixes = (inodeOffset: bigint): string[] => {
    const file = join(folder, String(inodeOffset))
    const stderr = openSync(file, 'w')
    const { dev, ino } = fstatSync(stderr, { bigint: true })
    const env = { ...process.env, NODE_NO_WARNINGS: '1', JOURNAL_STREAM: `${dev}:${ino + inodeOffset}` }
    spawnSync(process.execPath, ['--input-type=module', '-e', script], { env, stdio: ['ignore', 'ignore', stderr] })
    closeSync(stderr)
    return readFileSync(file, 'utf8')
      .trim()
      .split('\n')
      .map((line) => line.slice(0, 3))
  }
  t.deepEqual(prefixes(0n), ['<3>', '<4>', '<6>', '<3>'])
  t.deepEqual(prefixes(1n), ['err', '{"l', '{"l', '{"l'])
})
