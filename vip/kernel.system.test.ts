/** The whole of kernel mode on real hosts: what a client on the same network sees. Needs root. */
import anyTest, { type TestFn } from 'ava'
import { release } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { addressLifetimeS, addressRenewMs, shortAddressRenewMs } from './kernel/addresses.ts'
import { Hosts, run, until, vip, whyNoHosts, type Holder } from './testing/hosts.ts'
import { skipIf } from './testing/prerequisites.ts'
import { demand } from '../testing/demands.ts'
import { inside } from '../testing/namespaces.ts'

demand('real-timing')

const test = anyTest as TestFn<{ hosts: Hosts }>
const impossible = await whyNoHosts('nft', 'setpriv')
const onHosts = skipIf(test.serial, impossible)
/** Like `onHosts`, for a feature that came with a given version of Linux. */
function onLinux(version: string): typeof onHosts {
  const isOlder = release().localeCompare(version, 'en', { numeric: true }) < 0
  return skipIf(test.serial, impossible, isOlder ? `needs Linux ${version}` : '')
}

const v4 = '10.77.0.100'
const v6 = 'fd77::100'
/**
 * The lease of `Holder.renew`, and the delay that a busy machine may add. Their sum is well below the address's
 * lifetime of 2 s, so that the test cannot mistake its expiry for the fence.
 */
const leaseMs = 200
const eyeMs = 600
const file = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href)

test.beforeEach(async (t) => {
  if (impossible === '') t.context.hosts = await Hosts.make()
})
test.afterEach.always(async (t) => {
  await t.context.hosts?.remove()
})

async function held(holder: Holder, term = 1): Promise<void> {
  holder.renew(term)
  await holder.reaches('held')
}

onHosts('a guarded address does not respond without a lease, even when it is on the interface', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { vips: [vip(v4), vip(v6)] })
  for (const address of [v4, v6]) {
    await hosts.in(
      'a',
      'ip',
      'address',
      'add',
      `${address}/${address === v4 ? 32 : 128}`,
      'dev',
      'eth0',
      ...(address === v6 ? ['nodad'] : []),
    )
    t.true(await hosts.has('a', address))
    t.false(await hosts.answers(address, true))
    t.is(await hosts.neighbour(address), '', 'neither ARP nor ND may be answered')
    t.not((await hosts.in('a', 'ping', '-n', '-c', '1', '-W', '0.2', address)).code, 0, 'nor over loopback')
  }
  await held(holder)
  for (const address of [v4, v6]) {
    t.true(await hosts.answers(address, true))
    t.is(await hosts.neighbour(address), await hosts.mac('a'))
    t.is((await hosts.in('a', 'ping', '-n', '-c', '1', '-W', '1', address)).code, 0)
  }
})

for (const asOnOldKernels of [false, true]) {
  const kernel = asOnOldKernels ? 'as on older kernels' : 'with what this kernel offers'
  onHosts(
    `a frozen holder stops answering within the lease and stays silent with a stale one, ${kernel}`,
    async (t) => {
      const { hosts } = t.context
      const holder = await hosts.holder('a', { vips: [vip(v4), vip(v6)], asOnOldKernels })
      await held(holder)
      await until('answers', () => hosts.answers(v4))
      const { vips: before } = await holder.reaches('held')
      const watch = [hosts.watch(v4), hosts.watch(v6)]
      await delay(5 * leaseMs)
      holder.freeze()
      // These leases wait in the pipe until the holder resumes.
      const frozenMs = performance.now()
      await delay(50)
      holder.stopRenewing()
      await delay(2 * leaseMs)
      const isThere = await hosts.has('a', v4)
      // The kernel counts in seconds, from the last renewal on; a machine that is busy enough comes too late to see it.
      const renewMs = asOnOldKernels ? shortAddressRenewMs : addressRenewMs
      const isEarly = performance.now() - frozenMs < addressLifetimeS(leaseMs, renewMs) * 1000 - 250 - renewMs
      t.true(isThere || !isEarly, 'the fence closes long before the address goes')
      t.false(await hosts.answers(v4, true))
      t.false(await hosts.answers(v6, true))
      holder.resume()
      await until('seen', async () => (await holder.report()).vips.every(({ state }) => state === 'released'))
      t.false(await hosts.answers(v4, true))
      t.false(await hosts.answers(v6, true))
      t.false(await hosts.has('a', v4))
      const { vips: after } = await holder.report()
      const due = before.map(({ announcements }) => announcements)
      t.true(
        after.every(({ announcements }, i) => announcements - due[i]! <= 3),
        'announced only while it held: at 100 ms, 500 ms, 2 s',
      )
      for (const one of watch) {
        const answers = await one.stop()
        t.true(answers.length > 50)
        t.log(`last answer ${Math.round(answers.at(-1)! - frozenMs)} ms after the freeze`)
        t.true(answers.at(-1)! - frozenMs < leaseMs + eyeMs)
      }
      // A new lease still works. It is long, so that a late renewal cannot close the fence during the pings.
      holder.lease(1, 30_000)
      await holder.reaches('held')
      t.true(await hosts.answers(v4, true))
      t.true(await hosts.answers(v6, true))
    },
  )
}

