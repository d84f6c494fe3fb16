/** SNAT pools: the example, then a lab with few source ports, missing addresses and a failover. The lab needs root. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { chooseTransport } from '../../node/traffic/proxy/transport/choose.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { ip } from '../interop/transparent/hosts.ts'
import { repository, type Lab } from '../lab/lab.ts'
import { startExample } from './example.ts'
import { a, b, c, get, impossible, member6, node, peer, pool, six, startLab, until } from './source-address-lab.ts'

const ports = 10

test.serial('source-addresses: the example serves requests', async (t) => {
  const example = await startExample(t, 'source-addresses')
  t.is((await example.request()).status, 200)
})

/** Keeps one connection or session open for each entry. @returns how many the member saw from each address */
async function hold(lab: Lab, protocol: 'tcp' | 'udp', listenerPorts: readonly number[]): Promise<unknown> {
  const { stdout } = await lab
    .host('client')
    .exec([...peer, protocol, node, ...listenerPorts.map(String)], { timeoutMs: 60_000 })
  return JSON.parse(stdout)
}

const times = (count: number, port: number): number[] => Array.from({ length: count }, () => port)
/** Each listener has its own pool, and the port 80 plus its index. */
function documentOf(changing: string): string {
  const services = [
    ['tcp', pool(8000, [])],
    ['tcp', pool(8001, [a, b, c])],
    ['http', pool(8002, [a, '10.77.0.59', b, c, six])],
    ['udp', pool(8000, [a, b, c])],
    ['tcp', pool(8001, [a])],
    ['http', pool(8003, [changing])],
    ['http', { ...pool(8004, [changing]), protocol: 'http2' }],
    ['http', { ...pool(8003, [a, six], member6), connectionReuse: 'never' }],
    ['http', { ...pool(8003, [c]), connectionReuse: 'never' }],
    ['udp', pool(8000, [a])],
  ] as const
  return JSON.stringify({
    haechi: 1,
    pools: services.map(([, settings], index) => ({ name: `p${index}`, ...settings })),
    listeners: services.map(([protocol], index) => ({
      name: `l${index}`,
      address: node,
      port: 80 + index,
      protocol,
      pool: `p${index}`,
    })),
  })
}

for (const transport of ['net', 'io_uring'] as const) {
  const why = impossible || chooseTransport(transport).reason
  skipIf(test.serial, why)(
    `each address adds its ports, and a missing one spares the member (${transport})`,
    async (t) => {
      const lab = await startLab(t)
      const host = lab.host('node1')
      await ip(
        host,
        ...[a, b, c].map((address) => `address add ${address}/24 dev eth0`),
        `address add ${six}/64 dev eth0 nodad`,
      )
      await host.exec(['sh', '-c', `echo 40000 ${40000 + ports - 1} > /proc/sys/net/ipv4/ip_local_port_range`])
      const file = join(lab.directory, 'haechi.json')
      writeFileSync(file, documentOf(a))
      const unprivileged = [
        'setpriv',
        '--bounding-set=-net_admin,-net_raw',
        process.execPath,
        join(repository, 'node/cli/main.ts'),
      ]
      const child = host.spawn([
        ...unprivileged,
        'run',
        '--config',
        file,
        // Each worker rotates through the source addresses by itself.
        '--workers',
        '1',
        '--transport',
        transport,
        '--metrics',
        `${node}:9100`,
      ])
      t.teardown(async () => void (child.kill('SIGKILL') && (await once(child, 'exit'))))
      const metrics = (): Promise<string> => get(lab, `${node}:9100/metrics`)
      await until('the proxy', async () => (await get(lab, `${node}:85`)) === a)

      const full = { [a]: ports, [b]: ports, [c]: ports }
      t.deepEqual(await hold(lab, 'tcp', times(3 * ports, 80)), { [node]: ports, failed: 2 * ports })
      t.deepEqual(await hold(lab, 'tcp', times(3 * ports + 1, 82)), { ...full, failed: 1 })
      // Another pool uses up the first address.
      t.deepEqual(await hold(lab, 'tcp', [...times(ports, 84), ...times(2 * ports + 1, 81)]), { ...full, failed: 1 })
      t.deepEqual(await hold(lab, 'udp', [...times(ports, 89), ...times(2 * ports, 83)]), full)

      t.is(await get(lab, `${node}:86`), a)
      writeFileSync(file, documentOf(b))
      child.kill('SIGHUP')
      await until('the new address', async () => (await get(lab, `${node}:85`)) === b)
      t.is(await get(lab, `${node}:86`), b)

      for (const [address, prefix, port] of [
        [six, 64, 87],
        [c, 24, 88],
      ] as const) {
        t.is(await get(lab, `${node}:${port}`), address)
        await ip(host, `address del ${address}/${prefix} dev eth0`)
        t.regex(await get(lab, `${node}:${port}`), /^50\d/)
        await until('the metric', async () => new RegExp(`address="${address}".* 0\n`).test(await metrics()))
        t.regex(await get(lab, `${node}:${port}`), /^503/)
        await ip(host, `address add ${address}/${prefix} dev eth0 nodad`)
        await until('the address', async () => (await get(lab, `${node}:${port}`)) === address)
      }
      t.deepEqual(
        new Set((await metrics()).match(/(?<=^haechi_member_connect_failures_total.* )\d+$/gm)),
        new Set(['0']),
      )
    },
  )
}

skipIf(test.serial, impossible)('source addresses that are VIPs move at a failover', async (t) => {
  const lab = await startLab(t)
  const { vip } = lab.plan
  await lab.cluster.start({
    document: {
      haechi: 1,
      vips: [vip, a, b].map((address, index) => ({ name: `v${index}`, address, prefixLength: 24 })),
      pools: [{ name: 'web', ...pool(8003, [a, b]), connectionReuse: 'never' }],
      listeners: [{ name: 'web', vip: 'v0', port: 80, pool: 'web' }],
    },
  })
  const { holder } = await lab.waitHealthy(120_000)
  const seen = async (): Promise<string[]> => {
    const responses = new Set<string>()
    await until('both addresses', async () => responses.add(await get(lab, vip)).has(a) && responses.has(b))
    return [...responses].filter((text) => text.startsWith('10.')).toSorted()
  }
  t.deepEqual(await seen(), [a, b])
  await lab.host(holder).linkDown()
  t.deepEqual(await seen(), [a, b])
})
