/** A machine of a cluster of three, for tests. */
import type { Facts, MachineFacts, NodeFacts } from './facts.ts'

export const nowEpochMs = Date.UTC(2026, 2, 1, 9, 30)

export const machine: MachineFacts = {
  isShellEnabled: false,
  needsSignIn: false,
  trialUntilEpochMs: null,
  update: {
    slot: 'A',
    otherVersion: '0.0.9',
    rollbackObstacle: '',
    signingKey: '5e'.repeat(32),
    activity: '',
    percent: null,
    failure: '',
    refusal: '',
    hasFallenBack: false,
  },
}

export const upNode: NodeFacts & { readonly state: 'up' } = {
  state: 'up',
  id: 'node1',
  members: [
    { id: 'node1', role: 'node', reachable: true, leader: true },
    { id: 'node2', role: 'node', reachable: true, leader: false },
    { id: 'w1', role: 'witness', reachable: true, leader: false },
  ],
  vips: [
    { name: 'main', address: '10.0.0.100', holders: ['node1'], error: '' },
    { name: 'shop', address: '10.0.0.101', holders: ['node2'], error: '' },
  ],
  alarms: [],
}

export const well: Facts = {
  version: '0.1.0',
  hostname: 'node1',
  consolePort: 8443,
  nodeAddress: '10.0.0.11',
  firstPassword: null,
  machineFault: '',
  dataFault: '',
  machine,
  node: upNode,
  seedNotices: [],
  cards: [
    { name: 'card1', mac: '52:54:00:12:34:01', hasLink: true, addresses: ['10.0.0.11/24'] },
    { name: 'card2', mac: '52:54:00:12:34:02', hasLink: false, addresses: [] },
  ],
}

export const nodeGone = {
  condition: 'node-gone',
  object: 'node2',
  severity: 'warning',
  title: 'Node node2 is unreachable',
  sinceEpochMs: nowEpochMs - 60_000,
  silenced: false,
  acknowledged: false,
  next: 'Another node serves. Check its power, its network and the haechi service.',
} as const

export const troubled: Facts = {
  ...well,
  firstPassword: { user: 'admin', password: 'k4t9-m2xw-7hqd-p3vn' },
  node: {
    ...upNode,
    members: upNode.members.map((member) => (member.id === 'node2' ? { ...member, reachable: false } : member)),
    vips: [upNode.vips[0]!, { name: 'shop', address: '10.0.0.101', holders: [], error: '' }],
    alarms: [
      {
        condition: 'vip-unheld',
        object: 'shop',
        severity: 'critical',
        title: 'No node holds VIP shop',
        next: 'Clients cannot reach it. Check that a node is ready and that its interface is up.',
        sinceEpochMs: nowEpochMs,
        silenced: false,
        acknowledged: false,
      },
      nodeGone,
    ],
  },
}