onHosts('after kill -9 the fence closes, then the kernel removes the address, and the guard remains', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { vips: [vip(v4), vip(v6)] })
  await held(holder)
  t.true(await hosts.answers(v4))
  await holder.kill()
  await until('silence', async () => !(await hosts.answers(v4)) && !(await hosts.answers(v6)), leaseMs + 2000)
  await until('no address', async () => !(await hosts.has('a', v4)) && !(await hosts.has('a', v6)), 4000)
  await hosts.in('a', 'ip', 'address', 'add', `${v4}/32`, 'dev', 'eth0')
  t.false(await hosts.answers(v4, true))
})

onHosts('the child closes the fence when its heart is gone, long before the lease ends', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { vips: [vip(v4), vip(v6)] })
  holder.lease(1, 30_000)
  await holder.reaches('held')
  const close = `
    import { closeFenceNow } from ${file('fence/close.ts')}
    console.log(closeFenceNow())`
  await holder.kill()
  for (const address of [v4, v6]) t.true(await hosts.answers(address, true), 'the lease is still good')
  t.is((await hosts.script('a', close)).trim(), 'true')
  for (const address of [v4, v6]) {
    t.false(await hosts.answers(address, true))
    t.true(await hosts.has('a', address))
  }
  t.is((await hosts.script('b', close)).trim(), 'true', 'where there is no fence there is nothing to close')
})

onHosts('a takeover updates the neighbour entries of an idle client', async (t) => {
  const { hosts } = t.context
  const a = await hosts.holder('a', { vips: [vip(v4), vip(v6)] })
  const b = await hosts.holder('b', { vips: [vip(v4), vip(v6)] })
  await held(a)
  for (const address of [v4, v6]) {
    t.true(await hosts.answers(address))
    t.is(await hosts.neighbour(address), await hosts.mac('a'))
  }
  a.stopRenewing()
  await a.close()
  t.false(await hosts.answers(v4))
  await held(b, 2)
  const macB = await hosts.mac('b')
  await until('ARP entry moved', async () => (await hosts.neighbour(v4)) === macB)
  await until('ND entry moved', async () => (await hosts.neighbour(v6)) === macB)
  t.true(await hosts.answers(v4))
  t.true(await hosts.answers(v6))
  // Same term again: a late renewal after close() opens nothing.
  a.lease(1, 200)
  t.true((await a.report()).vips.every(({ state }) => state === 'released'))
})

