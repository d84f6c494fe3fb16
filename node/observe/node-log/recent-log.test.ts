import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { untilWith } from '../../../testing/until.ts'
import { RecentLog, tailOf } from './recent-log.ts'

const until = untilWith({ timeoutMs: Infinity })

test('lines are in memory and in files of bounded size, and still there after a crash', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-log-'))
  const path = join(directory, 'node.log')
  try {
    const log = new RecentLog(path, 20_000)
    const seen: string[] = []
    const end = log.watch((line) => seen.push(line))
    for (let at = 0; at < 9000; at++) {
      log.add(`{"at":${at}}\n`)
      // Yield, so that pending writes can finish.
      if (at % 500 === 0) await new Promise((resolve) => setImmediate(resolve))
    }
    t.is(seen.length, 9000)
    end()
    log.add('{"at":9000}\n')
    t.is(seen.length, 9000)
    t.is(log.lines.length, 2000)
    t.is(log.lines.at(-1), '{"at":9000}')
    // The file is missing for a moment at each rotation; `tailOf` then returns no text.
    await until(async () => (await tailOf(path, 100)).endsWith('{"at":9000}\n'))
    t.true(statSync(path).size + statSync(`${path}.1`).size < 200_000)

    const next = new RecentLog(path, 20_000)
    t.is(next.lines.at(-1), '{"at":9000}')
    next.close()
    log.close()
    t.deepEqual(await tailOf(path, 15), '{"at":9000}\n')
    t.deepEqual(await tailOf(join(directory, 'nosuch'), 10), '')
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
})
