/**
 * VIPs with a virtual MAC address, on real hosts, seen by a client that learns nothing from announcements. Needs root.
 */
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import anyTest, { type TestFn } from 'ava'
import { Hosts, until, vip, whyNoHosts, type Holder } from './testing/hosts.ts'
import { skipIf, whyNoPrograms } from './testing/prerequisites.ts'
import { demand } from '../testing/demands.ts'
import { spawnInside } from '../testing/namespaces.ts'

demand('real-timing')

const test = anyTest as TestFn<{ hosts: Hosts }>
const impossible = await whyNoHosts('bridge', 'nft')
const onHosts = skipIf(test.serial, impossible)

const withKeepalived = skipIf(test.serial, impossible, whyNoPrograms('keepalived'))

const v4 = '10.77.0.100'
const v6 = 'fd77::100'
const macs = { [v4]: '00:00:5e:00:01:4d', [v6]: '00:00:5e:00:02:4d' } as const
const vips = [v4, v6].map((address) => ({ ...vip(address), virtualMac: 0x4d }))

test.beforeEach(async (t) => {
  if (impossible === '') t.context.hosts = await Hosts.make()
})
test.afterEach.always(async (t) => {
  await t.context.hosts?.remove()
})

async function held(holder: Holder, term: number): Promise<void> {
  holder.renew(term)
  await holder.reaches('held')
}

onHosts('a virtual MAC address moves to the next holder without any neighbour cache update', async (t) => {
  const { hosts } = t.context
  const a = await hosts.holder('a', { vips })
  const b = await hosts.holder('b', { vips })
  await held(a, 1)
  for (const address of [v4, v6] as const) {
    t.true(await hosts.answers(address, true), address)
    t.is(await hosts.neighbour(address), macs[address], address)
    // From here on, the client ignores announcements.
    await hosts.in(
      'client',
      'ip',
      'neighbour',
      'replace',
      address,
      'lladdr',
      macs[address],
      'dev',
      'eth0',
      'nud',
      'permanent',
    )
  }
  t.is(await hosts.portOf(macs[v4]), 'a', 'the switch has learnt it')
  t.is(await hosts.portOf(macs[v6]), 'a')
  a.stopRenewing()
  await a.close()
  for (const address of [v4, v6]) t.false(await hosts.answers(address))
  await held(b, 2)
  for (const address of [v4, v6]) await until(`${address} answers`, () => hosts.answers(address))
  t.is(await hosts.portOf(macs[v4]), 'b')
  t.is(await hosts.portOf(macs[v6]), 'b')
  // Traffic from the holder's own IP address keeps its own MAC address.
  t.is((await hosts.in('b', 'ping', '-n', '-c', '1', '-W', '1', '10.77.0.3')).code, 0)
  await hosts.in('client', 'ip', 'neighbour', 'flush', 'to', '10.77.0.2')
  t.true(await hosts.answers('10.77.0.2'))
  t.is(await hosts.neighbour('10.77.0.2'), await hosts.mac('b'))
})

onHosts('a holder that was frozen sends nothing from the virtual MAC address when it wakes up', async (t) => {
  const { hosts } = t.context
  const a = await hosts.holder('a', { vips })
  const b = await hosts.holder('b', { vips })
  const count = await hosts.countFrames('a', Object.values(macs))
  await held(a, 1)
  for (const address of [v4, v6]) await until(`${address} answers`, () => hosts.answers(address))
  a.freeze()
  a.stopRenewing()
  await until('it is silent', async () => !(await hosts.answers(v4)) && !(await hosts.answers(v6)))
  const sent = await count()
  t.not(sent, 0, 'it is seen what a holder sends')
  await held(b, 2)
  for (const address of [v4, v6]) await until(`${address} answers`, () => hosts.answers(address))
  // Even if the VIP is still on the interface, no packet from it may teach the switch a wrong port.
  await hosts.in('a', 'ip', 'address', 'replace', `${v4}/32`, 'dev', 'eth0', 'valid_lft', '60', 'preferred_lft', '0')
  const attempts = hosts.in('a', 'ping', '-n', '-c', '3', '-i', '0.05', '-W', '0.2', '-I', v4, '10.77.0.3')
  a.resume()
  t.not((await attempts).code, 0)
  await a.reaches('released')
  for (const address of [v4, v6] as const) {
    t.is(await hosts.portOf(macs[address]), 'b')
    // Whether one ping of a busy machine is answered in time says nothing about the frozen one.
    await until(`${address} answers whoever asks anew`, () => hosts.answers(address, true))
    t.is(await hosts.neighbour(address), macs[address])
  }
  t.is(await count(), sent, 'not one frame')
})

