import test from 'ava'
import { FakeProxy } from '../testing/fake-transport.ts'

/** How many bytes `run` takes from Node's buffer pool. */
function pooledBytes(run) {
  while (Buffer.allocUnsafe(1024).byteOffset > 1024);
  const before = Buffer.allocUnsafe(8)
  run()
  return Buffer.allocUnsafe(8).byteOffset - before.byteOffset - 8
}

test("bug: a route's first request does not leave it holding a block of Node's buffer pool", (t) => {
  const headers = { setRequest: [{ name: 'X-Site', value: 'shop' }] }
  const { router } = FakeProxy.with(1, { routes: [{ name: 'shop', hosts: ['shop.test'], pool: 'web', headers }] })
  const taken = [() => router.actionOf(0), () => Buffer.from('8 bytes.')].map(pooledBytes)
  t.deepEqual(taken, [0, 8], 'later buffers come from the pool again')
})
