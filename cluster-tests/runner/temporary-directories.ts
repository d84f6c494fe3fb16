/** Notes every directory that `mkdtemp` makes in this process, so that no test has to. */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { resolve } from 'node:path'
import { noteInLedger } from '../../testing/ledger.ts'

function noted<T>(path: T): T {
  noteInLedger('directory', resolve(String(path)))
  return path
}

const { mkdtempSync } = fs
const { mkdtemp } = fs.promises
Object.assign(fs, { mkdtempSync: (...args: Parameters<typeof mkdtempSync>) => noted(mkdtempSync(...args)) })
Object.assign(fs.promises, { mkdtemp: (...args: Parameters<typeof mkdtemp>) => mkdtemp(...args).then(noted) })
syncBuiltinESMExports()
