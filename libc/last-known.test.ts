import { execFileSync } from 'node:child_process'
import test from 'ava'

test('memory and interfaces keep their last values when no descriptor is left', (t) => {
  const script = `
    import { throws } from 'node:assert'
    import { openSync, writeSync } from 'node:fs'
    import { networkInterfaces, residentBytes } from ${JSON.stringify(import.meta.resolve('./last-known.ts'))}
    const read = () => [residentBytes(), Object.keys(networkInterfaces())]
    const before = read()
    throws(() => { for (;;) openSync('/dev/null') }, /EMFILE/)
    throws(() => process.memoryUsage.rss())
    writeSync(1, JSON.stringify([before, read()]))`
  const args = ['-c', 'ulimit -n 64 && exec "$@"', 'sh', process.execPath, '--input-type=module', '-e', script]
  const [before, after] = JSON.parse(execFileSync('sh', args, { encoding: 'utf8' }))
  t.true(before[0] > 0 && before[1].includes('lo'))
  t.deepEqual(after, before)
})
