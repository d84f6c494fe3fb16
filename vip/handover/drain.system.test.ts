/** Drains on real hosts, for IPv4 and IPv6 at once. Needs root. */
import test from 'ava'
import { addresses, both, draining, hasRelay, plan, setUp } from '../testing/draining-pair.ts'
import { run, until, whyNoHosts } from '../testing/hosts.ts'
import { skipIf } from '../testing/prerequisites.ts'

const impossible = await whyNoHosts('nft', 'bridge', 'unshare')
const onHosts = skipIf(test, impossible)
const alone = skipIf(test.serial, impossible)

for (const virtualMac of [undefined, 0x4d]) {
  const variant = virtualMac === undefined ? '' : ', with a virtual MAC address'
  onHosts(`connections outlive a hand-over and the hand-over back${variant}`, async (t) => {
    const { hosts, a, b, client, handOver } = await setUp(t, virtualMac)
    await handOver(a, 600_000)
    const virtualFrames = await hosts.countFrames('a', ['00:00:5e:00:01:4d', '00:00:5e:00:02:4d'])
    // Both sides have to resolve each other again.
    for (const host of ['a', 'client'] as const) await hosts.in(host, 'ip', 'neighbour', 'flush', 'all')
    t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'))
    t.deepEqual(await client({ type: 'open', set: 'new', addresses }), both('b'))
    t.deepEqual(await draining(a), [1, 1])
    t.is(await virtualFrames(), 0)

    await handOver(b, 600_000)
    t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'))
    t.deepEqual(await client({ type: 'ask', set: 'new' }), both('b'))
    t.deepEqual(await draining(a), [undefined, undefined])

    await client({ type: 'reset', set: 'new' })
    await until('the drain ends with its last connection', async () => !(await hasRelay(hosts, 'a')))
    t.deepEqual(await draining(b), [undefined, undefined])
    t.notRegex((await hosts.in('b', 'ip', 'address')).output, /10\.77\.0\.100|fd77::100/)
    const rest = await hosts.in('b', 'sh', '-c', 'ip rule; ip -6 rule; ip route show table all; nft list tables')
    t.notRegex(rest.output, /26722|haechi_drain/)
  })
}

onHosts('a draining node answers no ARP, NDP, ping or SYN, and stops when it is frozen', async (t) => {
  const { hosts, a, client } = await setUp(t)
  await plan(a, 600_000, ['b'])
  await a.close()
  // Nobody holds the VIPs, and the client still sends to `a`.
  t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'))
  for (const address of addresses) {
    t.false(await hosts.answers(address))
    const connect = await hosts.in('client', 'timeout', '0.3', 'bash', '-c', `exec 3<>/dev/tcp/${address}/7000`)
    t.is(connect.code, 124, 'neither accepted nor refused')
    t.false(await hosts.answers(address, true))
    t.is(await hosts.neighbour(address), '')
  }
  const mac = await hosts.mac('a')
  for (const address of addresses) {
    await hosts.in('client', 'ip', 'neighbour', 'replace', address, 'lladdr', mac, 'dev', 'eth0')
  }
  t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'))
  a.freeze()
  await until('the permit expires', async () => !/expires/.test((await hosts.in('a', 'nft', 'list', 'ruleset')).output))
  t.deepEqual(await client({ type: 'ask', set: 'old', patienceMs: 200 }), both('silent'))
})

onHosts('idle clients get a reset at the deadline', async (t) => {
  const { a, client, handOver } = await setUp(t)
  await handOver(a, 500)
  await until('the resets', async () => !(await client({ type: 'look', set: 'old' })).includes('open'))
  t.deepEqual(await client({ type: 'look', set: 'old' }), both('ECONNRESET'))
})

onHosts(
  'the relay passes by a reused port, can be saved and loaded, and ends when the draining node dies',
  async (t) => {
    const { hosts, a, client, handOver } = await setUp(t)
    // More than one part of an offer, and they keep the drain going.
    const many = [...Array.from({ length: 1100 }, () => addresses[0]!), addresses[1]!]
    await client({ type: 'open', set: 'many', addresses: many })
    await handOver(a, 600_000)
    t.deepEqual(new Set(await client({ type: 'ask', set: 'many' })), new Set(['a']))
    await client({ type: 'reset', set: 'old' })
    t.deepEqual(await client({ type: 'open', set: 'reused', addresses, localPort: 20_000 }), both('b'))

    const relays = (await hosts.in('b', 'nft', 'list', 'ruleset')).output.match(/^table netdev haechi_relay.*?^}/gms)!
    const tables = [...relays, (await hosts.in('a', 'nft', 'list', 'table', 'inet', 'haechi_drain')).output]
    const load = 'ip link add eth0 type veth peer name other && nft -f -'
    t.deepEqual(await run(['unshare', '--net', 'sh', '-c', load], `${tables.join('\n')}\n`), { code: 0, output: '' })

    await a.kill()
    await until('the relay ends', async () => !(await hasRelay(hosts, 'b')))
    t.deepEqual(new Set(await client({ type: 'ask', set: 'many' })), new Set(['ECONNRESET']))
  },
)

