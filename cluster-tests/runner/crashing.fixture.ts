/** Run by `leftovers.system.test.ts`. Makes one of everything, writes the names to the file MADE, and never cleans up. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import test from 'ava'
import { until } from '../../testing/until.ts'
import { createCpuQuota } from '../lab/cpu-quota.ts'
import { createLab } from '../lab/lab.ts'
import { commandLine } from '../lab/processes.ts'

async function makeEverything(): Promise<void> {
  const lab = await createLab({ name: `crash${process.pid}`, kind: 'single' })
  const pid = lab.host('node1').spawn(['sleep', '600'], { daemon: 'sleep', env: { PATH: process.env['PATH'] } }).pid!
  await until('the program runs', () => commandLine(pid) === 'sleep 600')
  const { add, directory: cgroup } = createCpuQuota({ teardown: () => {} }, 1)
  add(pid)
  const directory = await mkdtemp(join(tmpdir(), 'haechi-test-'))
  const [image, disk] = [join(directory, 'image'), join(directory, 'disk')]
  mkdirSync(disk)
  execFileSync('mkfs.ext4', ['-q', image, '4M'])
  execFileSync('mount', ['-o', 'loop', image, disk])
  execFileSync('fsfreeze', ['--freeze', disk])
  const paths = [lab.directory, `/run/netns/${lab.plan.bridge}`, `/run/netns/${lab.host('node1').namespace}`]
  writeFileSync(process.env['MADE']!, JSON.stringify({ pid, image, paths: [...paths, cgroup, directory] }))
}

test('kills itself', async () => {
  await makeEverything()
  process.kill(process.pid, 'SIGKILL')
})

test('interrupts the runner', async () => {
  await makeEverything()
  process.kill(process.ppid, 'SIGINT')
  await delay(600_000)
})

test('times out', async (t) => {
  await makeEverything()
  t.timeout(1)
  await delay(100)
})
