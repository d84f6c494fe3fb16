/** The features' services follow the replicated state. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import test from 'ava'
import { until } from '../traffic/proxy/testing/proxy.ts'
import type { RecordStore } from '../state/records.ts'
import { ClusterState } from '../state/machine/state.ts'
import { purgeEverything } from './cache/service/purge-log.ts'
import type { ServiceCluster } from '../services/context.ts'
import { startServiceProxy } from '../services/testing/service-proxy.ts'
import { CacheService } from './cache/service/service.ts'

test('bug: a node that catches up from a snapshot stops serving purged responses', async (t) => {
  let content = 'old'
  const member = createServer((_request, response) => response.setHeader('Cache-Control', 'max-age=600').end(content))
  await once(member.listen(0, '127.0.0.1'), 'listening')
  let state = ClusterState.empty()
  const cluster = { state: () => state, isLeader: () => false, isCurrent: () => true } as ServiceCluster
  const { test: proxy, services, stop } = await startServiceProxy(1, { cluster })
  t.teardown(async () => {
    await stop()
    member.close().closeAllConnections()
  })
  const document = proxy.document([(member.address() as AddressInfo).port], { listener: { cache: {} } })
  const get = (): Promise<string> => proxy.once('GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n')
  await proxy.apply(document)
  await get()
  content = 'new'
  t.regex(await get(), /\r\nold$/)

  state = ClusterState.empty()
  const purges = state.records('cache-purges') as RecordStore
  purges.write([{ key: 'missed', value: JSON.stringify(purgeEverything) }], 7)
  await proxy.apply(document)
  await until('the purge is applied', () => services.get(CacheService).status().entries === 0)
  t.regex(await get(), /\r\nnew$/)
})
