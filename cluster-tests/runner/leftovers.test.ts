import test from 'ava'
import { execFileSync } from 'node:child_process'
import { until } from '../../testing/until.ts'
import { commandLine, processStat } from '../lab/processes.ts'
import { Leftovers } from './leftovers.ts'

async function startOrphan({ env }: Leftovers) {
  const script = 'setsid sleep 60 >/dev/null 2>&1 & echo $!'
  const pid = Number(execFileSync('sh', ['-c', script], { env: { ...process.env, ...env } }))
  await until('the program runs', () => commandLine(pid) === 'sleep 60')
  return pid
}

test("bug: a crashed test's programs are ended, and those of another batch keep running", async (t) => {
  const [crashed, other] = [new Leftovers(), new Leftovers()]
  t.teardown(() => other.remove())
  const [leftover, unrelated] = await Promise.all([startOrphan(crashed), startOrphan(other)])
  t.deepEqual(await crashed.remove(), [])
  await until('the program has ended', () => processStat(leftover) === undefined)
  t.truthy(processStat(unrelated))
})
