/** From the register's entries, on one or several nodes, to findings, alarms and the API's view. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { validateDocument } from '../../config/validate.ts'
import { candidatesOf } from '../../operations/alarms/candidates.ts'
import { assessed, overviewOf } from '../../operations/alarms/testing/overview.ts'
import { ContactRecord } from '../dependencies/contact.ts'
import type { Deadline, Dependency } from '../dependencies/dependency.ts'
import { failureHoldMs, maxReported, mergeEntries, toReport, withKnownSuccesses } from '../dependencies/entry.ts'
import { expiryView } from './expiry-view.ts'

const dayMs = 86_400_000
const now = overviewOf().atEpochMs

const merge = (own: readonly Dependency[], other: readonly Dependency[] = []) =>
  mergeEntries('n1', own, [{ id: 'n2', dependencies: toReport(other, new Set()) }], now)
const assess = (own: readonly Dependency[], other?: readonly Dependency[]) =>
  assessed({}, { dependencies: merge(own, other) })
const alarms = (own: readonly Dependency[], other?: readonly Dependency[]): string[] =>
  candidatesOf(assess(own, other)).map(({ severity, condition, object }) => `${severity} ${condition} ${object}`)

function dated(kind: Dependency['kind'], lifeDays: number, leftDays: number, more: Partial<Deadline> = {}): Dependency {
  const endEpochMs = now + leftDays * dayMs
  return { kind, name: 'a', deadline: { startEpochMs: endEpochMs - lifeDays * dayMs, endEpochMs, ...more } }
}

function provider(attempts: Readonly<Partial<Record<'failed' | 'succeeded', number>>>, name = 'corp'): Dependency {
  const contact = new ContactRecord(0)
  if (attempts.succeeded !== undefined) contact.succeeded(now - attempts.succeeded)
  if (attempts.failed !== undefined) contact.failed(now - attempts.failed, 'invalid_client')
  return { kind: 'oidc', name, contact, affects: () => ({ sites: ['shop.test'] }) }
}

test('a certificate alarm escalates a month, two weeks and a day before expiry', (t) => {
  t.deepEqual(
    [31, 29, 13.9, 0.5, -1].map((left) => alarms([dated('certificate', 365, left)]).join()),
    [
      '',
      'info certificate-expiring a',
      'warning certificate-expiring a',
      'critical certificate-expiring a',
      'critical certificate-expired a',
    ],
  )
})

test('bug: a weekly revocation list warns with a third of its lifetime left, in one finding with its authority', (t) => {
  t.deepEqual(alarms([dated('revocation-list', 7, 2.4)]), [])
  t.deepEqual(alarms([dated('authority', 3000, 20), dated('revocation-list', 7, 2.3)]), [
    'warning certificate-expiring a',
  ])
})

test('what renews itself warns only when the renewal is late', (t) => {
  const due = (days: number) => alarms([dated('certificate', 90, 10, { renewalDueEpochMs: now + days * dayMs })])
  t.deepEqual([due(2), due(-1), due(-4)], [[], [], ['warning certificate-expiring a']])
})

test('bug: an OCSP response that Haechi fetches is critical only when it has expired', (t) => {
  const fetched = { renewalDueEpochMs: now - 3 * dayMs }
  t.deepEqual(alarms([dated('ocsp-response', 7, 0.1, fetched)]), ['warning dependency-expiring ocsp-response/a'])
  t.deepEqual(alarms([dated('ocsp-response', 7, -0.1, fetched)]), ['critical dependency-expired ocsp-response/a'])
  t.deepEqual(alarms([dated('ocsp-response', 7, 0.1)]), ['critical dependency-expiring ocsp-response/a'])
})

test('bug: one of several roots in a bundle only warns on its last day', (t) => {
  t.deepEqual(alarms([dated('authority', 3000, 0.5, { mayBeUnused: true })]), ['warning certificate-expiring a'])
  t.deepEqual(alarms([dated('authority', 3000, 0.5)]), ['critical certificate-expiring a'])
})

test('bug: a provider that fails only on a standby warns, and no traffic is called failing', (t) => {
  const routes = [{ name: 'shop', hosts: ['shop.test'], redirect: { status: 301, host: 'other.test' } }]
  const checked = validateDocument({
    haechi: 1,
    vips: [{ name: 'front', address: '192.0.2.100', prefixLength: 24 }],
    listeners: [{ name: 'web', vip: 'front', port: 80, routes }],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  const judge = (own: readonly Dependency[], other: readonly Dependency[]) => {
    const { findings, state } = assessed({}, { dependencies: merge(own, other), document: checked.document }).overview
    return [findings!.find(({ kind }) => kind === 'dependency')!.severity, state!.traffic.reasons.length]
  }
  const [idle, failed] = [[provider({})], [provider({ failed: 0 })]]
  t.deepEqual(judge(idle, failed), ['warning', 0])
  t.deepEqual(judge(failed, idle), ['critical', 1])
})

test('what is unused, or has a finding of its own, raises no alarm', (t) => {
  for (const silence of ['unused', 'own-finding'] as const)
    t.deepEqual(alarms([dated('authority', 9, -1, { silence })]), [])
  t.deepEqual(alarms([{ ...provider({ failed: 0 }), ownFinding: 'backup-failing' }]), [])
})

test('a deadline that only another node knows warns here', (t) => {
  t.deepEqual(alarms([], [dated('consul', 90, 5)]), ['warning dependency-expiring consul/a'])
})

test('a provider that fails on any nodes is one finding with its cause and sites, and traffic is not called served', (t) => {
  const failed = [provider({ failed: 0 })]
  for (const [own, other] of [
    [failed, failed],
    [[provider({})], failed],
    [[], failed],
  ]) {
    const { findings, state } = assess(own!, other).overview
    const found = findings!.filter(({ kind }) => kind === 'dependency')
    t.deepEqual(
      found.map(({ cause, affects }) => [cause, affects.sites]),
      [['Outside service oidc/corp is failing: invalid_client', ['shop.test']]],
    )
    t.deepEqual(state!.traffic.reasons, [{ code: 'dependency-failing', object: 'oidc/corp' }])
  }
})

test("another node's success ends a failure, also after that node is gone, unless the failures go on", (t) => {
  const [stale, repaired] = [[provider({ failed: failureHoldMs })], [provider({ succeeded: 0 })]]
  t.is(alarms(stale, [provider({ succeeded: failureHoldMs + 1 })]).length, 1)
  t.deepEqual([alarms(stale, repaired), alarms(repaired, stale)], [[], []])
  const remembered = withKnownSuccesses(stale, merge(stale, repaired))
  t.deepEqual([alarms(remembered), alarms([provider({})], remembered)], [[], []])
  t.regex(candidatesOf(assess(repaired, [provider({ failed: 1000 })]))[0]!.detail, /^on n2: invalid_client/)
})

test('a report is bounded, and keeps failures and the successes that other nodes wait for', (t) => {
  const many = Array.from({ length: 5000 }, (_, at) => provider({ succeeded: 0 }, `p${at}`))
  const report = toReport([...many, provider({ failed: 0 })], new Set(['oidc/p4000']))
  t.deepEqual([report.length, report[0]!.name, report[1]!.name], [maxReported, 'corp', 'p4000'])
})

test('the view lists failing services, then dates in order, then the rest', (t) => {
  const own = [provider({}, 'idle'), dated('authority', 900, 400), dated('api-token', 90, 3), provider({ failed: 0 })]
  const { entries, total } = atOnce(expiryView(assess(own), {}))
  t.deepEqual(
    entries.map(({ kind, state }) => `${kind} ${state}`),
    ['oidc failing', 'api-token expiring', 'authority ok', 'oidc not-checked'],
  )
  t.is(total, 4)
})
