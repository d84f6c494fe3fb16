/** What holds on a node that keeps connections after a pause, on real hosts, for IPv4 and IPv6 at once. Needs root. */
import test from 'ava'
import { addresses, both, draining, hasRelay, hold, setUp } from '../testing/draining-pair.ts'
import { until, vip, whyNoHosts } from '../testing/hosts.ts'
import { skipIf } from '../testing/prerequisites.ts'

const onHosts = skipIf(test, await whyNoHosts('nft', 'bridge', 'unshare', 'ss'))
/** No test waits for this, however busy the machine is. */
const longMs = 600_000

/** Pauses `paused`, and waits until `holder` relays its connections. */
async function pause({ failOver }, paused, holder) {
  const returns = async () => (await holder.report()).log.filter((line) => line.includes(' is back ')).length
  const before = await returns()
  await failOver(paused)
  paused.resume()
  await until('its connections are relayed', async () => (await returns()) > before)
}

for (const virtualMac of [undefined, 0x4d]) {
  const variant = virtualMac === undefined ? '' : ', with a virtual MAC address'
  onHosts(
    `the node reaches the holder at the VIP, and keeps its earlier connections to itself${variant}`,
    async (t) => {
      const pair = await setUp(t, virtualMac, false, longMs)
      const { a, b, client, onNode } = pair
      t.deepEqual(await onNode.a({ type: 'open', set: 'to itself', addresses }), both('a'))
      await pause(pair, a, b)
      t.deepEqual(await onNode.a({ type: 'open', set: 'to the holder', addresses }), both('b'))
      t.deepEqual(await onNode.a({ type: 'ask', set: 'to itself' }), both('a'))
      t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'))
    },
  )
}

onHosts('kept connections pass a host that filters by reverse path and overwrites packet marks', async (t) => {
  const pair = await setUp(t, undefined, false, longMs)
  const { hosts, a, b, client } = pair
  await hosts.in('a', 'sysctl', 'net.ipv4.conf.all.rp_filter=1', 'net.ipv4.conf.all.src_valid_mark=1')
  const chain = 'type filter hook prerouting priority 10; meta mark set 7; fib saddr . mark . iif oif missing drop'
  t.is((await hosts.in('a', 'nft', `table inet firewall { chain in { ${chain}; }; }`)).code, 0)
  await pause(pair, a, b)
  t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'))
})

onHosts('an ICMP error reaches the node that has the connection, whichever that is', async (t) => {
  const pair = await setUp(t, undefined, false, longMs)
  const { hosts, a, b, client } = pair
  await pause(pair, a, b)
  t.deepEqual(await client({ type: 'open', set: 'new', addresses }), both('b'))
  const reject = 'type filter hook input priority 0; tcp sport 7000 counter reject with icmpx type host-unreachable'
  t.is((await hosts.in('client', 'nft', `table inet router { chain in { ${reject}; }; }`)).code, 0)
  for (const set of ['old', 'new']) await client({ type: 'ask', set, patienceMs: 0 })
  for (const host of ['a', 'b'] as const)
    await until(`errors of both IP versions on ${host}`, async () => {
      const { output } = await hosts.in(host, 'nstat', '-as', 'IcmpInDestUnreachs', 'Icmp6InDestUnreachs')
      return output.match(/InDestUnreachs/g)?.length === 2
    })
  for (const address of addresses) {
    await hosts.in('client', 'ip', 'neighbour', 'replace', address, 'lladdr', await hosts.mac('a'), 'dev', 'eth0')
    t.false(await hosts.answers(address), 'other ICMP messages stay fenced')
  }
})

for (const asOnOldKernels of [false, true]) {
  const variant = asOnOldKernels ? ', on older kernels' : ''
  onHosts(`a holder that is killed relays until its lease ends, and its successor cleans up${variant}`, async (t) => {
    const pair = await setUp(t, undefined, asOnOldKernels, longMs)
    const { hosts, a, b, client } = pair
    await pause(pair, a, b)
    await b.kill()
    t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'))
    await hosts.holder('b', { vips: addresses.map((address) => vip(address)), asOnOldKernels })
    await until('the relay of the killed process is gone', async () => !(await hasRelay(hosts, 'b')))
    await hold(a, 10)
    t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'))
  })
}

for (const how of ['was reset', 'ended unnoticed'] as const)
  onHosts(`a connection from the port of a kept one that ${how} outlives the next pause`, async (t) => {
    const pair = await setUp(t, undefined, false, longMs)
    const { hosts, a, b, client, failOver } = pair
    t.deepEqual(await client({ type: 'open', set: 'staying', addresses }), both('a'))
    await pause(pair, a, b)
    const loss = 'table inet loss { chain out { type filter hook output priority 0; tcp flags rst drop; }; }'
    if (how === 'ended unnoticed') t.is((await hosts.in('client', 'nft', loss)).code, 0)
    await client({ type: 'reset', set: 'old' })
    t.deepEqual(await client({ type: 'open', set: 'reused', addresses, localPort: 20_000 }), both('b'))
    await failOver(b)
    t.deepEqual(await client({ type: 'ask', set: 'reused', patienceMs: 300 }), both('silent'))
    b.resume()
    t.regex((await client({ type: 'ask', set: 'reused' })).join(), /^b+,b+$/)
    t.deepEqual(await client({ type: 'ask', set: 'staying' }), both('a'))
    const reusedPorts = ['ss', '-Htn', 'state', 'established', 'dport = :20000 or dport = :20001']
    await until(
      'only the new connections use the ports',
      async () => (await hosts.in('a', ...reusedPorts)).output === '',
    )
  })

onHosts('kept connections continue when their VIP gets another name and prefix length', async (t) => {
  const pair = await setUp(t, undefined, false, longMs)
  const { hosts, a, b, client } = pair
  await pause(pair, a, b)
  const changed = addresses.map((address) => ({
    ...vip(address, `renamed ${address}`),
    prefixLength: address.includes(':') ? 64 : 24,
  }))
  for (const node of [a, b]) await node.configure(changed)
  await hold(b, 2)
  t.deepEqual(await draining(a), [1, 1])
  t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'))
  await client({ type: 'reset', set: 'old' })
  await until('the drain ends with its last connection', async () => !(await hasRelay(hosts, 'b')))
  t.deepEqual(await draining(a), [undefined, undefined])
})