onHosts('a frozen holder that wakes up while another holds neither answers nor announces', async (t) => {
  const { hosts } = t.context
  const a = await hosts.holder('a', { vips: [vip(v4), vip(v6)] })
  const b = await hosts.holder('b', { vips: [vip(v4), vip(v6)] })
  await held(a)
  for (const address of [v4, v6]) t.true(await hosts.answers(address))
  const [before] = (await a.report()).vips
  a.freeze()
  a.stopRenewing()
  // Wait for the lease to end before another node gets one, as consensus would.
  await delay(leaseMs)
  for (const address of [v4, v6]) t.false(await hosts.answers(address, true))
  await held(b, 2)
  const macB = await hosts.mac('b')
  const oneHolder = async (when: string): Promise<void> => {
    for (const address of [v4, v6]) {
      t.true(await hosts.answers(address, true), `${address} ${when}`)
      t.is(await hosts.neighbour(address), macB, `${address} ${when}`)
    }
  }
  await oneHolder('while it is frozen')
  a.resume()
  for (let round = 0; round < 5; round++) await oneHolder('after it woke up')
  const { vips } = await a.reaches('released')
  t.true(vips[0]!.announcements - before!.announcements <= 3)
  await oneHolder('in the end')
})

onLinux('5.16')('a stale holder cannot announce: the egress hook drops what a packet socket sends', async (t) => {
  const { hosts } = t.context
  const a = await hosts.holder('a', { vips: [vip(v4), vip(v6)] })
  // The lease under test is b's. This one must not lapse when a busy machine delays a renewal.
  await until('held', async () => {
    a.lease(1, 50_000)
    return (await a.report()).vips.every(({ state }) => state === 'held')
  })
  for (const address of [v4, v6]) await until('a response', () => hosts.answers(address))
  t.deepEqual(
    (await a.report()).log.filter((line) => line.includes('egress')),
    [],
    'the kernel has the egress hook',
  )
  // Otherwise a's scheduled announcements would overwrite b's, whether or not those get out.
  a.freeze()
  // The same announcement from a host that guards without a lease, and from one that guards nothing.
  const announce = (frames: string): string => `
    import { neighbourRequest } from ${file('kernel/frames.ts')}
    import { Announcer } from ${file('kernel/packets.ts')}
    import { Addresses } from ${file('kernel/addresses.ts')}
    const link = new Addresses().link('eth0')
    const announcer = new Announcer()
    for (const [address, client] of [['${v4}', '10.77.0.3'], ['${v6}', 'fd77::3']])
      for (const frame of [${frames}]) announcer.send(link.index, [frame], () => true)`
  const unsolicited = `announcer.unsolicited(address, 'eth0', link.mac)`
  const [macA, macB] = [await hosts.mac('a'), await hosts.mac('b')]
  const b = await hosts.holder('b', { vips: [vip(v4), vip(v6)] })
  await hosts.script('b', announce(`${unsolicited}, neighbourRequest(address, link.mac, client)`))
  t.is(await hosts.neighbour(v4), macA)
  t.is(await hosts.neighbour(v6), macA)
  await b.stop()
  await hosts.script('b', announce(unsolicited))
  await until('the unguarded announcement arrives', async () => {
    return (await hosts.neighbour(v4)) === macB && (await hosts.neighbour(v6)) === macB
  })
  t.pass()
})

onHosts('a new process takes an existing table over, closed and without a gap', async (t) => {
  const { hosts } = t.context
  const first = await hosts.holder('a', { vips: [vip(v4)] })
  await held(first)
  await until('answers', () => hosts.answers(v4))
  await first.kill()
  const killedMs = performance.now()
  // The address stays on the interface: only the guard is between it and the client while the tables are replaced.
  await hosts.in('a', 'ip', 'address', 'replace', `${v4}/32`, 'dev', 'eth0', 'valid_lft', '60', 'preferred_lft', '0')
  const watch = hosts.watch(v4)
  const second = await hosts.holder('a', { vips: [vip('10.77.0.101')] })
  t.false(await hosts.has('a', v4), 'left by the first process, guarded by its table: removed by the second')
  await held(second, 2)
  t.true(await hosts.answers('10.77.0.101'))
  const answers = await watch.stop()
  t.true(
    answers.every((atMs) => atMs - killedMs < leaseMs + eyeMs),
    "no answer after the first process's lease",
  )
})

