/** The documented limit of connections that are kept after a pause, on two VIPs that share a relay. Needs root. */
import test from 'ava'
import { demand } from '../../testing/demands.ts'
import { hold, setUp, startPeer } from '../testing/draining-pair.ts'
import { until, vip, whyNoHosts } from '../testing/hosts.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { maxDrainedConnections } from './messages.ts'

demand('whole-core')

const onHosts = skipIf(test, await whyNoHosts('nft', 'bridge'))
const longMs = 600_000
const addresses = ['10.77.0.101', '10.77.0.102']
/** Below the server's backlog. */
const perSet = 2500
/** For each end of the connections, so that none needs more than 20,000 descriptors. */
const processes = 8

onHosts('50,000 connections on each of two VIPs outlive a pause', async (t) => {
  t.timeout(longMs)
  const { hosts, a, b, client, failOver } = await setUp(t, undefined, false, longMs)
  await client({ type: 'reset', set: 'old' })
  for (const node of [a, b]) await node.configure(addresses.map((address) => vip(address)))
  await hold(a, 1)
  const start = (host) => Promise.all(Array.from({ length: processes }, () => startPeer(hosts, host)))
  const [clients] = await Promise.all([start('client'), start('a')])
  const sets = addresses.flatMap((address) =>
    Array.from({ length: maxDrainedConnections / perSet }, (_, index) => ({
      address,
      set: `${address} ${index}`,
      // The kernel's search for a free port takes milliseconds once half of them are in use.
      localPort: 10_000 + index * perSet,
      peer: clients[index % processes],
    })),
  )
  for (const { address, set, localPort, peer } of sets) {
    const replies = await peer({ type: 'open', set, localPort, addresses: Array(perSet).fill(address) })
    t.deepEqual(new Set(replies), new Set(['a']))
  }

  await failOver(a)
  a.resume()
  const isRelayed = async () => (await b.report()).log.some((line) => line.includes('a is back'))
  await until('all connections are relayed', isRelayed, 120_000)
  t.log((await b.report()).log.find((line) => line.includes('a is back')))
  for (const { set, peer } of sets) t.deepEqual(new Set(await peer({ type: 'ask', set })), new Set(['a']), set)
  t.like(
    (await a.report()).vips,
    addresses.map(() => ({ drain: { connections: maxDrainedConnections } })),
  )
})
