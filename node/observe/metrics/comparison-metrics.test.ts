import test from 'ava'
import { tmpdir } from 'node:os'
import { TestNode } from '../../api/testing/node.ts'
import { comparisonOf, lostGateway } from '../takeover/testing/comparison.ts'
import { metricsText } from './metrics.ts'

test('faults, states and gateways have one series each, also a gateway that is tracked', (t) => {
  const node = new TestNode(tmpdir())
  node.comparison = comparisonOf('n1', { n1: [lostGateway], n2: [] })
  const gateway = { interface: 'eth0', address: '192.0.2.1', state: 'down', sent: 20, lost: 5 } as const
  const heart = { ...node.heart(), gateways: [true, false].map((isTracked) => ({ ...gateway, isTracked })) }
  const state = { traffic: { state: 'down', reasons: [] }, redundancy: { state: 'lost', reasons: [] } } as const
  t.deepEqual(
    metricsText({ report: node.report(), heart, state })
      .match(/^haechi_(gateway.*|(node_fault|traffic_state|redundancy_state).* 1)$/gm)
      ?.slice(),
    [
      'haechi_node_fault{kind="gateway"} 1',
      'haechi_gateway_up{interface="eth0",address="192.0.2.1"} 0',
      'haechi_gateway_loss_ratio{interface="eth0",address="192.0.2.1"} 0.25',
      'haechi_traffic_state{state="down"} 1',
      'haechi_redundancy_state{state="lost"} 1',
    ],
  )
})
