/** When the network configuration counts as locked. `cluster-tests/lab/network-lock.long.test.ts` uses the real lock. */
import { execFileSync } from 'node:child_process'
import test from 'ava'
import { LockWatch } from './network-lock.ts'

function start() {
  const world = { nowMs: 0, sent: 0, isSlow: false, isPending: false }
  const request = {
    send: () => ((world.sent += 1), (world.isPending = world.isSlow)),
    isPending: () => world.isPending,
  }
  const watch = new LockWatch(request, () => world.nowMs)
  const lockedAfter = (ms) => ((world.nowMs += ms), watch.isLocked())
  return { world, lockedAfter }
}

test('a series of requests shares one test of a free lock', (t) => {
  const { world, lockedAfter } = start()
  t.deepEqual([lockedAfter(0), lockedAfter(1), lockedAfter(1), world.sent], [false, false, false, 1])
  t.deepEqual([lockedAfter(40), world.sent], [false, 2])
})

test('the lock counts as held for as long as the request waits, and no second one is sent', (t) => {
  const { world, lockedAfter } = start()
  world.isSlow = true
  for (let turn = 0; turn < 100; turn++) t.true(lockedAfter(40))
  t.is(world.sent, 1)
  world.isSlow = world.isPending = false
  t.false(lockedAfter(40))
})

test('a thread that is always late postpones the work only four times in a row', (t) => {
  const { world, lockedAfter } = start()
  world.isSlow = true
  const results = Array.from({ length: 10 }, () => ((world.isPending = false), lockedAfter(40)))
  t.deepEqual(results, [true, true, true, true, false, true, true, true, true, false])
})

test('the real request gets a response, no responses pile up, and its one thread outlasts a pause', (t) => {
  const script = `
    import { readdirSync } from 'node:fs'
    import { setTimeout as delay } from 'node:timers/promises'
    import { libc } from '${import.meta.resolve('./libc.ts')}'
    import { isNetworkLocked } from '${import.meta.resolve('./network-lock.ts')}'
    const [SO_DOMAIN, SO_MEMINFO, AF_NETLINK] = [39, 55, 16]
    function option(fd, name) {
      const value = new Int32Array(1)
      libc.getsockopt(fd, 1, name, value, Int32Array.of(4))
      return value[0]
    }
    async function after(tests, pauseMs) {
      for (let test = 0; test < tests; test++) do await delay(5); while (isNetworkLocked())
      await delay(pauseMs)
      const sockets = readdirSync('/proc/self/fd').map(Number).filter((fd) => option(fd, SO_DOMAIN) === AF_NETLINK)
      return { queuedBytes: sockets.map((fd) => option(fd, SO_MEMINFO)), threads: readdirSync('/proc/self/task') }
    }
    console.log(JSON.stringify([await after(1, 0), await after(10, 1100)]))`
  const args = ['--input-type=module', '--eval', script]
  const [first, later] = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }))
  t.true(first.queuedBytes.length === 1 && first.queuedBytes[0] > 0)
  t.deepEqual(later, first)
})
