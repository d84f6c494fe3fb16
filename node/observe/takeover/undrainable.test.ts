import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { drainWarnings } from './hand-over-warnings.ts'
import { undrainable } from './undrainable.ts'

function warnings(settings: object, connections: number, group = ''): string {
  const checked = validateDocument({
    vips: [{ name: 'main', address: '192.0.2.100' }],
    pools: [{ name: 'app', members: [{ name: 'a', address: '192.0.2.1', port: 21 }] }],
    listeners: [{ name: 'front', vip: 'main', port: 21, protocol: 'tcp', pool: 'app', ...settings }],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  const resets = undrainable({ listeners: [{ name: 'front', connections }] }, checked.document)('default')
  const takeovers = [{ group: 'default', holder: 'n1', standbys: [{ id: 'n2', wouldBreak: [] }], ...resets }]
  return drainWarnings(takeovers, '', group)
    .map(({ text }) => text)
    .join()
}

test('a hand-over warns of the open connections of a transparent proxy and of FTP through NAT', (t) => {
  t.regex(warnings({ transparent: true }, 2), /resets open connections: listener front is transparent/)
  t.regex(warnings({ forward: 'nat', natHelper: 'ftp' }, 1), /FTP control connections of listener front/)
})

test('a hand-over does not warn of idle listeners, other groups, or connections that survive', (t) => {
  t.is(warnings({ transparent: true }, 0), '')
  t.is(warnings({ transparent: true }, 2, 'other'), '')
  t.is(warnings({ transparent: true, forward: 'nat' }, 2), '')
  t.is(warnings({}, 2), '')
})
