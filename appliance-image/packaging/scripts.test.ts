import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { skipIf, whyNoPrograms } from '../../vip/testing/prerequisites.ts'
import { activate, holdDowngrade, purge } from './scripts.ts'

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

skipIf(test, whyNoPrograms('dpkg'))(
  'bug: a downgrade of the deb waits while the older release cannot read the reserve',
  (t) => {
    const cwd = mkdtempSync(join(tmpdir(), 'haechi-prerm-'))
    t.teardown(() => rmSync(cwd, { recursive: true }))
    const marker = 'var/lib/haechi/log/CURRENT.full'
    mkdirSync(join(cwd, marker), { recursive: true })
    const script = `exec 2>&1; sleep() { echo waited; rmdir ${marker}; }\n${holdDowngrade.replaceAll(' /var', ' var')}`
    const prerm = (...args: string[]): string =>
      execFileSync('sh', ['-ec', script, 'prerm', ...args], { cwd, encoding: 'utf8' })
    t.deepEqual([prerm('upgrade', '0.6.0'), prerm('remove')], ['', ''])
    t.regex(prerm('upgrade', '0.5.0'), /disk was full.*Free some space.*waited/s)
    t.is(prerm('upgrade', '0.5.0'), '')
  },
)
