import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { activate, purge } from './scripts.ts'

test('an upgrade returns only when systemd reports the restarted service as started', (t) => {
  t.regex(activate, /^ *systemctl try-restart haechi\.service$/m)
})

test('bug: purging a removed deb keeps the data of the tar that has replaced it', (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'haechi-purge-'))
  t.teardown(() => rmSync(cwd, { recursive: true }))
  const script = purge.replaceAll(/(?<![\w.])\//g, './')
  const keepsData = (): boolean => {
    execFileSync('sh', ['-ec', script], { cwd })
    return existsSync(join(cwd, 'var/lib/haechi'))
  }
  for (const path of ['var/lib/haechi', 'usr/lib/haechi/bin/node']) mkdirSync(join(cwd, path), { recursive: true })
  t.true(keepsData())
  rmSync(join(cwd, 'usr'), { recursive: true })
  t.false(keepsData())
})
