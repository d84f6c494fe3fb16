import test from 'ava'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { mock } from 'node:test'

test('after the preload, checking the first script reads no file', async (t) => {
  // A copy of the module that has compiled nothing yet.
  const { bytecodeOf, preloadWasm } = await import('./quickjs.ts?first-script')
  preloadWasm()
  const read = mock.method(fs, 'readFileSync')
  syncBuiltinESMExports()
  try {
    t.true(bytecodeOf('export function onRequest() {}', 'script.ts').length > 0)
    t.is(read.mock.callCount(), 0)
  } finally {
    read.mock.restore()
    syncBuiltinESMExports()
  }
})
