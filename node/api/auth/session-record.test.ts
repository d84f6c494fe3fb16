/** Tests that sessions are derived from the whole audit log first, and then from its new entries. */
import test from 'ava'
import type { AuditEntry } from '../../state/types.ts'
import { SessionRecord, signOutDetail } from './session-record.ts'

test('sign-ins and sign-outs are found in a long audit log and in later entries', (t) => {
  const entries: AuditEntry[] = []
  let pages = 0
  const add = (action: string, detail = '', from = '192.0.2.7'): void => {
    entries.push({
      index: entries.length * 3 + 5,
      atEpochMs: 1,
      actor: { name: 'kim', from, node: 'n1' },
      action,
      detail,
      revision: null,
    })
  }
  const record = new SessionRecord(() => ({
    auditTotal: entries.length,
    auditSince: (after, limit, actions) => {
      pages++
      return entries.filter(({ index, action }) => index > after && actions.test(action)).slice(0, limit)
    },
  }))
  t.false(record.hasEnded('one'))
  const ended = (id: string): string => signOutDetail({ id, user: 'kim' }, '').detail
  add('session.sign-out', ended('one'))
  add('session.sign-in')
  add('session.sign-in-failed', '', '198.51.100.9')
  for (let index = 0; index < 2500; index++) add('config.apply')
  t.true(record.hasEnded('one'))
  t.true(record.hasSignedIn('192.0.2.7', 'kim'))
  t.false(record.hasSignedIn('192.0.2.7', 'lee'))
  t.false(record.hasSignedIn('198.51.100.9', 'kim'))
  pages = 0
  t.false(record.hasEnded('two'))
  t.is(pages, 0, 'nothing is read when nothing is new')
  add('session.sign-out', ended('two'))
  add('session.sign-in', '', '2001:db8::1')
  t.true(record.hasEnded('two'))
  t.true(record.hasSignedIn('2001:db8::2', 'kim'), 'an IPv6 network is one place')
  t.is(pages, 1)
})

test('bug: a session stays ended after 10,000 later sign-outs, and newer sessions stay valid', (t) => {
  const record = new SessionRecord(() => ({ auditTotal: 0 }))
  record.end('stolen', 2000)
  for (let at = 1; at < 10_000; at++) record.end(`later ${at}`, 3000)
  t.false(record.hasEnded('other', 1000))
  record.end('one more', 3000)
  t.deepEqual([record.hasEnded('stolen', 1000), record.hasEnded('newer', 2001)], [true, false])
})
