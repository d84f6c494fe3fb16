/** Validation and command levels of protocol checks, steps, `checkPort` and `closeOnDown`. */
import test from 'ava'
import { validateDocument } from '../validate.ts'

const member = { name: 'a', address: '10.0.0.1', port: 5432 }
const validate = (pool: object, rest: object = {}) =>
  validateDocument({ haechi: 1, pools: [{ name: 'db', members: [member], ...pool }], ...rest })

const refused: readonly (readonly [object, string, RegExp])[] = [
  [{ type: 'mysql' }, 'user', /needs a user/],
  [{ type: 'ldap', user: 'cn=a' }, 'password', /needs a password/],
  [{ type: 'ldap', role: 'primary' }, 'role', /does not apply to a check of type/],
  [{ type: 'tcp', password: 'a' }, 'password', /does not apply to a check of type/],
  [{ type: 'redis', password: 'geheim ä' }, 'password', /found an invalid value \(not shown, as it may be secret\)$/],
  [{ type: 'redis', verify: true }, 'verify', /without `tls: true`/],
  [{ type: 'udp', steps: [{ send: 'a' }] }, 'steps', /does not apply to a check of type/],
  [{ send: 'a', steps: [{ send: 'a' }] }, 'steps', /cannot be combined/],
  [{ steps: [{}] }, 'steps/0', /a step needs/],
  [{ steps: [{ pattern: '(' }] }, 'steps/0/pattern', /regular expression/],
]
for (const [healthCheck, field, message] of refused) {
  test(`refused: ${JSON.stringify(healthCheck)}`, (t) => {
    const result = validate({ healthCheck })
    if (result.ok) return t.fail('accepted')
    t.deepEqual(
      result.problems.map((problem) => problem.field),
      [`/pools/0/healthCheck/${field}`],
    )
    t.regex(result.problems[0]!.message, message)
  })
}

test('a pool with TLS needs a check with TLS, except on another port', (t) => {
  t.regex(JSON.stringify(validate({ tls: {}, healthCheck: { type: 'redis' } })), /must be true/)
  for (const type of ['redis', 'http']) {
    t.true(validate({ tls: {}, healthCheck: { type }, members: [{ ...member, checkPort: 1 }] }).ok)
  }
})

test('checkPort is enough for a member without a port', (t) => {
  t.false(validate({ members: [{ ...member, port: 0 }] }).ok)
  t.true(validate({ members: [{ ...member, port: 0, checkPort: 80 }] }).ok)
})

test('closeOnDown is refused with panic and with kernel forwarding', (t) => {
  t.regex(
    JSON.stringify(validate({ closeOnDown: true, panicThreshold: 50 })),
    /cannot be combined with `panicThreshold`/,
  )
  const vips = [{ name: 'v', address: '10.0.0.9' }]
  const listeners = [{ name: 'l', vip: 'v', port: 5432, protocol: 'tcp', forward: 'nat', pool: 'db' }]
  t.regex(JSON.stringify(validate({ closeOnDown: true }, { vips, listeners })), /`closeOnDown`, which is not possible/)
})
