/** The choice of active members across configuration changes, without a cluster. */
import test from 'ava'
import { until } from '../../../../testing/until.ts'
import type { AppliedPools, ServiceContext } from '../../../services/context.ts'
import { Peers } from '../../../services/peers.ts'
import type { RouteTable } from '../../../traffic/proxy/route/table.ts'
import { SingleActiveService } from './service.ts'

const appliedOf = (pools: object[]) =>
  ({
    pools: pools.map((pool) => ({ ...pool, healthCheck: { type: 'tcp' } })),
    healthOf: () => 'up',
    health: { setReplacedPrimaries: () => undefined },
  }) as unknown as AppliedPools

test('bug: two pools of the same servers that are renamed at once each keep their member', async (t) => {
  const context = { log: () => undefined, peers: new Peers(), channels: { workers: 1, get: () => ({}) } }
  const service = new SingleActiveService(context as unknown as ServiceContext)
  t.teardown(() => service.stop())
  const members = [1, 2].map((id) => ({ name: `db${id}`, address: `192.0.2.${id}`, port: 3306, weight: 1 }))
  for (const prefix of ['old', 'new']) {
    const pools = [
      { name: `${prefix}-reads`, balance: 'single-active', members: members.toReversed() },
      { name: `${prefix}-writes`, balance: 'single-active', members },
    ]
    const applied = appliedOf(pools)
    service.extendTable(applied.document, { pools } as unknown as RouteTable)
    service.usePools(applied)
    await until('both pools are active', () => service.views().every(({ state }) => state === 'active'))
    t.deepEqual(
      service.views().map(({ member }) => member),
      ['db2', 'db1'],
    )
  }
})

test('bug: a pool that is removed and created again does not fail back', async (t) => {
  const context = { log: () => undefined, peers: new Peers(), channels: { workers: 1, get: () => ({}) } }
  const service = new SingleActiveService(context as unknown as ServiceContext)
  t.teardown(() => service.stop())
  const activeIn = async (name: string, ...ids: number[]): Promise<string | null> => {
    const members = ids.map((id) => ({ name: `db${id}`, address: `192.0.2.${id}`, port: 3306, weight: 1 }))
    const pools = [{ name, balance: 'single-active', members }]
    const applied = appliedOf(pools)
    service.extendTable(applied.document, { pools } as unknown as RouteTable)
    service.usePools(applied)
    await until('the pool is active', () => service.views()[0]!.state === 'active')
    return service.views()[0]!.member
  }
  t.is(await activeIn('db', 2, 1), 'db2')
  t.is(await activeIn('unrelated', 3), 'db3')
  t.is(await activeIn('db', 1, 2), 'db2')
})
