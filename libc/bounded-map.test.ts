import test from 'ava'
import { BoundedMap } from './bounded-map.ts'

test('a full map drops its oldest entry, and only setNewest changes the age of a key', (t) => {
  const map = new BoundedMap<string, number>(2)
  map.set('a', 1).set('b', 2).set('a', 3).set('c', 4)
  t.is([...map].join(' '), 'b,2 c,4')
  map.setNewest('b', 5)
  map.setNewest('d', 6)
  t.is([...map].join(' '), 'b,5 d,6')
})