onLinux('6.9')('a second process cannot take the table of a running one', async (t) => {
  const { hosts } = t.context
  const first = await hosts.holder('a', { vips: [vip(v4)] })
  await held(first)
  const second = await hosts.holder('a', { vips: [vip(v4)] })
  const { vips } = await second.report()
  t.is(vips[0]?.state, 'failed')
  t.regex(vips[0]!.error, /another running process/)
  t.true(await hosts.answers(v4))
})

for (const asOnOldKernels of [false, true]) {
  onHosts(
    `holds on through \`nft flush ruleset\`, ${asOnOldKernels ? 'by setting the fence up again' : 'because the table is ours'}`,
    async (t) => {
      const { hosts } = t.context
      const holder = await hosts.holder('a', { vips: [vip(v4), vip(v6)], asOnOldKernels })
      await held(holder)
      const { code, output } = await hosts.in('a', 'nft', 'flush', 'ruleset')
      t.is(code, 0, output)
      if (asOnOldKernels)
        await until('set up again', async () =>
          (await holder.report()).log.some((line) => line.includes('removed by another program')),
        )
      await holder.reaches('held')
      t.true(await hosts.answers(v4, true))
      holder.freeze()
      await delay(leaseMs + 50)
      t.false(await hosts.answers(v4, true))
      t.false(await hosts.answers(v6, true))
    },
  )
}

onHosts('configuration: VIPs come and go while others are held', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { vips: [vip(v4)] })
  await held(holder)
  const watch = hosts.watch(v4)
  await holder.configure([vip(v4), vip(v6)])
  await holder.reaches('held')
  t.true(await hosts.answers(v6))
  await holder.configure([vip(v4)])
  t.false(await hosts.has('a', v6))
  const answers = await watch.stop()
  const gaps = answers.slice(1).map((atMs, i) => atMs - answers[i]!)
  t.log(`longest gap of the VIP that stayed: ${Math.round(Math.max(...gaps))} ms`)
  // The address is no longer guarded, so any host can use it.
  await hosts.in('b', 'ip', 'address', 'add', `${v6}/64`, 'dev', 'eth0', 'nodad')
  t.true(await hosts.answers(v6, true))
  await holder.stop()
  t.false(await hosts.has('a', v4))
  t.is((await hosts.in('a', 'nft', 'list', 'tables')).output.trim(), '')
})

onHosts('a renamed VIP stays held, and is released when the lease ends', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { vips: [vip(v4)] })
  await held(holder)
  await holder.configure([{ ...vip(v4), name: 'renamed' }])
  t.like((await holder.report()).vips, [{ name: 'renamed', state: 'held' }])
  t.true(await hosts.answers(v4, true))
  holder.stopRenewing()
  await holder.reaches('released')
  t.false(await hosts.answers(v4, true))
})

onHosts('a VIP is released when its cable is pulled, and held again when it is reconnected', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { vips: [vip(v4)] })
  await held(holder)
  await hosts.cable('a', false)
  const { vips } = await holder.reaches('failed')
  t.regex(vips[0]!.error, /eth0 is down/)
  t.false(await hosts.has('a', v4))
  await hosts.cable('a', true)
  await holder.reaches('held')
  await until('answers', () => hosts.answers(v4))
  t.pass()
})

onHosts('a static address of the host is refused as a VIP, and stays reachable', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { vips: [vip('10.77.0.1'), vip(v4)] })
  holder.renew(1)
  const { vips } = await until('settled', async () => {
    const report = await holder.report()
    return report.vips[1]?.state === 'held' && report
  })
  t.is(vips[0]?.state, 'failed')
  t.regex(vips[0]!.error, /configured on this node by another program/)
  t.true(await hosts.answers('10.77.0.1'))
})

