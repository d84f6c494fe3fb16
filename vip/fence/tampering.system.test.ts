/** The fence when other programs change, save and load the nftables ruleset. Uses the real nft. Needs root. */
import anyTest, { type TestFn } from 'ava'
import { release } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { Hosts, run, until, vip, whyNoHosts, type Holder, type HolderOptions, type HostName } from '../testing/hosts.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { inside } from '../../testing/namespaces.ts'

const test = anyTest as TestFn<{ hosts: Hosts }>
const impossible = await whyNoHosts('nft')
const tooOld = release().localeCompare('5.16', 'en', { numeric: true }) < 0 ? 'needs Linux 5.16' : ''
const onHosts = skipIf(test.serial, impossible, tooOld)

const v4 = '10.77.0.100'
const v6 = 'fd77::100'
const vips = [vip(v4), { ...vip(v6), virtualMac: 7 }].map((spec) => ({ ...spec, detectDuplicates: false }))
const withCopy = { vips, asOnOldKernels: true }
const unprotected = { ...withCopy, asWithoutOwners: true }
/** Outlasts any stall of a busy machine. */
const longLeaseMs = 50_000

test.beforeEach(async (t) => {
  if (impossible === '') t.context.hosts = await Hosts.make()
})
test.afterEach.always(async (t) => {
  await t.context.hosts?.remove()
})

async function nft(hosts: Hosts, host: HostName, script: string): Promise<void> {
  const { code, output } = await run(inside(hosts.namespace(host), ['nft', '-f', '-']), script)
  if (code !== 0) throw new Error(`nft: ${output}`)
}
async function listing(hosts: Hosts, host: HostName): Promise<string> {
  const { output } = await hosts.in(host, 'nft', '-s', 'list', 'ruleset')
  return output
    .replaceAll(/ (timeout|expires) \d\w+/g, '')
    .split(/^(?=table )/m)
    .toSorted()
    .join('')
}
async function repairs(holder: Holder): Promise<number> {
  return (await holder.report()).vips[0]?.fenceRepairs ?? 0
}
async function holding(hosts: Hosts, options: HolderOptions): Promise<Holder> {
  const holder = await hosts.holder('a', options)
  holder.lease(1, longLeaseMs)
  await holder.reaches('held')
  return holder
}
/** Asks once for each VIP, with address resolution. */
async function responses(hosts: Hosts): Promise<boolean[]> {
  return Promise.all([v4, v6].map((address) => hosts.answers(address, true)))
}

const changes: readonly string[] = [
  'flush table arp haechi',
  'flush table inet haechi',
  'flush table netdev haechi',
  'flush ruleset',
  'delete table arp haechi',
  'flush chain inet haechi prerouting',
  'delete rule arp haechi input handle RULE',
  'flush set inet haechi guarded4',
  'flush table arp haechi; delete set arp haechi lease4',
  'insert rule inet haechi prerouting accept',
  'add table inet haechi { flags dormant; }',
  'add chain arp haechi input { policy drop; }',
  'add element inet haechi lease4 { 10.77.0.101 }',
  'add element inet haechi guarded4 { 10.77.0.1 }',
  'flush set inet haechi lease; add element inet haechi lease { 0 }',
  'flush map netdev haechi mac6',
]

