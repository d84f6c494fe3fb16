/** Tests the drill routes: refusals and signed reports. cluster-tests/e2e/live-drill.system.test.ts runs complete drills. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createAuthority } from '../../../../consensus/identity/certificates.ts'
import { ended } from '../../../operations/drills/record.ts'
import { signatureOf, verifyReport } from '../../../operations/drills/signature.ts'
import { entryDetail } from '../../../state/audit-content.ts'
import { call, problemOf, test } from '../../testing/api.ts'
import type { AuditView, DrillReport, DrillsView } from '../../contract/types.ts'

const report = (id: string, blackoutMs: number): DrillReport => ({
  kind: 'haechi-drill',
  id,
  drill: 'data-plane-kill',
  clusterId: 'c',
  atEpochMs: 1_790_000_000_000,
  by: '<anna>',
  version: '1',
  vip: 'front',
  listener: 'web',
  holder: 'n1',
  observer: 'n2',
  problem: '',
  blackoutMs,
  dualHolderMs: 0,
  asked: 800,
  unanswered: 3,
  failed: 0,
  underWay: 4,
  sessions: { before: 10, kept: 10 },
  timeline: [
    { atMs: 0, what: 'struck', node: 'n1' },
    { atMs: 2, what: 'silent', node: 'n1' },
    { atMs: 30, what: 'taken-over', node: 'n2' },
    { atMs: 34, what: 'served', node: 'n2' },
  ],
})

test('a drill whose preconditions fail is refused with the reason', async (t) => {
  const { api, node } = t.context
  const token = await t.context.token('administrator')
  const view = (await call(api, 'GET', '/drills', { token })).body as DrillsView
  t.is(view.drills.length, 4)
  t.true(view.drills.every(({ obstacles }) => obstacles.includes('n2 sends no status reports.')))
  const refused = await call(api, 'POST', '/drills', { token, body: { drill: 'data-plane-kill' } })
  t.regex(problemOf(t, refused, 409, 'drill-refused').detail, /n2 sends no status reports/)
  problemOf(t, await call(api, 'POST', '/drills', { token, body: { drill: 'flood' } }), 400, 'invalid-request')
  t.false(node.commands.some((command) => command.kind === 'audit' && command.action.startsWith('drill.')))
})

test('a drill report is signed and audited, and its page compares it with the previous one', async (t) => {
  const { api, directory, node } = t.context
  const { certificatePem, keyPem } = await createAuthority('c')
  writeFileSync(join(directory, 'ca.pem'), certificatePem)
  writeFileSync(join(directory, 'ca.key'), keyPem)
  for (const one of [report('first', 51), report('second', 34)]) {
    const detail = entryDetail('data-plane-kill: some words', { report: one, signature: signatureOf(one, directory) })
    await node.submit({ kind: 'audit', actor: { name: 'system', from: '', node: 'n2' }, action: ended, detail })
  }
  const token = await t.context.token('viewer')
  t.deepEqual(((await call(api, 'GET', '/drills', { token })).body as DrillsView).reports, [
    report('second', 34),
    report('first', 51),
  ])
  const answer = await call(api, 'GET', '/drills/second', { token })
  t.true(verifyReport(answer.text).ok)
  const page = await call(api, 'GET', '/drills/second/page', { token })
  t.regex(page.headers.get('content-type') ?? '', /^text\/html/)
  t.true(
    page.text.includes('34 ms') &&
      page.text.includes('51 ms') &&
      page.text.includes('&lt;anna&gt;') &&
      !page.text.includes('<anna>'),
  )
  t.true(page.text.includes('one holder at every instant'))
  problemOf(t, await call(api, 'GET', '/drills/third', { token }), 404, 'not-found')
  const audit = (await call(api, 'GET', '/audit', { token })).body as AuditView[]
  t.deepEqual(
    audit.filter(({ action }) => action === ended).map(({ detail }) => detail),
    ['data-plane-kill: some words', 'data-plane-kill: some words'],
  )
})
