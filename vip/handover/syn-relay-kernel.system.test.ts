/** Clients that connect while a VIP moves, on real hosts. Needs root. */
import { setTimeout as delay } from 'node:timers/promises'
import anyTest, { type TestFn } from 'ava'
import { Hosts, until, vip, whyNoHosts } from '../testing/hosts.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const test = anyTest as TestFn<{ hosts: Hosts }>
const impossible = await whyNoHosts('ss')
const onHosts = skipIf(test.serial, impossible)

const v4 = '10.77.0.100'
const v6 = 'fd77::100'

test.beforeEach(async (t) => {
  if (impossible === '') t.context.hosts = await Hosts.make()
})
test.afterEach.always(async (t) => {
  await t.context.hosts?.remove()
})

/** Accepts connections until one says that it is the last. */
const server = `import { createServer } from 'node:net'
  createServer((socket) => socket.on('error', () => undefined).on('data', () => process.exit(0))).listen(7000, '::')`
/**
 * Connects to both addresses every 10 ms for three seconds, then ends the servers. How long each took, milliseconds.
 */
const client = `import { connect } from 'node:net'
  const took = { '${v4}': [], '${v6}': [] }
  const timer = setInterval(() => {
    for (const [host, list] of Object.entries(took)) {
      const began = performance.now()
      const socket = connect(7000, host, () => { list.push(performance.now() - began); socket.destroy() }).on('error', () => undefined)
    }
  }, 10)
  setTimeout(() => {
    clearInterval(timer)
    for (const host of ['10.77.0.1', '10.77.0.2']) connect(7000, host).on('error', () => undefined).end('the last')
    setTimeout(() => { console.log(JSON.stringify(took)); process.exit(0) }, 1500)
  }, 3000)`

for (const virtualMac of [undefined, 0x4d]) {
  onHosts(
    `a client that connects during a VIP move needs no SYN retransmission${virtualMac === undefined ? '' : ', with a virtual MAC address'}`,
    async (t) => {
      const { hosts } = t.context
      const vips = [v4, v6].map((address) => ({ ...vip(address), ...(virtualMac === undefined ? {} : { virtualMac }) }))
      const a = await hosts.holder('a', { vips })
      const b = await hosts.holder('b', { vips })
      // Use long leases: one that expired in a slow test would cause a second move.
      a.lease(1, 60_000)
      await a.reaches('held')
      // In a cluster, the holder's status reports tell its virtual MAC address from that of a VRRP router.
      if (virtualMac !== undefined) b.heldElsewhere([v4, v6])
      const servers = [hosts.script('a', server), hosts.script('b', server)]
      for (const host of ['a', 'b'] as const)
        await until(`${host} listens`, async () => (await hosts.in(host, 'ss', '-Htln', 'sport = 7000')).output !== '')
      const result = hosts.script('client', client)
      await until(
        'the client connects',
        async () => (await hosts.in('client', 'ss', '-Htan', 'dport = 7000')).output !== '',
      )
      await a.close()
      b.heldElsewhere([])
      // Long enough for several SYNs to reach a closed fence.
      await delay(60)
      b.lease(2, 60_000)
      await b.reaches('held')
      const took = JSON.parse(await result) as Record<string, readonly number[]>
      await Promise.all(servers)
      for (const [address, list] of Object.entries(took)) {
        const late = list.filter((ms) => ms > 25)
        t.log(
          `${address}: ${list.length} connections, ${late.length} took more than 25 ms, the slowest ${Math.round(Math.max(...list))} ms`,
        )
        t.true(list.length > 50)
        t.true(late.length > 0, 'some came while nobody held it')
        // TCP retransmits a SYN after 1,000 ms. The relay is best effort, so a busy machine may lose one SYN. Without
        // the relay, all of these connections would wait.
        const repeated = late.filter((ms) => ms > 990)
        t.true(
          repeated.length <= late.length / 4,
          `${address}: ${repeated.length} of ${late.length} waited for a second`,
        )
      }
    },
  )
}
