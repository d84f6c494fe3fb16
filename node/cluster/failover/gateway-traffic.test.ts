/** How traffic changes the faults of gateways, through the measurement of one node. */
import test from 'ava'
import { pathKey } from '../probes/results.ts'
import { GatewayTraffic } from './gateway-traffic.ts'
import { OwnMeasurement } from './own-measurement.ts'

const main = {
  interface: 'eth0',
  address: '10.0.0.1',
  isTracked: false,
  isDefault: true,
  state: 'up',
  sent: 40,
  lost: 0,
}
const side = { ...main, address: '10.0.0.2', isDefault: false }
const down = (gateway) => ({ ...gateway, state: 'down' })
const clients = { [main.address]: ['offered', 'completed'] }
const codes = (reasons) => reasons.map(({ code }) => code.replace('faults.', '')).join()

class Site {
  own = new OwnMeasurement()
  nowMs = 0
  gateways = [main]
  checks = { echo: 'up', transit: 'dead' }
  peer = { faults: [], vips: 1, probes: { [main.address]: 'up' }, checks: { '10.0.0.1 echo': 'up' } }
  watches = []
  events = {}
  canWatch = true
  measured

  constructor(holds = true) {
    const timesOf = ({ address }) => Object.fromEntries((this.events[address] ?? []).map((one) => [one, this.nowMs]))
    this.own.traffic = new GatewayTraffic({
      watch: (watches) => {
        this.watches = watches
        return this.canWatch
      },
      read: () => this.watches.map((watch) => [watch, timesOf(watch)]),
    })
    const vip = { name: 'front', address: '10.0.0.100', prefixLength: 24, interface: 'eth0', announcer: 'kernel' }
    this.own.configure([vip], new Map())
    this.hold(holds)
  }

  hold(holds) {
    this.own.vips([{ name: 'front', state: holds ? 'held' : 'released' }], this.nowMs)
  }

  /** Returns the faults that would move a VIP, and the suspected ones, after this time with this traffic. */
  run(seconds, events = {}, stepMs = 250) {
    this.events = events
    const results = new Map(Object.entries(this.checks).map(([check, state]) => [pathKey(main, check), state]))
    for (const endMs = this.nowMs + 1000 * seconds; this.nowMs < endMs; this.nowMs += stepMs)
      this.measured = this.own.measure(this.gateways, this.nowMs, { results, peers: [this.peer] })
    const { faults, suspected } = this.measured
    return codes([...faults, ...suspected].filter(({ advisory }) => !advisory).map(({ reason }) => reason))
  }
}

function withPingRule(holds = true) {
  const site = new Site(holds)
  site.run(5, clients)
  site.checks.echo = 'dead'
  return site
}

test('a new client overrules a failed ping, also of a tracked gateway, and the site may then be quiet', (t) => {
  const site = withPingRule()
  site.gateways = [main, { ...main, isTracked: true }]
  t.is(site.run(1), 'gatewayDrops', 'earlier clients prove nothing')
  t.is(site.run(1, { [side.address]: ['completed'], [main.address]: ['offered'] }), 'gatewayDrops')
  t.is(site.run(0.25, clients), '')
  t.is(site.run(60), '')
})

test('an overruled ping stays so while steady clients pause, and counts again when handshakes fail', (t) => {
  const site = withPingRule()
  t.deepEqual([site.run(15, clients), site.run(60)], ['', ''])
  t.is(site.run(9, { [main.address]: ['offered'] }), 'gatewayDrops')
})

test('a client of forward: direct overrules only a ping that has never worked on this node', (t) => {
  const faults = [new Site(), withPingRule()].map((site) => {
    site.checks.echo = 'dead'
    const listeners = [{ name: 'web', vip: 'front', scope: 'default', first: 0, count: 1 }]
    site.own.useServices({ digest: 'd', count: 1, listeners })
    t.is(site.run(5), 'gatewayDrops')
    site.own.accepted('d', [0], site.nowMs)
    return site.run(60)
  })
  t.deepEqual(faults, ['', 'gatewayDrops'])
})

test('an overruled forwarding check counts again when steady clients stop, or when handshakes fail', (t) => {
  const site = withPingRule()
  site.peer.checks['10.0.0.1 transit'] = 'up'
  t.deepEqual([site.run(15, clients), site.run(4), site.run(1)], ['', '', 'gatewayDrops'])
  t.deepEqual([site.run(1, clients), site.run(9, { [main.address]: ['offered'] })], ['', 'gatewayDrops'])
})

test('a silent gateway is a fault at once, except for 1.5 s after a handshake', (t) => {
  const site = withPingRule()
  site.run(15, clients)
  site.gateways = [down(main)]
  t.deepEqual([site.run(0.25), site.run(1, clients), site.run(1.5)], ['gatewayDown', '', 'gatewayDown'])
})

