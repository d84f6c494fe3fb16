/** Two nodes that reach only the witness: when the holder gives way, and when it stays. */
import test from 'ava'
import type { ServiceState } from '../../base/ipc/link.ts'
import type { Fault, Measurement } from '../../base/ipc/measurements.ts'
import { serviceSetOf, type ServiceList } from '../../base/ipc/services.ts'
import { weighServices } from './compare.ts'
import { GiveWay, servesNobodyMs } from './give-way.ts'
import { tickMs } from './gossip.ts'
import { readiness, StatusReports } from './readiness.ts'
import { encodeReport, RelayedReports, relayReport } from './witness-relay.ts'

const list: ServiceList = {
  digest: 'd',
  count: 4,
  listeners: ['web', 'db'].map((name, at) => ({ name, vip: 'main', scope: 'default', first: 2 * at, count: 2 })),
}
const healthy: Measurement = { faults: [], probes: { gw: 'up' }, vips: 1, digest: 'd' }
const noGateway: Measurement = {
  ...healthy,
  faults: [{ kind: 'gateway', probe: 'gw', reason: 'no gateway' }],
  probes: { gw: 'down' },
}
const poolsDown = (...numbers: number[]): Fault[] => [
  { kind: 'pool', reason: 'no pool', scopes: { default: numbers.length }, services: serviceSetOf(numbers) },
]

interface Split extends Partial<ServiceState> {
  readonly own?: Measurement
  readonly ready?: boolean
  readonly other?: Measurement
  readonly otherState?: 'ready' | 'not-ready' | 'dead' | 'direct' | 'holder'
  readonly forMs?: number
  readonly weights?: readonly number[]
  /** A third node, which `a` reaches directly. */
  readonly readyPeer?: string
}

interface Result {
  readonly transfers: readonly string[]
  readonly releasesGroups: boolean
  readonly hasIndirectHolder: boolean
}

/** Runs the leader `a`, which hears `b` through the witness `w`. */
function split({ own = noGateway, ready = true, other = healthy, otherState = 'ready', ...rest }: Split): Result {
  const { forMs = servesNobodyMs + tickMs, weights = [0, 0, 0, 0], readyPeer, ...state } = rest
  const transfers: string[] = []
  let releasesGroups = false
  const reports = new StatusReports(2000)
  const peers = { otherNodes: () => ['b'], reports, readyPeer: () => readyPeer, forked: [], hasIndirectHolder: false }
  const consensus = {
    status: () => ({ role: 'leader', leader: 'a', leaseRemainingMs: 100 }),
    gossip: () => undefined,
    transfer: async (to: string) => (transfers.push(to), { ok: true }),
  }
  const groups = { giveWay: (isGivingWay: boolean) => (releasesGroups = isGivingWay) }
  const held = [{ name: 'default', holder: 'a', preemptDelayMs: 0 }]
  const giveWay = new GiveWay({
    node: { id: 'a', log: () => undefined, stopping: false, consensus, groups } as never,
    peers,
    own: { ready, liveness: { suspect: false } } as never,
    view: () => ({ measurement: own, list, services: weighServices(list, weights), groups: held }),
  })
  giveWay.serviceState = { digest: 'd', downPools: [], active: [], ...state }
  const flags = { ready: otherState !== 'not-ready', leads: false, holdsGroups: otherState === 'holder' }
  const relayed = relayReport('b', encodeReport({ ...flags, measurement: other }).subarray(1)).subarray(1)
  for (let nowMs = 0; nowMs <= forMs; nowMs += tickMs) {
    if (otherState !== 'dead' || nowMs === 0) giveWay.heard('w', relayed, nowMs)
    if (otherState === 'direct') reports.heard('b', readiness.ready, nowMs)
    giveWay.update(nowMs)
  }
  return { transfers, releasesGroups, hasIndirectHolder: peers.hasIndirectHolder }
}

const moves: Readonly<Record<string, Split>> = {
  'without a gateway': {},
  'without a server': { own: healthy, downPools: poolsDown(1, 3) },
  'whose local clients reach no server': { downPools: poolsDown(1, 3), active: [0] },
  'that reaches only an unused pool': { own: healthy, downPools: poolsDown(1), weights: [0, 5, 0, 0] },
  'that is not ready': { own: healthy, ready: false },
}
for (const [title, settings] of Object.entries(moves))
  test(`a holder ${title} hands over through the witness, and releases its groups`, (t) =>
    void t.like(split(settings), { transfers: ['w'], releasesGroups: true }))

const forMs = 60_000
const stays: Readonly<Record<string, Split>> = {
  'both nodes have lost the gateway': { other: noGateway, forMs },
  'both nodes have lost the servers': {
    own: healthy,
    downPools: poolsDown(1, 3),
    other: { ...healthy, faults: poolsDown(1, 3) },
    forMs,
  },
  'the standby is dead': { otherState: 'dead', forMs },
  'the standby is not ready': { otherState: 'not-ready', forMs },
  'the standby is reached directly': { otherState: 'direct', forMs },
  'the fault lasts for 2.5 s': { forMs: 2500 },
  'it serves clients on its own network': { active: [1], forMs },
  'it has lost only one of two pools': { own: healthy, downPools: poolsDown(1), forMs },
  'it can hand over to a node on its own side': { own: healthy, ready: false, readyPeer: 'c', forMs },
  'it has no fault': { own: healthy, forMs },
}
for (const [title, settings] of Object.entries(stays))
  test(`a holder stays if ${title}`, (t) => {
    const { transfers, releasesGroups } = split(settings)
    t.deepEqual([transfers, releasesGroups], [[], false])
  })

test('a leader learns through the witness that another node still serves groups', (t) => {
  t.true(split({ own: healthy, otherState: 'holder' }).hasIndirectHolder)
  t.false(split({ own: healthy }).hasIndirectHolder)
})

test('a malformed relayed report is ignored', (t) => {
  const reports = new RelayedReports()
  for (const text of ['', 'null', '7', '{"id":"b"}', '{"id":"b","measurement":{"faults":3}}'])
    reports.heard('w', Buffer.from(text), 0)
  t.deepEqual(reports.of(['b'], 0), [])
})
