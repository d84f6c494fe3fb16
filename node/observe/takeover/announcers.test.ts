import test from 'ava'
import { restartRisk } from '../../operations/updates/order.ts'
import { stopWarnings } from './stop-warnings.ts'
import { announcing } from './testing/announcers.ts'

const stateOf = (...kinds) =>
  Object.values(announcing(...kinds).state)
    .map(({ state, reasons }) => [state, ...reasons.map(({ code, object }) => `${code}:${object}`)].join(' '))
    .join('; ')

test('bug: an active-active VIP is redundant only while two nodes announce it and can serve it', (t) => {
  t.is(stateOf('ok', 'ok'), 'served; redundant')
  for (const kind of ['no-session', 'draining', 'drained']) {
    t.is(stateOf('ok', kind), 'served; lost not-announcing:n2', kind)
    t.is(stateOf('ok', kind, 'ok'), 'served; reduced not-announcing:n2', kind)
  }
  t.is(stateOf('ok', 'withdrawn'), 'served; lost node-fault:n2')
})

test('the redundancy state says why a node does not announce', (t) => {
  const detail = (kind) => announcing('ok', kind).state.redundancy.reasons[0].detail
  t.is(detail('drained'), 'VIP main is not announced: it is drained')
  t.is(detail('no-session'), 'VIP main is not announced: no router gets its IPv4 routes; check its BGP sessions')
})

test('BFD that is down beside an established BGP session is a finding that names the router', (t) => {
  const found = (...kinds) => announcing(...kinds).findings.filter(({ code }) => code === 'bfd-down')
  const cause = 'BFD between node n2 and a router is down: tor (10.0.0.1)'
  t.like(found('ok', 'no-bfd'), [{ severity: 'warning', cause }, undefined])
  t.deepEqual(found('ok', 'no-session'), [])
  t.is(stateOf('ok', 'no-bfd'), 'served; redundant')
})

test('traffic is not served while no router has a route', (t) => {
  t.is(stateOf('no-session', 'drained'), 'down vip-unheld:main; lost not-announcing:n1 not-announcing:n2')
})

test('an announcer without a route to the clients impairs traffic, and ends it if it is the only one', (t) => {
  t.is(stateOf('ok', 'unrouted'), 'impaired holder-fault:n2; lost node-fault:n2')
  t.regex(stateOf('no-session', 'unrouted'), /^down holder-fault:n2; lost/)
})

test('bug: a restart or an update of the last working announcer is a risk', (t) => {
  const warnings = (id, ...kinds) => stopWarnings(id, announcing(...kinds)).map(({ text }) => text)
  t.deepEqual(warnings('n1', 'ok', 'ok'), [])
  t.deepEqual(warnings('n2', 'ok', 'drained'), [])
  t.deepEqual(warnings('n1', 'ok', 'drained'), ['n1 is the last node that announces VIP main; n2: it is drained'])
  t.deepEqual(warnings('n1', 'ok', 'unrouted'), ['n2 may serve worse than n1: no default route'])
  t.is(restartRisk('n1', announcing('ok', 'ok')), undefined)
  t.regex(restartRisk('n1', announcing('ok', 'withdrawn')).text, /last node .* n2: no default route/)
})
