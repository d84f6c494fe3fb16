/** docs/examples/health-grpc.yaml, with `@grpc/grpc-js` servers. */
import { once } from 'node:events'
import { createServer } from 'node:http2'
import test from 'ava'
import { untilHealth } from '../interop/checks.ts'
import { startGrpcHealth } from '../interop/grpc-health.ts'
import { startExample } from './example.ts'

test('members follow their serving status, and an HTTP/2 check reads the body', async (t) => {
  const [first, second] = [{ 'shop.Orders': 'SERVING' }, { 'shop.Orders': 'NOT_SERVING' }]
  await startGrpcHealth(t, { address: '127.11.26.11:50051', statuses: first })
  await startGrpcHealth(t, { address: '127.11.26.12:50051', statuses: second })
  let state = 'ready'
  const web = createServer((_request, response) => response.end(state)).listen(9002, '127.11.26.13')
  t.teardown(() => void web.close())
  await once(web, 'listening')

  const example = await startExample(t, 'health-grpc', { members: false })
  await untilHealth(example, { 'orders/orders1': 'up', 'orders/orders2': 'down', 'web/web1': 'up' })
  t.regex(example.log(), /serving status NOT_SERVING/)
  first['shop.Orders'] = 'NOT_SERVING'
  second['shop.Orders'] = 'SERVING'
  state = 'stopping'
  await untilHealth(example, { 'orders/orders1': 'down', 'orders/orders2': 'up', 'web/web1': 'down' })
  t.regex(example.log(), /without the expected text/)
})
