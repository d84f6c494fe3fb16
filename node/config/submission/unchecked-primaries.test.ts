import test from 'ava'
import { validateDocument } from '../validate.ts'
import { warningsOf } from './submission.ts'
import { revisionOf } from '../testing/revisions.ts'

function warned(healthCheck: object, more: object): string[] {
  const members = [{ name: 'a', address: '192.0.2.1', port: 5432 }]
  const checked = validateDocument({ pools: [{ name: 'db', members, healthCheck, ...more }] })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return warningsOf(revisionOf(checked.document)).map(({ field }) => field)
}

test('settings that use failing members get a warning only if the check selects the primary', (t) => {
  const patroni = { type: 'http', path: '/primary', port: 8008 }
  t.deepEqual(warned(patroni, { serveWhenSlow: true }), ['/pools/0/serveWhenSlow'])
  t.deepEqual(warned({ type: 'redis', role: 'primary' }, { panicThreshold: 60 }), ['/pools/0/panicThreshold'])
  t.deepEqual(warned(patroni, { panicThreshold: 0 }), [])
  t.deepEqual(warned({ ...patroni, path: '/replica' }, { serveWhenSlow: true, panicThreshold: 60 }), [])
})
