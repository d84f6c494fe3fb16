/** A hand-over and a stop with VIPs as source addresses. Needs root. */
import { once } from 'node:events'
import { text as readText } from 'node:stream/consumers'
import test from 'ava'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { handOver } from '../drills/faults.ts'
import { a, b, c, get, impossible, node, peer, pool, startLab, until } from './source-address-lab.ts'

skipIf(test.serial, impossible)('bug: a draining node whose source addresses were VIPs fails no request', async (t) => {
  const lab = await startLab(t)
  const { vip } = lab.plan
  const pools = [
    { ...pool(8001, [a]), connectionReuse: 'never' },
    { ...pool(8002, [b]), connectionReuse: 'never' },
    pool(8003, [c]),
    { ...pool(8004, [c]), protocol: 'http2' },
  ].map((settings, index) => ({ name: `p${index}`, ...settings, healthCheck: { type: 'http' } }))
  const listeners = pools.map(({ name }, index) => ({
    name,
    vip: 'v0',
    port: 80 + index,
    pool: name,
    requestHeadTimeout: '1m',
  }))
  const vips = [vip, a, b, c].map((address, index) => ({ name: `v${index}`, address, prefixLength: 24 }))
  await lab.cluster.start({ document: { haechi: 1, vips, pools, listeners, failover: { drainTimeout: '1m' } } })
  // The first holder may still be draining when the VIPs return to it.
  const expected = new Set<string>([a, b, c])
  for (const stops of [false, true]) {
    const { holder } = await lab.waitHealthy(120_000)
    const [own, next] = holder === 'node1' ? [node, 'node2'] : ['10.77.0.12', 'node1']
    expected.add(own)
    await until('the source VIP', async () => (await get(lab, vip)) === a)
    const clients = lab.host('client').spawn([...peer, 'load', vip, ...listeners.map(({ port }) => String(port))])
    await once(clients.stdout!, 'data')
    const output = readText(clients.stdout!)
    const leaving = stops ? lab.node(holder).stop() : handOver.begin(lab.node(holder))
    const addressesOf = async (name: string, device: string): Promise<string> =>
      (await lab.host(name).exec(['ip', 'address', 'show', device])).stdout
    await until('the new holder', async () => (await addressesOf(next, 'eth0')).includes(vip))
    await until('the end of the drain of one source VIP', async () => !(await addressesOf(holder, 'lo')).includes(b))
    clients.kill('SIGTERM')
    const { seen, late, upload } = JSON.parse(await output)
    t.log(seen, late)
    t.deepEqual(
      [...Object.keys(seen), ...late].filter((result) => !expected.has(result)),
      [],
    )
    t.deepEqual([upload, late[0], late[1]], [a, own, own])
    await leaving
  }
})