onHosts('ten VIPs renew as one transaction', async (t) => {
  const { hosts } = t.context
  const addresses = Array.from({ length: 5 }, (_, i) => [`10.77.0.${110 + i}`, `fd77::${110 + i}`]).flat()
  for (const [count, asOnOldKernels] of [
    [1, false],
    [10, false],
    [1, true],
    [10, true],
  ] as const) {
    const holder = await hosts.holder('a', { vips: addresses.slice(0, count).map((one) => vip(one)), asOnOldKernels })
    await held(holder)
    const before = await holder.report()
    const beforeMs = performance.now()
    const after = await until('forty renewals', async () => {
      await delay(200)
      const report = await holder.report()
      return report.renewals >= before.renewals + 40 && report
    })
    const share = (after.cpuUs - before.cpuUs) / 10 / (performance.now() - beforeMs)
    t.log(
      `${count} VIPs, ${asOnOldKernels ? 'emptying and filling' : 'in place'}: ${after.renewalUs} µs per renewal (median), ` +
        `${share.toFixed(1)} % of a core for everything that the process does at 25 renewals/s`,
    )
    // The first lease has expired by now. A long one keeps a pause of the machine during a ping from fencing the VIPs.
    holder.renew(1, 60_000)
    await holder.reaches('held')
    for (const address of addresses.slice(0, count)) t.true(await hosts.answers(address))
    await holder.stop()
  }
})

for (const asOnOldKernels of [false, true]) {
  onHosts(`renewing drops nothing, ${asOnOldKernels ? 'emptying and filling' : 'in place'}`, async (t) => {
    const { hosts } = t.context
    const holder = await hosts.holder('a', { vips: [vip(v4), vip(v6)], asOnOldKernels })
    // Each lease outlasts the test, so only a renewal can drop a packet, however long the test's process is paused.
    const timer = setInterval(() => holder.lease(1, 3_600_000), 2)
    t.teardown(() => clearInterval(timer))
    const before = await holder.reaches('held')
    const dropped = await hosts.dropped('a')
    t.not(dropped.length, 0)
    const watch = hosts.watch(v4)
    await until('five hundred renewals, with pings among them', async () => {
      await delay(50)
      return watch.answers.length > 20 && (await holder.report()).renewals >= before.renewals + 500
    })
    t.true((await watch.stop()).length > 20)
    t.is((await hosts.dropped('a')).join(), dropped.join(), (await holder.report()).log.join('\n'))
  })
}

onHosts(
  'what the kernel forwards for a guarded address ends with the lease of a frozen holder, in both directions',
  async (t) => {
    const { hosts } = t.context
    const [member, port] = ['10.77.0.2', 4000]
    const rules = `table inet forwarding {
    chain to { type nat hook prerouting priority dstnat; ip daddr ${v4} udp dport ${port} dnat ip to ${member}; }
    chain from { type nat hook postrouting priority srcnat; ip daddr ${member} snat ip to ${v4}; }
  }`
    t.like(await hosts.in('a', 'nft', rules), { code: 0 })
    const holder = await hosts.holder('a', { vips: [vip(v4)] })
    await held(holder)
    await hosts.in('a', 'sh', '-c', 'echo 1 > /proc/sys/net/ipv4/ip_forward')
    // The member answers each datagram until the end; the client counts the answers of 20, sent 10 ms apart.
    const echo = hosts.script(
      'b',
      `
    import { createSocket } from 'node:dgram'
    const socket = createSocket('udp4', (data, from) => socket.send(data, from.port, from.address))
    socket.bind(${port}, () => setTimeout(() => process.exit(0), 6000))`,
    )
    const answers = async (): Promise<number> =>
      Number(
        await hosts.script(
          'client',
          `
    import { createSocket } from 'node:dgram'
    let count = 0
    const socket = createSocket('udp4', () => count++)
    socket.bind(5000)
    for (let i = 0; i < 20; i++) setTimeout(() => socket.send('x', ${port}, '${v4}'), 10 * i)
    setTimeout(() => { console.log(count); process.exit(0) }, 400)`,
        ),
      )
    await until('an answer through the holder', async () => (await answers()) === 20)
    holder.freeze()
    holder.stopRenewing()
    await delay(2 * leaseMs)
    const forwarded = async (): Promise<string> =>
      (await hosts.in('a', 'sh', '-c', `awk '$1 == "Ip:" { n = $7 } END { print n }' /proc/net/snmp`)).output.trim()
    const before = await forwarded()
    t.is(await answers(), 0)
    // Packets that a member still sends to the VIP, which it sees as its client.
    await hosts.in('b', 'ip', 'neighbour', 'replace', v4, 'lladdr', await hosts.mac('a'), 'dev', 'eth0')
    await hosts.script(
      'b',
      `
    import { createSocket } from 'node:dgram'
    const socket = createSocket('udp4')
    socket.send('late', 5000, '${v4}', () => process.exit(0))`,
    )
    t.is(await forwarded(), before, 'nothing is forwarded')
    holder.resume()
    await echo
  },
)

