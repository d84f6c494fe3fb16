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
import { Report } from './report.ts'

const noLoopDevice = existsSync('/dev/loop-control') ? '' : 'needs a loop device'
const test = skipIf(ava, await whyNoHosts('mkfs.ext4', 'fsfreeze', 'losetup'), whyNoCpuQuota(), noLoopDevice)

for (const [title, failure] of [
  ['kills itself', /ended its process with SIGKILL/],
  ['times out', /Test timeout exceeded/],
] as const) {
  test(`a test that ${title} leaves nothing, and what others made stays`, async (t) => {
    const file = join(scratchDirectory(t), 'made.json')
    const other = `haechi-other${process.pid}-${title[0]}`
    await addNamespace(other)
    t.teardown(() => removeNamespace(other))
    const failures: string[] = []
    const report = new Report({ skipsFail: false, isVerbose: false })
    report.fail = (...parts) => void failures.push(parts.join('\n'))
    await runBatch({ files: ['cluster-tests/runner/crashing.fixture.ts'], match: [title], env: { MADE: file } }, report)

    t.is(failures.length, 1, failures.join('\n'))
    t.regex(failures[0]!, failure)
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
