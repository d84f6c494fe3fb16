import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import ava from 'ava'
import { addNamespace, namespaceExists, removeNamespace } from '../../testing/namespaces.ts'
import { until } from '../../testing/until.ts'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { whyNoCpuQuota } from '../lab/cpu-quota.ts'
import { processStat } from '../lab/processes.ts'
import { scratchDirectory } from '../lab/program.ts'
import { runBatch } from './batch.ts'
import { handleInterruptions } from './interruption.ts'
import { Report } from './report.ts'

const noLoopDevice = existsSync('/dev/loop-control') ? '' : 'needs a loop device'
const test = skipIf(ava.serial, await whyNoHosts('mkfs.ext4', 'fsfreeze', 'losetup'), whyNoCpuQuota(), noLoopDevice)

// No batch runs after an interruption, so that case is the last one.
for (const [title, ...expected] of [
  ['kills itself', /ended its process with SIGKILL/],
  ['times out', /Test timeout exceeded/],
  ['interrupts the runner', /interrupted by SIGINT/, /ended its process with SIGKILL/],
] as const) {
  test(`a test that ${title} leaves nothing, and what others made stays`, async (t) => {
    const file = join(scratchDirectory(t), 'made.json')
    const other = `haechi-other${process.pid}-${title[0]}`
    await addNamespace(other)
    t.teardown(() => removeNamespace(other))
    const failures: string[] = []
    const report = new Report({ skipsFail: false, isVerbose: false })
    report.fail = (...parts) => void failures.push(parts.join('\n'))
    if (title === 'interrupts the runner') handleInterruptions(report)
    await runBatch({ files: ['cluster-tests/runner/crashing.fixture.ts'], match: [title], env: { MADE: file } }, report)

    t.is(failures.length, expected.length, failures.join('\n'))
    for (const [at, failure] of expected.entries()) t.regex(failures[at]!, failure)
    const { pid, image, paths } = JSON.parse(readFileSync(file, 'utf8')) as {
      pid: number
      image: string
      paths: string[]
    }
    t.deepEqual(paths.filter(existsSync), [])
    t.is(processStat(pid), undefined)
    await until('the loop device is free', () => !execFileSync('losetup', ['--list']).includes(image))
    t.true(namespaceExists(other))
  })
}
