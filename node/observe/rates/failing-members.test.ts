import test from 'ava'
import { FailingMembers } from './failing-members.ts'

/** `run` adds the same counts in each of some seconds, and returns the description of the member. */
function scene() {
  const failing = new FailingMembers()
  const zero = { requestsTotal: 0, errorsTotal: 0, connectFailuresTotal: 0, serverErrorsTotal: 0 }
  let row = { pool: 'shop', member: 'shop-2', health: 'up', ...zero }
  let nowMs = 0
  return (seconds, counts, more = {}) => {
    for (let second = 0; second < seconds; second++) {
      const old = row
      row = { ...row, ...more }
      for (const key in counts) row[`${key}Total`] += counts[key]
      failing.add(row, old, (nowMs += 1000))
      failing.expire(nowMs)
    }
    return failing.failureOf('shop', 'shop-2')?.text
  }
}
const errors = (requests, failed = requests) => ({ requests, errors: failed, serverErrors: failed })

test('a member that returns 500 is named from its third failure until it recovers', (t) => {
  const run = scene()
  t.is(run(60, { requests: 100 }), undefined)
  t.is(run(2, errors(1), { lastError: '500' }), undefined)
  t.is(run(1, errors(1)), 'shop-2 returns 500 to all requests')
  t.is(run(10, errors(100, 40)), 'shop-2 returns 500 to 40 % of requests')
  t.is(run(3, { requests: 100 }), undefined)
})

test('rare errors and a shortage on the node do not count against a member', (t) => {
  t.is(scene()(60, errors(1000, 20), { lastError: '500' }), undefined)
  t.is(scene()(60, { requests: 10, serverErrors: 10 }, { lastError: 'resource-limit' }), undefined)
})

test('failures that retries hide, timeouts and gRPC errors are named too', (t) => {
  t.is(scene()(1, { connectFailures: 9 }), 'shop-2 fails all requests (member-connect-failed)')
  t.is(scene()(1, { requests: 9, errors: 9 }), 'shop-2 fails all requests')
  t.is(scene()(1, errors(9), { lastError: 'member-timeout' }), 'shop-2 fails all requests (member-timeout)')
  t.is(scene()(1, { requests: 9, serverErrors: 9 }, { lastError: '200' }), 'shop-2 fails all requests (grpc-status)')
})

test('failures are forgotten after 30 s, and when the member returns to service', (t) => {
  const run = scene()
  t.truthy(run(1, errors(9), { lastError: '503' }))
  t.is(run(30, {}), undefined)
  t.truthy(run(1, errors(9), { health: 'down' }))
  t.is(run(1, {}, { health: 'up' }), undefined)
})

test('bug: a member with an untrusted certificate is not reported as a failure to connect', (t) => {
  t.regex(
    scene()(1, { connectFailures: 9 }, { unverifiedCertificatesTotal: 9 }),
    /^shop-2 fails all requests because its certificate is not trusted; set the pool’s `tls.authority`/,
  )
})