onHosts('nft lists the expected rules of the fence', async (t) => {
  const { hosts } = t.context
  await hosts.holder('a', { vips: [vip(v4), vip(v6)] })
  const { code, output } = await hosts.in('a', 'nft', '-s', 'list', 'ruleset')
  t.is(code, 0, output)
  const rules = output
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => / (drop|jump \w+)$|^(table|chain|type filter)/.test(line))
  const text = rules
    .map((line) => line.replace(/ # progname.*| counter/g, '').replace(/ priority [^;]*;/, ';'))
    .join('\n')
    // nft 1.0 has another spelling for a masked comparison.
    .replace(/tcp flags (\w+) \/ (\S+)/g, (_, set, mask) => `tcp flags & (${mask.replaceAll(',', ' | ')}) == ${set}`)
  const netdev = text.indexOf('table netdev')
  t.is(
    (netdev < 0 ? text : text.slice(0, netdev)).trim(),
    [
      'table inet haechi {',
      'chain nd_target {',
      '@th,64,128 @guarded6_nd @th,64,128 != @lease6_nd drop',
      'meta mark & 0x00000000 != @lease @th,64,128 @guarded6_nd drop',
      'chain prerouting {',
      'type filter hook prerouting; policy accept;',
      'ip daddr @drain4 jump draining4',
      'ip6 daddr @drain6 jump draining6',
      'ip daddr @guarded4 ip daddr != @lease4 drop',
      'meta mark & 0x00000000 != @lease ip daddr @guarded4 drop',
      'ip6 daddr @guarded6 ip6 daddr != @lease6 drop',
      'meta mark & 0x00000000 != @lease ip6 daddr @guarded6 drop',
      'icmpv6 type nd-neighbor-solicit jump nd_target',
      'tcp flags & (fin | syn | rst | ack) == syn ip daddr @leaving4 drop',
      'tcp flags & (fin | syn | rst | ack) == syn ip6 daddr @leaving6 drop',
      'chain draining4 {',
      'chain draining6 {',
      'chain output {',
      'type filter hook output; policy accept;',
      'tcp flags & (rst | ack) == rst meta mark & 0x00000000 == @hold_resets ip saddr @guarded4 drop',
      'tcp flags & (rst | ack) == rst meta mark & 0x00000000 == @hold_resets ip6 saddr @guarded6 drop',
      'ip saddr @guarded4 ip saddr != @lease4 drop',
      'meta mark & 0x00000000 != @lease ip saddr @guarded4 drop',
      'ip6 saddr @guarded6 ip6 saddr != @lease6 drop',
      'meta mark & 0x00000000 != @lease ip6 saddr @guarded6 drop',
      'icmpv6 type nd-neighbor-advert jump nd_target',
      'chain postrouting {',
      'type filter hook postrouting; policy accept;',
      'meta mark 0x68000001 ip saddr @guarded4 ip saddr != @lease4 drop',
      'meta mark 0x68000001 meta mark & 0x00000000 != @lease ip saddr @guarded4 drop',
      'meta mark 0x68000001 ip6 saddr @guarded6 ip6 saddr != @lease6 drop',
      'meta mark 0x68000001 meta mark & 0x00000000 != @lease ip6 saddr @guarded6 drop',
      'table arp haechi {',
      'chain input {',
      'type filter hook input; policy accept;',
      'arp saddr ip != @guarded4 arp daddr ip @guarded4 arp daddr ip != @lease4 drop',
      'arp saddr ip != @guarded4 meta mark & 0x00000000 != @lease arp daddr ip @guarded4 drop',
      'chain output {',
      'type filter hook output; policy accept;',
      'arp saddr ip @guarded4 arp saddr ip != @lease4 drop',
      'meta mark & 0x00000000 != @lease arp saddr ip @guarded4 drop',
    ].join('\n'),
  )
  if (netdev >= 0)
    t.regex(text.slice(netdev), /chain nd_target \{\n@th,64,128 @guarded6_nd @th,64,128 != @lease6_nd drop/)
  if (netdev >= 0)
    t.regex(
      text.slice(netdev),
      /arp saddr ip @guarded4 arp saddr ip != @lease4 drop\n.* != @lease arp saddr ip @guarded4 drop\nicmpv6 type nd-neighbor-advert jump nd_target/,
    )
})

onHosts('a late commit is retried with a shorter lease, or the fence is closed', async (t) => {
  const { hosts } = t.context
  // The clock is read before and after each commit: `pauses` are what it jumps by between the two.
  const output = await hosts.script(
    'a',
    `
    import { Fence } from ${file('fence/fence.ts')}
    let now = 1000
    let reads = 0
    let pauses = []
    const fence = new Fence({ clock: () => (reads++ % 2 === 1 ? (now += pauses.shift() ?? 0) : now) })
    const results = [fence.install(['${v4}'])]
    for (const jumps of [[], [3], [3, 7, 30], [500], []]) {
      now += 40
      reads = 0
      pauses = jumps
      const failure = fence.open(['${v4}'], now + 200)
      results.push([failure, Math.max(0, fence.untilMs - now), [...fence.leased().keys()].join()])
    }
    console.log(JSON.stringify(results))
    fence.remove()`,
  )
  t.deepEqual(JSON.parse(output), [
    '',
    ['', 200, v4],
    ['', 197, v4],
    // After three late commits the fence is closed, and no lease remains.
    ['SLOW', 0, ''],
    ['EXPIRED', 0, ''],
    ['', 200, v4],
  ])
})

onHosts('a VIP on a missing interface fails with a reason, and is held once the interface appears', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { vips: [{ ...vip('10.78.0.100'), interface: 'late0' }, vip(v4)] })
  holder.renew(1)
  const reached = (state: string): Promise<string> =>
    until(state, async () => {
      const [late, other] = (await holder.report()).vips
      return late?.state === state && other?.state === 'held' && `${late.error} `
    })
  t.regex(await reached('failed'), /there is no interface late0/)
  await hosts.in('a', 'ip', 'link', 'add', 'late0', 'type', 'veth', 'peer', 'name', 'late1')
  await hosts.in('a', 'ip', 'link', 'set', 'late1', 'up')
  await hosts.in('a', 'ip', 'link', 'set', 'late0', 'up')
  await reached('held')
  await hosts.in('a', 'ip', 'link', 'del', 'late0')
  await reached('failed')
  t.true(await hosts.answers(v4))
})