onHosts('connections that are opened after the relay was set up are added to it', async (t) => {
  const { hosts, a, client, handOver } = await setUp(t)
  const relays = async (): Promise<string[]> =>
    (await hosts.in('b', 'nft', 'list', 'tables')).output.match(/haechi_relay_\d+/g) ?? []
  await a.prepareRelay({ timeoutMs: 600_000, peers: ['b'], limitMs: 30_000 })
  t.deepEqual(await client({ type: 'open', set: 'late', addresses }), both('a'))
  await handOver(a, 600_000)
  for (const set of ['old', 'late']) t.deepEqual(await client({ type: 'ask', set }), both('a'))
  t.is((await relays()).length, addresses.length)
})

// The new holder drops these SYNs for only 5 s. Beside the other tests, the steps can take longer.
alone('a handshake whose SYN-ACK is lost at the hand-over completes on the draining node', async (t) => {
  const { hosts, client, handOver, a } = await setUp(t)
  // The client misses the SYN-ACKs of `a` until it has sent its SYNs to `b`. One from `b` would get through.
  const rules = `table inet loss {
    chain in { type filter hook input priority 0; ether saddr ${await hosts.mac('a')} tcp flags syn drop; }
  }`
  t.is((await hosts.in('client', 'nft', rules)).code, 0)
  const opened = client({ type: 'open', set: 'half-open', addresses })
  const halfOpen = async () => (await hosts.in('a', 'ss', '-Htn', 'state', 'syn-recv')).output.match(/:7000/g)?.length
  await until('both SYNs arrive', async () => (await halfOpen()) === 2)
  await handOver(a, 600_000)
  const dropped = async () =>
    (await hosts.in('b', 'nft', 'list', 'ruleset')).output.match(/@handshakes counter packets [1-9]/g)?.length
  await until('both SYNs are retransmitted', async () => (await dropped()) === 2)
  // On a busy machine, a further SYN could arrive after `b` has stopped dropping them.
  const noMoreSyns = 'table inet loss { chain out { type filter hook output priority 0; tcp flags syn drop; }; }'
  t.is((await hosts.in('client', 'nft', `flush table inet loss; ${noMoreSyns}`)).code, 0)
  t.deepEqual(await opened, both('a'))
})

onHosts('on older kernels a drain causes no repair of the fence, and outlives one', async (t) => {
  const { hosts, a, b, client, handOver } = await setUp(t, undefined, true)
  // Their relay causes more nftables notifications than a socket holds.
  await client({ type: 'open', set: 'many', addresses: Array.from({ length: 3000 }, () => addresses[1]!) })
  await handOver(a, 600_000)
  t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'), (await a.report()).log.join('\n'))
  for (const holder of [a, b]) {
    t.deepEqual(
      (await holder.report()).log.filter((line) => /precaution|another program/.test(line)),
      [],
    )
  }

  for (const [host, holder] of [
    ['a', a],
    ['b', b],
  ] as const) {
    await hosts.in(host, 'nft', 'flush', 'ruleset')
    await until('a repair', async () => (await holder.report()).vips[0]!.fenceRepairs !== undefined)
  }
  t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'))
  for (const address of addresses) {
    await until('a response', () => hosts.answers(address, true))
    t.is(await hosts.neighbour(address), await hosts.mac('b'))
  }
  t.deepEqual(await client({ type: 'open', set: 'new', addresses }), both('b'))
})

onHosts('nothing drains when a peer cannot relay', async (t) => {
  const { a, client, handOver } = await setUp(t)
  await handOver(a, 600_000, ['b', 'older-release'])
  t.deepEqual(await draining(a), [undefined, undefined])
  t.deepEqual(await client({ type: 'ask', set: 'old' }), both('ECONNRESET'))
})

onHosts('a drain ends with resets when the frames of the new holder stop arriving', async (t) => {
  const { hosts, a, client, handOver } = await setUp(t)
  await handOver(a, 600_000)
  t.deepEqual(await client({ type: 'ask', set: 'old' }), both('a'))
  const chain = `type filter hook ingress device eth0 priority 0; ether saddr ${await hosts.mac('b')} drop`
  t.is((await hosts.in('a', 'nft', `table netdev isolation { chain frames { ${chain}; }; }`)).code, 0)
  await until('the drain ends', async () => !(await hasRelay(hosts, 'b')))
  t.deepEqual(await client({ type: 'ask', set: 'old' }), both('ECONNRESET'))
})
