import test from 'ava'
import { busyDocument } from '../../../fixture/documents.ts'
import { check } from './checks.ts'
import { appliesAt, impliedAt, metadataAt, withDefaults } from './metadata.ts'
import { changePool } from './operations.ts'

test('a pointer finds the metadata of its field', (t) => {
  t.like(metadataAt('/pools/12/members/3/weight'), { type: 'integer', min: 0, max: 256, default: 1 })
  t.is(metadataAt('/listeners/0/routes/1/mirror/percent')?.unit, 'percent')
  t.is(metadataAt('/pools/0/nothing'), undefined)
  t.is(impliedAt('/listeners/[]/udpTimeout'), '30s')
  t.throws(() => impliedAt('/pools/[]/retries'), { message: '/pools/[]/retries has no implied value' })
})

test('a new object has the defaults of the schema, but no implied values', (t) => {
  const pool = withDefaults('/pools/[]', { name: 'web', retries: 0 })
  t.like(pool, { name: 'web', retries: 0, connectTimeout: '5s', healthCheck: { type: 'tcp', rise: 2 } })
  t.false('minimumMembers' in pool)
  t.not(pool.members, withDefaults('/pools/[]', { name: 'api' }).members)
})

test('applicability follows the protocol of the listener and the type of the health check', (t) => {
  const base = busyDocument()
  t.true(appliesAt(base, '/listeners/0/via'))
  t.false(appliesAt(base, '/listeners/2/via'))
  t.true(appliesAt(base, '/failover/preempt'))
  const redis = changePool('shop', { healthCheck: withDefaults('/pools/[]/healthCheck', { type: 'redis' }) })(base)
  t.true(appliesAt(redis, '/pools/0/healthCheck/role'))
  t.false(appliesAt(redis, '/pools/0/healthCheck/database'))
})

test('a route shows the fields of its kind, and any other that it has', (t) => {
  const shown = (route: object, protocol = 'https'): string => {
    const document = { ...busyDocument(), listeners: [{ protocol, routes: [route] }] } as never
    return ['rewrite', 'mirror', 'priority', 'rateLimit', 'auth', 'compression', 'cache']
      .filter((field) => appliesAt(document, `/listeners/0/routes/0/${field}`))
      .join(' ')
  }
  t.is(shown({ pool: 'web' }), 'rewrite mirror priority rateLimit auth compression cache')
  t.is(shown({ poolMap: 'pools' }), shown({ pool: 'web' }))
  t.is(shown({ static: {} }), 'rewrite rateLimit auth compression')
  t.is(shown({ respond: {} }), 'rateLimit auth')
  t.is(shown({ redirect: {} }), 'rateLimit')
  t.is(shown({ redirect: {}, compression: {} }), 'rateLimit compression')
  t.is(shown({ pool: 'web', passthrough: true }), '')
  t.is(shown({ pool: 'web' }, 'tls-passthrough'), 'priority rateLimit')
})

test('ranges are checked from the metadata, bounds included', (t) => {
  const findings = (connectTimeout: string, maxLength: number) =>
    check(changePool('shop', { connectTimeout, queue: { maxLength, timeout: '1s' } })(busyDocument()))
  t.deepEqual(findings('600s', 100_000), [])
  t.deepEqual(findings('1ms', 1), [])
  t.deepEqual(findings('601s', 0), [
    { field: '/pools/0/connectTimeout', code: 'durationRange', min: '1ms', max: '10m' },
    { field: '/pools/0/queue/maxLength', code: 'integer', min: 1, max: 100_000 },
  ])
})
