import test from 'ava'
import { authorityTroubles, renewalObstacle } from './policy.ts'
import type { AuthorityView } from './schemas.ts'

const dayMs = 86_400_000
const now = Date.UTC(2030, 0, 1)
const inDays = (days: number): number => now + days * dayMs
const node = (id: string, aheadDays: number = 0): AuthorityView['nodes'][number] => ({
  id,
  state: 'current',
  notAfterEpochMs: inDays(3000),
  clockAheadMs: aheadDays * dayMs,
})
const healthy: AuthorityView = {
  fingerprint: '',
  originalFingerprint: '',
  notBeforeEpochMs: inDays(-10),
  notAfterEpochMs: inDays(3000),
  renewsEpochMs: inDays(2635),
  replacedNotAfterEpochMs: null,
  nodes: [node('a'), node('b'), node('w')],
}
const alarms = (changes: Partial<AuthorityView>, at: number = now): string[] =>
  authorityTroubles({ ...healthy, ...changes }, undefined, at).map(
    ({ severity, condition, object }) => `${severity} ${condition} ${object}`,
  )

test('a renewal needs a majority of voters that agree on the date', (t) => {
  for (const clocks of [[0], [0, 5000, undefined], [0, 0, 99 * dayMs]]) t.is(renewalObstacle(clocks), undefined)
  for (const clocks of [
    [0, 2 * dayMs],
    [0, undefined, -2 * dayMs],
  ])
    t.regex(renewalObstacle(clocks)!.text, /agree on the date/)
})

test('a CA that was not renewed is a warning 180 days before its expiry, and critical from 30 days', (t) => {
  t.deepEqual(
    [181, 180, 30, 0].map((days) => alarms({ notAfterEpochMs: inDays(days) }).join()),
    [
      '',
      'warning certificate-expiring cluster:ca',
      'critical certificate-expiring cluster:ca',
      'critical certificate-expired cluster:ca',
    ],
  )
})

test('a certificate that was not installed and a replaced CA certificate raise alarms before they expire', (t) => {
  const nodes = [{ ...node('w'), state: 'pending' as const, notAfterEpochMs: inDays(100) }]
  t.deepEqual(alarms({ nodes, replacedNotAfterEpochMs: inDays(100) }), ['warning certificate-expiring cluster:node:w'])
  t.deepEqual(alarms({ replacedNotAfterEpochMs: inDays(30) }), ['warning certificate-expiring cluster:previous-ca'])
})

test('clocks from before the creation of the cluster are named even if they are the majority', (t) => {
  t.deepEqual(alarms({ nodes: [node('a'), node('b', -30), node('w', -30)] }), [
    'warning clock-off b',
    'warning clock-off w',
  ])
})

test('a node whose own clock is years ahead reports no expiry', (t) => {
  t.deepEqual(alarms({ nodes: [node('a'), node('b', -4000), node('w', -4000)] }, inDays(4000)), [])
})
