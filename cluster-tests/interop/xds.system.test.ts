/** Pools over xDS with `@grpc/grpc-js-xds`. `xds.long.test.ts` does the same with Python's client. */
import { join } from 'node:path'
import test from 'ava'
import { checkClient, startSite } from './xds.ts'

test('Node’s client follows a split and a drain, and no call fails when its xDS node is lost', async (t) => {
  await checkClient(t, await startSite(t), process.execPath, [join(import.meta.dirname, 'xds-client.ts')])
})