for (const [role, options] of [
  ['holder', withCopy],
  ['standby', unprotected],
] as const) {
  onHosts(`a ${role} repairs every kind of change to its tables, counts it and logs the cause`, async (t) => {
    const { hosts } = t.context
    const holder = role === 'holder' ? await holding(hosts, options) : await hosts.holder('a', options)
    const intact = await listing(hosts, 'a')
    for (const change of changes) {
      const before = await repairs(holder)
      const chain = change.includes('RULE')
        ? await hosts.in('a', 'nft', '-a', 'list chain arp haechi input')
        : undefined
      await nft(hosts, 'a', change.replace('RULE', /drop # handle (\d+)/.exec(chain?.output ?? '')?.[1] ?? ''))
      await until(`a repair after ${change}`, async () => (await repairs(holder)) > before)
      t.is(await listing(hosts, 'a'), intact, change)
    }
    const { log } = await holder.report()
    const lines = log.filter((line) => line.includes('by another program'))
    t.regex(
      lines[0]!,
      /^error the fence was changed by another program: rule deleted in table arp haechi by nft \(pid \d+\)$/,
    )
    t.true(lines.length < changes.length, 'repeated repairs do not flood the log')
    t.is(log.filter((line) => line.endsWith(': held')).length, role === 'holder' ? 2 : 0, 'no VIP was given up')
  })
}

for (const family of ['inet', 'arp']) {
  onHosts(
    `bug: \`nft flush table ${family} haechi\` is repaired, so a later freeze still ends with the lease`,
    async (t) => {
      const { hosts } = t.context
      const holder = await holding(hosts, unprotected)
      await nft(hosts, 'a', `flush table ${family} haechi`)
      await until('a repair', async () => (await repairs(holder)) > 0)
      await until('a response', () => hosts.answers(v4))
      await freezeBeyondLease(hosts, holder)
      t.false(await hosts.answers(v4), 'a client that knows the MAC address')
      t.deepEqual(await responses(hosts), [false, false])
      t.is(await hosts.neighbour(v4), '')
    },
  )
}

/** Afterwards the addresses stay on the interface, so that only the fence can keep the host silent. */
async function freezeBeyondLease(hosts: Hosts, holder: Holder): Promise<void> {
  holder.lease(2, 200)
  await holder.report()
  holder.freeze()
  await hosts.in('a', 'ip', 'address', 'replace', `${v4}/32`, 'dev', 'eth0')
  await hosts.in('a', 'ip', 'address', 'replace', `${v6}/128`, 'dev', 'eth0', 'nodad')
  await delay(220)
}

onHosts('bug: after `nft flush ruleset` a frozen holder still stops when its lease ends', async (t) => {
  const { hosts } = t.context
  const holder = await holding(hosts, withCopy)
  const saved =
    (await hosts.in('a', 'nft', 'list', 'table', 'inet', 'haechi')).output +
    (await hosts.in('a', 'nft', 'list', 'table', 'arp', 'haechi')).output
  t.regex(saved, /0x00000000 timeout/)
  await freezeBeyondLease(hosts, holder)
  await nft(hosts, 'a', 'flush ruleset')
  t.deepEqual(await responses(hosts), [false, false])
  await nft(hosts, 'a', saved)
  t.deepEqual(await responses(hosts), [false, false], 'a saved lease does not open the fence either')
})

onHosts('where other programs can remove the fence, the address has the shortest lifetime', async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', withCopy)
  holder.renew(1)
  const line = await until('the address', async () => {
    const { output } = await hosts.in('a', 'ip', '-o', 'address', 'show', 'to', v4)
    return output !== '' && output
  })
  t.regex(line, /valid_lft [01]sec/)
})

onHosts("bug: after a flush, a refused VIP that is the host's own address stays reachable", async (t) => {
  const { hosts } = t.context
  const holder = await hosts.holder('a', { ...withCopy, vips: [vip('10.77.0.1'), ...vips] })
  holder.lease(1, longLeaseMs)
  await until('held', async () => (await holder.report()).vips[1]?.state === 'held')
  await nft(hosts, 'a', 'flush ruleset')
  await until('a repair', async () => (await repairs(holder)) > 0)
  t.notRegex(await listing(hosts, 'a'), /10\.77\.0\.1\b/)
  await until('a response', () => hosts.answers('10.77.0.1', true))
})

onHosts('changes to other tables cause no repair, no log line and no lost packet, however large', async (t) => {
  const { hosts } = t.context
  const holder = await holding(hosts, withCopy)
  await until('a response', () => hosts.answers(v4))
  const { log } = await holder.report()
  const ping = hosts.in('client', 'ping', '-nq', '-c', '300', '-i', '0.002', '-W', '20', v4)
  await nft(hosts, 'a', 'table ip docker { chain haechi { counter; }; }')
  // More notifications than the socket holds.
  await nft(hosts, 'a', 'add rule ip docker haechi tcp dport 80 counter accept\n'.repeat(5000))
  await until('the precaution', async () => (await holder.report()).log.some((line) => line.includes('precaution')))
  t.regex((await ping).output, / 300 received/)
  t.is(await repairs(holder), 0)
  t.deepEqual(
    (await holder.report()).log.slice(log.length).filter((line) => !line.startsWith('debug')),
    [],
  )
})

for (const [kernel, options] of [
  ['this kernel', { vips }],
  ['older kernels', withCopy],
] as const) {
  onHosts(`bug: a ruleset saved on a holder loads with nft and grants no lease, on ${kernel}`, async (t) => {
    const { hosts } = t.context
    const holder = await holding(hosts, options)
    await nft(
      hosts,
      'a',
      'table inet filter { chain input { type filter hook input priority 0; tcp dport 23 drop; }; }',
    )
    const saved = (await hosts.in('a', 'nft', 'list', 'ruleset')).output
    t.regex(saved, /comment "Managed by Haechi\. Leave this table out/)
    t.regex(saved, /0x00000000 timeout/)
    await holder.stop()
    await nft(hosts, 'b', `flush ruleset\n${saved}`)
    t.regex(await listing(hosts, 'b'), /tcp dport 23 drop/)
    t.deepEqual(await responses(hosts), [false, false])
    const next = await hosts.holder('b', options)
    const started = await listing(hosts, 'b')
    t.regex(started, /tcp dport 23 drop/)
    t.notRegex(started, /flags timeout\s+elements/, 'the saved leases are gone')
    next.lease(2, longLeaseMs)
    t.deepEqual(
      (await next.reaches('held')).log.filter((line) => /^(error|warn) (?!\/etc)/.test(line)),
      [],
    )
    await until('responses', async () => (await responses(hosts)).every(Boolean))
  })
}

for (const [gap, options] of [
  ['persistence', withCopy],
  ['owner', unprotected],
] as const) {
  onHosts(`the status names what an older kernel lacks: ${gap}`, async (t) => {
    const holder = await t.context.hosts.holder('a', options)
    t.deepEqual((await holder.report()).vips[0]!.fenceGaps, [gap])
  })
}
