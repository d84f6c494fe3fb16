import test from 'ava'
import { HeartClient } from './heart-client.ts'

/** The nodes that n1 serves instead of. `holders`: of each group, the default one first. */
function replacedNodes(leader, holders, state = 'held') {
  const heart = new HeartClient(() => undefined)
  const groups = holders.map((holder) => ({ holder }))
  heart.receiveStatus({ status: { consensus: { id: 'n1', leader }, comparison: { groups }, vips: [{ state }] } })
  return ['n1', 'n2', 'n3'].filter((node) => heart.servesInsteadOf(node))
}

test('a new leader serves instead of the others before the comparison shows it', (t) => {
  t.deepEqual(replacedNodes('n1', ['n2']), ['n2', 'n3'])
})

test('with groups, a node serves instead of those that hold none', (t) => {
  t.deepEqual(replacedNodes('n3', ['n1', 'n2']), ['n3'])
})

test('a node without a VIP serves instead of nobody', (t) => {
  t.deepEqual(replacedNodes('n1', ['n1'], 'released'), [])
})
