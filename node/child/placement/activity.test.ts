import test from 'ava'
import { ActiveListeners } from './activity.ts'

test('data on an established connection makes a listener active, and silence ends that', (t) => {
  const listeners = ['web', 'db'].map((name, first) => ({ name, vip: 'main', scope: 'default', first, count: 1 }))
  const list = { digest: 'd', count: 2, listeners }
  const active = new ActiveListeners()
  const update = (bytesInTotal: number): number[] =>
    active.update(list, [{ name: 'db', connectionsTotal: 1, bytesInTotal }])
  update(10)
  t.deepEqual(update(20), [1])
  t.deepEqual(update(20), [])
})