onHosts('a VIP gets a virtual MAC address, and loses it, while it is configured', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { vips: [vip(v4)] })
  await held(holder, 1)
  t.true(await hosts.answers(v4, true))
  t.is(await hosts.neighbour(v4), await hosts.mac('a'))
  await holder.configure(vips)
  await holder.reaches('held')
  await until('the neighbours know', async () => (await hosts.answers(v4)) && (await hosts.neighbour(v4)) === macs[v4])
  await holder.configure([vip(v4)])
  await holder.reaches('held')
  await until(
    'and again',
    async () => (await hosts.answers(v4)) && (await hosts.neighbour(v4)) === (await hosts.mac('a')),
  )
  await holder.stop()
  t.is((await hosts.in('a', 'nft', 'list', 'tables')).output.trim(), '')
  t.notRegex((await hosts.in('a', 'bridge', 'fdb', 'show', 'dev', 'eth0')).output, /00:00:5e/)
})

onHosts("a node's claims from the virtual MAC address are no conflict once it is known to hold the VIP", async (t) => {
  const { hosts } = t.context
  const a = await hosts.holder('a', { vips })
  await held(a, 1)
  const b = await hosts.holder('b', { vips })
  const errors = async () => (await b.report()).vips.filter(({ error }) => error !== '').length
  await until('b takes a for a VRRP router', async () => (await errors()) === 2)
  b.heldElsewhere([v4, v6])
  await until('b knows better', async () => (await errors()) === 0)
  t.false((await b.report()).vips.some(({ obstructed }) => obstructed))
})

withKeepalived(
  'bug: a VIP that keepalived has with the same virtual MAC address is claimed only after it stops',
  async (t) => {
    const { hosts } = t.context
    const folder = mkdtempSync(join(tmpdir(), 'haechi-vrrp-'))
    t.teardown(() => rmSync(folder, { recursive: true }))
    const [file, pid, vrrpPid] = ['keepalived.conf', 'main.pid', 'vrrp.pid'].map((name) => join(folder, name))
    const settings = [
      'interface eth0',
      'virtual_router_id 77',
      'priority 255',
      'use_vmac',
      'virtual_ipaddress {',
      v4,
      '}',
    ]
    writeFileSync(file, `vrrp_instance main {\n${settings.join('\n')}\n}\n`)
    const argv = ['keepalived', '-nPG', '-f', file, '-p', pid, '-r', vrrpPid]
    const keepalived = spawnInside(hosts.namespace('b'), argv)
    const ended = once(keepalived, 'exit')
    t.teardown(() => keepalived.kill())
    await until(
      'keepalived serves',
      async () => (await hosts.answers(v4, true)) && (await hosts.neighbour(v4)) === macs[v4],
    )
    const holder = await hosts.holder('a', { vips: [vips[0]], members: [await hosts.mac('a')] })
    holder.renew(1)
    const decided = await until('it has decided', async () =>
      (await holder.report()).vips.find(({ state }) => state === 'held' || state === 'failed'),
    )
    t.regex(decided.error, new RegExp(`another machine, ${macs[v4]}, has this address`))
    t.false(await hosts.has('a', v4))
    keepalived.kill()
    await ended
    t.is((await holder.reaches('held')).vips[0].error, '')
  },
)
