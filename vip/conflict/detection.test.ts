import test from 'ava'
import { textOf } from '../../messages/message.ts'
import { ConflictDetector } from './detection.ts'

const address = '10.77.0.100'
const member = '02:00:00:77:00:12'
const stranger = '02:00:00:77:00:31'
const virtual = '00:00:5e:00:01:4d'
const none: ReadonlySet<string> = new Set()
const held: ReadonlySet<string> = new Set([address])

class Wire {
  readonly detector = new ConflictDetector()
  nowMs = 1000
  asked: number[] = []
  defended: number[] = []
  /** The MAC addresses that reply to each probe. */
  answers: string[] = []

  constructor(members: readonly string[] = [member]) {
    this.detector.configure([address], this.nowMs)
    this.detector.members(new Set([...members, virtual]), new Set([virtual]))
  }

  /** Advances the time in steps of 100 ms, the manager's polling interval. */
  pass(ms: number, holding = none): this {
    for (const end = this.nowMs + ms; this.nowMs < end; this.nowMs += 100) {
      const { probe, defend } = this.detector.step(holding, this.nowMs)
      if (defend.length > 0) this.defended.push(this.nowMs)
      if (probe.length === 0) continue
      this.asked.push(this.nowMs)
      for (const mac of this.answers) this.detector.heard({ address, mac }, this.nowMs + 1)
    }
    return this
  }

  get may(): boolean {
    return this.detector.verdict(address, this.nowMs).mayClaim
  }
  get error(): string {
    return textOf(this.detector.verdict(address, this.nowMs).error)
  }
}

test('an unused address is claimed after one round of probes', (t) => {
  const wire = new Wire()
  t.false(wire.pass(600).may)
  t.true(wire.pass(200).may)
  t.is(wire.error, '')
  t.deepEqual(wire.asked, [1000, 1200, 1400])
  t.true(wire.pass(300_000).may)
})

test('an address that a cluster node holds or just held is claimed without probing', (t) => {
  const wire = new Wire()
  wire.detector.heard({ address, mac: member }, wire.nowMs)
  t.true(wire.may, 'a start in the middle of a failover')
  wire.answers = [member]
  wire.pass(60_000)
  wire.answers = []
  t.true(wire.pass(140_000).may)
})

test('an address is not claimed until the other machine that has it is gone', (t) => {
  const wire = new Wire()
  wire.answers = [stranger]
  wire.pass(1100)
  t.false(wire.may, 'it could still turn out to be one of the cluster')
  t.is(wire.error, '')
  wire.pass(200)
  t.false(wire.may)
  t.regex(wire.error, new RegExp(`another machine, ${stranger}`))
  t.false(wire.pass(600_000).may)
  wire.answers = []
  t.true(wire.pass(10_000).may)
  t.is(wire.error, '')
})

test('a reply from a node whose MAC address is not known yet is not a conflict', (t) => {
  const wire = new Wire([])
  wire.answers = [member]
  wire.pass(800)
  t.false(wire.may)
  wire.detector.members(new Set([member]))
  t.true(wire.may)
  t.is(wire.pass(60_000).error, '')
})

test('a held address is defended against a new conflict by an announcement, at most every 10 s', (t) => {
  const wire = new Wire()
  wire.pass(5000, held)
  for (let i = 0; i < 300; i++) {
    wire.detector.heard({ address, mac: stranger }, wire.nowMs)
    wire.pass(100, held)
  }
  t.deepEqual(
    wire.defended.map((atMs) => atMs - wire.defended[0]!),
    [0, 10_000, 20_000],
  )
  t.true(wire.may, 'the other node may take it over as ever')
  t.regex(wire.error, new RegExp(`${stranger} claims this address, too`))
  t.is(wire.pass(125_000, held).error, '', 'it has not been heard of again')
  t.is(wire.defended.length, 4, 'once more, for what came after the third time')
})

test('claims by cluster nodes during a move are not conflicts', (t) => {
  const wire = new Wire()
  wire.pass(2000, held)
  for (let i = 0; i < 50; i++) {
    wire.detector.heard({ address, mac: member }, wire.nowMs)
    wire.pass(100, held)
  }
  t.deepEqual(wire.defended, [])
  t.is(wire.error, '')
})

test('the number of recorded conflicting hosts is limited', (t) => {
  const wire = new Wire()
  for (let i = 0; i < 100_000; i++) wire.detector.heard({ address, mac: `02:00:00:00:00:${i}` }, wire.nowMs)
  wire.pass(1300)
  t.regex(wire.error, /02:00:00:00:00:0,/)
})

test('bug: an address that a VRRP router has with the same virtual MAC address is not claimed', (t) => {
  const wire = new Wire()
  wire.answers = [virtual]
  for (let passed = 0; passed < 300_000; passed += 100) if (wire.pass(100).may) t.fail(`after ${passed} ms`)
  t.regex(wire.error, new RegExp(`another machine, ${virtual}`))
  wire.answers = []
  t.true(wire.pass(6000).may)
})

test('a takeover from a node that used the virtual MAC address waits for no probe', (t) => {
  for (const reportAfterMs of [0, 2000]) {
    const wire = new Wire()
    wire.answers = [virtual]
    wire.pass(reportAfterMs).detector.heldInCluster([address], wire.nowMs)
    t.true(wire.may)
    t.true(wire.pass(600_000).may)
    wire.detector.heldInCluster([], wire.nowMs)
    t.true(wire.pass(100).may)
    t.is(wire.error, '')
    t.false(wire.pass(220_000).may, "a VRRP router's claims do not keep the address the cluster's")
  }
})

