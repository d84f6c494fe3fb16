import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { productionModules } from '../build/modules.ts'
import { runtimePackage } from '../build/places.ts'
import { BuildFailure } from '../build/programs.ts'
import { chooseRuntime, pinnedRuntime } from './runtime.ts'

const published = async () => ['22.30.0', '24.10.1', '24.9.0', '24.10.0', '24.11.0-rc.1', '26.0.0', '240.0.0']
const unreachable = () => Promise.reject(new Error('ECONNREFUSED'))

test('the newest runtime is accepted, whatever other major versions and prereleases exist', async (t) => {
  t.is(await chooseRuntime('24.10.1', {}, published), '24.10.1')
})

test('an outdated runtime and a failed lookup are refused, unless that is waived', async (t) => {
  for (const [lookUp, message] of [
    [published, /24\.10\.1 is available, but package\.json pins 24\.9\.0/],
    [unreachable, /could not be looked up[^]*ECONNREFUSED/],
  ] as const) {
    await t.throwsAsync(chooseRuntime('24.9.0', {}, lookUp), { instanceOf: BuildFailure, message })
    t.is(await chooseRuntime('24.9.0', { allowOutdatedRuntime: true }, lookUp), '24.9.0')
  }
})

test('a security rebuild takes the newest runtime, and never one older than the pin', async (t) => {
  t.is(await chooseRuntime('24.9.0', { newestRuntime: true }, published), '24.10.1')
  t.is(await chooseRuntime('24.12.0', { newestRuntime: true }, published), '24.12.0')
})

test('the list of modules has the version of the runtime that is shipped', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'haechi-runtime-'))
  t.teardown(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'package.json'), '{"version": "24.999.0"}')
  const listed = async (runtime?: string) =>
    (await productionModules(runtime)).find(({ name }) => name === runtimePackage)?.version
  t.is(await listed(), await pinnedRuntime())
  t.is(await listed(folder), '24.999.0')
})
