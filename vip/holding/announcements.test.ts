/** The frames that announce VIPs, their rate, and the lease, with a simulated clock and socket. */
import test from 'ava'
import { Announcer } from '../kernel/packets.ts'
import { bytesOf } from '../kernel/parsed-addresses.ts'
import type { GatewayState, VipSpec } from '../kernel/types.ts'
import { vip } from '../testing/hosts.ts'
import { Announcements } from './announcements.ts'
import { Gateways } from './gateways.ts'

const [v4, v6] = [vip('10.77.0.100'), vip('fd77::100')]
const gateway = (address: string, state: GatewayState['state'] = 'up'): GatewayState => ({
  interface: 'eth0',
  address,
  isTracked: false,
  state,
})

class Holder {
  nowMs: number = 0
  untilMs: number = Infinity
  /** The time that sending a frame takes. */
  sendMs: number = 0
  isRouted: boolean = true
  readonly sent: { readonly atMs: number; readonly frame: Buffer }[] = []
  readonly announcements: Announcements
  #wakeMs: number = Infinity

  constructor(specs: readonly VipSpec[], addresses: readonly string[] = ['10.77.0.1', '10.77.0.2', 'fe80::1']) {
    const gateways = new Gateways()
    gateways.update(
      addresses.map((address) => gateway(address)),
      [],
    )
    const send = (_index: number, frame: Buffer): string => {
      this.sent.push({ atMs: this.nowMs, frame })
      this.nowMs += this.sendMs
      return ''
    }
    this.announcements = new Announcements({
      announcer: new Announcer({ send, close: () => undefined }),
      log: () => undefined,
      announced: () => undefined,
      linkOf: () => ({ index: 2, mac: Buffer.alloc(6, 2), running: true, carrierChanges: 0, announces: true }),
      gatewaysOf: (spec) => gateways.of(spec),
      clock: () => this.nowMs,
      untilMs: () => this.untilMs,
      receivesPackets: () => this.isRouted,
      wakeAfter: (ms) => (this.#wakeMs = this.nowMs + ms),
    })
    for (const spec of specs) this.announcements.acquired(spec)
    this.announcements.add(specs)
  }

  runUntil(endMs: number): this {
    for (; this.nowMs < endMs; this.nowMs = Math.min(endMs, this.#wakeMs)) {
      this.#wakeMs = Infinity
      while (this.announcements.step()) continue
    }
    return this
  }

  naming(address: string): Holder['sent'] {
    return this.sent.filter(({ frame }) => frame.includes(bytesOf(address)))
  }
}

test('each gateway is asked from the VIPs of its family, with their virtual MAC addresses', (t) => {
  const holder = new Holder([v4, v6].map((spec) => ({ ...spec, virtualMac: 7 }))).runUntil(1)
  const senders = (address: string, from: number, to: number): string[] =>
    holder.naming(address).map(({ frame }) => `${frame.toString('hex', 6, 12)} ${frame.toString('hex', from, to)}`)
  for (const address of ['10.77.0.1', '10.77.0.2'])
    t.deepEqual(senders(address, 22, 32), ['00005e000107 00005e0001070a4d0064'])
  t.deepEqual(senders('fe80::1', 78, 86), ['00005e000207 010100005e000207'])
})

test('no announcement or request to a gateway is sent after the lease has ended', (t) => {
  for (let untilMs = 0; untilMs <= 6; untilMs++)
    t.is(Object.assign(new Holder([v4, v6]), { untilMs, sendMs: 1 }).runUntil(100).sent.length, untilMs)
})

test('the queued frames of a released VIP are not sent under the lease of the others', (t) => {
  const holder = new Holder([v4, v6])
  holder.announcements.released(v4)
  holder.announcements.add([v4])
  holder.runUntil(100)
  t.deepEqual([holder.naming(v4.address).length, holder.naming(v6.address).length], [0, 2])
})

test('no gateway is asked from an IPv6 VIP that cannot receive packets yet', (t) => {
  const holder = Object.assign(new Holder([v6]), { isRouted: false })
  t.is(holder.runUntil(20).sent.length, 0)
  holder.isRouted = true
  t.is(holder.runUntil(21).sent.length, 2)
})

test('1,000 new VIPs get one frame at once and a request within 1 s, and repeats keep to 1,000 frames a second', (t) => {
  const specs = Array.from({ length: 1000 }, (_, index) => vip(`10.77.${1 + (index >> 8)}.${index & 255}`))
  const holder = new Holder(specs, ['10.77.0.1'])
  const vipsIn = (sent: Holder['sent']): number => new Set(sent.map(({ frame }) => frame.readUInt32BE(28))).size
  t.is(vipsIn(holder.runUntil(1).sent), 1000)
  for (let ms = 100; ms <= 5000; ms += 100) holder.runUntil(ms).announcements.add(specs)
  t.is(vipsIn(holder.naming('10.77.0.1').filter(({ atMs }) => atMs < 1000)), 1000)
  const seconds = Map.groupBy(holder.sent, ({ atMs }) => Math.floor(atMs / 1000))
  t.deepEqual(
    [...seconds.values()].map(({ length }) => length),
    [2080, 1000, 1000, 1000, 1000],
  )
})

test('a gateway that is new or replies again restarts the announcements of its network only', (t) => {
  const gateways = new Gateways()
  const vips = [v4, v6, { ...vip('10.78.0.100'), interface: 'eth1' }]
  const states = ['unknown', 'up', 'up', 'down', 'up', 'up'] as const
  t.deepEqual(
    states.map((state) => gateways.update([gateway('10.77.0.1', state)], vips)),
    [[v4], [], [], [], [v4], []],
  )
})
