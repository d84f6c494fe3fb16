import test from 'ava'
import { listenerTable } from './lists.ts'

const listener = { name: 'web', address: '10.0.0.1', port: 443, protocol: 'https', connections: 0, problems: [] }

test('a listener with a critical finding is not shown as ok, and its own problem comes first', (t) => {
  const row = (more) => listenerTable({}, [{ ...listener, requestsPerSecond: 0, errorsPerSecond: 0, ...more }])
  t.regex(row({}), / ok$/m)
  t.regex(row({ severity: 'critical' }), / critical finding$/m)
  t.regex(row({ severity: 'critical', problems: ['n1: port in use'] }), / n1: port in use$/m)
})
