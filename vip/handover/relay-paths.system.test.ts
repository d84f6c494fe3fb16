/** Two nodes' checks in one process, at the two ends of a veth pair. Rounds are stepped, so no timer is involved. */
import test from 'ava'
import { Hosts, whyNoHosts } from '../testing/hosts.ts'
import { skipIf } from '../testing/prerequisites.ts'

const onHosts = skipIf(test, await whyNoHosts('nft'))
const moduleOf = (path: string): string => JSON.stringify(new URL(path, import.meta.url).href)

for (const [prefix, admitted] of [
  ['10.9.0.', 'arp saddr ip 10.9.0.2 arp daddr ip 10.9.0.1'],
  ['fd09::', 'ip6 saddr fd09::2 ip6 daddr fd09::1 icmpv6 type nd-neighbor-solicit'],
])
  onHosts(
    `${prefix}0: port security and late messages are no missing relay path, but isolation and a lack of addresses are`,
    async (t) => {
      const hosts = await Hosts.make()
      t.teardown(() => hosts.remove())
      const script = `
      import { equal } from 'node:assert'
      import { execSync as sh } from 'node:child_process'
      import { setTimeout as delay } from 'node:timers/promises'
      import { Addresses } from ${moduleOf('../kernel/addresses.ts')}
      import { RelayPaths } from ${moduleOf('./relay-paths.ts')}
      performance.now = () => 0
      sh('ip link add end1 up type veth peer end2; ip link set end2 up')
      const addresses = new Addresses()
      while (![1, 2].every((end) => addresses.link('end' + end).running)) await delay(10)
      const [a, b] = [1, 2].map((end) => {
        const link = addresses.link('end' + end)
        const foreign = () => [100, end].map((host) => ({ index: link.index, address: '${prefix}' + host, prefixLength: 24 }))
        const paths = new RelayPaths(() => link, { foreign })
        paths.configure([{ address: '${prefix}100', interface: 'end' + end }])
        return paths
      })
      async function round() {
        b.heard('a', a.nextRound())
        await delay(10)
        return b.nextRound()
      }
      async function isMissing() {
        for (let count = 0; count < 10; count++) a.heard('b', await round())
        return a.isMissing('b', 'end1')
      }
      const late = []
      while (late.length < 10) late.push(await round())
      for (const status of late) a.heard('b', status)
      equal(a.isMissing('b', 'end1'), false, 'late messages')
      sh("nft 'table netdev t { chain c { type filter hook ingress device end1 priority 0; policy drop; ${admitted} accept; }; }'")
      equal(await isMissing(), false, 'port security')
      sh('nft flush chain netdev t c')
      equal(await isMissing(), true, 'isolation')
      equal(a.isMissing('older', 'end1'), false)
      equal(b.missing().length, 0)
      b.configure([{ address: '203.0.113.5', prefixLength: 24, interface: 'end2' }])
      await round()
      equal(b.missing()[0].interfaces.join(), 'end2', 'no own address in the subnet')
      process.exit()`
      t.deepEqual(await hosts.in('a', process.execPath, '--input-type=module', '-e', script), { code: 0, output: '' })
    },
  )
