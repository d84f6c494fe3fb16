import test from 'ava'
import { serviceView, tallyOf } from './services.ts'
import { TrafficWindows } from './traffic-windows.ts'

test('a flood of refusals does not hide that all other requests of a listener fail', (t) => {
  const totals = { requestsTotal: 1000, serverErrorsTotal: 10, redirectedOrRefusedTotal: 990 }
  const view = serviceView(
    tallyOf({ kind: 'listener', name: 'web', ...totals, responsesTotal: [0, 0, 0, 990, 10] }),
    undefined,
  )
  t.like(view, { requestsPerSecond: 1000, errorRatio: 1 })
  const windows = new TrafficWindows()
  windows.advance(0)
  windows.advance(2000)
  t.deepEqual(windows.add('web', view), { requests: 20, errors: 20 })
})
