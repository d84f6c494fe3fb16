import test from 'ava'
import { freePort } from '../../testing/ports.ts'
import { find } from '../core/membership.ts'
import { storeAddresses } from '../identity/addresses.ts'
import { loadIdentity } from '../identity/identity.ts'
import { Cluster, until } from '../testing/cluster.ts'

test('a moved member of an idle cluster gets heartbeats over its stream, and only its address changes', async (t) => {
  const cluster = await Cluster.start(t, ['a', 'b', 'c'])
  const moved = cluster.get('c')
  await until('c knows that it votes', () => moved.consensus.status().membership.voters.length === 3)
  const recorded = () => find(cluster.get('a').consensus.status().membership, 'c')
  const before = recorded()
  const address = `127.0.0.1:${await freePort()}`
  await moved.consensus.stop()
  await storeAddresses(moved.directory, { ...loadIdentity(moved.directory), address })
  await moved.open()
  await until('the address is recorded', () => recorded()?.address === address)
  t.deepEqual(recorded(), { ...before, address })
})
