/** Validation and command levels of combined checks, RADIUS checks and single-active pools. */
import test from 'ava'
import { validateDocument } from '../validate.ts'

const member = { name: 'a', address: '192.0.2.1', port: 80 }
const validate = (pool: object, listener: object = {}) =>
  validateDocument({
    pools: [
      { name: 'p', members: [member], ...pool },
      { name: 'q', members: [member] },
    ],
    listeners: [{ name: 'l', address: '127.0.0.1', port: 80, pool: 'p', ...listener }],
  })
const routed = (rule: object) => ({ routes: [{ name: 'r', pool: 'q', match: { poolHealth: [rule] } }] })

test('a setting that cannot work is refused at its field', (t) => {
  const cases: [field: string, pool: object, listener?: object][] = [
    ['minimumChecks', { minimumChecks: 2 }],
    ['additionalChecks/0/type', { additionalChecks: [{ type: 'none' }] }],
    ['additionalChecks/0/path', { additionalChecks: [{ type: 'tcp', path: '/a' }] }],
    ['additionalChecks/0/secret', { additionalChecks: [{ type: 'radius' }] }],
    ['additionalChecks/0/port', { additionalChecks: [{}], members: [{ ...member, port: 0, checkPort: 1 }] }],
    ['agentCheck', { agentCheck: { port: 1 }, dynamicWeights: true }],
    ['trackPool', { trackPool: 'p' }],
    ['trackPool', { trackPool: 'absent' }],
    ['trackMember', { trackPool: 'q', members: [{ ...member, address: '192.0.2.2' }] }],
    ['trackMember', { members: [{ ...member, trackMember: 'a' }] }],
    ['poolHealth/0/pool', {}, routed({ pool: 'absent' })],
    ['poolHealth/0/member', {}, routed({ pool: 'q', member: 'absent' })],
    ['passiveHealth', { balance: 'single-active', passiveHealth: {} }],
    ['balance', { balance: 'single-active' }, { protocol: 'udp' }],
  ]
  for (const [field, pool, listener] of cases) {
    const result = validate(pool, listener)
    t.regex(result.ok ? '' : result.problems.map((problem) => problem.field).join(), new RegExp(`^[^,]*/${field}$`))
  }
})