test('a node that failed before it reported its virtual MAC address delays the takeover by two probe rounds at most', (t) => {
  const wire = new Wire()
  wire.answers = [virtual]
  t.false(wire.pass(800).may)
  wire.answers = []
  t.true(wire.pass(1400).may)
})

/** A wire on which this machine has had the address for a while, and the holders' reports are known. */
function takenBy(mac: string, timeoutMs?: number): Wire {
  const wire = new Wire()
  Object.assign(wire.detector, { knowsHolders: true, timeoutMs })
  wire.answers = [mac]
  return wire.pass(10_000)
}

test("bug: an address is not claimed in the gap of keepalived's failover, also if keepalived runs on a node", (t) => {
  for (const mac of [stranger, member, virtual]) {
    for (let phaseMs = 0; phaseMs < 6000; phaseMs += 100) {
      const wire = takenBy(mac).pass(phaseMs)
      wire.answers = []
      for (let gapMs = 0; gapMs < 4000; gapMs += 100) if (wire.pass(100).may) t.fail(`${mac} after ${gapMs} ms`)
      wire.detector.heard({ address, mac: '02:00:00:77:00:32' }, wire.nowMs)
      t.regex(wire.error, /another machine, 02:00:00:77:00:32/)
    }
  }
})

test('with a timeout of 300 ms, a released address is claimed within 500 ms, but not after two lost probes', (t) => {
  const wire = takenBy(stranger, 300)
  wire.answers = []
  t.false(wire.pass(200).may)
  wire.answers = [stranger]
  t.false(wire.pass(1000).may)
  wire.answers = []
  t.true(wire.pass(500).may)
})

test('a pause of this process does not count as silence of the other machine', (t) => {
  const wire = takenBy(stranger, 300)
  wire.nowMs += 10_000
  for (let i = 0; i < 10; i++) t.false(wire.pass(100).may)
})

test("a node's report of a takeover ends the conflict on the standby at once", (t) => {
  const wire = takenBy(stranger)
  wire.answers = [member]
  wire.pass(1000).detector.heldInCluster([address], wire.nowMs)
  t.true(wire.may)
  t.is(wire.pass(5000).error, '')
})

test('a local address of another program continues a conflict, but never takes a free VIP from the fence', (t) => {
  const claim = { address, mac: member }
  const [free, taken] = [new Wire().pass(1000), takenBy(stranger)]
  t.false(free.detector.heardLocally(claim, true, free.nowMs))
  t.true(taken.detector.heardLocally(claim, true, taken.nowMs))
  t.deepEqual([free.may, taken.may], [true, false])
})

test("bug: a new VIP that was claimed in the gap of keepalived's failover is given back by every node", (t) => {
  for (const holding of [held, none]) {
    for (let gapMs = 1000; gapMs <= 4000; gapMs += 500) {
      const wire = new Wire().pass(800)
      wire.detector.knowsHolders = true
      wire.detector.heldInCluster([address], wire.nowMs)
      wire.pass(gapMs - 800, holding).answers = [stranger]
      wire.detector.heard({ address, mac: stranger }, wire.nowMs)
      t.regex(wire.error, /another machine/)
      t.false(wire.pass(1000, holding).may, "the holder's report is late")
      wire.detector.heldInCluster([], wire.nowMs)
      t.false(wire.pass(20_000).may)
      t.deepEqual(wire.defended, [])
      wire.answers = []
      t.true(wire.pass(7000).may)
    }
  }
})

test('with a timeout, a new VIP is not claimed in the gap of a failover, also if keepalived runs on a node', (t) => {
  const waiting = (): Wire => {
    const wire = new Wire()
    Object.assign(wire.detector, { knowsHolders: true, timeoutMs: 5000 })
    return wire
  }
  for (const mac of [stranger, member, virtual]) {
    const wire = waiting()
    for (let ms = 0; ms < 20_000; ms += 100) {
      if (ms === 3700) wire.answers = [mac]
      if (wire.pass(100).may) t.fail(`${mac} after ${ms} ms`)
    }
  }
  const local = waiting().pass(3700)
  t.true(local.detector.heardLocally({ address, mac: member }, true, local.nowMs))
  const unused = waiting()
  t.deepEqual([unused.pass(4900).may, unused.pass(300).may], [false, true])
  const restarted = waiting()
  restarted.detector.heldInCluster([address], restarted.nowMs)
  t.true(restarted.may, "the cluster's own address needs no wait")
})

test('without a timeout, an address that is added behind the fence during the first probes stays there', (t) => {
  const wire = new Wire().pass(300)
  t.false(wire.detector.heardLocally({ address, mac: member }, true, wire.nowMs))
})

test('at a start, the claim of a node that has not introduced itself yet takes nothing from the cluster', (t) => {
  const wire = new Wire().pass(800)
  wire.detector.heard({ address, mac: stranger }, wire.nowMs)
  t.is(wire.error, '')
  wire.detector.members(new Set([member, stranger]))
  t.true(wire.may)
})

test('a local address that was behind the fence before a start stays there', (t) => {
  const wire = new Wire()
  wire.detector.timeoutMs = 5000
  for (let i = 0; i < 10; i++) {
    t.false(wire.detector.heardLocally({ address, mac: member }, true, wire.nowMs))
    wire.pass(100)
  }
})
