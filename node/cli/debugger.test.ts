/** SIGUSR1 must not open Node's debugger port. `run.integration.test.ts` and `../node.system.test.ts` send it to running processes. */
import { execFile } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import test from 'ava'

const root = join(import.meta.dirname, '../..')

test('every script and unit that starts the pinned Node disables SIGUSR1', (t) => {
  const patterns = ['node/cli/haechi.sh', 'appliance-image/{build,deb}/*.{ts,sh}', 'appliance-image/root/**/*.service']
  const starts = globSync(patterns, { cwd: root })
    .filter((file) => !file.endsWith('.test.ts'))
    .flatMap((file) => readFileSync(join(root, file), 'utf8').split('\n'))
    .filter((line) => /\/usr\/lib\/haechi\/bin\/node |exec "\$node"/.test(line))
  t.true(starts.length >= 14, `${starts.length} found`)
  t.deepEqual(
    starts.filter((line) => !line.includes(' --disable-sigusr1 ')),
    [],
  )
})

test('SIGUSR1 does not open the debugger port of the launcher in a clone', async (t) => {
  const script = `require(process.argv[1])
    process.kill(process.pid, 'SIGUSR1')
    setTimeout(() => console.log(require('node:inspector').url() ?? 'closed'), 200)`
  const launcher = join(import.meta.dirname, 'bootstrap.cjs')
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', script, launcher])
  t.is(stdout, 'closed\n')
})
