import test from 'ava'
import * as fc from 'fast-check'
import { emptyParts } from '../../state/encoding/snapshot.ts'
import { type Opened, openBackup, sealBackup } from './envelope.ts'
import { inputCount } from '../../../testing/input-count.ts'

const about = { madeBy: '1.2.3', level: 2, clusterId: '6f2c1b34', revision: 7, atEpochMs: 1_800_000_000_000 }
const passphrase = 'correct horse battery'
const content = Buffer.from('a private key'.repeat(20))
const sealed = await sealBackup(content, passphrase, about)
const codeOf = (opened: Opened): string => (opened.ok ? 'ok' : opened.code)

test('a backup opens with any Unicode form of its passphrase, and no two files are equal', async (t) => {
  const opened = await openBackup(sealed, passphrase)
  t.true(opened.ok)
  if (opened.ok) {
    t.deepEqual(Buffer.from(opened.content), content)
    t.like(opened.header, { ...about, version: 1 })
  }
  t.false(sealed.includes('private'))
  t.false((await sealBackup(content, passphrase, about)).equals(sealed))
  const korean = await sealBackup(content, '해치 백업 비밀문구'.normalize('NFD'), about)
  t.is(codeOf(await openBackup(korean, '해치 백업 비밀문구'.normalize('NFC'))), 'ok')
})

test('a wrong passphrase, a damaged file, a newer format and a non-backup give different errors', async (t) => {
  t.is(codeOf(await openBackup(sealed, `${passphrase} `)), 'wrong-passphrase')
  t.is(codeOf(await openBackup(Buffer.from('haechi: 1\nvips: []\n'), passphrase)), 'no-backup')
  t.is(codeOf(await openBackup(Buffer.alloc(0), passphrase)), 'no-backup')
  t.is(codeOf(await openBackup(sealed.subarray(0, sealed.length - 1), passphrase)), 'damaged')
  const newer = Buffer.from(sealed.toString('latin1').replace('"version":1', '"version":2'), 'latin1')
  const opened = await openBackup(newer, passphrase)
  t.is(codeOf(opened), 'too-new')
  t.regex(opened.ok ? '' : opened.detail, /Haechi 1\.2\.3.*upgrade/)
})

test('any changed byte is rejected, without a large allocation', async (t) => {
  await fc.assert(
    fc.asyncProperty(fc.nat(sealed.length - 1), fc.integer({ min: 1, max: 255 }), async (at, by) => {
      const changed = Buffer.from(sealed)
      changed[at]! ^= by
      return codeOf(await openBackup(changed, passphrase)) !== 'ok'
    }),
    { numRuns: inputCount(300) },
  )
  t.pass()
})

test('every part of the state is in a backup, or is left out for a reason', (t) => {
  const saved = ['history', 'users', 'certificates', 'files', 'secondFactors', 'provider', 'managers', 'grants']
  // Programs get new tokens: one that was revoked must not come back.
  const own = ['apiTokens', 'clusterId', 'secrets', 'membership', 'tokens', 'ticketKeys', 'level', 'update']
  const past = [
    'appliedIndex',
    'lastEpochMs',
    'retiredGeneration',
    'revisions',
    'audit',
    'auditMessages',
    'commandIds',
    'sessionCommandIds',
    'sessions',
    'schedules',
    'watches',
  ]
  // The restored cluster asks its sources again. Of the records, signing requests and cookie secrets are saved.
  const derived = ['discovery', 'records']
  t.deepEqual(
    Object.keys(emptyParts()).toSorted(),
    [...saved, ...own, ...past, ...derived].toSorted(),
    'a new part belongs into content.ts, or into one of these lists',
  )
})
