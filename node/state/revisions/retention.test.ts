/** Frequent revisions and audit entries displace only their own class. */
import test from 'ava'
import { AuditLog } from '../audit/audit-log.ts'
import { stateLimits } from '../bounded.ts'
import { auditClassOf, writerOf } from './retention.ts'

const actorOf = (name) => ({ name, from: '', node: 'n1' })

test('revisions of controllers count separately from level 6, and those of tokens and the system from level 8', (t) => {
  const at = (level) => ['kim', 'kim/ci', 'system', 'system:kubernetes'].map((name) => writerOf(actorOf(name), level))
  t.deepEqual(at(5), ['people', 'people', 'people', 'people'])
  t.deepEqual(at(7), ['people', 'people', 'people', 'controller'])
  t.deepEqual(at(8), ['people', 'automation', 'automation', 'controller'])
})

test('each audit entry has its class, which an entry that cancels it shares', (t) => {
  const classes = {
    people: ['kim config.apply', 'kim user.put', 'kim alarm.acknowledge'],
    automation: ['kim/ci config.apply', 'system certificate.put'],
    controller: ['system:kubernetes config.apply'],
    'failed-sign-ins': ['unknown session.sign-in-failed', 'kim session.sign-in-failed'],
    sessions: ['kim session.sign-in', 'kim/ci session.sign-out'],
    routine: ['kim cache.purge', 'kim/ci sessions.purge', 'kim/ci member.register', 'kim/ci bans.add'],
    cluster: [
      'kim alarm.silence',
      'kim/ci alarm.unsilence',
      'system drill.report',
      'system node.add',
      'system join-secret.begin',
      'kim join-secret.end',
    ],
  }
  for (const [expected, entries] of Object.entries(classes))
    for (const [name, action] of entries.map((entry) => entry.split(' ')))
      t.is(auditClassOf({ actor: actorOf(name), action }), expected, `${name} ${action}`)
})

for (const [name, action] of [
  ['unknown', 'session.sign-in-failed'],
  ['kim', 'cache.purge'],
  ['kim/ci', 'config.apply'],
]) {
  test(`bug: a flood of ${action} by ${name} displaces no change, silence, drill report or sign-out`, (t) => {
    const kept = ['config.apply', 'alarm.silence', 'drill.report', 'session.sign-out']
    const oldest = [7, 8].map((level) => {
      const log = new AuditLog()
      const entry = (index, by, what) => ({ index, atEpochMs: 0, actor: actorOf(by), action: what, detail: '' })
      for (const [index, what] of kept.entries()) log.add(entry(index, 'kim', what), level)
      for (let at = 0; at < stateLimits.auditEntries; at++) log.restore(entry(10 + at, name, action))
      log.add(entry(99_999, name, action), level)
      return [log.countSince(-1), ...log.since(-1, 4).map((one) => one.action)]
    })
    t.deepEqual(oldest, [
      // Older nodes drop these entries, so every node must.
      [stateLimits.auditEntries, action, action, action, action],
      [stateLimits.auditEntries + 4, ...kept],
    ])
  })
}
