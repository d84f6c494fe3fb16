/** The probes of a pair's surviving node on real hosts, and how it finds its gateway. The hosts need root. */
import anyTest, { type TestFn } from 'ava'
import { Hosts, whyNoHosts } from '../testing/hosts.ts'
import { defaultGateways } from './probes.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const test = anyTest as TestFn
const impossible = await whyNoHosts()
const onHosts = skipIf(test.serial, impossible)

test("default gateways are parsed from the kernel's route tables", (t) => {
  const table = `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t00000000\t0100000A\t0003\t0\t0\t0\t00000000\t0\t0\t0
eth0\t0000000A\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
tun0\t00000000\t00000000\t0001\t0\t0\t0\t00000000\t0\t0\t0
eth1\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000080\t0\t0\t0
`
  t.deepEqual(defaultGateways(table), [{ interface: 'eth0', address: '10.0.0.1' }])
})

const script = (vips: readonly string[], gateway: string, forMs: number) => `
  import { PairProbes } from ${JSON.stringify(new URL('./probes.ts', import.meta.url).href)}
  const vips = ${JSON.stringify(vips)}.map((address) => ({ name: address, address, prefixLength: 24, interface: 'eth0', announcer: 'kernel' }))
  const probes = new PairProbes(vips, '${gateway}')
  const all = { gateway: false, claimed: false, contested: false }
  const end = performance.now() + ${forMs}
  const timer = setInterval(() => {
    for (const [name, is] of Object.entries(probes.receive())) all[name] ||= is
    probes.send()
    if (performance.now() < end) return
    clearInterval(timer)
    probes.close()
    console.log(JSON.stringify(all))
  }, 20)`

onHosts('ARP and ND probes detect the gateway, other holders, and which node has priority', async (t) => {
  const hosts = await Hosts.make()
  t.teardown(() => hosts.remove())
  const ask = async (host: 'a' | 'b', vips: readonly string[], gateway: string, forMs = 300) =>
    JSON.parse(await hosts.script(host, script(vips, gateway, forMs))) as unknown
  for (const [vip, client, absent] of [
    ['10.77.0.100', '10.77.0.3', '10.77.0.99'],
    ['fd77::100', 'fd77::3', 'fd77::99'],
  ] as const) {
    t.deepEqual(await ask('a', [vip], client), { gateway: true, claimed: false, contested: false })
    t.deepEqual(await ask('a', [vip], absent), { gateway: false, claimed: false, contested: false })
    const both = (await Promise.all([ask('a', [vip], client, 3000), ask('b', [vip], client, 3000)])) as {
      contested: boolean
    }[]
    const isFirst = (await hosts.mac('a')) < (await hosts.mac('b'))
    t.deepEqual(
      both.map(({ contested }) => contested),
      [!isFirst, isFirst],
      'one of two yields',
    )
    await hosts.in(
      'b',
      'ip',
      'address',
      'add',
      `${vip}/${vip.includes(':') ? 64 : 24}`,
      'dev',
      'eth0',
      ...(vip.includes(':') ? ['nodad'] : []),
    )
    t.deepEqual(await ask('a', [vip], client), { gateway: true, claimed: true, contested: false })
  }
})
