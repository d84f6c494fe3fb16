/** Kernel mode at the limit of 2,000 VIPs, as a client on the same network sees it. Needs root. */
import anyTest, { type TestFn } from 'ava'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import { demand } from '../testing/demands.ts'
import type { VipSpec } from './kernel/types.ts'
import { Hosts, until, vip, whyNoHosts, type Holder, type HostName } from './testing/hosts.ts'
import { skipIf } from './testing/prerequisites.ts'

demand('whole-core')

const test = anyTest as TestFn<{ hosts: Hosts }>
const impossible = await whyNoHosts('nft')
const onHosts = skipIf(test.serial, impossible)

/** Outlasts any stall of a busy machine. */
const longMs = 50_000
/** Not adjacent, so that packet filters cannot simply list a range. The last 510 have virtual MAC addresses. */
const vips: VipSpec[] = Array.from({ length: 2000 }, (_, i) => ({
  ...vip(i % 2 === 0 ? `10.78.${i >> 8}.${i & 255}` : `fd77::1:${i}`),
  ...(i >= 1490 ? { virtualMac: 1000 - (i >> 1) } : {}),
}))
const addresses = vips.map(({ address }) => address)
const sample = [0, 1, 1000, 1001, 1998, 1999].map((i) => addresses[i]!)

test.beforeEach(async (t) => {
  if (impossible !== '') return
  t.context.hosts = await Hosts.make()
  await t.context.hosts.in('client', 'ip', 'route', 'add', '10.78.0.0/16', 'dev', 'eth0')
})
test.afterEach.always(async (t) => {
  await t.context.hosts?.remove()
})

async function start(hosts: Hosts, host: HostName, asOnOldKernels = false): Promise<Holder> {
  const holder = await hosts.holder(host, { vips: [], asOnOldKernels })
  await holder.configure(vips)
  return holder
}

async function hold(holder: Holder, term: number, count = vips.length): Promise<void> {
  const isHeld = async (): Promise<boolean> => {
    holder.lease(term, longMs)
    await delay(200)
    return (
      (await holder.report()).vips.filter(({ state, announcements }) => state === 'held' && announcements > 0)
        .length === count
    )
  }
  await until(`${count} VIPs held and announced`, isHeld, longMs)
}

async function responding(hosts: Hosts): Promise<number> {
  return (await Promise.all(sample.map((address) => hosts.answers(address)))).filter(Boolean).length
}

async function countOn(hosts: Hosts, host: HostName): Promise<number> {
  return (await hosts.in(host, 'ip', '-brief', 'address')).output.match(/ (10\.78\.|fd77::1:)/g)?.length ?? 0
}

for (const asOnOldKernels of [false, true]) {
  onHosts(
    `2,000 VIPs end with the lease of a frozen holder, and move${asOnOldKernels ? ', as on older kernels' : ''}`,
    async (t) => {
      const { hosts } = t.context
      const [a, b] = [await start(hosts, 'a', asOnOldKernels), await start(hosts, 'b', asOnOldKernels)]
      await hold(a, 1)
      await until('responses', async () => (await responding(hosts)) === sample.length)
      const { output } = await hosts.in('a', 'nft', 'list', 'table', 'inet', 'haechi')
      t.is(output.match(/ expires /g)?.length, 1, 'a renewal writes one element')

      a.lease(1, 2000)
      await a.report()
      a.freeze()
      await delay(2020)
      t.is(await countOn(hosts, 'a'), 2000, 'only the fence keeps the host silent')
      t.is(await responding(hosts), 0)

      await hold(b, 2)
      await until('responses from the next holder', async () => (await responding(hosts)) === sample.length)
      a.resume()
      await until('the removal of the addresses', async () => (await countOn(hosts, 'a')) === 0, longMs)
      const { log } = await b.report()
      t.true(log.length < 500, 'there is no log line for each VIP')
      await b.stop()
      t.is(await countOn(hosts, 'b'), 0)
      t.is((await hosts.in('b', 'nft', 'list', 'tables')).output, '')
    },
  )
}

onHosts(
  'among 2,000 VIPs, a taken address is refused, a deleted one is restored, and removed ones are freed',
  async (t) => {
    const { hosts } = t.context
    const taken = addresses[1400]!
    await hosts.in('client', 'ip', 'address', 'add', `${taken}/32`, 'dev', 'eth0')
    const a = await start(hosts, 'a')
    await hold(a, 1, 1999)
    t.false(await hosts.has('a', taken))
    await hosts.in('a', 'ip', 'address', 'del', `${addresses[2]}/32`, 'dev', 'eth0')
    await hold(a, 1, 1999)
    await until('the address', () => hosts.has('a', addresses[2]!))
    await a.configure(vips.slice(0, 2))
    t.is(await countOn(hosts, 'a'), 2)
    t.notRegex((await hosts.in('a', 'nft', 'list', 'ruleset')).output, /10\.78\.3\./)
  },
)

onHosts('a connection to each of 2,000 VIPs outlives a hand-over', async (t) => {
  const { hosts } = t.context
  const [a, b] = [await start(hosts, 'a'), await start(hosts, 'b')]
  a.onGossip = (data) => b.gossip('a', data)
  b.onGossip = (data) => a.gossip('b', data)
  await hold(a, 1)
  await createInterface(hosts.start('a', 'many-connections.ts').stdout)[Symbol.asyncIterator]().next()
  const client = hosts.start('client', 'many-connections.ts', ...addresses)
  const lines = createInterface(client.stdout)[Symbol.asyncIterator]()
  const echoes = async (): Promise<number> => {
    client.stdin.write('\n')
    return Number((await lines.next()).value)
  }
  t.is(await echoes(), 2000)
  const plan = { timeoutMs: longMs, peers: ['b'], limitMs: 500 }
  const isRelayed = async (): Promise<boolean> => {
    await a.prepareRelay(plan)
    return (await b.report()).vips.every(({ drainers }) => drainers !== undefined)
  }
  await until('the relays', isRelayed, longMs)
  await a.prepareDrain(plan)
  await a.close()
  await hold(b, 2)
  t.is(await echoes(), 2000)
  t.is((await hosts.in('b', 'nft', 'list', 'tables')).output.match(/_relay_/g)?.length, 2, 'one for each IP version')
  client.stdin.end()
  await until('the end of the drains', async () => (await countOn(hosts, 'a')) === 0, longMs)
  await until(
    'the end of the relays',
    async () => !(await hosts.in('b', 'nft', 'list', 'tables')).output.includes('_relay_'),
    longMs,
  )
})
