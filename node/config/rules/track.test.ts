import test from 'ava'
import { validateDocument } from '../validate.ts'

function problemsOf(...track: string[]): string {
  const result = validateDocument({ vips: [{ name: 'front', address: '2001:db8:0::10' }], failover: { track } })
  return result.ok ? '' : result.problems.map(({ field, message }) => `${field} ${message}`).join()
}

test('failover.track accepts unicast addresses of other hosts only', (t) => {
  t.is(problemsOf('192.0.2.1', '2001:DB8::1'), '')
  t.regex(problemsOf('192.0.2.1', 'router'), /^\/failover\/track\/1 must be an IPv4 or IPv6 address/)
  t.regex(problemsOf('2001:DB8::10'), /is a VIP/)
  for (const address of ['127.0.0.1', '224.0.0.1', 'fe80::1', '::']) t.regex(problemsOf(address), /unicast/)
})
