import test from 'ava'
import { lostMachines } from './lost-machines.ts'

test('a banner names lost nodes before lost witnesses, and never the own node', (t) => {
  const nodes = [
    { id: 'w', role: 'witness', reachable: false },
    { id: 'n1', role: 'node', reachable: false, self: true },
    { id: 'n2', role: 'node', reachable: false },
    { id: 'n3', role: 'node', reachable: true },
  ]
  t.deepEqual(lostMachines(nodes), [
    { code: 'node-gone', object: 'n2' },
    { code: 'witness-gone', object: 'w' },
  ])
})