onHosts('close() and setReady(false) have closed when they return, whatever leases come', async (t) => {
  const { hosts } = t.context
  const output = await hosts.script(
    'a',
    `
    import { createVipManager } from ${file('manager.ts')}
    import { Fence } from ${file('fence/fence.ts')}
    import { Addresses } from ${file('kernel/addresses.ts')}
    const manager = createVipManager({ log: () => {} })
    const reader = new Fence({ clock: () => performance.now() })
    const lease = (term) => manager.lease({ term, untilMs: performance.now() + 60_000 })
    const results = []
    const look = () => results.push([reader.leased().size, new Addresses().present().some(({ address }) => address === '${v4}')].join())
    await manager.configure(${JSON.stringify([{ ...vip(v4), detectDuplicates: false }])})
    look()
    manager.setReady(true)
    lease(1)
    look()
    manager.setReady(false)
    look()
    lease(1)
    look()
    manager.setReady(true)
    look()
    void manager.close()
    look()
    lease(1)
    look()
    lease(2)
    look()
    await manager.stop()
    console.log(results.join(' '))`,
  )
  t.is(output.trim(), '0,false 1,true 0,false 0,false 1,true 0,false 0,false 1,true')
})

onHosts('bug: an IPv6 VIP is announced only once it can receive packets', async (t) => {
  const { hosts } = t.context
  const output = await hosts.script(
    'a',
    `
    import { createVipManager } from ${file('manager.ts')}
    import { Addresses } from ${file('kernel/addresses.ts')}
    import { Announcer } from ${file('kernel/packets.ts')}
    const { reachable } = Addresses.prototype
    const { unsolicited } = Announcer.prototype
    const manager = createVipManager({ log: () => {} })
    const seen = []
    await manager.configure(${JSON.stringify([{ ...vip(v6), detectDuplicates: false }])})
    const addresses = new Addresses()
    seen.push(reachable.call(addresses, '${v6}'))
    // Simulates a kernel that adds the local route late.
    let looks = 0
    Addresses.prototype.reachable = function (address) { return ++looks > 3 && reachable.call(this, address) }
    const announced = new Promise((resolve) => {
      Announcer.prototype.unsolicited = function (address, ...rest) { resolve(); seen.push(looks > 3 && reachable.call(addresses, address)); return unsolicited.call(this, address, ...rest) }
    })
    manager.setReady(true)
    manager.lease({ term: 1, untilMs: performance.now() + 60_000 })
    seen.push(seen.length)
    await announced
    await manager.stop()
    seen.push(reachable.call(addresses, '${v6}'))
    console.log(seen.join(' '))`,
  )
  t.is(output.trim(), 'false 1 true false')
})

