import test from 'ava'
import { parseRequest } from './requests.ts'
import { CheckHistory } from './results.ts'

/** `+` is a probe that passed, and `-` one that failed. */
function stateAfter(results) {
  const history = new CheckHistory()
  for (const result of results) history.record(result === '+')
  return history.state
}

for (const [title, results, state] of [
  ['two probes prove nothing yet', '++', undefined],
  ['three probes that pass are up', '+++', 'up'],
  ['a check is not up after one failure', '+++-', 'missed'],
  ['four failures are not down yet', '+++----', 'failing'],
  ['five failures are down', '+++-----', 'down'],
  ['a recovery needs three probes, so that the other nodes recover first', '+++-----++', undefined],
  ['an outage does not count as loss', '+++-----+++-----+++', 'up'],
  ['one lost probe is forgiven', '+++-+', 'up'],
  ['repeated loss is lossy', '+++-++-++', 'lossy'],
  ['the loss of most probes is poor', '+--+--+--', 'poor'],
  ['behind a rate limit, five failures are chance', '+-+-+-----', 'failing'],
  ['behind a rate limit, twenty failures are not', `+-+-+${'-'.repeat(20)}`, 'dead'],
  ['old loss is forgotten', `+-+-${'+'.repeat(30)}`, 'up'],
])
  test(title, (t) => void t.is(stateAfter(results), state))

test('a malformed or oversized request for probes is ignored', (t) => {
  const probe = { address: '10.0.0.1', id: 1, protocol: 'tcp', number: 80, isForwarded: false }
  const request = (probes, token = '0123456789abcdef') => JSON.stringify({ token, probes })
  t.deepEqual(parseRequest(request([probe]))?.probes, [probe])
  const wrong = [{ address: 'host' }, { address: 'fe80::1%a' }, { id: -1 }, { protocol: 'icmp' }, { number: 65_536 }]
  const texts = [
    '',
    'null',
    request(7),
    request([null]),
    request([probe], 'ab'),
    request(Array.from({ length: 33 }, () => probe)),
  ]
  for (const text of [...texts, ...wrong.map((fields) => request([{ ...probe, ...fields }]))])
    t.is(parseRequest(text), undefined, text)
})
