import test from 'ava'
import { freePort } from '../../../../testing/ports.ts'
import type { MemberHealth } from '../../../observe/counters.ts'
import { decodeReport, encodeReport } from './sites/report.ts'
import { siteTargetState } from './sites/target-state.ts'
import type { TargetState } from './sites/types.ts'
import { testSecret, testZone, validDocument } from '../testing/documents.ts'
import { Zones } from './zones/zones.ts'
import { FirstChecks, maxCheckingMs } from './first-checks.ts'
import { LocalListeners, type NodeTraffic } from './local-listeners.ts'
import { siteService } from '../testing/service.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

const [own, other, plain, backup] = ['127.32.91.1', '127.32.91.2', '127.32.91.3', '127.32.91.4'] as const
const port = await freePort()
const failover = (name: string, primary: object) => ({
  name,
  ttl: '30s',
  targets: [primary, { address: backup, port }],
})
const documentWith = (state: string) =>
  validDocument({
    pools: [{ name: 'web', members: [{ name: 'm', address: plain, port }] }],
    listeners: [{ name: 'web', address: own, port: 80, pool: 'web' }],
    gslb: {
      site: 'a',
      secret: testSecret,
      sites: [
        { name: 'a', addresses: [own], port },
        { name: 'b', addresses: [other], port, state },
      ],
      zones: [
        {
          ...testZone,
          names: [
            failover('own', { address: own, site: 'a', listener: 'web' }),
            failover('other', { address: other, site: 'b', listener: 'web' }),
            failover('plain', { address: plain, port }),
          ],
        },
      ],
    },
  })
const document = documentWith('enabled')

const node = (health: MemberHealth, error = ''): NodeTraffic => ({
  id: 'n1',
  listeners: [{ name: 'web', connections: 0, error }],
  members: [{ pool: 'web', health }],
})

test('a node that has just started returns the unchecked primary, with a TTL of 1 s', (t) => {
  let reports: NodeTraffic[] = []
  const service = siteService('n1', () => reports)
  t.teardown(() => service.stop())
  const recordsOf = (name: string) =>
    new Zones(service.state).resolve(`${name}.example.test`, 'A', { address: own }).choices[0]?.answers
  // Nothing is awaited, so no report and no probe can have a result.
  service.configure(effectiveOf(document))
  for (const [name, data] of Object.entries({ own, other, plain }))
    t.deepEqual(recordsOf(name), [{ name: `${name}.example.test`, type: 'A', ttl: 1, data }])
  t.like(service.sites(), [{ isChecking: false }, { isChecking: true }])

  reports = [node('up')]
  service.configure(effectiveOf(documentWith('drain')))
  t.like(recordsOf('own'), [{ data: own, ttl: 30 }], 'a result restores the TTL')
  t.like(recordsOf('other'), [{ data: backup }], 'a drain needs no check')
})

test('checking ends after its limit or one failed probe, and does not revive a target that is down', (t) => {
  const checks = new FirstChecks()
  const at = (key: string, nowMs: number, state: Partial<TargetState> = {}) =>
    checks.limit(key, { health: 'checking', source: 'probe', ...state }, nowMs).health
  t.deepEqual(
    [at('slow', 5), at('slow', 4 + maxCheckingMs), at('slow', 5 + maxCheckingMs)],
    ['checking', 'checking', 'down'],
  )
  t.is(at('failed', 0, { detail: 'refused' }), 'down')
  t.deepEqual([at('site', 0, { health: 'down' }), at('site', 1)], ['down', 'down'])
  t.deepEqual([at('site', 2, { health: 'up' }), at('site', 3)], ['up', 'checking'])
  checks.retain(new Set())
  t.is(at('failed', 4), 'checking')
})

test('a site that is still checking its members tells the other sites so, for a limited time', (t) => {
  /** What another site concludes from each report of a node that has just started. */
  const seen = (...steps: (readonly [nowMs: number, ...nodes: NodeTraffic[]])[]): string => {
    const local = new LocalListeners('n1')
    const target = { key: '', address: own, site: 'a', listener: 'web' }
    return steps
      .map(([nowMs, ...nodes]) => {
        const listeners = local.report(document, nodes, nowMs)
        const report = decodeReport(
          encodeReport({ site: 'a', drained: false, listeners, challenges: [], samples: [] }),
        )!
        return siteTargetState(target, { name: 'a', status: 'reporting', report }, undefined).health
      })
      .join()
  }
  t.is(seen([0], [1, node('checking')], [2, node('up')], [3, node('checking')]), 'checking,checking,up,down')
  t.is(seen([0, node('checking')], [maxCheckingMs, node('checking')]), 'checking,down')
  t.is(seen([0, node('down')]), 'down')
  t.is(seen([0, node('checking', 'EADDRINUSE')]), 'down')
})