onHosts('without the capability, a VIP is refused with a reason instead of running unfenced', async (t) => {
  const { hosts } = t.context
  const program = [
    process.execPath,
    '--disable-warning=ExperimentalWarning',
    new URL('testing/holder.ts', import.meta.url).pathname,
  ]
  const result = await run(
    inside(hosts.namespace('a'), [
      'setpriv',
      '--bounding-set',
      '-all',
      '--inh-caps',
      '-all',
      ...program,
      JSON.stringify({ vips: [vip(v4)] }),
    ]),
    'report\nstop\n',
  )
  t.regex(result.output, /"state":"failed"/)
  t.regex(result.output, /run as root or give CAP_NET_ADMIN and CAP_NET_RAW/)
})

onHosts('an address that a killed process guarded is freed once it is no longer a kernel-mode VIP', async (t) => {
  const { hosts } = t.context
  const before = await hosts.holder('a', { vips: [vip(v4)] })
  await held(before)
  await before.kill()
  await hosts.holder('a', { vips: [] })
  await hosts.in('a', 'ip', 'address', 'add', `${v4}/32`, 'dev', 'lo')
  t.true(await hosts.answers(v4, true))
})

onHosts('bug: an address label is not mistaken for an interface name', async (t) => {
  const { hosts } = t.context
  await hosts.in('a', 'ip', 'address', 'add', '10.88.0.1/24', 'dev', 'eth0', 'label', 'eth0:1')
  const found = await hosts.script(
    'a',
    `
    import { interfaceFor } from ${file('./kernel/addresses.ts')}
    console.log(JSON.stringify(interfaceFor('10.88.0.2')))`,
  )
  t.deepEqual(JSON.parse(found), { interface: 'eth0', prefixLength: 24 })
})

onHosts('without nftables in the kernel, a VIP is refused with a reason instead of running unfenced', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { vips: [vip(v4), vip(v6)], asWithoutNftables: true })
  holder.renew(1)
  await until('several leases have come', async () => (await holder.report()).renewals >= 5)
  const { vips } = await holder.report()
  for (const { address, state, error, obstructed } of vips) {
    t.deepEqual([state, obstructed], ['failed', true], 'the other nodes hear of it')
    t.regex(error, /^this kernel has no nftables \(\w+\), .* use one with the module nf_tables$/)
    t.false(await hosts.has('a', address))
  }
  t.false(await hosts.answers(v4))
})