test('a new holder whose ping fails waits 4 s for a client, and after a forced hand-over until clients fail', (t) => {
  const site = withPingRule(false)
  t.is(site.run(1), 'gatewayDrops')
  site.hold(true)
  t.deepEqual([site.run(3), site.run(2)], ['', 'gatewayDrops'])
  site.own.forced = ['default']
  site.run(1)
  t.like(site.measured, { faults: [{ advisory: true }], isUnreached: true })
  t.deepEqual([site.run(60), site.run(9, { [main.address]: ['offered'] })], ['', 'gatewayDrops'])
})

test('a probe that fails on all nodes ends the watch with the first client', (t) => {
  const site = new Site()
  site.run(1)
  t.is(site.watches.length, 1)
  site.run(1, clients)
  t.deepEqual(site.watches, [])
})

test('a paused probe that passes on another node is resumed before it is a fault', (t) => {
  const site = new Site(false)
  site.checks.transit = 'paused'
  site.peer.checks['10.0.0.1 transit'] = 'up'
  t.deepEqual([site.run(1), [...site.own.awaited]], ['', [pathKey(main, 'transit')]])
  t.is(site.measured.checks['10.0.0.1 transit'], 'dead')
})

test('a retired router is information only, unless its route is in use or cannot be observed', (t) => {
  const site = new Site()
  site.gateways = [main, down(side)]
  t.is(site.run(1), '')
  t.regex(codes(site.measured.unchecked), /unusedRoute/)
  site.canWatch = false
  t.is(site.run(1), 'gatewayDown')
  site.canWatch = true
  t.is(site.run(1, { [side.address]: ['sent'] }), 'gatewayDown')
  t.is(site.run(200_000, {}, 3_600_000), 'gatewayDown', 'a long outage does not make it unused')
  const standby = Object.assign(new Site(false), { gateways: site.gateways, peer: site.measured })
  t.is(standby.run(1), 'gatewayDown')
})

test('with only the VIP in its subnet, a gateway that ignores standbys is not checked', (t) => {
  const site = new Site()
  const gateway = { ...main, isOffSubnet: true }
  site.gateways = [gateway]
  site.run(10)
  site.gateways = [down(gateway)]
  t.is(site.run(1), 'gatewayDown', 'it has replied to the holder')
  site.hold(false)
  t.deepEqual([site.run(1), codes(site.measured.unchecked)], ['', 'gatewayUnchecked'])
  site.peer.checks['10.0.0.1 standby'] = 'up'
  t.is(site.run(1), 'gatewayDown')
})

test('a route that goes with the VIP is a fault only if it does not return with it', (t) => {
  const site = new Site()
  site.gateways = [{ ...main, isOffSubnet: true, needsVip: true }]
  site.run(10)
  site.hold(false)
  site.gateways = []
  t.is(site.run(60), '')
  site.hold(true)
  t.deepEqual([site.run(7), site.run(2)], ['', 'routeGone'])
})

test('a single reply to a standby does not make a gateway that ignores standbys a fault', (t) => {
  const site = new Site(false)
  const gateway = { ...main, isOffSubnet: true }
  site.gateways = [{ ...gateway, lost: 39 }]
  site.run(10)
  site.gateways = [down(gateway)]
  t.is(site.run(1), '')
})

test('a route counts without seen traffic if members respond directly, or if it is the only way out', (t) => {
  const direct = new Site()
  direct.own.useServices({
    digest: 'd',
    count: 1,
    listeners: [{ name: 'web', vip: 'front', scope: 'default', first: 0, count: 1 }],
  })
  direct.gateways = [main, down(side)]
  const withoutDefault = Object.assign(new Site(), { gateways: [{ ...down(main), isDefault: false }] })
  t.deepEqual([direct.run(1), withoutDefault.run(1)], ['gatewayDown', 'gatewayDown'])
})

test('a gateway that ignores probes, but passes the clients of the holder, is no fault of a standby', (t) => {
  const [holder, standby] = [new Site(), new Site(false)]
  for (const site of [holder, standby]) site.gateways = [down(main)]
  t.is(holder.run(1, clients), '')
  standby.peer = holder.measured
  t.is(standby.run(1), '')
})

test('among more gateways than can be watched, clients still overrule the ping that would move the VIPs', (t) => {
  const site = withPingRule()
  const others = Array.from({ length: 16 }, (_, at) => ({ ...side, address: `10.0.0.${10 + at}` }))
  site.gateways = [...others, main]
  t.deepEqual([site.run(1), site.run(1, clients)], ['gatewayDrops', ''])
})
