import test from 'ava'
import { withUnchecked } from './unchecked.ts'

function trafficWith(holder, standby) {
  const nodes = [holder, standby].map((node, at) => ({ id: `node${at + 1}`, faults: [], unchecked: [], ...node }))
  const traffic = withUnchecked(
    { state: 'served', reasons: [] },
    { vips: [{ holder: 'node1' }] },
    { comparison: { nodes } },
  )
  return [traffic.state, traffic.notChecked?.map(({ text }) => text)]
}

const unverified = { unchecked: ['its ports'], lacksEvidence: true }
const unplugged = { faults: [{ kind: 'vip', shared: false }] }

test('the traffic state lists what was not checked on the holder, but not on the standby', (t) => {
  t.deepEqual(trafficWith(unverified, {}), ['served', ['node1: its ports']])
  t.deepEqual(trafficWith({}, unverified), ['served', undefined])
})

test('while the standby is off the network, traffic is served only if clients or probes show it', (t) => {
  t.deepEqual(trafficWith(unverified, unplugged), ['unknown', ['node1: its ports']])
  t.deepEqual(trafficWith({ unchecked: ['its ports'] }, unplugged), ['served', ['node1: its ports']])
})

test('traffic is unknown if a probe fails on all nodes and no client has connected', (t) => {
  t.deepEqual(trafficWith({ ...unverified, isUnreached: true }, unverified), ['unknown', ['node1: its ports']])
})
