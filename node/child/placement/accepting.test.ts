import test from 'ava'
import { AcceptingListeners } from './accepting.ts'

test('only a listener with a new connection on a VIP that this node holds is accepting', (t) => {
  const list = { listeners: ['idle', 'busy', 'elsewhere'].map((name) => ({ name, vip: name })) }
  const own = (...totals) => ({
    listeners: list.listeners.map(({ name }, at) => ({ name, connectionsTotal: totals[at] })),
    vips: list.listeners.map(({ name }) => ({ name, state: name === 'elsewhere' ? 'released' : 'held' })),
  })
  const accepting = new AcceptingListeners()
  accepting.update(list, own(5, 5, 5))
  t.deepEqual(accepting.update(list, own(5, 6, 6)), [1])
  t.deepEqual(accepting.update(list, own(5, 6, 6)), [])
})
