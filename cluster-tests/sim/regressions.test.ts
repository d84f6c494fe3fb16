/** Seeds that once failed. Each runs in a process of its own, because a run must not start inside a promise. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import test from 'ava'

for (const [seed, title, world = 'faults'] of [
  [
    7045853,
    'a leader that receives nothing does not block the next election, with an anchor delay below the wan timeout',
  ],
  [1671371835, 'a name that a leader gives up while it divides its lease never has two holders'],
  [1867268047, 'a pair returns to normal after an interrupted removal'],
  [1500006426, 'a fork that began at a restart is found after its entries were compacted', 'disasters'],
  [47, 'a member that has restarted still compares the stored entries that its snapshot covers', 'disasters'],
  [363, 'a fork with an unlisted node that connected before the election is reported on both sides', 'disasters'],
]) {
  test(title, (t) => {
    const argv = [join(import.meta.dirname, 'main.ts'), '--seed', String(seed), '--world', String(world)]
    const { status, stdout } = spawnSync(process.execPath, argv, { encoding: 'utf8' })
    t.is(status, 0, stdout)
    t.true(stdout.startsWith(`seed ${seed} is green`))
  })
}
