/** When all addresses of a member count as failing. */
import test from 'ava'
import { FailingMembers, type MemberRow } from './failing-members.ts'

const row = (host: number, health: MemberRow['health'], requestsTotal = 0, connectFailuresTotal = 0): MemberRow => ({
  pool: 'web',
  member: `app@10.0.0.${host}`,
  health,
  requestsTotal,
  connectFailuresTotal,
})

test('a member fails if none of its addresses in service is up or being checked', (t) => {
  const fails = (...health: MemberRow['health'][]) =>
    new FailingMembers()
      .update(
        health.map((one, at) => row(at, one)),
        0,
      )
      .has('web/app')
  t.true(fails('down', 'ejected', 'disabled', 'draining'))
  t.false(fails('up', 'down'))
  t.false(fails('down', 'checking'))
  t.false(fails('disabled'))
})

test('without a check, failed connections count for a minute, or until one succeeds', (t) => {
  const members = new FailingMembers()
  const fails = (seconds: number, requests: number, failures: number) =>
    members.update([row(1, 'up', requests, failures)], seconds * 1000).has('web/app')
  t.false(fails(0, 10, 5), 'failures from before this node became the leader')
  t.true(fails(1, 10, 6))
  t.true(fails(60, 10, 6))
  t.false(fails(61, 10, 6))
  t.true(fails(62, 11, 7), 'a refused UDP session')
  t.false(fails(63, 12, 7))
  t.false(fails(64, 100, 8), 'one failure among many requests')
})
