import test from 'ava'
import { validateDocument } from '../validate.ts'
import { warningsOf } from './submission.ts'
import { revisionOf } from '../testing/revisions.ts'

function warned(protocol: string, pool: object): string[] {
  const members = [
    { name: 'a', address: '192.0.2.1', port: 5432 },
    { name: 'b', address: '192.0.2.2', port: 5432, backup: true },
  ]
  const listeners = [{ name: 'db', address: '192.0.2.9', port: 5432, protocol, pool: 'db' }]
  const checked = validateDocument({ listeners, pools: [{ name: 'db', members, ...pool }] })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return warningsOf(revisionOf(checked.document)).map(({ field }) => field)
}

test('a backup gets a warning if neither a check nor a retry can lead to it', (t) => {
  const unchecked = { healthCheck: { type: 'none' } }
  t.deepEqual(warned('tcp', unchecked), ['/pools/0/healthCheck'])
  t.deepEqual(warned('http', { ...unchecked, retryOnBackup: false }), ['/pools/0/healthCheck'])
  t.deepEqual(warned('http', unchecked), [])
  t.deepEqual(warned('tcp', {}), [])
  t.deepEqual(warned('tcp', { ...unchecked, passiveHealth: {} }), [])
})
